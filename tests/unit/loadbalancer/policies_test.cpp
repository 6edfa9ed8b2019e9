// The policies as a library: what each picks, and how often.
#include "problems/loadbalancer/policies.hpp"

#include "problems/loadbalancer/commands/affinity.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <string>
#include <vector>

namespace dsys::loadbalancer {
namespace {

std::string letters_of(const std::vector<Place>& round) {
  std::string letters;
  for (const Place place : round) letters += static_cast<char>('a' + place);
  return letters;
}

// Within four standard deviations of what a fair draw gives.
void check_share(double picks, double share, double total) {
  const double expected = share * total;
  CHECK(std::abs(picks - expected) < 4 * std::sqrt(expected * (1 - share)));
}

}  // namespace

TEST_CASE("smooth weights pick as nginx does: 5, 1 and 1 give a a b a c a a") {
  CHECK(letters_of(smooth_round(std::vector<std::uint32_t>{5, 1, 1})) == "aabacaa");
  CHECK(letters_of(smooth_round(std::vector<std::uint32_t>{10, 2, 2})) == "aabacaa");
  CHECK(letters_of(smooth_round(std::vector<std::uint32_t>{1, 1, 1})) == "abc");
  CHECK(letters_of(smooth_round(std::vector<std::uint32_t>{0, 3})) == "b");
  CHECK(smooth_round({}).empty());
  CHECK(smooth_round(std::vector<std::uint32_t>{0, 0}).empty());
}

TEST_CASE("a round is exact, and no place is ever two picks away from its share") {
  Random random{1};
  for (int trial = 0; trial < 300; ++trial) {
    std::vector<std::uint32_t> weights;
    std::int64_t total = 0;
    for (int i = 0; i < 1 + trial % 8; ++i) {
      weights.push_back(static_cast<std::uint32_t>(1 + random.below(20)));
      total += weights.back();
    }
    std::vector<std::int64_t> picks(weights.size());
    std::int64_t picked = 0;
    for (const Place place : smooth_round(weights)) {
      ++picks[place];
      ++picked;
      for (std::size_t i = 0; i < weights.size(); ++i) {
        CHECK(std::abs(picks[i] * total - picked * weights[i]) < 2 * total);
      }
    }
    for (std::size_t i = 0; i < weights.size(); ++i) CHECK(picks[i] * total == picked * weights[i]);
  }
}

TEST_CASE("a weighted draw gives each place its share") {
  const std::vector<std::uint32_t> weights{5, 1, 0, 3, 1};
  const WeightedRandom drawn(weights);
  Random random{2};
  constexpr int total = 200'000;
  std::vector<int> picks(weights.size());
  for (int i = 0; i < total; ++i) ++picks[drawn.pick(random)];
  for (std::size_t i = 0; i < weights.size(); ++i) {
    if (weights[i] == 0) CHECK(picks[i] == 0);
    if (weights[i] > 0) check_share(picks[i], weights[i] / 10.0, total);
  }
}

TEST_CASE("the least busy are in front, whatever begins and ends") {
  Random random{3};
  LeastRequests least(7);
  std::vector<Place> under_way;
  for (int i = 0; i < 20'000; ++i) {
    const bool ends = !under_way.empty() && random.below(100) < (i % 2'000 < 1'000 ? 40U : 60U);
    if (ends) {
      const auto one = static_cast<std::ptrdiff_t>(random.below(under_way.size()));
      least.end(under_way[static_cast<std::size_t>(one)]);
      under_way.erase(under_way.begin() + one);
      continue;
    }
    std::uint32_t fewest = least.requests(0);
    for (Place place = 1; place < 7; ++place) fewest = std::min(fewest, least.requests(place));
    const Place picked = least.pick(random);
    CHECK(least.requests(picked) == fewest + 1);
    under_way.push_back(picked);
  }
  for (Place place = 0; place < 7; ++place) {
    CHECK(least.requests(place) == std::count(under_way.begin(), under_way.end(), place));
  }
}

TEST_CASE("of two that are drawn the less busy one is picked, and never the busiest of all") {
  Random random{4};
  const std::vector<Load> loads{{3, 1}, {9, 1}, {5, 1}, {20, 4}};
  std::map<Place, int> picks;
  for (int i = 0; i < 10'000; ++i) ++picks[less_busy_of_two(loads, random)];
  CHECK(picks[1] == 0);
  CHECK(picks[0] > picks[3]);  // 4 to 1 against 21 to 4
  CHECK(picks[3] > picks[2]);
  CHECK(least_busy_of_all(loads) == 0);
  CHECK(less_busy_of_two(std::vector<Load>{{9, 1}}, random) == 0);
}

TEST_CASE("latency jumps up at once, and comes down slowly") {
  Random random{5};
  FastestOfTwo fastest(2, 1s);
  for (Place place = 0; place < 2; ++place) {
    fastest.begin(place);
    fastest.end(place, 10ms, 1s);
  }
  fastest.begin(0);
  fastest.end(0, 100ms, 1s + 1ms);
  for (int i = 0; i < 100; ++i) CHECK(fastest.pick(random) == 1);
  for (int i = 0; i < 10; ++i) {  // 100 ms are worth nothing after a while of 1 ms
    fastest.begin(0);
    fastest.end(0, 1ms, 5s + i * 1s);
    fastest.begin(1);
    fastest.end(1, 10ms, 5s + i * 1s);
  }
  for (int i = 0; i < 100; ++i) CHECK(fastest.pick(random) == 0);
}

TEST_CASE("a backend that was slow once gets requests again") {
  Random random{1};
  FastestOfTwo fastest(2, 1s);
  fastest.begin(0);
  fastest.end(0, 10s, 10s);
  const auto picks_of_slow = [&](Time from, Time until) {
    int picks = 0;
    for (Time now = from; now < until; now += 10ms) {
      const Place picked = fastest.pick(random);
      fastest.begin(picked);
      fastest.end(picked, 10ms, now);
      picks += picked == 0 ? 1 : 0;
    }
    return picks;
  };
  CHECK(picks_of_slow(10s, 15s) == 0);
  CHECK(picks_of_slow(15s, 60s) > 1000);
}

TEST_CASE("a backend that has never answered gets one request, not all") {
  Random random{1};
  FastestOfTwo fastest(2, 1s);
  fastest.begin(0);
  fastest.end(0, 10ms, 1s);
  CHECK(fastest.pick(random) == 1);
  fastest.begin(1);
  CHECK(fastest.pick(random) == 0);
}

TEST_CASE("a key keeps its backend until that one has more than its share and a quarter") {
  const std::vector<std::uint32_t> weights(5, 1);
  const RingHash ring(weights);
  std::vector<Load> loads(5);
  const Place owner = ring.owner("user:42");
  CHECK(ring.pick("user:42", loads, 0) == owner);
  loads[owner].requests = 2;
  CHECK(ring.pick("user:42", loads, 2) != owner);
  CHECK(ring.pick("user:42", loads, 100) == owner);
  const Maglev table(weights);
  CHECK(table.pick("user:42") == table.pick("user:42"));
}

TEST_CASE("clients that each know some of the backends share all of them out evenly") {
  std::map<Place, int> clients;
  for (std::uint32_t client = 0; client < 40; ++client) {
    const std::vector<Place> some = subset_of(12, 3, client);
    REQUIRE(some.size() == 3);
    CHECK(subset_of(12, 3, client) == some);
    for (const Place place : some) ++clients[place];
  }
  REQUIRE(clients.size() == 12);
  for (const auto& one : clients) CHECK(one.second == 10);
  CHECK(subset_of(12, 3, 0) != subset_of(12, 3, 4));  // another four, in another order
  CHECK(subset_of(3, 3, 7) == std::vector<Place>{0, 1, 2});
}

}  // namespace dsys::loadbalancer
