// How many events a second a world makes with nobody watching. An event is what a trace would show:
// a message sent or delivered, a timer set or expired, a record written, a sync, an output.
#pragma once

#include "common/simulator/world.hpp"

#include <benchmark/benchmark.h>

namespace dsys {

// `add_nodes(world)` fills it. The same run is observed once, to count the events.
template <typename AddNodes>
void measure_world(benchmark::State& state, Time length, AddNodes add_nodes) {
  class Watcher final : public Observer {
   public:
    void observe(const Event& /*event*/) override {}
  };
  simulator::World counted({.seed = 1});
  Watcher watcher;
  add_nodes(counted);
  counted.observe(watcher);
  counted.start();
  counted.run_until(length);
  for (auto _ : state) {
    simulator::World world({.seed = 1});
    add_nodes(world);
    world.start();
    world.run_until(length);
    benchmark::DoNotOptimize(world.counts());
  }
  const auto runs = static_cast<double>(state.iterations());
  state.counters["events/s"] =
      benchmark::Counter(static_cast<double>(counted.events()) * runs, benchmark::Counter::kIsRate);
  state.counters["handlers/s"] = benchmark::Counter(
      static_cast<double>(counted.counts().inputs) * runs, benchmark::Counter::kIsRate);
}

}  // namespace dsys
