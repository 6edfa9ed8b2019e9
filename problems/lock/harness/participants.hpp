// Who takes part in a scenario: the store s1, the resource r1, and the clients n1, n2, ...
#pragma once

#include "problems/lock/harness/parts.hpp"

#include <vector>

namespace dsys::lock {

// `count` clients that want the lock one after the other, `apart` from each other.
std::vector<LockConfig> clients(unsigned count, Duration apart, const LockConfig& config = {});

Topology topology_of(const Implementation& implementation, const std::vector<LockConfig>& configs);

}  // namespace dsys::lock
