// A rubric out of a problem's grading.txt, whose form problems/README.md has.
#pragma once

#include "common/problem/problem.hpp"
#include "common/problem/rubric.hpp"

#include <string_view>

namespace dsys::problem {

// It points into the text. A line that is wrong, or names what the problem does not have, is a
// UsageError that names it.
Rubric read_rubric(const Problem& problem, std::string_view file, std::string_view text);

}  // namespace dsys::problem
