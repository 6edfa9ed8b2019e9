// Who takes part in a scenario: the replicas n1, n2, ..., and the clients c1, c2, ...
#pragma once

#include "problems/cap/environment/client.hpp"
#include "problems/cap/harness/parts.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::cap {

struct StorePlan {
  Mode mode{};
  std::optional<unsigned> copies{};  // only the first nodes keep copies; none: all
  Duration answer_within = 1s;
};
DSYS_DESCRIBE(StorePlan, mode, copies, answer_within)

struct Crowd {
  std::uint32_t wishes = 25;
  Time last_look{};
};
DSYS_DESCRIBE(Crowd, wishes, last_look)

struct ScenarioConfig {
  StorePlan store{};
  std::vector<Client> clients{};
  std::optional<Crowd> crowd{};
};

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup);

}  // namespace dsys::cap
