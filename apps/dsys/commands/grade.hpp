// The command line of `grade`: for one program, or for a class.
#pragma once

#include "apps/dsys/parsing.hpp"
#include "common/problem/problem.hpp"

namespace dsys::cli {

int grade_command(const problem::Problem& problem, const Words& words);

}  // namespace dsys::cli
