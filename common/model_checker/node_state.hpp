// What one node is between two events, as a value, and what an event makes of it: the same rules as
// in simulator::World, without time.
#pragma once

#include "common/core/any_value.hpp"
#include "common/core/node.hpp"
#include "common/core/rename.hpp"
#include "common/trace/event.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace dsys::model_checker {

struct Envelope {  // a message under way
  NodeId from{};
  NodeId to{};
  SharedValue message;
};

Envelope renamed(const Envelope& envelope, const Renaming& names);

struct NodeState {
  NodeId id{};
  std::shared_ptr<const Node> node{};  // null while it is down; never changed, only copied
  std::vector<SharedValue> disk{};
  std::size_t synced = 0;
  std::vector<SharedValue> timers{};  // those set, in the order of their bytes
  Time now{};                         // on its clock, which only waits move

  bool is_up() const { return node != nullptr; }
  std::string bytes() const;
};

// The node must be one that can be renamed.
NodeState renamed(const NodeState& node_state, const Renaming& names);

enum class InputKind : std::uint8_t { message, timer, start, restart, crash, power_loss, wait };

// Something that happens to a node.
struct NodeInput {
  InputKind kind{};
  NodeId from{};
  SharedValue message{};
  SharedValue timer{};
};

// The node may be struck down between two effects; the only moments that differ are those before a
// sync, when messages may have left that rest on what the disk does not have yet.
struct MidstepCrash {
  std::size_t before_sync = 0;  // from 1; 0: it is not struck down
  bool power = false;
};

struct NodeTransition {
  NodeState node_state;
  std::vector<Envelope> sent;
  std::size_t syncs = 0;  // how many there were: so many strikes are possible
};

// Called with what happens, without numbers or times.
using EventSink = std::function<void(const Event& event)>;

// Applies `input` to `node_state`. `factory` recreates the node when it starts. The handler's
// random draws come from `choices`. Throws NodeFailure.
//
// A wait is a long time in which nothing reaches the node, so that what it heard is long ago.
NodeTransition transition(const NodeState& node_state, const NodeInput& input,
                          const NodeFactory& factory, const MidstepCrash& midstep_crash,
                          Choices& choices, bool notes_wanted, const EventSink& report);

}  // namespace dsys::model_checker
