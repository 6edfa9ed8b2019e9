// Dispatches `dsys PROBLEM SUBCOMMAND ...`.
#pragma once

#include "apps/dsys/engine_subcommands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "common/problem/problem.hpp"

#include <string>
#include <string_view>

namespace dsys::cli {

// Takes the words after the problem's name. `live` is null if the problem has no engine in this
// build.
int problem_command(const problem::Problem& problem, const EngineSubcommands* live, Args args);

// Runs the subcommand that `word` names. Throws UsageError if the problem has none of that name.
int call_subcommand(const problem::Problem& problem, const EngineSubcommands* live,
                    const std::string& word, const Args& args);

// Whether the word names a subcommand that every problem has.
bool is_subcommand(std::string_view word);

}  // namespace dsys::cli
