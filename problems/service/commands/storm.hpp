// What `dsys service` shows when no scenario is named: a short fault, and retries that keep the
// system down long after it.
#pragma once

#include "common/problem/problem.hpp"

namespace dsys::service {

problem::CustomSubcommand storm_demo();

}  // namespace dsys::service
