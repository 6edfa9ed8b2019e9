// Names of nodes. A name is a letter for the kind and a number from 1: n1, n2 are the nodes under
// test, which do a problem's work and may be a learner's; c1, c2 are clients; a problem may use
// further letters.
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys {

// The letter sits in the high byte, the number in the other three: names sort by kind, then number.
enum class NodeId : std::uint32_t {};

constexpr std::uint32_t node_number_max = 0xFFFFFF;

constexpr NodeId node_id(char letter, std::uint32_t number) {
  const auto kind = static_cast<std::uint32_t>(static_cast<unsigned char>(letter));
  return NodeId{(kind << 24U) | (number & node_number_max)};
}

constexpr char node_letter(NodeId node) {
  return static_cast<char>(static_cast<std::uint32_t>(node) >> 24U);
}

constexpr std::uint32_t node_number(NodeId node) {
  return static_cast<std::uint32_t>(node) & node_number_max;
}

constexpr bool is_under_test(NodeId node) {
  return node_letter(node) == 'n';
}

// n1, n2, ...
std::vector<NodeId> node_ids(char letter, std::size_t count);

// "n3"; "-" for NodeId{}, which is nobody.
std::string to_string(NodeId node);

// "n3" gives the node, anything else nothing.
std::optional<NodeId> parse_node_id(std::string_view text);

}  // namespace dsys

// Only as "{}".
template <>
struct fmt::formatter<dsys::NodeId> {
  static constexpr auto parse(fmt::format_parse_context& context) { return context.begin(); }
  static fmt::format_context::iterator format(dsys::NodeId node, fmt::format_context& context);
};
