// The command line of `grade`: for one program, or for a class.
#pragma once

#include "apps/dsys/parsing.hpp"
#include "apps/dsys/verbs.hpp"

namespace dsys::cli {

int grade_command(const Problem& problem, const Words& words);

}  // namespace dsys::cli
