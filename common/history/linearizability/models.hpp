// Sequential models of the objects whose histories are checked: a register with compare-and-set, an
// append-only string, a semaphore (a lock has one permit), and a queue. Values are small numbers
// that represent the values in the history. Each object is one key of the history.
#pragma once

#include "common/history/linearizability/linearizability.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::history {

enum class Value : std::uint32_t {};
constexpr Value null_value{0};

enum class Action : std::uint8_t {
  read,
  write,
  compare_and_set,
  append,
  acquire,
  release,
  enqueue,
  dequeue,
};

struct ObjectCall {
  Action action = Action::read;
  Value value{};     // what is written, appended or enqueued; of a permit, who asks
  Value expected{};  // of a compare-and-set

  bool operator==(const ObjectCall&) const = default;
};

class RegisterGuide;  // in guides.hpp, as the next
class QueueGuide;

using ObjectOperation = Operation<ObjectCall, Value>;

// A register; also one key of a map, for which null means that the key is absent.
//   read, write(value), compare_and_set(expected, value): done only where `expected` is found
struct Register {
  using Guide = RegisterGuide;
  using Call = ObjectCall;
  using Answer = Value;  // what a read saw; of the others, anything
  using State = Value;

  Value at_first = null_value;

  State initial() const { return at_first; }
  static bool step(State& state, const Call& call, const std::optional<Answer>& answer);
  static bool only_reads(const Call& call, const std::optional<Answer>& answer);
  static std::uint64_t hash(const State& state) { return mix(static_cast<std::uint64_t>(state)); }
  static bool same(const State& left, const State& right) { return left == right; }
  static std::optional<Value> gives(const Call& call);
  static std::optional<Value> needs(const Call& call, const std::optional<Answer>& answer);
  static std::vector<Value> contents(const State& state) { return {state}; }
};

// A register that holds a text, and to which more is appended. All that it ever held is a path in a
// tree of its pieces. Equal texts are told by 64 bits of hash.
class Text {
 public:
  using Call = ObjectCall;
  using Answer = Value;
  using State = std::uint32_t;  // the node of the last piece

  Text() : Text({}, null_value) {}
  // `texts` of all values, by their numbers; they must outlive the model. Null is no text, and
  // becomes one when something is appended.
  Text(std::span<const std::string_view> texts, Value at_first);

  State initial() const { return first_; }
  bool step(State& state, const Call& call, const std::optional<Answer>& answer);
  static bool only_reads(const Call& call, const std::optional<Answer>& answer);
  std::uint64_t hash(const State& state) const { return nodes_[state].hash; }
  bool same(const State& left, const State& right) const {
    return nodes_[left].hash == nodes_[right].hash;
  }
  std::vector<Value> contents(const State& state) const;  // its pieces

 private:
  struct Node {
    std::uint32_t parent = 0;
    Value piece{};
    std::uint64_t hash = 0;  // of the whole text
  };

  std::uint64_t grown(std::uint64_t hash, Value piece) const;
  std::uint64_t whole(Value text) const { return whole_[static_cast<std::uint32_t>(text)]; }
  std::uint32_t add(std::uint32_t parent, Value piece);

  std::span<const std::string_view> texts_;
  std::vector<std::uint64_t> whole_;  // the hash of each of them
  std::vector<Node> nodes_{Node{}};   // the root, which holds nothing
  std::uint32_t first_ = 0;
};

// So many may be held at a time; who holds one may give it back, and nobody else. A lock is one
// permit.
struct Permits {
  using Call = ObjectCall;
  using Answer = Value;
  using State = std::vector<Value>;  // who holds them, in order

  std::uint32_t count = 1;

  static State initial() { return {}; }
  bool step(State& state, const Call& call, const std::optional<Answer>& answer) const;
  static bool only_reads(const Call& call, const std::optional<Answer>& answer);
  static std::uint64_t hash(const State& state);
  static bool same(const State& left, const State& right) { return left == right; }
  static std::optional<Value> gives(const Call& call);
  static std::optional<Value> needs(const Call& call, const std::optional<Answer>& answer);
  static std::vector<Value> contents(const State& state) { return {state.begin(), state.end()}; }
};

// First in, first out; to dequeue from an empty queue gives null.
//
// All that was ever enqueued is a path in a tree, from its root to `tail`: a queue is the lower
// part of it, and is copied in a moment however long it is. Equal paths are one path.
class Queue {
 public:
  using Guide = QueueGuide;
  using Call = ObjectCall;
  using Answer = Value;  // what was dequeued

  struct State {
    std::uint32_t tail = 0;           // the node enqueued last
    std::uint32_t dequeued = 0;       // how many nodes of the path, from the root, have left
    std::uint64_t dequeued_hash = 0;  // of these
  };

  static State initial() { return {}; }
  bool step(State& state, const Call& call, const std::optional<Answer>& answer);
  static bool only_reads(const Call& call, const std::optional<Answer>& answer);
  std::uint64_t hash(const State& state) const;
  bool same(const State& left, const State& right) const;
  static std::optional<Value> gives(const Call& call);
  static std::optional<Value> needs(const Call& call, const std::optional<Answer>& answer);
  std::vector<Value> contents(const State& state) const;

  // Values, in order, that a dequeue with an unknown outcome must leave to another.
  void promise(std::vector<Value> values) { promised_ = std::move(values); }

 private:
  struct Node {
    std::uint32_t parent = 0;
    std::uint32_t jump = 0;   // an ancestor further up, so that any is found in few steps
    std::uint32_t depth = 0;  // of the root: 0
    std::uint32_t first_child = 0;
    std::uint32_t next_sibling = 0;
    Value value{};
    std::uint64_t hash = 0;   // of the path
    std::uint64_t power = 1;  // of the base, to the depth
  };

  std::uint32_t length(const State& state) const {
    return nodes_[state.tail].depth - state.dequeued;
  }
  std::uint32_t child_of(std::uint32_t parent, Value value);
  std::uint32_t ancestor_at(std::uint32_t node, std::uint32_t depth) const;

  std::vector<Node> nodes_{Node{}};  // the root
  std::vector<Value> promised_;
};

// --- One verdict for all ---

enum class ObjectModel : std::uint8_t { single_register, text, permits, queue };

// What an object is like before the first operation.
struct ObjectStart {
  Value value = null_value;  // of a register or text
  std::uint32_t permits = 1;
  std::span<const std::string_view> texts{};  // see Text
};

struct ObjectVerdict {
  Outcome outcome = Outcome::linearizable;
  std::vector<std::size_t> order;       // see Explanation
  std::optional<std::size_t> unplaced;  // see Explanation
  // After it: a register's value, the pieces of a text, the holders of permits, a queue's values
  // from its head.
  std::vector<Value> state;
  std::size_t configurations = 0;
};

// Judges the operations on one object.
ObjectVerdict judge_object(ObjectModel model, std::span<const ObjectOperation> operations,
                           const ObjectStart& start = {}, const OrderingLimits& limits = {});

}  // namespace dsys::history
