// The display width of UTF-8 text on a terminal. It does not depend on the locale.
#pragma once

#include <cstddef>
#include <string_view>

namespace dsys::terminal {

// Returns the number of columns that the text occupies: two for a wide character (CJK, emoji), none
// for a combining mark or a style escape sequence ("\033[1m"), and one for other characters. An
// ASCII control character counts as one column, and so does a malformed UTF-8 sequence.
std::size_t columns_of(std::string_view text);

}  // namespace dsys::terminal
