// What the tests, common/problem and the other files here need to know of this problem.
#pragma once

#include "common/problem/parts.hpp"
#include "problems/queue/messages.hpp"

#include <vector>

namespace dsys::queue {

DSYS_PROBLEM_PARTS

std::vector<problem::Alternative> alternatives();  // flaws.cpp: other ways to deliver

}  // namespace dsys::queue
