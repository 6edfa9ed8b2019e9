// Who takes part in a scenario: the server n1, and the clients c1, c2, ...
#include "common/problem/topology_syntax.hpp"
#include "problems/newproblem/environment/client.hpp"
#include "problems/newproblem/harness/parts.hpp"

#include <cstdint>
#include <vector>

namespace dsys::newproblem {
namespace {

struct ScenarioConfig {
  ServerConfig server;
  std::vector<Client> clients;
};

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  Topology topology;
  for (const NodeId name : node_ids('n', nodes))
    topology.push_back({name, implementation(name, setup.server)});
  std::uint32_t number = 0;
  for (const Client& client : setup.clients) {
    topology.push_back({node_id('c', ++number), factory_of<TicketProtocol>(client)});
  }
  return topology;
}

}  // namespace

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      topology_of,
      {word<&ScenarioConfig::server>("server", "what n1 is told"),
       word<&ScenarioConfig::clients>("client", "c1, then c2, ...: draws tickets",
                                      "draws:1.. pause:1ms..")},
      {.nodes = 1});
  return words;
}

}  // namespace dsys::newproblem
