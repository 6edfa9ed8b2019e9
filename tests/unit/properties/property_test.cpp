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
  static std::optional<std::string> finish(const Ending& ending) {
    return "owed at " + dsys::to_string(ending.time);
  }
};

struct WaitsASecond {
  static std::optional<std::string> observe(const Event& /*event*/) { return std::nullopt; }
  static Duration waits_for() { return 1s; }
};

Monitor watched(PropertyKind kind) {
  return Monitor({kind == PropertyKind::sometimes
                      ? sometimes<BreaksAtThree>("T-1", "at three", "sentence")
                      : always<BreaksAtThree>({"T-1", "at three", "sentence", "source"}),
                  eventually<OwesAtTheEnd>({"T-2", "at the end", "s", "s"})});
}

void show(Monitor& monitor, std::uint64_t events) {
  for (std::uint64_t number = 1; number <= events; ++number) {
    monitor.observe({.number = number, .time = Duration{number * 1ms}});
  }
}

}  // namespace

TEST_CASE("a broken property names the event at which it broke first, and is judged no more") {
  Monitor monitor = watched(PropertyKind::always);
  show(monitor, 2);
  CHECK_FALSE(monitor.any_broken());
  show(monitor, 5);
  CHECK(monitor.any_broken());
  const Verdict& verdict = monitor.verdicts()[0];
  CHECK(verdict.outcome == Verdict::Outcome::broken);
  CHECK(verdict.event == 3);
  CHECK(verdict.time == Duration{3ms});
  CHECK(verdict.reason == "event 3");
}

TEST_CASE("what is still owed at the end breaks an eventually-property") {
  Monitor monitor = watched(PropertyKind::always);
  monitor.finish({.time = 2s});
  CHECK(monitor.verdicts()[0].outcome == Verdict::Outcome::holds);
  CHECK(monitor.verdicts()[1].outcome == Verdict::Outcome::broken);
  CHECK(monitor.verdicts()[1].reason == "owed at 2s");
  CHECK(monitor.verdicts()[1].event == 0);
}

TEST_CASE("a sometimes-property is seen or not seen, and never broken") {
  Monitor monitor = watched(PropertyKind::sometimes);
  CHECK(monitor.verdicts()[0].outcome == Verdict::Outcome::not_seen);
  show(monitor, 3);
  CHECK(monitor.verdicts()[0].outcome == Verdict::Outcome::seen);
  CHECK_FALSE(monitor.any_broken());
}

TEST_CASE("what is owed, and not yet overdue when the run ends, is not judged") {
  const auto verdict_at = [](const Ending& ending) {
    Monitor monitor({eventually<WaitsASecond>({"T-3", "in a second", "s", "s"})});
    monitor.observe({.number = 1, .time = 700ms, .kind = EventKind::fault});
    monitor.finish(ending);
    return monitor.verdicts()[0];
  };
  CHECK(verdict_at({.time = 1s}).outcome == Verdict::Outcome::not_judged);
  CHECK(verdict_at({.time = 1s}).reason == "needs " + dsys::to_string(1'700ms));
  CHECK(verdict_at({.time = 2s}).outcome == Verdict::Outcome::holds);
  CHECK(verdict_at({.time = 2s, .exhausted = true}).outcome == Verdict::Outcome::not_judged);
}

}  // namespace dsys::properties
