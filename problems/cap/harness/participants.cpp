#include "problems/cap/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"

#include <algorithm>
#include <utility>

namespace dsys::cap {
namespace {

std::vector<Client> clients_of(const ScenarioConfig& setup, unsigned nodes) {
  std::vector<Client> clients = setup.clients;
  for (unsigned i = 1; setup.crowd && i <= nodes; ++i) {
    clients.push_back({.random_wishes = setup.crowd->wishes,
                       .replica = node_id('n', i),
                       .last_look = setup.crowd->last_look,
                       .first_after = 20ms + i * 7ms});
  }
  return clients;
}

void check_wish(const Wish& wish, Mode mode) {
  if (!is_under_test(wish.replica)) throw UsageError("a wish begins with a replica: (n1 get x)");
  if (mode == Mode::consistent && wish.action != Action::get && wish.action != Action::put) {
    throw UsageError(
        "a consistent store knows get and put; for the others write `store available`");
  }
}

}  // namespace

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  const unsigned copies = std::min(setup.store.copies.value_or(nodes), nodes);
  const StoreConfig config{.mode = setup.store.mode,
                           .replicas = node_ids('n', copies),
                           .answer_within = setup.store.answer_within};
  Topology topology;
  for (const NodeId name : node_ids('n', nodes))
    topology.push_back({name, implementation(name, config)});
  std::uint32_t number = 0;
  for (Client& client : clients_of(setup, nodes)) {
    for (const Wish& wish : client.wishes) check_wish(wish, config.mode);
    client.mode = config.mode;
    client.copies = copies;
    topology.push_back({node_id('c', ++number), factory_of<StoreProtocol>(std::move(client))});
  }
  return topology;
}

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      topology_of,
      {word<&ScenarioConfig::store>("store",
                                    "what n1, n2, ... promise, and how many of them keep copies",
                                    "mode copies:1..25 answer_within:500ms..1s"),
       word<&ScenarioConfig::clients>(
           "client",
           "c1, then c2, ...: asks for one wish after the other, each not before "
           "its time `from`; if it `tells`, the story has them",
           "wishes tells first_after pause_between patience:1ms.."),
       word<&ScenarioConfig::crowd>(
           "crowd",
           "a client at each replica with so many random wishes; at `last_look` it "
           "reads each key once more",
           "wishes:1..1000 last_look")},
      {.clients_connect = true});
  return words;
}

}  // namespace dsys::cap
