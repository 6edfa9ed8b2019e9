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
  seats_.push_back(Seat{.id = id,
                        .factory = std::move(factory),
                        .chance = random_.fork(static_cast<std::uint64_t>(id))});
}

void World::start() {
  network_.start(static_cast<std::uint32_t>(seats_.size()), options_.link, random_);
  index_seats();
  watched_ = !observers_.empty() || !scripts_.empty();
  for (Seat& seat : seats_) {
    if (takes_part(seat)) boot(seat, EventKind::start);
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
         std::any_of(seats_.begin(), seats_.end(),
                     [](const Seat& one) { return !one.timers.empty(); }) ||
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
      turn_of_timer(seats_[item.seat], item.number);
      break;
    case ItemKind::synced:
      finish_sync(seats_[item.seat], item.extra);
      break;
    case ItemKind::script:
      scripts_[item.seat].awaits_time = false;
      take_step(item.seat);
      advance_script(item.seat);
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

void World::index_seats() {
  for (std::size_t i = 0; i < seats_.size(); ++i) {
    const auto letter = static_cast<unsigned char>(node_letter(seats_[i].id));
    const std::uint32_t number = node_number(seats_[i].id);
    auto& row = seat_of_[letter];
    if (row.size() <= number) row.resize(number + 1, no_seat);
    DSYS_ASSERT(row[number] == no_seat);
    row[number] = static_cast<std::uint32_t>(i);
  }
}

std::uint32_t World::seat_index(NodeId id) const {
  const auto& row = seat_of_[static_cast<unsigned char>(node_letter(id))];
  const std::uint32_t number = node_number(id);
  return number < row.size() ? row[number] : no_seat;
}

HandlerEnvironment World::moment_of(const Seat& seat) const {
  const Time node_now = seat.clock.at(now_);
  return {.self = seat.id,
          .now = node_now,
          .wall_clock = options_.epoch + node_now + seat.clock.wall_offset,
          .seed = seat.seed,
          .notes_wanted = !observers_.empty()};
}

template <typename Handler>
void World::handle(Seat& seat, Handler&& handler) {
  ++counts_.inputs;
  Effects effects = std::move(spare_effects_);
  effects.clear();
  const HandlerEnvironment environment = moment_of(seat);
  AnyContext context(environment, seat.random, effects);
  handler(*seat.node, context);
  perform(seat, effects, 0);
  spare_effects_ = std::move(effects);
}

void World::happen_to(NodeId id, const std::function<void(Node&, AnyContext&)>& handler) {
  Seat& seat = seats_[seat_index(id)];
  if (seat.node == nullptr || !is_free(seat)) return;
  handle(seat, handler);
  --counts_.inputs;  // a storm is what the nodes make by themselves
}

void World::boot(Seat& seat, EventKind kind) {
  seat.node = seat.factory();
  if (kind == EventKind::restart) say(to_string(seat.id) + " restarts with what its disk kept");
  if (watched_) happen({.kind = kind, .node = seat.id});
  if (seat.node == nullptr) return;       // a script crashed it at this very event
  seat.seed = seat.chance.next() >> 11U;  // every JSON reader can hold 53 bits
  seat.random = Random(seat.seed);
  const std::vector<SharedValue> disk = seat.disk;
  handle(seat, [&](Node& node, AnyContext& context) { node.on_start(context, disk); });
}

// --- Effects ---

void World::perform(Seat& seat, Effects& effects, std::size_t first) {
  const std::uint32_t incarnation = seat.incarnation;
  for (std::size_t i = first; i < effects.size(); ++i) {
    if (std::holds_alternative<Sync>(effects[i]) && options_.sync_delay > 0ns) {
      begin_sync(seat, effects, i + 1);
      return;
    }
    std::visit([&](auto& effect) { carry_out(seat, effect); }, effects[i]);
    if (seat.incarnation != incarnation) return;  // a crash between two effects
  }
}

void World::carry_out(Seat& seat, SetTimer& effect) {
  const std::uint32_t incarnation = seat.incarnation;
  if (watched_) {
    happen({.kind = EventKind::set_timer, .node = seat.id, .timer = effect.timer.get()});
  }
  if (seat.incarnation != incarnation) return;  // a script crashed it at this very event
  const Duration after = std::clamp<Duration>(effect.after, 0ns, longest_timer);
  auto armed = std::find_if(seat.timers.begin(), seat.timers.end(),
                            [&](const Armed& one) { return *one.timer == *effect.timer; });
  if (armed == seat.timers.end()) {
    armed = seat.timers.insert(armed, Armed{.timer = std::move(effect.timer)});
  }
  armed->due = seat.clock.at(now_) + after;
  schedule(seat, *armed, now_ + seat.clock.world_duration(after));
}

void World::carry_out(Seat& seat, CancelTimer& effect) {
  if (watched_) {
    happen({.kind = EventKind::cancel_timer, .node = seat.id, .timer = effect.timer.get()});
  }
  std::erase_if(seat.timers, [&](const Armed& armed) { return *armed.timer == *effect.timer; });
}

void World::carry_out(Seat& seat, Write& effect) {
  ++counts_.writes;
  seat.disk.push_back(effect.record);
  if (watched_) happen({.kind = EventKind::write, .node = seat.id, .record = effect.record.get()});
}

void World::carry_out(Seat& seat, const Sync& /*effect*/) {
  ++counts_.syncs;
  seat.synced = seat.disk.size();
  if (watched_) happen({.kind = EventKind::sync, .node = seat.id});
}

void World::carry_out(Seat& seat, Emit& effect) {
  if (watched_) happen({.kind = EventKind::emit, .node = seat.id, .output = effect.output.get()});
}

void World::carry_out(Seat& seat, Note& effect) {
  if (watched_) happen({.kind = EventKind::note, .node = seat.id, .text = effect.text});
}

void World::begin_sync(Seat& seat, Effects& effects, std::size_t rest) {
  seat.syncing = true;
  seat.after_sync.clear();
  std::move(effects.begin() + static_cast<std::ptrdiff_t>(rest), effects.end(),
            std::back_inserter(seat.after_sync));
  queue_.push(now_ + options_.sync_delay, ItemKind::synced, index_of(seat), seat.incarnation);
}

void World::finish_sync(Seat& seat, std::uint32_t incarnation) {
  if (seat.incarnation != incarnation) return;
  seat.syncing = false;
  carry_out(seat, Sync{});
  if (seat.incarnation != incarnation) return;
  Effects rest = std::move(seat.after_sync);
  seat.after_sync = {};
  perform(seat, rest, 0);
  drain(seat);
}

// --- Inputs ---

// A timer that is set again keeps its place in the queue if that comes sooner, and moves on when
// its turn comes. Most are set again and again: with a place for each time a run of Raft takes a
// twelfth longer.
void World::schedule(const Seat& seat, Armed& armed, Time at) {
  armed.at = at;
  armed.number = queue_.take_number();
  if (armed.queued == 0 || armed.queued_at > at) enqueue(seat, armed);
}

void World::enqueue(const Seat& seat, Armed& armed) {
  armed.queued = armed.number;
  armed.queued_at = armed.at;
  queue_.push({armed.at, armed.number, ItemKind::timer, index_of(seat)});
}

void World::turn_of_timer(Seat& seat, std::uint64_t item) {
  const auto armed = std::find_if(seat.timers.begin(), seat.timers.end(),
                                  [&](const Armed& one) { return one.queued == item; });
  if (armed == seat.timers.end()) return;  // cancelled, or set to a sooner time since
  if (armed->number != item) return enqueue(seat, *armed);
  armed->queued = 0;
  expire(seat, item);
}

void World::expire(Seat& seat, std::uint64_t number) {
  const auto armed = std::find_if(seat.timers.begin(), seat.timers.end(),
                                  [&](const Armed& one) { return one.number == number; });
  if (armed == seat.timers.end()) return;  // cancelled or set again since
  if (!is_free(seat)) {
    seat.waiting.push_back({.timer_number = number});
    return;
  }
  const SharedValue timer = std::move(armed->timer);
  seat.timers.erase(armed);
  const std::uint32_t incarnation = seat.incarnation;
  if (watched_) happen({.kind = EventKind::timer, .node = seat.id, .timer = timer.get()});
  if (seat.incarnation != incarnation) return;
  handle(seat, [&](Node& node, AnyContext& context) { node.on_timer(context, timer); });
}

void World::deliver(Seat& seat, std::uint32_t flight) {
  const NodeId from = seats_[flights_[flight].from].id;
  const SharedValue message = std::move(flights_[flight].message);
  release_flight(flight);
  const std::uint32_t incarnation = seat.incarnation;
  if (watched_) {
    happen({.kind = EventKind::deliver, .node = seat.id, .peer = from, .message = message.get()});
  }
  if (seat.incarnation != incarnation) return;
  handle(seat, [&](Node& node, AnyContext& context) { node.on_message(context, from, message); });
}

void World::drain(Seat& seat) {
  while (is_free(seat) && !seat.waiting.empty()) {
    const Waiting next = seat.waiting.front();
    seat.waiting.pop_front();
    if (next.flight == no_flight) {
      expire(seat, next.timer_number);
    } else {
      deliver(seat, next.flight);
    }
  }
}

}  // namespace dsys::simulator
