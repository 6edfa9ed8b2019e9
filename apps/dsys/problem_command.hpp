// The command line of one problem: `dsys PROBLEM VERB ...`.
#pragma once

#include "apps/dsys/live_verbs.hpp"
#include "apps/dsys/parsing.hpp"
#include "common/problem/problem.hpp"

#include <string_view>

namespace dsys::cli {

int problem_command(const problem::Problem& problem, const LiveVerbs* live, Words words);

// Whether it is one that every problem has.
bool is_verb(std::string_view word);

// About a verb, or faults; without a topic about the problem.
int help_command(const problem::Problem& problem, const Words& topic);

}  // namespace dsys::cli
