// What the tests, common/problem and the other files here need to know of this problem.
#pragma once

#include "common/problem/parts.hpp"
#include "problems/transactions/messages.hpp"

#include <vector>

namespace dsys::transactions {

DSYS_PROBLEM_PARTS

std::vector<problem::Alternative> alternatives();  // flaws.cpp: the other commit protocols

}  // namespace dsys::transactions
