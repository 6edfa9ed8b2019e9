#include "problems/cap/environment/client.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace dsys::cap {
namespace {

// What random clients use: a consistent store has registers only.
constexpr std::array<std::string_view, 2> registers{"x", "y"};
constexpr std::array<std::string_view, 3> all_kinds{"x", "likes", "cart"};

std::string wish_text(const Wish& wish) {
  switch (wish.action) {
    case Action::get:
      return fmt::format("asks {} what {} holds", wish.replica, wish.key);
    case Action::put:
      return fmt::format("asks {} to put {} into {}", wish.replica, wish.value, wish.key);
    case Action::increment:
      return fmt::format("asks {} to count {} more {}", wish.replica, wish.value, wish.key);
    case Action::add:
      return fmt::format("asks {} to add {} to {}", wish.replica, wish.value, wish.key);
    case Action::remove:
      return fmt::format("asks {} to remove {} from {}", wish.replica, wish.value, wish.key);
  }
  return {};
}

std::string answer_text(const Wish& wish, const Answered& answer) {
  if (answer.outcome == Outcome::unavailable) return "unavailable; nothing was done";
  if (answer.outcome == Outcome::unknown) return "nobody knows whether it was done";
  if (wish.action != Action::get) return "done";
  if (answer.values.empty()) return fmt::format("{} holds nothing", wish.key);
  return fmt::format("{} holds {}", wish.key, fmt::join(answer.values, " and "));
}

void merge(VectorClock& seen, const VectorClock& more) {
  for (const Known& one : more) {
    const auto found = std::find_if(seen.begin(), seen.end(),
                                    [&](const Known& known) { return known.origin == one.origin; });
    if (found == seen.end()) {
      seen.push_back(one);
    } else {
      found->updates = std::max(found->updates, one.updates);
    }
  }
}

}  // namespace

void Client::on_start(StoreContext& context, std::span<const Record> /*disk*/) {
  context.emit(Connected{mode, copies});
  context.set_timer(NextRequest{}, first_after);
}

void Client::handle(StoreContext& context, const NextRequest& /*timer*/) {
  go_on(context);
}

void Client::handle(StoreContext& context, const GiveUp& /*timer*/) {
  if (tells) context.note("hears nothing, and gives up");
  take(context, {.call = call, .outcome = Outcome::unknown});
}

void Client::handle(StoreContext& context, NodeId /*from*/, const Reply& message) {
  const bool is_expected = is_open && message.call == call;
  if (!is_expected) return;
  merge(seen, message.seen);
  const Answered answer{message.call, message.outcome, message.values};
  if (tells) context.note("hears: {}", answer_text(current, answer));
  context.cancel_timer(GiveUp{});
  take(context, answer);
}

void Client::go_on(StoreContext& context) {
  if (call < wishes.size()) {
    const Wish& next = wishes[call];
    if (next.from <= context.now()) return ask(context, next);
    return context.set_timer(NextRequest{}, next.from - context.now());
  }
  if (call < wishes.size() + random_wishes) return ask(context, random_wish(context));
  const bool has_looked = last_look == Time{} || looked == all_kinds.size();
  if (has_looked) return;
  if (context.now() < last_look) {
    return context.set_timer(NextRequest{}, last_look - context.now());
  }
  ask(context, {.replica = replica, .key = std::string(all_kinds.at(looked++))});
}

void Client::ask(StoreContext& context, const Wish& wish) {
  ++call;
  is_open = true;
  current = wish;
  if (tells) context.note("{}", wish_text(wish));
  context.emit(Requested{call, wish.replica, wish.action, wish.key, wish.value});
  context.send(wish.replica, Request{call, wish.action, wish.key, wish.value, seen});
  context.set_timer(GiveUp{}, patience);
}

void Client::take(StoreContext& context, const Answered& answer) {
  is_open = false;
  context.emit(answer);
  context.set_timer(NextRequest{}, pause_between);
}

// No value is written twice, so that whoever reads one knows whose it is.
Wish Client::random_wish(StoreContext& context) {
  constexpr Number clients_most = 100;
  const Number value = static_cast<Number>(call + 1) * clients_most + node_number(context.self());
  const bool reads = context.random().chance(40);
  if (mode == Mode::consistent) {
    const std::string key(registers.at(context.random().below(registers.size())));
    return {replica, reads ? Action::get : Action::put, key, reads ? 0 : value, {}};
  }
  const std::string key(all_kinds.at(context.random().below(all_kinds.size())));
  if (reads) return {.replica = replica, .key = key};
  if (key == "x") return {replica, Action::put, key, value, {}};
  if (key == "likes") return {replica, Action::increment, key, 1, {}};
  const bool removes = !mine.empty() && context.random().chance(35);
  if (removes) {
    const Number gone = mine.back();
    mine.pop_back();
    return {replica, Action::remove, key, gone, {}};
  }
  mine.push_back(value);
  return {replica, Action::add, key, value, {}};
}

}  // namespace dsys::cap
