// What a client asks, in order: the lines of a scenario's text, or a talk that needs a loop.
// cast.cpp says what each line means.
#pragma once

#include "common/core/encode.hpp"
#include "problems/hashring/environment/clients.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::hashring {

// --- The lines ---

struct Adding {
  std::string name;
  std::uint32_t weight = 1;
  std::optional<std::string> address{};
  std::optional<RingVersion> version{};
};
DSYS_DESCRIBE(Adding, name, weight, address, version)

struct AddingAll {
  std::vector<Adding> servers;
  bool shuffled = false;
};
DSYS_DESCRIBE(AddingAll, servers, shuffled)

struct Removing {
  std::string name;
  std::optional<RingVersion> version{};
};
DSYS_DESCRIBE(Removing, name, version)

struct KeyChoice {
  std::uint64_t count = 0;
  std::optional<std::uint64_t> first{};
  std::vector<std::string> list{};
};
DSYS_DESCRIBE(KeyChoice, count, first, list)

struct Looking {
  bool points = false;
  bool positions = false;
  bool owners = false;
  std::uint32_t replicas = 0;
  bool assign = false;
};
DSYS_DESCRIBE(Looking, points, positions, owners, replicas, assign)

// Each of the nodes in turn is asked all the lines.
struct Passage {
  std::vector<NodeId> nodes;  // none: all
  std::vector<std::variant<Adding, AddingAll, Removing, KeyChoice, Looking, RingProtocol::Message>>
      lines;
};

struct Tempo {
  Duration pause = 1ms;
  Duration first_after = 1ms;
};
DSYS_DESCRIBE(Tempo, pause, first_after)

// --- The questions that they make ---

template <typename Value>
std::vector<Value> shuffled(std::vector<Value> values, Random& random) {
  for (std::size_t left = values.size(); left > 1; --left) {
    std::swap(values[left - 1], values[random.below(left)]);
  }
  return values;
}

struct Conversation {
  Random& random;
  NodeId node{};  // that is asked now
  Keys keys{.prefix = "key", .first = 1, .count = 100};
  std::optional<std::uint64_t> drawn_first{};  // drawn once, so that all nodes get the same keys
  std::map<NodeId, RingVersion> versions{};    // the highest that each node was told
  std::vector<Question> questions{};

  // They throw UsageError if the questions become too many.
  void say(RingProtocol::Message message, Telling answer = Telling::told);
  void say(const Adding& line);
  void say(const AddingAll& line);
  void say(const Removing& line);
  void say(const KeyChoice& line);
  void say(const Looking& line);

  RingVersion version_of_change(std::optional<RingVersion> written = {});
};

// A driver that asks what its plan makes, if it has one, and else what a text says.
struct Asker : Driver {
  std::vector<Passage> passages;
  Tempo tempo;

  std::vector<Question> all_questions(Random& random) const;
  void on_start(RingContext& context, std::span<const RingProtocol::Record> disk);
  void encode_to(std::string& out) const { encode<Driver>(out, *this); }  // the rest is constant
};

const std::map<std::string_view, Plan>& named_talks();  // talks.cpp

}  // namespace dsys::hashring
