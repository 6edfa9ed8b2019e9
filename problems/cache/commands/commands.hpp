// What `dsys cache` has beside the verbs of all problems.
#pragma once

#include "common/problem/problem.hpp"

namespace dsys::cache {

problem::OwnVerb simulate_verb();  // a trace through all policies of eviction
problem::OwnVerb trace_verb();     // traces to try them with
problem::OwnVerb writes_verb();    // ways to write, side by side

}  // namespace dsys::cache
