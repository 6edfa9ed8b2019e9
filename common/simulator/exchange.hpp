// A scripted exchange: peers send what the lines of a scenario specify. In ten messages, one node
// under test reaches a situation that a cluster reaches once in a thousand runs. `dsys help talks`
// describes the syntax.
#pragma once

#include "common/formats/statements.hpp"
#include "common/simulator/scenario.hpp"

#include <array>
#include <span>
#include <string_view>

namespace dsys::simulator {

constexpr std::array<std::string_view, 3> exchange_words{"peer", "at", "on"};

// Both throw UsageError that names a wrong line.

// Those behind `peer` take part, and do nothing by themselves.
void create_peers(std::span<const Statement> lines, Topology& topology);

// Gives the lines `at` and `on` to those who say them.
void hand_out_lines(std::span<const Statement> lines, const ProtocolTypes& protocol,
                    const Vocabulary& vocabulary, Topology& topology);

}  // namespace dsys::simulator
