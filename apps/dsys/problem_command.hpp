// The command line of one problem: `dsys PROBLEM VERB ...`.
#pragma once

#include "apps/dsys/parsing.hpp"
#include "apps/dsys/verbs.hpp"

#include <string>
#include <string_view>

namespace dsys::cli {

int problem_command(const Problem& problem, const LiveVerbs* live, Words words);

// Whether it is one that every problem has.
bool is_verb(std::string_view word);

// About a verb, or faults; without a topic about the problem.
int help_command(const Problem& problem, const Words& topic);

}  // namespace dsys::cli
