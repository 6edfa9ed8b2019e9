#include "common/simulator/world.hpp"

#include "common/core/assert.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>

namespace dsys::simulator {

// No run is as long, and no clock so slow that this would not fit.
constexpr Duration longest_timer = 24h * 365;

// --- A run ---

void World::add(NodeId id, NodeFactory factory) {
  slots_.push_back(NodeSlot{.id = id,
                            .factory = std::move(factory),
                            .chance = random_.fork(static_cast<std::uint64_t>(id))});
}

void World::start() {
  network_.start(static_cast<std::uint32_t>(slots_.size()), options_.link, random_);
  index_slots();
  watched_ = !observers_.empty() || !scripts_.empty();
  for (NodeSlot& slot : slots_) {
    if (takes_part(slot)) boot(slot, EventKind::start);
  }
  for (std::size_t i = 0; i < scripts_.size(); ++i) advance_script(i);
}

bool World::step() {
  if (queue_.empty() || exhausted()) return false;
  const Item item = queue_.pop();
  pass_to(item.at);
  dispatch(item);
  return true;
}

void World::run_until(Time end) {
  while (!stopped_ && !queue_.empty() && queue_.next() <= end && step()) {
  }
  if (!stopped_ && !exhausted()) now_ = std::max(now_, end);
}

std::optional<Time> World::next() const {
  return queue_.empty() ? std::nullopt : std::optional(queue_.next());
}

bool World::has_plans() const {
  return in_flight_count_ > 0 ||
         std::any_of(slots_.begin(), slots_.end(),
                     [](const NodeSlot& one) { return !one.timers.empty(); }) ||
         std::any_of(scripts_.begin(), scripts_.end(),
                     [](const Script& one) { return one.awaits_time; });
}

void World::pass_to(Time time) {
  if (time <= now_) return;
  inputs_before_now_ = counts_.inputs;
  now_ = time;
}

void World::dispatch(const Item& item) {
  switch (item.kind) {
    case ItemKind::arrival:
      arrive(item.extra);
      break;
    case ItemKind::timer:
      turn_of_timer(slots_[item.slot], item.number);
      break;
    case ItemKind::synced:
      finish_sync(slots_[item.slot], item.extra);
      break;
    case ItemKind::script:
      scripts_[item.slot].awaits_time = false;
      take_step(item.slot);
      advance_script(item.slot);
      break;
  }
}

void World::happen(Event event) {
  event.number = ++event_number_;
  event.time = now_;
  if (options_.track_roles != nullptr && event.kind == EventKind::emit) {
    options_.track_roles(event, roles_);
  }
  for (Observer* observer : observers_) observer->observe(event);
  if (scripts_waiting_ > 0) trigger_scripts(event);
}

void World::say(std::string_view text) {
  happen({.kind = EventKind::fault,
          .text = text,
          .connected_servers = connected_servers(),
          .clients_connected = clients_connected()});
}

// --- Nodes ---

void World::index_slots() {
  for (std::size_t i = 0; i < slots_.size(); ++i) {
    const auto letter = static_cast<unsigned char>(node_letter(slots_[i].id));
    const std::uint32_t number = node_number(slots_[i].id);
    auto& row = slot_of_[letter];
    if (row.size() <= number) row.resize(number + 1, no_slot);
    DSYS_ASSERT(row[number] == no_slot);
    row[number] = static_cast<std::uint32_t>(i);
  }
}

std::uint32_t World::slot_index(NodeId id) const {
  const auto& row = slot_of_[static_cast<unsigned char>(node_letter(id))];
  const std::uint32_t number = node_number(id);
  return number < row.size() ? row[number] : no_slot;
}

HandlerEnvironment World::moment_of(const NodeSlot& slot) const {
  const Time node_now = slot.clock.at(now_);
  return {.self = slot.id,
          .now = node_now,
          .wall_clock = options_.epoch + node_now + slot.clock.wall_offset,
          .seed = slot.seed,
          .notes_wanted = !observers_.empty()};
}

template <typename Handler>
void World::handle(NodeSlot& slot, Handler&& handler) {
  ++counts_.inputs;
  Effects effects = std::move(spare_effects_);
  effects.clear();
  const HandlerEnvironment environment = moment_of(slot);
  AnyContext context(environment, slot.random, effects);
  handler(*slot.node, context);
  perform(slot, effects, 0);
  spare_effects_ = std::move(effects);
}

void World::happen_to(NodeId id, const std::function<void(Node&, AnyContext&)>& handler) {
  NodeSlot& slot = slots_[slot_index(id)];
  if (slot.node == nullptr || !is_free(slot)) return;
  handle(slot, handler);
  --counts_.inputs;  // a storm is what the nodes make by themselves
}

void World::boot(NodeSlot& slot, EventKind kind) {
  slot.node = slot.factory();
  if (kind == EventKind::restart) say(to_string(slot.id) + " restarts with what its disk kept");
  if (watched_) happen({.kind = kind, .node = slot.id});
  if (slot.node == nullptr) return;       // a script crashed it at this very event
  slot.seed = slot.chance.next() >> 11U;  // every JSON reader can hold 53 bits
  slot.random = Random(slot.seed);
  const std::vector<SharedValue> disk = slot.disk;
  handle(slot, [&](Node& node, AnyContext& context) { node.on_start(context, disk); });
}

// --- Effects ---

void World::perform(NodeSlot& slot, Effects& effects, std::size_t first) {
  const std::uint32_t incarnation = slot.incarnation;
  for (std::size_t i = first; i < effects.size(); ++i) {
    if (std::holds_alternative<Sync>(effects[i]) && options_.sync_delay > 0ns) {
      begin_sync(slot, effects, i + 1);
      return;
    }
    std::visit([&](auto& effect) { carry_out(slot, effect); }, effects[i]);
    if (slot.incarnation != incarnation) return;  // a crash between two effects
  }
}

void World::carry_out(NodeSlot& slot, SetTimer& effect) {
  const std::uint32_t incarnation = slot.incarnation;
  if (watched_) {
    happen({.kind = EventKind::set_timer, .node = slot.id, .timer = effect.timer.get()});
  }
  if (slot.incarnation != incarnation) return;  // a script crashed it at this very event
  const Duration after = std::clamp<Duration>(effect.after, 0ns, longest_timer);
  auto armed = std::find_if(slot.timers.begin(), slot.timers.end(),
                            [&](const Armed& one) { return *one.timer == *effect.timer; });
  if (armed == slot.timers.end()) {
    armed = slot.timers.insert(armed, Armed{.timer = std::move(effect.timer)});
  }
  armed->due = slot.clock.at(now_) + after;
  schedule(slot, *armed, now_ + slot.clock.world_duration(after));
}

void World::carry_out(NodeSlot& slot, CancelTimer& effect) {
  if (watched_) {
    happen({.kind = EventKind::cancel_timer, .node = slot.id, .timer = effect.timer.get()});
  }
  std::erase_if(slot.timers, [&](const Armed& armed) { return *armed.timer == *effect.timer; });
}

void World::carry_out(NodeSlot& slot, Write& effect) {
  ++counts_.writes;
  slot.disk.push_back(effect.record);
  if (watched_) happen({.kind = EventKind::write, .node = slot.id, .record = effect.record.get()});
}

void World::carry_out(NodeSlot& slot, const Sync& /*effect*/) {
  ++counts_.syncs;
  slot.synced = slot.disk.size();
  if (watched_) happen({.kind = EventKind::sync, .node = slot.id});
}

void World::carry_out(NodeSlot& slot, Emit& effect) {
  if (watched_) happen({.kind = EventKind::emit, .node = slot.id, .output = effect.output.get()});
}

void World::carry_out(NodeSlot& slot, Note& effect) {
  if (watched_) happen({.kind = EventKind::note, .node = slot.id, .text = effect.text});
}

void World::begin_sync(NodeSlot& slot, Effects& effects, std::size_t rest) {
  slot.syncing = true;
  slot.after_sync.clear();
  std::move(effects.begin() + static_cast<std::ptrdiff_t>(rest), effects.end(),
            std::back_inserter(slot.after_sync));
  queue_.push(now_ + options_.sync_delay, ItemKind::synced, index_of(slot), slot.incarnation);
}

void World::finish_sync(NodeSlot& slot, std::uint32_t incarnation) {
  if (slot.incarnation != incarnation) return;
  slot.syncing = false;
  carry_out(slot, Sync{});
  if (slot.incarnation != incarnation) return;
  Effects rest = std::move(slot.after_sync);
  slot.after_sync = {};
  perform(slot, rest, 0);
  drain(slot);
}

// --- Inputs ---

// A timer that is set again keeps its place in the queue if that comes sooner, and moves on when
// its turn comes. Most are set again and again: with a place for each time a run of Raft takes a
// twelfth longer.
void World::schedule(const NodeSlot& slot, Armed& armed, Time at) {
  armed.at = at;
  armed.number = queue_.take_number();
  if (armed.queued == 0 || armed.queued_at > at) enqueue(slot, armed);
}

void World::enqueue(const NodeSlot& slot, Armed& armed) {
  armed.queued = armed.number;
  armed.queued_at = armed.at;
  queue_.push({armed.at, armed.number, ItemKind::timer, index_of(slot)});
}

void World::turn_of_timer(NodeSlot& slot, std::uint64_t item) {
  const auto armed = std::find_if(slot.timers.begin(), slot.timers.end(),
                                  [&](const Armed& one) { return one.queued == item; });
  if (armed == slot.timers.end()) return;  // cancelled, or set to a sooner time since
  if (armed->number != item) return enqueue(slot, *armed);
  armed->queued = 0;
  expire(slot, item);
}

void World::expire(NodeSlot& slot, std::uint64_t number) {
  const auto armed = std::find_if(slot.timers.begin(), slot.timers.end(),
                                  [&](const Armed& one) { return one.number == number; });
  if (armed == slot.timers.end()) return;  // cancelled or set again since
  if (!is_free(slot)) {
    slot.waiting.push_back({.timer_number = number});
    return;
  }
  const SharedValue timer = std::move(armed->timer);
  slot.timers.erase(armed);
  const std::uint32_t incarnation = slot.incarnation;
  if (watched_) happen({.kind = EventKind::timer, .node = slot.id, .timer = timer.get()});
  if (slot.incarnation != incarnation) return;
  handle(slot, [&](Node& node, AnyContext& context) { node.on_timer(context, timer); });
}

void World::deliver(NodeSlot& slot, std::uint32_t flight) {
  const NodeId from = slots_[flights_[flight].from].id;
  const SharedValue message = std::move(flights_[flight].message);
  release_flight(flight);
  const std::uint32_t incarnation = slot.incarnation;
  if (watched_) {
    happen({.kind = EventKind::deliver, .node = slot.id, .peer = from, .message = message.get()});
  }
  if (slot.incarnation != incarnation) return;
  handle(slot, [&](Node& node, AnyContext& context) { node.on_message(context, from, message); });
}

void World::drain(NodeSlot& slot) {
  while (is_free(slot) && !slot.waiting.empty()) {
    const Waiting next = slot.waiting.front();
    slot.waiting.pop_front();
    if (next.flight == no_flight) {
      expire(slot, next.timer_number);
    } else {
      deliver(slot, next.flight);
    }
  }
}

}  // namespace dsys::simulator
