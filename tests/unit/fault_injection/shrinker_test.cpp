// The shrinker on runs that are made up: what breaks is a condition on the staging.
#include "common/fault_injection/shrinker.hpp"
#include "common/core/error.hpp"
#include "common/simulator/step_text.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::fault_injection {
namespace {

using Texts = std::vector<std::string>;

bool contains(const Texts& texts, const std::string& text) {
  return std::find(texts.begin(), texts.end(), text) != texts.end();
}

RunInputs large() {
  return {.nodes = 7,
          .absent = {},
          .script = {"100ms crash n1", "when n2 emits Applied split n1,n2,c1|n3,n6,c2",
                     "say now it is split", "after 50ms clock n3 200%", "pause n6", "heal",
                     "2s restart n1", "3s fire n2 Election"},
          .faults = {"500ms crash n4", "900ms restart n4"},
          .length = 5s};
}

// As many events as there are things that happen.
std::uint64_t events_of(const RunInputs& inputs) {
  return inputs.nodes * std::uint64_t{10} + (3 - inputs.absent.size()) * 5 + inputs.script.size() +
         inputs.faults.size();
}

template <typename Condition>
ShrinkTask task_of(Condition breaks) {
  return {.start = large(),
          .nodes_min = 3,
          .others = {"c1", "c2", "c3"},
          .run = [breaks](const RunInputs& inputs) {
            return Trial{.breaks = breaks(inputs), .events = events_of(inputs), .end = 400ms};
          }};
}

}  // namespace

TEST_CASE("the shrinker leaves exactly what the break needs") {
  const auto shrunk = shrink(task_of([](const RunInputs& inputs) {
    return inputs.nodes >= 5 && contains(inputs.script, "heal") &&
           contains(inputs.faults, "500ms crash n4") && !contains(inputs.absent, "c2");
  }));
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->inputs.nodes == 5);
  CHECK(shrunk->inputs.script == Texts{"heal"});
  CHECK(shrunk->inputs.faults == Texts{"500ms crash n4"});
  CHECK(shrunk->inputs.absent == Texts{"c1", "c3"});
  CHECK(shrunk->inputs.length == Duration{400ms});
  CHECK(shrunk->events == events_of(shrunk->inputs));
}

TEST_CASE("a break that needs nothing has no script, no clients and the fewest nodes") {
  const auto shrunk = shrink(task_of([](const RunInputs&) { return true; }));
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->inputs.nodes == 3);
  CHECK(shrunk->inputs.script.empty());
  CHECK(shrunk->inputs.faults.empty());
  CHECK(shrunk->inputs.absent.size() == 3);
}

TEST_CASE("what did not break is not shrunk, and what cannot be taken from is left") {
  CHECK_FALSE(shrink(task_of([](const RunInputs&) { return false; })).has_value());
  ShrinkTask task = task_of([](const RunInputs& inputs) { return inputs == large(); });
  const auto run = task.run;
  task.run = [run](const RunInputs& inputs) {
    Trial trial = run(inputs);
    trial.end.reset();  // it breaks at the end: the length stays
    return trial;
  };
  CHECK_FALSE(shrink(task).has_value());
}

TEST_CASE("steps that belong together are taken away one by one, or kept together") {
  const auto shrunk = shrink(task_of([](const RunInputs& inputs) {
    return contains(inputs.script, "100ms crash n1") == contains(inputs.script, "2s restart n1") &&
           contains(inputs.script, "pause n6");
  }));
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->inputs.script == Texts{"pause n6"});
}

TEST_CASE("a step that is taken away hands on the moment that it waited for") {
  ShrinkTask task = task_of([](const RunInputs& inputs) {
    const bool waits =
        !inputs.script.empty() && inputs.script[0].starts_with("when n2 emits Applied");
    return waits && (contains(inputs.script, "pause n6") ||
                     contains(inputs.script, "when n2 emits Applied pause n6"));
  });
  task.start.script = {"when n2 emits Applied say it is done", "pause n6", "heal"};
  const auto shrunk = shrink(task);
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->inputs.script == Texts{"when n2 emits Applied pause n6"});
}

TEST_CASE("with fewer nodes and clients, splits lose their names and other steps go with them") {
  const Texts gone{"n3", "c1", "n6"};
  CHECK(simulator::without_nodes("when n2 emits Applied split n1,n2,c1|n3,n6,c2", gone) ==
        "when n2 emits Applied split n1,n2|c2");
  CHECK(simulator::without_nodes("split n1,n2|n3,n6", gone) == std::nullopt);
  CHECK(simulator::without_nodes("split n3,n6|*", gone) == std::nullopt);
  CHECK(simulator::without_nodes("after 50ms clock n3 200%", gone) == std::nullopt);
  CHECK(simulator::without_nodes("drop n1->n3 100%", gone) == std::nullopt);
  CHECK(simulator::without_nodes("when n1 receives Vote from n6 heal", gone) == std::nullopt);
  CHECK(simulator::without_nodes("drop n1->* 100%", gone) == "drop n1->* 100%");
}

TEST_CASE("a step comes apart into its trigger and its fault") {
  const auto trigger = [](const char* step) { return simulator::halves_of(step).trigger; };
  CHECK(trigger("heal").empty());
  CHECK(trigger("300ms crash n1") == "300ms");
  CHECK(trigger("after 50ms restart n1") == "after 50ms");
  CHECK(trigger("when emits BecameLeader say The first, 300ms") == "when emits BecameLeader");
  CHECK(trigger("when n2 sends Vote to n3 term>=2 crash n1") == "when n2 sends Vote to n3 term>=2");
  CHECK(trigger("when n1 syncs crash n1") == "when n1 syncs");
  CHECK(simulator::halves_of("when n1 syncs crash n1").fault == "crash n1");
  CHECK(simulator::is_fault("heal"));
  CHECK_FALSE(simulator::is_fault("after 1s say hello"));
  CHECK_THROWS_AS((void)simulator::halves_of("300 crash n1"), UsageError);
}

TEST_CASE("the shrinker never makes more runs than it may, and what it gives breaks") {
  for (const std::uint64_t runs_max : {2U, 3U, 5U, 8U, 13U, 40U}) {
    const auto breaks = [](const RunInputs& inputs) {
      return inputs.nodes >= 4 && contains(inputs.script, "heal");
    };
    std::uint64_t runs = 0;
    ShrinkTask task = task_of(breaks);
    task.runs_max = runs_max;
    const auto run = task.run;
    task.run = [&](const RunInputs& inputs) {
      ++runs;
      return run(inputs);
    };
    CAPTURE(runs_max);
    const auto shrunk = shrink(task);
    CHECK(runs <= runs_max);
    if (!shrunk) continue;
    CHECK(shrunk->runs == runs);
    CHECK(breaks(shrunk->inputs));
    CHECK(shrunk->inputs.script.size() <= large().script.size());
    CHECK(shrunk->events <= events_of(large()));
  }
}

TEST_CASE("the shrinker ends when it has made as many events as it may") {
  ShrinkTask task =
      task_of([](const RunInputs& inputs) { return contains(inputs.script, "heal"); });
  std::uint64_t events = 0;
  const auto run = task.run;
  task.events_max = 300;
  task.run = [&](const RunInputs& inputs) {
    const Trial trial = run(inputs);
    events += trial.events;
    return trial;
  };
  CHECK(shrink(task).has_value());
  CHECK(events <= 300 + 2 * events_of(large()));  // the one that goes beyond, and the last
}

TEST_CASE("a smaller staging with more events before the break is not taken") {
  ShrinkTask task = task_of([](const RunInputs&) { return true; });
  task.run = [](const RunInputs& inputs) {
    return Trial{.breaks = true, .events = 1000 - inputs.script.size(), .end = 400ms};
  };
  const auto shrunk = shrink(task);
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->inputs.script.size() == large().script.size());
}

TEST_CASE("a run that breaks only sometimes is not believed") {
  int runs = 0;
  ShrinkTask task = task_of([](const RunInputs&) { return true; });
  task.run = [&](const RunInputs& inputs) {
    return Trial{.breaks = ++runs < 4, .events = events_of(inputs), .end = 400ms};
  };
  CHECK_FALSE(shrink(task).has_value());
}

TEST_CASE("the same task gives the same result") {
  const auto once = [] {
    return shrink(task_of([](const RunInputs& inputs) {
      return inputs.nodes * inputs.script.size() >= 12 && inputs.script.size() % 2 == 0;
    }));
  };
  const auto first = once();
  const auto second = once();
  REQUIRE(first.has_value());
  REQUIRE(second.has_value());
  CHECK(first->inputs == second->inputs);
  CHECK(first->runs == second->runs);
}

}  // namespace dsys::fault_injection
