// The reference under every scenario, a few seeds each; scripts/check runs ten thousand.
#include "problems/raft/harness/parts.hpp"

#include "tests/support/sanitized.hpp"
#include "tests/support/standard.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace dsys::raft {

TEST_CASE("Raft holds under random faults of every kind, with random seeds") {
  for (const std::string_view name : {"tour", "replication"}) {
    const Scenario& scenario = scenario_named(problem(), name);
    for (std::uint64_t seed = 1; seed <= (is_sanitized ? 10 : 60); ++seed) {
      CAPTURE(seed);
      check_holds(run_of(problem(), scenario,
                         {.seed = seed, .length = 9s, .faults = {"random 12 until 4s"}}));
    }
  }
}

TEST_CASE("a server with a fast clock is not accused when one that has just restarted elects it") {
  const properties::RunResult result =
      run_of(problem(), scenario_named(problem(), "one-way"),
             {.seed = 1092,
              .length = 1800ms,
              .faults = {"6.705ms split n2,n3|n1", "439.581ms heal", "1.531126s power-loss n2",
                         "1.75s restart n2"},
              .script = {{"clock n1 500%"}},
              .absent = {"c1", "c2"}});
  CHECK_FALSE(result.any_broken());
}

TEST_CASE("an old value is told with the write that gave it and the one that replaced it") {
  const problem::RunOutput run = problem().run({.scenario = "stale-read",
                                                .variant = "raft.local-read",
                                                .properties = {"RF-S8"},
                                                .options = {.seed = 1}});
  const std::string& reason = run.result.verdicts[0].reason;
  CHECK(reason.starts_with("c2's read of x ("));
  CHECK(reason.find("as after c1's x := 1 (400 to 425ms). But c1's x := 2 (") != std::string::npos);
}

TEST_CASE("a timer that each refused vote restarts is seen in a whole run") {
  const properties::Flaw& flaw = *problem::find_flaw(problem(), "timer-any-rpc");
  CHECK(breaks(problem(), {"RF-L7", "pestered", 1}, flaw.implementation));
}

TEST_CASE("a leader hands over without an election timeout") {
  const Scenario& handover = scenario_named(problem(), "handover");
  trace::Recorder recorder(trace::Detail::messages);
  (void)problem().run(handover, reference(), {}, {.seed = 3}, {&recorder});
  Time asked{};
  Time elected{};
  for (const trace::Entry& entry : recorder.take()) {
    if (entry.type == "TransferLeadership" && asked == 0ms) asked = entry.time;
    if (entry.type == "BecameLeader") elected = entry.time;
  }
  CHECK(asked > 0ms);
  CHECK(elected > asked);
  CHECK(elected - asked < 100ms);
}

}  // namespace dsys::raft
