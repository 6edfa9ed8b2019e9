// Lines that are wider than the screen, broken between their words.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::screen {

// Lines that fit stay as they are. The others go on below their last column, as a row of a table
// does, or below their first word. Only a word that is wider than the screen is left to break.
std::string fitted(std::string_view text, std::size_t width);

// The same for standard error, if a person looks at it; else the text.
std::string fitted_to_errors(std::string_view text);

// Lines of so many columns, each with a style of its own: none goes on into what stands beside the
// next, and a pager forgets them at the end of a line.
std::vector<std::string> styled_lines_within(std::string_view text, std::size_t columns);

}  // namespace dsys::screen
