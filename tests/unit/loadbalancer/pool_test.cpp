// The pool for many threads. `scripts/check thread` runs it under the thread sanitizer.
#include "problems/loadbalancer/commands/shared_pool.hpp"

#include "tests/support/sanitized.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <thread>
#include <vector>

namespace dsys::loadbalancer {
namespace {

std::vector<SharedPool::Member> members(int count) {
  std::vector<SharedPool::Member> all;
  for (int i = 1; i <= count; ++i) all.push_back({"b" + std::to_string(i), 1});
  return all;
}

using Counts = std::map<std::string, std::uint64_t>;

// Each thread picks so often; `meanwhile` runs beside them.
template <typename Meanwhile>
Counts picked_by(SharedPool& pool, int threads, std::uint64_t picks, Meanwhile meanwhile) {
  std::vector<Counts> counts(static_cast<std::size_t>(threads));
  std::vector<std::thread> running;
  for (Counts& own : counts) {
    running.emplace_back([&pool, &own, picks] {
      SharedPool::Picker picker(pool);
      for (std::uint64_t i = 0; i < picks; ++i) ++own[picker.take_turn().backend()->name];
    });
  }
  meanwhile();
  for (std::thread& one : running) one.join();
  Counts all;
  for (const Counts& own : counts) {
    for (const auto& [name, count] : own) all[name] += count;
  }
  return all;
}

}  // namespace

TEST_CASE("threads that pick at once share the turns exactly") {
  SharedPool pool(members(7));
  constexpr std::uint64_t picks = is_sanitized ? 20'000 : 1'000'000;
  const Counts counts = picked_by(pool, 8, picks, [] {});
  REQUIRE(counts.size() == 7);
  std::uint64_t sum = 0;
  for (const auto& [name, count] : counts) {
    CHECK(count - 8 * picks / 7 <= 1);
    sum += count;
  }
  CHECK(sum == 8 * picks);
}

// Each list has turns of its own, so whatever the changes, each adds at most one to a difference.
TEST_CASE("no pick is lost or wrong while backends leave and join") {
  SharedPool pool(members(7));
  constexpr std::uint64_t picks = is_sanitized ? 20'000 : 1'000'000;
  constexpr int changes = 50;
  const Counts counts = picked_by(pool, 8, picks, [&] {
    for (int i = 0; i < changes; ++i) {
      pool.set(members(i % 2 == 0 ? 6 : 7));
      std::this_thread::yield();
    }
  });
  std::uint64_t sum = 0;
  std::uint64_t fewest = 8 * picks;
  std::uint64_t most = 0;
  for (const auto& [name, count] : counts) {
    sum += count;
    if (name == "b7") continue;
    fewest = std::min(fewest, count);
    most = std::max(most, count);
  }
  CHECK(sum == 8 * picks);
  CHECK(most - fewest <= changes + 1);
}

TEST_CASE("once a list is set nobody picks from the one before") {
  SharedPool pool(members(3));
  SharedPool::Picker picker(pool);
  CHECK(picker.take_turn().backend()->name == "b1");
  pool.set(members(1));
  for (int i = 0; i < 5; ++i) CHECK(picker.take_turn().backend()->name == "b1");
  pool.set({});
  CHECK(picker.take_turn().backend() == nullptr);
}

TEST_CASE("a request counts until it ends, also when its backend has left and come back") {
  SharedPool pool(members(2));
  SharedPool::Picker picker(pool);
  Random random{1};
  {
    const Picked first = picker.take_turn();
    pool.set({{"b2", 1}});
    pool.set(members(2));
    for (int i = 0; i < 20; ++i) {
      CHECK(picker.less_busy_of_two(random).backend()->name == "b2");
    }
    CHECK(first.backend()->requests.load() == 1);
  }
  CHECK(picker.take_turn().backend()->requests.load() == 1);  // of this pick alone
}

}  // namespace dsys::loadbalancer
