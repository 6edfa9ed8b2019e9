// What is judged by counting, against the definition.
#include "common/history/counting/tallies.hpp"

#include "common/core/random.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <utility>
#include <vector>

namespace dsys::history::tallies_test {
namespace {

using Ops = std::vector<ObjectOperation>;

ObjectOperation enqueue(std::uint32_t value, Timestamp from, Timestamp to) {
  return {.call = {.action = Action::enqueue, .value = Value{value}},
          .answer = null_value,
          .invoked = from,
          .completed = to};
}
ObjectOperation dequeue(std::uint32_t value, Timestamp from, Timestamp to) {
  return {.call = {.action = Action::dequeue},
          .answer = Value{value},
          .invoked = from,
          .completed = to};
}

// By definition: some order of all that is known, and of any that is not, one after the other. What
// an unknown dequeue took is tried too.
bool can_go_on(const Ops& operations, std::vector<bool>& is_taken, std::vector<Value>& held) {
  const auto is_open = [&](std::size_t i) { return !is_taken[i] && operations[i].answer; };
  bool is_done = true;
  for (std::size_t i = 0; i < operations.size(); ++i) is_done = is_done && !is_open(i);
  if (is_done) return true;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (is_taken[i]) continue;
    bool may_come = true;
    for (std::size_t j = 0; j < operations.size(); ++j) {
      may_come = may_come && !(is_open(j) && operations[j].completed < operations[i].invoked);
    }
    if (!may_come) continue;
    const ObjectOperation& one = operations[i];
    const auto goes_on_with = [&](const std::vector<Value>& next) {
      is_taken[i] = true;
      std::vector<Value> state = next;
      const bool found = can_go_on(operations, is_taken, state);
      is_taken[i] = false;
      return found;
    };
    if (one.call.action == Action::enqueue) {
      std::vector<Value> next = held;
      next.push_back(one.call.value);
      if (goes_on_with(next)) return true;
      continue;
    }
    if (one.answer == null_value) {
      if (held.empty() && goes_on_with(held)) return true;
      continue;
    }
    for (std::size_t place = 0; place < held.size(); ++place) {
      if (one.answer && *one.answer != held[place]) continue;
      std::vector<Value> next = held;
      next.erase(next.begin() + static_cast<std::ptrdiff_t>(place));
      if (goes_on_with(next)) return true;
    }
  }
  return false;
}

Ops random_history(Random& random) {
  const std::size_t count = 2 + random.below(5);
  std::vector<Timestamp> moments(2 * count);
  std::iota(moments.begin(), moments.end(), 0);
  for (std::size_t left = moments.size(); left > 1; --left) {
    std::swap(moments[left - 1], moments[random.below(left)]);
  }
  Ops operations;
  for (std::size_t i = 0; i < count; ++i) {
    const auto [from, to] = std::minmax(moments[2 * i], moments[2 * i + 1]);
    const auto value = static_cast<std::uint32_t>(random.below(3));
    operations.push_back(random.chance(50) ? enqueue(value + 1, from, to)
                                           : dequeue(value, from, to));
    if (random.chance(20)) operations.back().answer.reset();
  }
  return operations;
}

CounterOperation add(std::int64_t number, Timestamp from, Timestamp to) {
  return {.number = number, .is_known = true, .invoked = from, .completed = to};
}
CounterOperation read(std::int64_t number, Timestamp from, Timestamp to) {
  return {.number = number, .is_read = true, .is_known = true, .invoked = from, .completed = to};
}

}  // namespace

TEST_CASE("a queue without an order: what is counted agrees with the definition") {
  Random random(21);
  int good = 0;
  constexpr int histories = 20'000;
  for (int i = 0; i < histories; ++i) {
    const Ops operations = random_history(random);
    std::vector<bool> is_taken(operations.size(), false);
    std::vector<Value> held;
    const bool is_right = can_go_on(operations, is_taken, held);
    CAPTURE(i);
    REQUIRE(judge_bag(operations).empty() == is_right);
    good += is_right ? 1 : 0;
  }
  CHECK(good > histories / 10);
  CHECK(good < histories * 9 / 10);
}

TEST_CASE("a queue without an order: who had it, and what was there") {
  const auto again = judge_bag(Ops{enqueue(1, 0, 1), dequeue(1, 2, 3), dequeue(1, 4, 5)});
  REQUIRE(again.size() == 1);
  CHECK(again[0].complaint == BagComplaint::taken_again);
  CHECK(again[0].operation == 2);
  CHECK(again[0].other == 1);
  const auto full = judge_bag(Ops{enqueue(1, 0, 1), dequeue(0, 2, 3), dequeue(1, 4, 5)});
  REQUIRE(full.size() == 1);
  CHECK(full[0].complaint == BagComplaint::not_empty);
  CHECK(full[0].other == 0);
}

TEST_CASE("a counter shows at least what was added, and at most what may have been") {
  const auto judged = [](std::int64_t seen) {
    return judge_counter(std::vector<CounterOperation>{add(5, 0, 1), add(10, 2, 7), add(-2, 3, 8),
                                                       read(seen, 4, 5), add(100, 6, 9)});
  };
  CHECK(judged(3).empty());
  CHECK(judged(5).empty());
  CHECK(judged(15).empty());
  REQUIRE(judged(2).size() == 1);
  CHECK(judged(2)[0].least == 3);
  CHECK(judged(16)[0].most == 15);
  CHECK(judged(16)[0].read == 3);
}

}  // namespace dsys::history::tallies_test
