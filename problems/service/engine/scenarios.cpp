#include "problems/service/engine/scenarios.hpp"

#include "problems/service/harness/participants.hpp"

#include <cstdint>

namespace dsys::service {
namespace {

// It asks from when the instances are surely listed until that time.
User user_until(Time end, Duration pause) {
  constexpr Time begin = 1s;
  return {.moments = static_cast<std::uint32_t>((end - begin) / pause),
          .first_after = begin,
          .pause = pause,
          .patience = 500ms};
}

// With one caller, which is judged as in the simulator's day of a service.
Scenario like_a_day(Scenario scenario) {
  const Scenario& day = problem::scenario_named(problem(), "day");
  scenario.nodes = day.nodes;
  scenario.nodes_max = day.nodes_max;
  scenario.link = day.link;
  scenario.properties = day.properties;
  return scenario;
}

Scenario still_listed_scenario() {
  return {.id = "SV-SC10",
          .name = "still-listed",
          .title = "a dead instance stays listed until its lease ends",
          .look_for =
              "etcd needs seconds to notice; until then the caller's retries and its breaker keep "
              "the user from noticing",
          .length = 10s,
          .script = {"2200ms crash p3", "say p3 is dead, and etcd goes on listing it"},
          .topology = [](const Implementation& nodes, unsigned count) {
            return topology_of(nodes, count,
                               {.users = {user_until(9s, 125ms)},
                                .config = {.lease = 4s, .open_after = 2, .open_time = 2s}});
          }};
}

Scenario leader_dies_scenario() {
  return {.id = "SV-SC10.1",
          .name = "leader-dies",
          .title = "an instance dies, and then the leading member of etcd",
          .look_for =
              "calls go on; the new leader starts every lease anew, so the dead instance stays "
              "listed for longer",
          .length = 16s,
          .script = {"2200ms crash p3", "4500ms crash leader"},
          .topology = [](const Implementation& nodes, unsigned count) {
            return topology_of(nodes, count,
                               {.users = {user_until(15s, 125ms)},
                                .config = {.lease = 4s, .open_after = 2, .open_time = 4s}});
          }};
}

// Each trouble lasts long enough for its alert in monitoring/alerts.yml.
Scenario on_call_scenario() {
  return {.id = "SV-SC11",
          .name = "on-call",
          .title = "two minutes on call, with three incidents",
          .look_for = "the graphs show all three, and users notice only the last",
          .length = 120s,
          .script = {"15s say FIRST: an instance dies. Its breaker opens, then the list shrinks",
                     "crash p3", "38s restart p3", "44s fire c1 Tally",
                     "45s say SECOND: answers get lost. Retries hide it, and latency shows it",
                     "drop *->n1 10% CallReply", "70s heal", "79s fire c1 Tally",
                     "80s say THIRD: all instances are too slow. No retry helps", "fire p1 Slow",
                     "fire p2 Slow", "fire p3 Slow", "98s fire p1 Recover", "fire p2 Recover",
                     "fire p3 Recover"},
          .topology = [](const Implementation& nodes, unsigned count) {
            return topology_of(nodes, count,
                               {.users = {user_until(119s, 50ms)},
                                .config = {.lease = 15s, .open_time = 10s, .work = 5ms}});
          }};
}

}  // namespace

std::vector<engines::RealScenario> etcd_scenarios() {
  return {{like_a_day(still_listed_scenario())},
          {like_a_day(leader_dies_scenario()), 3},
          {like_a_day(on_call_scenario())}};
}

void fit_to_etcd(simulator::Scenario& scenario, const engines::EngineSettings& /*settings*/) {
  if (scenario.name == "registry-away") {
    scenario.title = "the registry is away for 5 s, which is longer than a lease";
    scenario.length = 12s;
    scenario.script = {"2s crash r1", "7s restart r1"};
    scenario.topology = [](const Implementation& nodes, unsigned count) {
      return topology_of(nodes, count, {.users = {user_until(11s, 20ms)}, .config = {.lease = 3s}});
    };
  } else if (scenario.name == "mass-expiry") {
    scenario.length = 8s;
    scenario.script = {"1200ms drop p1->r1 100%", "drop p2->r1 100%", "drop p3->r1 100%",
                       "drop p4->r1 100%", "6s heal"};
    scenario.topology = [](const Implementation& nodes, unsigned count) {
      return topology_of(nodes, count,
                         {.users = {user_until(7s, 10ms)},
                          .instances = {5},
                          .config = {.lease = 2s, .grace = 4s}});
    };
  }
}

}  // namespace dsys::service
