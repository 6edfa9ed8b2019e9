// What the tests, common/problem and the other files here need to know of this problem.
#pragma once

#include "common/problem/parts.hpp"
#include "problems/loadbalancer/messages.hpp"

#include <vector>

namespace dsys::loadbalancer {

DSYS_PROBLEM_PARTS

}  // namespace dsys::loadbalancer
