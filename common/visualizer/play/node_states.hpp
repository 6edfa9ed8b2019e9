// Formats the state of each node at the end of a recording for a terminal.
#pragma once

#include "common/visualizer/recording.hpp"

#include <string>
#include <vector>

namespace dsys::visualizer {

// A block a node, without the clients: its name, its short fields, and its long lists with a line
// an element. A line begins with the blanks by which it is indented.
std::vector<std::string> node_states_of(const Recording& recording);

}  // namespace dsys::visualizer
