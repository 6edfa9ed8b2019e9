// Parses the command line and calls the subcommand.
#pragma once

#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"

#include <span>

namespace dsys::cli {

// The words after the program's name. Gives the exit status; complaints go to standard error, one
// line each.
int run_command_line(std::span<const PlannedProblem> problems, Args args);

}  // namespace dsys::cli
