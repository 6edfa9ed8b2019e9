// Two faults in one run. What a node does about a fault (it asks again, gives up, takes back) is
// code that a run without one never reaches, and only a second fault can interrupt it.
#pragma once

#include "common/fault_injection/fault_sweep.hpp"

#include <cstddef>
#include <span>
#include <vector>

namespace dsys::fault_injection {

// A run with one fault, and the places that it had.
struct Aftermath {
  const Misfortune* first = nullptr;
  std::span<const Place> places;
};

// So many of all pairs. First come second faults at moments that the run without a fault does not
// have, and those that touch the same key, record or request as the first; among equals, those
// whose kind has been taken least.
std::vector<Misfortune> pairs_of(std::span<const Place> undisturbed,
                                 std::span<const Aftermath> aftermaths,
                                 std::span<const Mishap> mishaps, const Patience& patience,
                                 std::size_t most);

}  // namespace dsys::fault_injection
