// What the tests, common/problem and the other files here need to know of this problem.
#pragma once

#include "common/problem/parts.hpp"
#include "problems/cap/messages.hpp"

#include <vector>

namespace dsys::cap {

DSYS_PROBLEM_PARTS

}  // namespace dsys::cap
