// Who takes part in a scenario: the servers s1, s2, ..., the resource r1, the clients n1, n2, ...
#pragma once

#include "problems/zklock/harness/parts.hpp"

#include <vector>

namespace dsys::zklock {

// `count` clients that want the lock one after the other, `apart` from each other. The first tries
// s1 first, the second s2, the third s3, and so on.
std::vector<LockConfig> clients(unsigned count, Duration apart, const LockConfig& config = {});

// `given` is the configuration of the servers.
Topology topology_of(const Implementation& implementation, const std::vector<LockConfig>& configs,
                     const LockConfig& given = {});

// The same, and the judges are told what each of these clients is to do.
Topology tasked_cast(const Implementation& implementation, const std::vector<LockConfig>& configs,
                     const LockConfig& given = {});

}  // namespace dsys::zklock
