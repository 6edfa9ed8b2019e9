#include "common/fault_injection/fault_sweep.hpp"
#include "common/fault_injection/fault_pairs.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::fault_injection {
namespace {

using Texts = std::vector<std::string>;

const NodeId node = node_id('n', 1);
const NodeId client = node_id('c', 1);

InjectionPoint point(std::uint64_t event, EventKind kind, NodeId at = node) {
  return {.event = event, .time = Time{100ms}, .kind = kind, .node = at};
}

Texts faults_at(const InjectionPoint& one, FaultType fault_type) {
  const std::vector<InjectedFault> all =
      injected_faults(std::vector{one}, std::vector{fault_type}, {.long_time = 500ms});
  return all.empty() ? Texts{} : all.front().faults;
}

}  // namespace

TEST_CASE("each mishap strikes where it can matter, and is mended") {
  const InjectionPoint send = point(7, EventKind::send);
  CHECK(faults_at(send, FaultType::lost) == Texts{"event 7 lose-message"});
  CHECK(faults_at(send, FaultType::repeated) == Texts{"event 7 repeat-message 500ms"});
  CHECK(faults_at(send, FaultType::late) == Texts{"event 7 delay-message 500ms"});
  CHECK(faults_at(send, FaultType::power_loss) ==
        Texts{"event 7 power-loss n1", "600ms restart n1"});
  CHECK(faults_at(send, FaultType::blackout) == Texts{"event 7 power-loss n1", "110ms restart n1"});
  CHECK(faults_at(send, FaultType::crash).empty());  // that is before an input
  CHECK(faults_at(send, FaultType::doubled) == Texts{"event 7 repeat-message 1ms"});
  CHECK(faults_at(send, FaultType::overtaken) == Texts{"event 7 delay-message 30ms"});
  CHECK(faults_at(send, FaultType::unsynced).empty());
  CHECK(faults_at(point(6, EventKind::write), FaultType::unsynced) ==
        Texts{"event 6 crash n1", "110ms restart n1"});
  const InjectionPoint input = point(8, EventKind::deliver);
  CHECK(faults_at(input, FaultType::crash) == Texts{"event 8 crash n1", "600ms restart n1"});
  CHECK(faults_at(input, FaultType::pause) == Texts{"event 8 pause n1", "600ms resume n1"});
  CHECK(faults_at(input, FaultType::cut_off) == Texts{"event 8 isolate n1", "600ms heal"});
  CHECK(faults_at(input, FaultType::lost).empty());
}

TEST_CASE("who is not under test only loses its messages") {
  CHECK_FALSE(faults_at(point(7, EventKind::send, client), FaultType::lost).empty());
  CHECK(faults_at(point(7, EventKind::send, client), FaultType::power_loss).empty());
}

TEST_CASE("of many places some are tried, of each mishap as many, and what is rare is among them") {
  std::vector<InjectionPoint> injection_points;
  for (std::uint64_t event = 1; event <= 100; ++event) {
    injection_points.push_back(point(event, event % 25 == 0 ? EventKind::write : EventKind::send));
  }
  const std::vector<InjectedFault> all = injected_faults(
      injection_points, std::vector{FaultType::lost, FaultType::power_loss}, {.long_time = 500ms});
  CHECK(all.size() == 96 + 100);
  const std::vector<InjectedFault> some = spread(all, 12);
  REQUIRE(some.size() == 24);
  CHECK(some[0].faults == Texts{"event 1 lose-message"});
  CHECK(some[11].faults == Texts{"event 92 lose-message"});
  // All four writes, and as many sends as there is room for.
  CHECK(std::count_if(some.begin() + 12, some.end(),
                      [](const InjectedFault& one) { return one.event_text == "n1 writes"; }) == 4);
  CHECK(spread(all, 1000).size() == all.size());
  CHECK(spread(all, 1).size() == 2);
}

TEST_CASE("a second fault strikes first what only the first has caused, and for the same key") {
  const auto send = [](std::uint64_t event, std::string_view type, std::uint64_t key) {
    InjectionPoint one = point(event, EventKind::send);
    one.type = type;
    one.subjects = key;
    return one;
  };
  const FaultDurations fault_durations{.long_time = 500ms};
  const std::vector usual{send(1, "Ping", 0), send(2, "Ask", 1), send(3, "Ping", 0)};
  const InjectedFault first = injected_fault_at(usual[1], FaultType::lost, fault_durations);
  const std::vector after{usual[0], usual[1], usual[2], send(4, "Undo", 2), send(5, "Undo", 1)};
  const std::vector<InjectedFault> pairs =
      pairs_of(usual, std::vector{SingleFaultRun{&first, after}}, std::vector{FaultType::lost},
               fault_durations, 5);
  REQUIRE(pairs.size() == 2);
  CHECK(pairs[0].faults == Texts{"event 2 lose-message", "event 5 lose-message"});
  CHECK(pairs[1].faults == Texts{"event 2 lose-message", "event 3 lose-message"});
}

}  // namespace dsys::fault_injection
