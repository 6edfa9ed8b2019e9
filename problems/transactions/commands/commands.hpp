// What `dsys transactions` has beside the verbs of all problems.
#pragma once

#include "common/problem/problem.hpp"

#include <vector>

namespace dsys::transactions {

problem::CustomSubcommand
compare_verb();  // the same transfers under the same faults, by each protocol
problem::CustomSubcommand history_verb();  // what clients saw, for `dsys history check`

}  // namespace dsys::transactions
