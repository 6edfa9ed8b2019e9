// Keys that are wider than their column, and tables that are longer than a screen.
#pragma once

#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace dsys::hashring {

// A control character is shown as ?, and so is a letter that the screen cannot show. A file or a
// pipe gets all letters.
std::size_t columns_taken(std::string_view text, const terminal::Terminal& terminal);
// Filled up with blanks, or cut with a ~. At least one column.
std::string fitted(std::string_view text, std::size_t columns, const terminal::Terminal& terminal);

// Draws all rows of a short table; of a long one those at both ends and the notable ones. Returns
// how many it has left out.
std::size_t draw_rows(std::size_t rows, std::set<std::size_t> notable,
                      const std::function<void(std::size_t)>& draw);

}  // namespace dsys::hashring
