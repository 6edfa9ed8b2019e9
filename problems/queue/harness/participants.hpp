// Who takes part in a scenario. The end of cast.cpp says what each part of a play means.
#pragma once

#include "problems/queue/environment/client.hpp"
#include "problems/queue/environment/controller.hpp"
#include "problems/queue/environment/coordinator.hpp"
#include "problems/queue/environment/store.hpp"
#include "problems/queue/harness/parts.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::queue {

// How many there are of the roles that are not under test.
struct GivenCounts {
  std::optional<unsigned> consumers{};  // none: 0
  std::optional<unsigned> producers{};  // none: one for each client
  std::optional<unsigned> brokers{};    // none: 1
};
DSYS_DESCRIBE(GivenCounts, consumers, producers, brokers)

struct QueuePlan {
  std::vector<Duration> tasks{};
  Duration hidden = 30s;
};
DSYS_DESCRIBE(QueuePlan, tasks, hidden)

struct ProcessorPlan {
  Number records = 5;
};
DSYS_DESCRIBE(ProcessorPlan, records)

struct ScenarioConfig {
  Role under_test = Role::consumer;
  GivenCounts given{};
  QueueConfig config{};  // of all nodes, but for their role and who else there is
  std::vector<Client> clients{};
  std::optional<Client> crowd{};
  Controller controller{};
  Coordinator coordinator{};
  Store store{};
  Offset deleted = 0;
  NodeId hasty{};

  // --- Beside the log: one of these, and nothing else ---
  bool outbox = false;
  std::optional<QueuePlan> queue{};
  std::optional<ProcessorPlan> processor{};

  bool operator==(const ScenarioConfig&) const = default;
};

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup);

}  // namespace dsys::queue
