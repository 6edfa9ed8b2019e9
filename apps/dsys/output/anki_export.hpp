// `dsys quiz --anki`: exports the questions as flash cards.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <string>
#include <vector>

namespace dsys::cli {

// The file "-" is standard output.
int write_cards(const std::vector<const problem::Problem*>& problems, const std::string& file,
                terminal::Terminal& terminal);

}  // namespace dsys::cli
