// The table of problems. CMake generates its definition from problems/CMakeLists.txt.
#pragma once

#include "apps/dsys/planned_problem.hpp"

#include <vector>

namespace dsys {

// In study order. A problem that the build left out has a null pointer.
std::vector<cli::PlannedProblem> all_problems();

}  // namespace dsys
