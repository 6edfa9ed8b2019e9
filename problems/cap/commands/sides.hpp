// What `dsys cap` shows when no scenario is named: the same clients and the same split, by a store
// that is consistent and by one that is available.
#pragma once

#include "common/problem/problem.hpp"

namespace dsys::cap {

problem::CustomSubcommand sides_demo();

}  // namespace dsys::cap
