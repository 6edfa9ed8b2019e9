// Events of a five-server Raft world a second, without a trace and with every property watching.
#include "common/properties/run.hpp"
#include "problems/raft/environment/clients.hpp"
#include "problems/raft/harness/parts.hpp"
#include "problems/raft/node.hpp"
#include "tests/bench/worlds.hpp"

#include <benchmark/benchmark.h>

#include <cstdint>
#include <string_view>

namespace dsys::raft {
namespace {

// Five servers and a client that writes all the time, for an hour of virtual time at most.
void add_nodes(simulator::World& world) {
  ServerConfig config;
  for (std::uint32_t number = 1; number <= 5; ++number) {
    config.servers.push_back(node_id('n', number));
  }
  for (const NodeId server : config.servers) {
    world.add(server, reference()(server, config));
  }
  world.add(node_id('c', 1), factory_of<RaftProtocol>(Client{.servers = config.servers,
                                                             .random_requests = 1'000'000'000,
                                                             .pause_between = 20ms}));
}

void raft_world(benchmark::State& state) {
  measure_world(state, 60s, add_nodes);
}
BENCHMARK(raft_world)->Unit(benchmark::kMillisecond);

void raft_scenario_with_properties(benchmark::State& state, std::string_view name) {
  const Scenario& scenario = scenario_named(problem(), name);
  std::uint64_t events = 0;
  std::uint64_t seed = 0;
  for (auto _ : state) {
    const auto result = problem().run(scenario, reference(), properties(), {.seed = ++seed});
    events += result.events;
  }
  state.counters["events/s"] =
      benchmark::Counter(static_cast<double>(events), benchmark::Counter::kIsRate);
}
BENCHMARK_CAPTURE(raft_scenario_with_properties, tour, "tour")->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(raft_scenario_with_properties, retries, "retries")->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(raft_scenario_with_properties, stale_candidate, "stale-candidate")
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace dsys::raft
