// How the messages of a world leave, travel and arrive.
#include "common/simulator/world.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::simulator {

// What has left travels on, even if a script fells the sender at this very event.
void World::send(NodeSlot& slot, NodeId to_id, SharedValue message) {
  ++counts_.sends;
  const std::uint32_t from = index_of(slot);
  const std::uint32_t to = slot_index(to_id);
  Leaving leaving;
  if (watched_) {
    Leaving* const other = std::exchange(leaving_, &leaving);
    happen({.kind = EventKind::send, .node = slot.id, .peer = to_id, .message = message.get()});
    leaving_ = other;
  }
  if (to == no_slot) throw_unknown(slot.id, to_id);
  LinkState& state = network_.link_of(from, to);
  const Link& link = state.link;
  if (!network_.connected(from, to)) return lose(slot.id, to_id, *message, "the network is split");
  const Duration delay = link.delay.draw(state.random) + link.extra + leaving.extra;
  const bool lost = state.random.chance(link.loss_percent);
  if (leaving.is_lost || (lost && link.loses(message->type_name()))) {
    return lose(slot.id, to_id, *message, "lost on the way");
  }
  Duration held_back{};
  if (state.random.chance(link.reorder_percent)) {
    held_back = state.random.between(Duration{0}, 10 * std::max(link.delay.high, Duration{1ms}));
  }
  if (state.random.chance(link.duplicate_percent)) {
    const Duration second = state.random.between(Duration{0}, link.duplicate_spread);
    launch(from, to, message, delay + held_back + second);
  }
  if (leaving.again_after) launch(from, to, message, delay + held_back + *leaving.again_after);
  launch(from, to, std::move(message), delay + held_back);
}

void World::throw_unknown(NodeId sender, NodeId to) const {
  std::string names;
  for (const NodeSlot& slot : slots_) names += (names.empty() ? "" : ", ") + to_string(slot.id);
  throw NodeFailure(sender,
                    "sends to " + to_string(to) + ", which does not exist; there are " + names);
}

void World::launch(std::uint32_t from, std::uint32_t to, SharedValue message, Duration delay) {
  std::uint32_t flight = 0;
  if (free_flights_.empty()) {
    flight = static_cast<std::uint32_t>(flights_.size());
    flights_.push_back({from, to, std::move(message)});
  } else {
    flight = free_flights_.back();
    free_flights_.pop_back();
    flights_[flight] = {from, to, std::move(message)};
  }
  ++in_flight_count_;
  queue_.push(now_ + delay, ItemKind::arrival, to, flight);
}

void World::release_flight(std::uint32_t flight) {
  free_flights_.push_back(flight);
  --in_flight_count_;
}

void World::lose(NodeId from, NodeId to, const AnyValue& message, std::string_view why) {
  if (!watched_) return;
  happen({.kind = EventKind::lose, .node = to, .peer = from, .message = &message, .text = why});
}

void World::lose_flight(std::uint32_t flight, std::string_view why) {
  const Flight lost = std::move(flights_[flight]);
  release_flight(flight);
  lose(slots_[lost.from].id, slots_[lost.to].id, *lost.message, why);
}

void World::arrive(std::uint32_t flight) {
  if (flights_[flight].message == nullptr) return release_flight(flight);
  const std::uint32_t from = flights_[flight].from;
  const std::uint32_t to = flights_[flight].to;
  LinkState& state = network_.link_of(from, to);
  if (state.link.held && state.link.holds(flights_[flight].message->type_name())) {
    state.parked.push_back(flight);
    return;
  }
  if (!network_.connected(from, to)) return lose_flight(flight, "the network is split");
  NodeSlot& slot = slots_[to];
  if (slot.node == nullptr) return lose_flight(flight, "the node is down");
  if (is_free(slot)) {
    deliver(slot, flight);
  } else {
    slot.waiting.push_back({.flight = flight});
  }
}

void World::arrive_again(const std::vector<std::uint32_t>& flights) {
  for (const std::uint32_t flight : flights) {
    queue_.push(now_, ItemKind::arrival, flights_[flight].to, flight);
  }
}

}  // namespace dsys::simulator
