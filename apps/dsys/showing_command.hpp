// The command lines of the verbs that show something: demo, break, and a problem's own.
#pragma once

#include "apps/dsys/live_verbs.hpp"
#include "apps/dsys/parsing.hpp"
#include "common/problem/problem.hpp"

namespace dsys::cli {

// Each takes the words after its verb. `live` is null where there is no engine.
int demo_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
int verbless_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
int break_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
int play_command(const problem::Problem& problem, const Words& words);
int own_verb_command(const problem::Problem& problem, const problem::OwnVerb& verb,
                     const Words& words);

}  // namespace dsys::cli
