// The output of `dsys PROBLEM list` and `dsys PROBLEM demo --list`.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::cli {

// Prints the problem's scenarios, properties, and flaws. Returns the exit status.
int list_problem(const problem::Problem& problem, bool json, terminal::Terminal& terminal);

}  // namespace dsys::cli
