// How other subcommands start `dsys PROBLEM node`.
#pragma once

#include "common/problem/problem.hpp"

#include <string>

namespace dsys::cli {

// The shell command that runs the flaw, or the reference if `flaw` is null, as an external program.
std::string own_node_command(const problem::Problem& problem, const properties::Flaw* flaw);

}  // namespace dsys::cli
