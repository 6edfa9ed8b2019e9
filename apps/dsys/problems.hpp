// What this program has: the one table of the ten problems, and the commands beside them.
#pragma once

#include "apps/dsys/command_line.hpp"
#include "apps/dsys/planned_problem.hpp"

#include <vector>

namespace dsys {

// In study order. Those that are not there yet have no problem behind them.
std::vector<cli::PlannedProblem> all_problems();

cli::Extras extras();

}  // namespace dsys
