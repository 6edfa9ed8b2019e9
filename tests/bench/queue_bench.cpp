// Events of a whole log a second: three brokers, six partitions, three consumers and two producers
// that have always something to do, with nobody watching.
#include "problems/queue/harness/participants.hpp"
#include "tests/bench/worlds.hpp"

#include <benchmark/benchmark.h>

namespace dsys::queue {
namespace {

void add_nodes(simulator::World& world) {
  const Client client{.records = 1'000'000'000, .pause = 2ms, .keys = 1000};
  const ScenarioConfig setup{
      .given = {.brokers = 3}, .config = {.partitions = 6}, .clients = {client, client}};
  for (const simulator::Participant& one : topology_of(reference(), 3, setup))
    world.add(one.id, one.factory);
}

void queue_world(benchmark::State& state) {
  measure_world(state, 10s, add_nodes);
}
BENCHMARK(queue_world)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace dsys::queue
