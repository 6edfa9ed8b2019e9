// The state of a learner's program as named fields, for a person to read.
#pragma once

#include "common/core/inspect.hpp"

#include <string>
#include <vector>

namespace dsys::node_protocol {

// Adds nothing for a state that has no fields, such as a place in a table.
void inspect_state(const std::string& json, std::vector<Inspected>& out);

}  // namespace dsys::node_protocol
