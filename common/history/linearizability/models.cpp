#include "common/history/linearizability/models.hpp"

#include "common/core/hash.hpp"
#include "common/history/linearizability/guides.hpp"

#include <algorithm>
#include <utility>

namespace dsys::history {

// --- The register ---

bool Register::step(State& state, const Call& call, const std::optional<Answer>& answer) {
  if (call.action == Action::read) return !answer || *answer == state;
  const bool is_refused = call.action == Action::compare_and_set && call.expected != state;
  if (is_refused) return false;
  state = call.value;
  return true;
}

bool Register::only_reads(const Call& call, const std::optional<Answer>& /*answer*/) {
  return call.action == Action::read;
}

std::optional<Value> Register::gives(const Call& call) {
  return call.action == Action::read ? std::nullopt : std::optional(call.value);
}

std::optional<Value> Register::needs(const Call& call, const std::optional<Answer>& answer) {
  if (call.action == Action::compare_and_set) return call.expected;
  return call.action == Action::read ? answer : std::nullopt;
}

// --- The text ---

Text::Text(std::span<const std::string_view> texts, Value at_first) : texts_(texts), whole_{0} {
  for (std::uint32_t value = 1; value < texts.size(); ++value) {
    whole_.push_back(grown(0, Value{value}));
  }
  first_ = at_first == null_value ? 0 : add(0, at_first);
}

// Like a number in this base whose digits are the letters, so that a text has one hash, whatever
// its pieces. No text at all has another than an empty one.
std::uint64_t Text::grown(std::uint64_t hash, Value piece) const {
  constexpr std::uint64_t base = 0x9e3779b97f4a7c15U;
  if (hash == 0) hash = 1;
  for (const char letter : texts_[static_cast<std::uint32_t>(piece)]) {
    hash = hash * base + mix(static_cast<unsigned char>(letter) + 1U);
  }
  return hash;
}

std::uint32_t Text::add(std::uint32_t parent, Value piece) {
  nodes_.push_back({.parent = parent, .piece = piece, .hash = grown(nodes_[parent].hash, piece)});
  return static_cast<std::uint32_t>(nodes_.size() - 1);
}

bool Text::step(State& state, const Call& call, const std::optional<Answer>& answer) {
  switch (call.action) {
    case Action::read:
      return !answer || nodes_[state].hash == whole(*answer);
    case Action::compare_and_set:
      if (nodes_[state].hash != whole(call.expected)) return false;
      break;
    case Action::append:
      state = add(state, call.value);
      return true;
    default:
      break;
  }
  state = call.value == null_value ? 0 : add(0, call.value);
  return true;
}

bool Text::only_reads(const Call& call, const std::optional<Answer>& /*answer*/) {
  return call.action == Action::read;
}

std::vector<Value> Text::contents(const State& state) const {
  std::vector<Value> pieces;
  for (std::uint32_t node = state; node != 0; node = nodes_[node].parent) {
    pieces.push_back(nodes_[node].piece);
  }
  std::reverse(pieces.begin(), pieces.end());
  return pieces;
}

// --- Permits ---

bool Permits::step(State& state, const Call& call, const std::optional<Answer>& /*answer*/) const {
  const auto place = std::lower_bound(state.begin(), state.end(), call.value);
  if (call.action == Action::acquire) {
    if (state.size() == count) return false;
    state.insert(place, call.value);
    return true;
  }
  if (place == state.end() || *place != call.value) return false;
  state.erase(place);
  return true;
}

bool Permits::only_reads(const Call& /*call*/, const std::optional<Answer>& /*answer*/) {
  return false;
}

std::uint64_t Permits::hash(const State& state) {
  std::uint64_t hash = state.size();
  for (const Value holder : state) hash = hash_combine(hash, static_cast<std::uint64_t>(holder));
  return hash;
}

std::optional<Value> Permits::gives(const Call& call) {
  return call.action == Action::acquire ? std::optional(call.value) : std::nullopt;
}

std::optional<Value> Permits::needs(const Call& call, const std::optional<Answer>& /*answer*/) {
  return call.action == Action::release ? std::optional(call.value) : std::nullopt;
}

// --- The queue ---

namespace {

// Hashes are polynomials in this base, so that what has left can be subtracted.
constexpr std::uint64_t base = 0x9e3779b97f4a7c15U;

std::uint64_t extended(std::uint64_t hash, Value value) {
  return hash * base + mix(static_cast<std::uint64_t>(value) + 1);
}

}  // namespace

bool Queue::step(State& state, const Call& call, const std::optional<Answer>& answer) {
  if (call.action == Action::enqueue) {
    state.tail = child_of(state.tail, call.value);
    return true;
  }
  if (length(state) == 0) return !answer || *answer == null_value;
  const Value head = nodes_[ancestor_at(state.tail, state.dequeued + 1)].value;
  const bool is_for_another =
      answer ? *answer != head : std::binary_search(promised_.begin(), promised_.end(), head);
  if (is_for_another) return false;
  ++state.dequeued;
  state.dequeued_hash = extended(state.dequeued_hash, head);
  return true;
}

bool Queue::only_reads(const Call& call, const std::optional<Answer>& answer) {
  return call.action == Action::dequeue && answer == null_value;
}

std::uint64_t Queue::hash(const State& state) const {
  const Node& tail = nodes_[state.tail];
  const std::uint32_t left = length(state);
  const std::uint64_t power = nodes_[ancestor_at(state.tail, left)].power;
  return mix(tail.hash - state.dequeued_hash * power) + left;
}

bool Queue::same(const State& left, const State& right) const {
  if (length(left) != length(right) || hash(left) != hash(right)) return false;
  std::uint32_t one = left.tail;
  std::uint32_t other = right.tail;
  for (std::uint32_t count = length(left); count > 0 && one != other; --count) {
    if (nodes_[one].value != nodes_[other].value) return false;
    one = nodes_[one].parent;
    other = nodes_[other].parent;
  }
  return true;
}

std::optional<Value> Queue::gives(const Call& call) {
  return call.action == Action::enqueue ? std::optional(call.value) : std::nullopt;
}

std::optional<Value> Queue::needs(const Call& call, const std::optional<Answer>& answer) {
  return call.action == Action::dequeue ? answer : std::nullopt;
}

std::vector<Value> Queue::contents(const State& state) const {
  std::vector<Value> values;
  values.reserve(length(state));
  std::uint32_t node = state.tail;
  for (std::uint32_t count = length(state); count > 0; --count) {
    values.push_back(nodes_[node].value);
    node = nodes_[node].parent;
  }
  std::reverse(values.begin(), values.end());
  return values;
}

std::uint32_t Queue::child_of(std::uint32_t parent, Value value) {
  for (std::uint32_t child = nodes_[parent].first_child; child != 0;
       child = nodes_[child].next_sibling) {
    if (nodes_[child].value == value) return child;
  }
  const Node& above = nodes_[parent];
  const Node& jumped = nodes_[above.jump];
  // Two equal jumps in a row are followed by one over both (Myers 1983).
  const bool joins = above.depth - jumped.depth == jumped.depth - nodes_[jumped.jump].depth;
  const Node node{.parent = parent,
                  .jump = joins ? jumped.jump : parent,
                  .depth = above.depth + 1,
                  .next_sibling = above.first_child,
                  .value = value,
                  .hash = extended(above.hash, value),
                  .power = above.power * base};
  const auto place = static_cast<std::uint32_t>(nodes_.size());
  nodes_[parent].first_child = place;
  nodes_.push_back(node);
  return place;
}

std::uint32_t Queue::ancestor_at(std::uint32_t node, std::uint32_t depth) const {
  while (nodes_[node].depth > depth) {
    const std::uint32_t jump = nodes_[node].jump;
    node = nodes_[jump].depth >= depth ? jump : nodes_[node].parent;
  }
  return node;
}

// --- One verdict for all ---

namespace {

template <typename Model>
ObjectVerdict judge_with(const Model& model, std::span<const ObjectOperation> operations,
                         const OrderingLimits& limits) {
  Explanation<Model> found = explain(model, operations, limits);
  return {.outcome = found.outcome,
          .order = std::move(found.order),
          .unplaced = found.unplaced,
          .state = found.model.contents(found.state),
          .configurations = found.configurations};
}

}  // namespace

ObjectVerdict judge_object(ObjectModel model, std::span<const ObjectOperation> operations,
                           const ObjectStart& start, const OrderingLimits& limits) {
  switch (model) {
    case ObjectModel::single_register:
      return judge_with(Register{.at_first = start.value}, operations, limits);
    case ObjectModel::text:
      return judge_with(Text(start.texts, start.value), operations, limits);
    case ObjectModel::permits:
      return judge_with(Permits{.count = start.permits}, operations, limits);
    case ObjectModel::queue:
      return judge_with(Queue{}, operations, limits);
  }
  return {};
}

}  // namespace dsys::history
