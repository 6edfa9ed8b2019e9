// Runs one scenario once, with its properties watching.
#pragma once

#include "common/fault_injection/fault_sweep.hpp"
#include "common/properties/property.hpp"
#include "common/simulator/scenario.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::properties {

// What is known of a run before its first event.
struct RunStart {
  std::vector<NodeId> nodes;  // who take part
  bool has_nodes_under_test = false;
  std::vector<std::string> drawn_faults;
};

// Where a run is played, if not in virtual time.
class RunDriver {
 public:
  RunDriver() = default;
  RunDriver(const RunDriver&) = delete;
  RunDriver& operator=(const RunDriver&) = delete;
  virtual ~RunDriver() = default;

  virtual void replace_nodes(std::vector<simulator::Participant>& topology) = 0;
  virtual void drive(simulator::World& world, Duration length) = 0;  // which has not started yet
};

struct RunOptions {
  std::uint64_t seed = 1;
  std::optional<unsigned> nodes;
  std::optional<Duration> length;
  std::vector<std::string> faults;                      // beside the script
  std::optional<std::vector<std::string>> script{};     // instead of the scenario's; may be empty
  std::vector<std::string> absent{};                    // who take no part
  bool stop_when_broken = false;                        // end at the first violation
  bool finds_injection_points = false;                  // where a fault could matter
  std::function<void(const RunStart&)> on_run_start{};  // called once all of this is found right
  RunDriver* driver = nullptr;
};

// A program that plays a node could not go on, and the run ended.
struct RunFailure {
  NodeId node{};
  std::string what;        // "ended by itself (exit status 1)"
  std::string given;       // the event that it was given, as it was told
  std::string last_words;  // the end of its standard error
  bool out_of_time = false;
  std::uint64_t event = 0;  // the last one of the run; 0: it was a search, which has no times
  Time time{};
};

// Without the event and the time, which whoever catches it knows.
RunFailure failure_of(const NodeFailure& error);

struct RunResult {
  std::vector<Verdict> verdicts;
  std::optional<RunFailure> failure;
  RunEnd run_end;
  bool is_in_real_time = false;
  std::uint64_t events = 0;
  simulator::WorldCounts counts;
  std::vector<std::string> drawn_faults;  // what `random` came to
  // What was run, with the drawn steps in place of each `random`: together with the number of
  // nodes, the length and the seed it gives this run again.
  std::vector<std::string> script{};
  std::vector<std::string> faults{};
  std::size_t steps_taken = 0;  // of that script
  bool has_nodes_under_test = false;
  // Who is not under test, the absent ones too: clients, or what the problem gives.
  std::vector<std::string> others{};
  std::vector<fault_injection::InjectionPoint> injection_points{};  // if they were asked for

  bool any_broken() const {
    return std::any_of(verdicts.begin(), verdicts.end(),
                       [](const Verdict& one) { return one.is_broken(); });
  }
  bool is_fine() const { return !any_broken() && !failure && !run_end.exhausted; }
};

// What the steps of a script may name.
simulator::Vocabulary vocabulary_of(const ProtocolTypes& protocol,
                                    const simulator::Topology& participants,
                                    const std::vector<std::string_view>& roles);

// A run that takes this many handler calls in a second of virtual time will not end by itself.
constexpr std::uint64_t inputs_per_second_max = 20'000;

// Throws UsageError for a fault, a client or a number of nodes that does not fit the scenario, or
// for a word that the protocol does not have.
RunResult run(const ProtocolTypes& protocol, const simulator::Scenario& scenario,
              const Implementation& implementation, const std::vector<Property>& properties,
              const RunOptions& options, const std::vector<Observer*>& extra_observers = {});

}  // namespace dsys::properties
