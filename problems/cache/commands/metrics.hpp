// What a monitoring system would see of a run: `dsys cache demo --metrics`.
#pragma once

#include "common/properties/summary.hpp"

#include <memory>

namespace dsys::cache {

// In Prometheus' text format, named by its conventions.
std::unique_ptr<properties::Summary> make_metrics();

}  // namespace dsys::cache
