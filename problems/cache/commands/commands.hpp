// What `dsys cache` has beside the verbs of all problems.
#pragma once

#include "common/problem/problem.hpp"

namespace dsys::cache {

problem::CustomSubcommand simulate_verb();  // a trace through all policies of eviction
problem::CustomSubcommand trace_verb();     // traces to try them with
problem::CustomSubcommand writes_verb();    // ways to write, side by side

}  // namespace dsys::cache
