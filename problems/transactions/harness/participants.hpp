// Who takes part in a scenario: the coordinator n1; the participants n2, n3, ..., or the services
// s1, s2, ... of a saga; and the clients c1, c2, ...
#pragma once

#include "problems/transactions/environment/client.hpp"
#include "problems/transactions/harness/parts.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::transactions {

struct SagaPlan {
  unsigned services = 3;
};
DSYS_DESCRIBE(SagaPlan, services)

// Clients whose transfers follow from the seed.
struct Crowd {
  unsigned clients = 3;
  std::uint32_t transfers = 25;
  Duration request_timeout = 300ms;
};
DSYS_DESCRIBE(Crowd, clients, transfers, request_timeout)

struct ScenarioConfig {
  BankConfig config{};  // but for who takes part
  std::optional<SagaPlan> saga{};
  std::vector<Client> clients{};
  std::optional<Crowd> crowd{};
};

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup);

// n2, n3, ... of so many servers.
std::vector<NodeId> participants_among(unsigned servers);

// Moves an amount from a1 of one participant to a1 of another.
Transfer move(Amount amount, NodeId from, NodeId to);

}  // namespace dsys::transactions
