// What the tests, common/problem and the other files here need to know of this problem.
#pragma once

#include "common/problem/parts.hpp"
#include "problems/newproblem/messages.hpp"

namespace dsys::newproblem {

DSYS_PROBLEM_PARTS

}  // namespace dsys::newproblem
