// Who takes part in a scenario: the server n1, and the clients c1, c2, ...
#include "common/problem/casting.hpp"
#include "problems/newproblem/environment/client.hpp"
#include "problems/newproblem/harness/parts.hpp"

#include <cstdint>
#include <vector>

namespace dsys::newproblem {
namespace {

struct Play {
  ServerConfig server;
  std::vector<Client> clients;
};

Cast cast_of(const Implementation& players, unsigned nodes, const Play& play) {
  Cast cast;
  for (const NodeId name : node_ids('n', nodes)) cast.push_back({name, players(name, play.server)});
  std::uint32_t number = 0;
  for (const Client& client : play.clients) {
    cast.push_back({node_id('c', ++number), factory_of<TicketProtocol>(client)});
  }
  return cast;
}

}  // namespace

const problem::Casting& casting() {
  using problem::word;
  static const problem::Casting words = problem::casting_of(
      cast_of,
      {word<&Play::server>("server", "what n1 is told"),
       word<&Play::clients>("client", "c1, then c2, ...: draws tickets", "draws:1.. pause:1ms..")},
      {.nodes = 1});
  return words;
}

}  // namespace dsys::newproblem
