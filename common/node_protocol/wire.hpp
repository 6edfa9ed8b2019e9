// The lines of the node protocol, both ways: events to a program, its effects back. README.md
// is their specification. For speed, the lines are written directly and not through Json.
#pragma once

#include "common/core/context.hpp"
#include "common/node_protocol/value_reader.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::node_protocol {

constexpr std::size_t effects_max = 10'000;  // of one answer
constexpr std::size_t note_size_max = 200;   // bytes; what is beyond is cut off

// What a program is told before it starts.
struct Introduction {
  NodeId self{};
  std::vector<NodeId> nodes;
  std::string role;
  std::string config;  // JSON
  std::uint64_t seed = 0;
  WallTime wall_clock{};
  std::uint64_t incarnation = 0;  // those of one run follow each other; the hash seed comes from it
  bool wants_state = false;       // it is explored: its answers carry its state
};

std::string init_line(const Introduction& introduction);

// The last of a life, for a program that lives more than one.
constexpr std::string_view end_line = R"({"event":"end"})";
// The answer of such a program to init.
constexpr std::string_view renewing_line = R"({"effects":[],"renews":true})";

// The line of an event or an answer, with a member more: JSON text.
std::string with_state(std::string line, std::string_view state);

std::string start_line(const AnyContext& context, std::span<const SharedValue> disk);
std::string message_line(const AnyContext& context, NodeId from, const AnyValue& message);
std::string timer_line(const AnyContext& context, const AnyValue& timer);

// --- Answers ---

std::string answer_line(const Effects& effects);

// Whether the protocol knows every member of an answer.
bool has_only_own_members(const JsonView& answer);

// An answer without the members that the protocol does not know, and with the last of two equal
// ones.
struct SiftedAnswer {
  std::string line;
  std::vector<std::string> remarks;  // on what was left out: "has 'effects' twice; ..."
};
// Nothing if the line is no answer, or if nothing is left out.
std::optional<SiftedAnswer> sifted_answer(std::string_view line);

// The list of effects in an answer. Throws BadValue.
JsonView effects_in(const JsonView& answer);

// The member of an object that must be there. Throws BadValue; `what` is where: "send".
JsonView member_of(const JsonView& object, std::string_view name, std::string_view what);
NodeId node_in(const JsonView& object, std::string_view name, std::string_view what);

// Appends what an answer asks for. Throws BadValue.
void read_effects(const JsonView& answer, const ProtocolTypes& protocol,
                  const Vocabulary& vocabulary, Effects& effects);

}  // namespace dsys::node_protocol
