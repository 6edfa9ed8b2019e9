// A text of Markdown on the screen.
#pragma once

#include "common/terminal/terminal.hpp"

#include <string_view>

namespace dsys::cli {

// A long one goes through the pager, unless it is to be plain. Gives about how far it was read,
// from 0 to 1.
double show_markdown(std::string_view markdown, bool plain, screen::Terminal& terminal);

}  // namespace dsys::cli
