// The other end of the protocol: speaks it on standard input and output for a node of ours.
#pragma once

#include "common/core/node.hpp"

#include <istream>
#include <ostream>

namespace dsys::node_protocol {

// Answers events until the input ends. Throws UsageError that names the line.
void serve(const Implementation& implementation, const ProtocolTypes& protocol, std::istream& input,
           std::ostream& output);

}  // namespace dsys::node_protocol
