// `check --every-fault`: a scenario once as it is, and again with each fault at each moment.
#pragma once

#include "common/core/ordered.hpp"
#include "common/fault_injection/fault_sweep.hpp"
#include "common/formats/json.hpp"
#include "common/narration/failure_summary.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace dsys::narration {

// What becomes of a run when power fails right after such a moment.
struct CrashPoint {
  std::string after;              // "n1 sends Vote"
  std::vector<std::string> ends;  // each way in which such a run ended, once
};

struct EveryFault {
  const simulator::Scenario* scenario = nullptr;
  std::size_t injection_points = 0;  // where a fault could matter
  std::uint64_t runs = 0;            // the first one, without a fault of ours, included
  std::uint64_t events = 0;
  std::uint64_t broken_runs = 0;
  Map<fault_injection::FaultType, std::uint64_t> broken_by;  // of those with a fault of ours
  std::optional<FailureSummary> first;                       // the one that breaks earliest
  std::vector<CrashPoint> moments;  // in their order, if the problem can tell
};

struct FaultSweepOptions {
  properties::RunOptions run{};
  unsigned jobs = 1;
  std::function<void(std::size_t done, std::size_t of)> progress{};  // never called concurrently
};

EveryFault try_every_fault(const problem::Problem& problem, const simulator::Scenario& scenario,
                           const problem::ImplementationChoice& choice,
                           const FaultSweepOptions& options);

// A row for each moment.
void print_moments(const EveryFault& tried, terminal::Terminal& terminal);

void print_every_fault(const problem::Problem& problem, const EveryFault& tried,
                       const std::string& implementation, terminal::Terminal& terminal);

// {"name":"election","id":"RF-SC2","places":63,"runs":212,"events":12345,"broken_runs":0,
//  "broken_by":{"lost":0,...},"moments":[{"after":"n1 sends Vote","ends":["committed"]}],
//  "faults":[...] or null,"violations":[],"failure":null,"shrunk":null}
Json every_fault_json(const problem::Problem& problem, const EveryFault& tried,
                      const std::string& implementation);

}  // namespace dsys::narration
