#include "common/properties/property.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <string>

namespace dsys::properties {
namespace {

struct BreaksAtThree {
  static std::optional<std::string> observe(const Event& event) {
    if (event.number >= 3) return "event " + std::to_string(event.number);
    return std::nullopt;
  }
};

struct OwesAtTheEnd {
  static std::optional<std::string> observe(const Event& /*event*/) { return std::nullopt; }
  static std::optional<std::string> finish(const RunEnd& run_end) {
    return "owed at " + dsys::to_string(run_end.time);
  }
};

struct WaitsASecond {
  static std::optional<std::string> observe(const Event& /*event*/) { return std::nullopt; }
  static Duration waits_for() { return 1s; }
};

RunChecker watched(PropertyKind kind) {
  return RunChecker({kind == PropertyKind::sometimes
                         ? sometimes<BreaksAtThree>("T-1", "at three", "sentence")
                         : always<BreaksAtThree>({"T-1", "at three", "sentence", "source"}),
                     eventually<OwesAtTheEnd>({"T-2", "at the end", "s", "s"})});
}

void show(RunChecker& run_checker, std::uint64_t events) {
  for (std::uint64_t number = 1; number <= events; ++number) {
    run_checker.observe({.number = number, .time = Duration{number * 1ms}});
  }
}

}  // namespace

TEST_CASE("a broken property names the event at which it broke first, and is judged no more") {
  RunChecker run_checker = watched(PropertyKind::always);
  show(run_checker, 2);
  CHECK_FALSE(run_checker.any_broken());
  show(run_checker, 5);
  CHECK(run_checker.any_broken());
  const Verdict& verdict = run_checker.verdicts()[0];
  CHECK(verdict.outcome == Verdict::Outcome::broken);
  CHECK(verdict.event == 3);
  CHECK(verdict.time == Duration{3ms});
  CHECK(verdict.reason == "event 3");
}

TEST_CASE("what is still owed at the end breaks an eventually-property") {
  RunChecker run_checker = watched(PropertyKind::always);
  run_checker.finish({.time = 2s});
  CHECK(run_checker.verdicts()[0].outcome == Verdict::Outcome::holds);
  CHECK(run_checker.verdicts()[1].outcome == Verdict::Outcome::broken);
  CHECK(run_checker.verdicts()[1].reason == "owed at 2s");
  CHECK(run_checker.verdicts()[1].event == 0);
}

TEST_CASE("a sometimes-property is seen or not seen, and never broken") {
  RunChecker run_checker = watched(PropertyKind::sometimes);
  CHECK(run_checker.verdicts()[0].outcome == Verdict::Outcome::not_seen);
  show(run_checker, 3);
  CHECK(run_checker.verdicts()[0].outcome == Verdict::Outcome::seen);
  CHECK_FALSE(run_checker.any_broken());
}

TEST_CASE("what is owed, and not yet overdue when the run ends, is not judged") {
  const auto verdict_at = [](const RunEnd& run_end) {
    RunChecker run_checker({eventually<WaitsASecond>({"T-3", "in a second", "s", "s"})});
    run_checker.observe({.number = 1, .time = 700ms, .kind = EventKind::fault});
    run_checker.finish(run_end);
    return run_checker.verdicts()[0];
  };
  CHECK(verdict_at({.time = 1s}).outcome == Verdict::Outcome::not_judged);
  CHECK(verdict_at({.time = 1s}).reason == "needs " + dsys::to_string(1'700ms));
  CHECK(verdict_at({.time = 2s}).outcome == Verdict::Outcome::holds);
  CHECK(verdict_at({.time = 2s, .exhausted = true}).outcome == Verdict::Outcome::not_judged);
}

}  // namespace dsys::properties
