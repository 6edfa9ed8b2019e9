// `check --every-fault`: a scenario once as it is, and again with each fault at each moment.
#pragma once

#include "common/fault_injection/fault_sweep.hpp"
#include "common/narration/failure_summary.hpp"
#include "apps/dsys/output/check_progress.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace dsys::cli {

// What becomes of a run when power fails right after such a moment.
struct Moment {
  std::string after;              // "n1 sends Vote"
  std::vector<std::string> ends;  // each way in which such a run ended, once
};

struct EveryFault {
  const Scenario* scenario = nullptr;
  std::size_t places = 0;  // where a fault could matter
  std::uint64_t runs = 0;  // the first one, without a fault of ours, included
  std::uint64_t events = 0;
  std::uint64_t broken_runs = 0;
  std::map<check::Mishap, std::uint64_t> broken_by;  // of those with a fault of ours
  std::optional<Breakdown> first;                    // the one that breaks earliest
  std::vector<Moment> moments;                       // in their order, if the problem can tell
};

// The seed of the options, which say the rest of the run too.
EveryFault try_every_fault(const Problem& problem, const Scenario& scenario, const Cast& cast,
                           const CheckOptions& options, CheckProgress* progress = nullptr);

// A row for each moment.
void print_moments(const EveryFault& tried, Terminal& terminal);

void print_every_fault(const Problem& problem, const EveryFault& tried,
                       const std::string& implementation, Terminal& terminal);

// {"name":"election","id":"RF-SC2","places":63,"runs":212,"events":12345,"broken_runs":0,
//  "broken_by":{"lost":0,...},"moments":[{"after":"n1 sends Vote","ends":["committed"]}],
//  "faults":[...] or null,"violations":[],"failure":null,"shrunk":null}
std::string every_fault_json(const Problem& problem, const EveryFault& tried,
                             const std::string& implementation);

}  // namespace dsys::cli
