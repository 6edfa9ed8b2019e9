// A colour for each node or server, by which it is told from the others at a glance.
#pragma once

#include "common/core/node_id.hpp"
#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace dsys::terminal {

// The text in the colour of the first, second, ... of several; the text alone where there is no
// colour. After 24 they begin again.
std::string in_own_color(const Terminal& terminal, std::size_t place, std::string_view text);
std::string in_own_color(const Terminal& terminal, NodeId node, std::string_view text);

}  // namespace dsys::terminal
