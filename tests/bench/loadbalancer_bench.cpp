// What a pick costs, with 5 backends and with 1,000; the pool that threads share; and how many
// requests a second the comparison of `dsys lb` simulates (`items`).
#include "problems/loadbalancer/commands/affinity.hpp"
#include "problems/loadbalancer/commands/load.hpp"

#include <benchmark/benchmark.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace dsys::loadbalancer {
namespace {

std::uint32_t places_of(const benchmark::State& state) {
  return static_cast<std::uint32_t>(state.range(0));
}

std::vector<std::uint32_t> some_weights(std::uint32_t places) {
  std::vector<std::uint32_t> weights;
  for (std::uint32_t i = 0; i < places; ++i) weights.push_back(1 + i % 5);
  return weights;
}

std::vector<Load> some_loads(std::uint32_t places) {
  std::vector<Load> loads;
  for (std::uint32_t i = 0; i < places; ++i) loads.push_back({.requests = i * 7 % 5});
  return loads;
}

std::vector<std::string> some_users() {
  std::vector<std::string> users;
  for (int i = 0; i < 1024; ++i) users.push_back("user" + std::to_string(i));
  return users;
}

void round_robin(benchmark::State& state) {
  Rotation rotation(std::vector<std::uint32_t>(places_of(state), 1));
  for (auto _ : state) benchmark::DoNotOptimize(rotation.pick());
}
BENCHMARK(round_robin)->Arg(5)->Arg(1000);

void smooth_weights(benchmark::State& state) {
  Rotation rotation(some_weights(places_of(state)));
  for (auto _ : state) benchmark::DoNotOptimize(rotation.pick());
}
BENCHMARK(smooth_weights)->Arg(5)->Arg(1000);

void by_chance(benchmark::State& state) {
  Random random{1};
  const std::uint32_t places = places_of(state);
  for (auto _ : state) benchmark::DoNotOptimize(random_place(places, random));
}
BENCHMARK(by_chance)->Arg(5)->Arg(1000);

void weighted_chance(benchmark::State& state) {
  Random random{1};
  const WeightedRandom drawn(some_weights(places_of(state)));
  for (auto _ : state) benchmark::DoNotOptimize(drawn.pick(random));
}
BENCHMARK(weighted_chance)->Arg(5)->Arg(1000);

void two_choices(benchmark::State& state) {
  Random random{1};
  const std::vector<Load> loads = some_loads(places_of(state));
  for (auto _ : state) benchmark::DoNotOptimize(less_busy_of_two(loads, random));
}
BENCHMARK(two_choices)->Arg(5)->Arg(1000);

// Each pick ends the request of a while ago, so that there are always as many as backends.
void least_requests(benchmark::State& state) {
  Random random{1};
  const std::uint32_t places = places_of(state);
  LeastRequests least(places);
  std::vector<Place> picked;
  for (std::uint32_t i = 0; i < places; ++i) picked.push_back(least.pick(random));
  std::size_t oldest = 0;
  for (auto _ : state) {
    least.end(picked[oldest]);
    picked[oldest] = least.pick(random);
    oldest = oldest + 1 == picked.size() ? 0 : oldest + 1;
  }
}
BENCHMARK(least_requests)->Arg(5)->Arg(1000);

template <typename Policy>
void by_key(benchmark::State& state) {
  const std::uint32_t places = places_of(state);
  const Policy policy(std::vector<std::uint32_t>(places, 1));
  const std::vector<Load> loads(places);
  const std::vector<std::string> users = some_users();
  std::size_t next = 0;
  for (auto _ : state) {
    if constexpr (requires { policy.pick(users[next], loads, 0); }) {
      benchmark::DoNotOptimize(policy.pick(users[next], loads, 0));
    } else {
      benchmark::DoNotOptimize(policy.pick(users[next]));
    }
    next = (next + 1) % users.size();
  }
}
BENCHMARK(by_key<RingHash>)->Arg(5)->Arg(1000);
BENCHMARK(by_key<Maglev>)->Arg(5)->Arg(1000);

void simulated_requests(benchmark::State& state, const char* policy) {
  const Question question{.length = 1000s};
  std::int64_t requests = 0;
  for (auto _ : state) {
    for (const std::uint64_t one : outcome_of(question, entrant_named(policy)).requests) {
      requests += static_cast<std::int64_t>(one);
    }
  }
  state.SetItemsProcessed(requests);
}
BENCHMARK_CAPTURE(simulated_requests, round_robin, "round-robin")->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(simulated_requests, two_choices, "two-choices")->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(simulated_requests, hash, "hash")->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace dsys::loadbalancer
