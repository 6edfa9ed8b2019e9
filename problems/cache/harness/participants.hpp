// Who takes part in a scenario: users, applications, caches, the database and an operator.
#pragma once

#include "problems/cache/environment/database.hpp"
#include "problems/cache/environment/prober.hpp"
#include "problems/cache/environment/user.hpp"
#include "problems/cache/harness/parts.hpp"

#include <optional>
#include <string>
#include <vector>

namespace dsys::cache {

// Those that are not under test. If neither number is said, one application is given.
struct GivenNodes {
  std::optional<unsigned> caches{};        // k1, k2, ...
  std::optional<unsigned> applications{};  // a1, a2, ...
};
DSYS_DESCRIBE(GivenNodes, caches, applications)

struct Crowd {
  Habit habit{};
  std::optional<unsigned> users{};  // none: one for each application
};
DSYS_DESCRIBE(Crowd, habit, users)

struct ListChange {
  Duration after{};  // the one before
  std::vector<NodeId> without{};
  std::string note{};
};
DSYS_DESCRIBE(ListChange, after, without, note)

struct ScenarioConfig {
  GivenNodes given{};
  CacheConfig config{};       // of all nodes, but for their role, the caches and the database
  std::vector<User> users{};  // the first one asks the first application, and so on
  std::optional<Crowd> crowd{};
  Database database{};
  std::vector<ListChange> lists{};
  std::optional<Prober> prober{};
};

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup);

}  // namespace dsys::cache
