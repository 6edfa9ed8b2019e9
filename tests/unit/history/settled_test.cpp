// Histories of a register that are judged in parts, against the search over the whole.
#include "common/history/linearizability/settled.hpp"

#include "common/core/random.hpp"
#include "tests/support/sanitized.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace dsys::history::settled_test {
namespace {

using Ops = std::vector<ObjectOperation>;

constexpr Value forgotten{1000};

// Some processes at once, whose reads give any value that was begun to be written; so about half of
// the histories are linearizable. In the order of invocations.
Ops some_history(Random& random, std::size_t length) {
  constexpr std::size_t processes = 3;
  Ops history;
  std::vector<std::size_t> open;
  std::uint32_t written = 0;
  Timestamp now = 0;
  while (history.size() < length || !open.empty()) {
    ++now;
    const bool begins =
        history.size() < length && open.size() < processes && (open.empty() || random.chance(50));
    if (begins) {
      const bool writes = random.chance(50);
      open.push_back(history.size());
      history.push_back({.call = {.action = writes ? Action::write : Action::read,
                                  .value = writes ? Value{++written} : null_value},
                         .invoked = now});
      continue;
    }
    const std::size_t chosen = random.below(open.size());
    ObjectOperation& one = history[open[chosen]];
    open.erase(open.begin() + static_cast<std::ptrdiff_t>(chosen));
    one.completed = now;
    if (random.chance(10)) continue;  // nobody knows whether it happened
    const auto back = static_cast<std::uint32_t>(random.below(3));
    one.answer =
        one.call.action == Action::write ? null_value : Value{written - std::min(written, back)};
  }
  return history;
}

// What a judge knows at that moment.
Ops known_at(const Ops& history, Timestamp now) {
  Ops known;
  for (ObjectOperation one : history) {
    if (one.invoked > now) break;
    if (one.completed > now) {
      one.completed = 0;
      one.answer.reset();
    }
    known.push_back(one);
  }
  return known;
}

Timestamp open_since(const Ops& known, Timestamp now) {
  for (const ObjectOperation& one : known) {
    if (one.completed == 0) return one.invoked;
  }
  return now;
}

}  // namespace

TEST_CASE("what is settled can be forgotten at any moment, and the verdict is the same") {
  Random random(1);
  int good = 0;
  int forgotten_operations = 0;
  constexpr int histories = is_sanitized ? 2'000 : 20'000;
  for (int i = 0; i < histories; ++i) {
    const Ops history = some_history(random, 4 + random.below(8));
    CAPTURE(i);
    const bool is_good =
        judge_object(ObjectModel::single_register, history).outcome == Outcome::linearizable;
    const auto whole = settle(history, null_value, 0);
    REQUIRE(whole.has_value());
    CHECK(whole->is_linearizable == is_good);

    const auto now = static_cast<Timestamp>(random.below(2 * history.size()));
    const Ops known = known_at(history, now);
    const auto settled = settle(known, null_value, open_since(known, now));
    REQUIRE(settled.has_value());
    if (!settled->is_linearizable) {
      CHECK_FALSE(is_good);
      continue;
    }
    Ops rest;
    for (std::size_t place = 0; place < history.size(); ++place) {
      const bool is_needed = place >= known.size() || !settled->is_settled[place];
      if (is_needed) rest.push_back(history[place]);
    }
    forgotten_operations += static_cast<int>(history.size() - rest.size());
    const Value at_first = settled->is_start_settled ? forgotten : null_value;
    const ObjectStart start{.value = at_first};
    CHECK((judge_object(ObjectModel::single_register, rest, start).outcome ==
           Outcome::linearizable) == is_good);
    CHECK(settle(rest, at_first, 0)->is_linearizable == is_good);
    good += is_good ? 1 : 0;
  }
  CHECK(good > histories / 10);
  CHECK(forgotten_operations > histories / 2);
}

TEST_CASE("who writes a value twice cannot be judged in parts") {
  const ObjectOperation write{.call = {.action = Action::write, .value = Value{1}},
                              .answer = null_value,
                              .invoked = 1,
                              .completed = 2};
  ObjectOperation again = write;
  again.invoked = 3;
  again.completed = 4;
  CHECK_FALSE(settle(Ops{write, again}, null_value, 5).has_value());
  CHECK(settle(Ops{write}, null_value, 5).has_value());
}

}  // namespace dsys::history::settled_test
