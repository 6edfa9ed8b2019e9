// Two faults in one run. What a node does about a fault (it asks again, gives up, takes back) is
// code that a run without one never reaches, and only a second fault can interrupt it.
#pragma once

#include "common/fault_injection/fault_sweep.hpp"

#include <cstddef>
#include <span>
#include <vector>

namespace dsys::fault_injection {

// A run with one fault, and the places that it had.
struct SingleFaultRun {
  const InjectedFault* first = nullptr;
  std::span<const InjectionPoint> injection_points;
};

// So many of all pairs. First come second faults at moments that the run without a fault does not
// have, and those that touch the same key, record or request as the first; among equals, those
// whose kind has been taken least.
std::vector<InjectedFault> pairs_of(std::span<const InjectionPoint> undisturbed,
                                    std::span<const SingleFaultRun> aftermaths,
                                    std::span<const FaultType> fault_types,
                                    const FaultDurations& fault_durations, std::size_t most);

}  // namespace dsys::fault_injection
