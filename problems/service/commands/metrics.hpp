// What Prometheus would read from the callers at the end of a run: rate, errors, duration, retries,
// breakers and lists. It is counted from outside, so a learner's program has the same metrics.
#pragma once

#include "common/properties/summary.hpp"

#include <memory>

namespace dsys::service {

std::unique_ptr<properties::Summary> make_metrics();

}  // namespace dsys::service
