// Who takes part in a scenario: clients, the balancers n1, n2, ..., the backends of their lists,
// and an operator if there are lists to come.
#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"
#include "problems/loadbalancer/environment/client.hpp"
#include "problems/loadbalancer/environment/operator.hpp"
#include "problems/loadbalancer/environment/server.hpp"
#include "problems/loadbalancer/harness/parts.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

struct ScenarioConfig {
  BalancerConfig config{};
  std::vector<Client> clients{};
  Server server{};                    // each backend is like this one ...
  std::map<NodeId, Server> others{};  // ... but for these
  std::vector<NewList> lists{};
  std::vector<std::uint64_t> first_turns{};  // of n1, n2, ...
};

Server& usual_backend(ScenarioConfig& setup) {
  if (!setup.others.empty()) throw UsageError("backends: must stand above each line `backend`");
  return setup.server;
}

void read_backend(ScenarioConfig& setup, Notation& rest) {
  const auto name = rest.next<NodeId>("backend");
  if (node_letter(name) != 'b') throw UsageError("backend: must begin with a name such as b1");
  rest.read_rest(setup.others.try_emplace(name, setup.server).first->second);
}

void read_crowd(ScenarioConfig& setup, Notation& rest) {
  const auto count = rest.next<unsigned>("count");
  Client client{};
  rest.read_rest(client);
  setup.clients.insert(setup.clients.end(), count, client);
}

void read_turns(ScenarioConfig& setup, Notation& rest) {
  do {
    setup.first_turns.push_back(rest.next<std::uint64_t>("turn"));
  } while (rest.has_more());
}

BalancerConfig config_of(const ScenarioConfig& setup, NodeId balancer) {
  BalancerConfig config = setup.config;
  const std::size_t place = node_number(balancer) - 1;
  if (place < setup.first_turns.size()) config.first_turn = setup.first_turns[place];
  return config;
}

std::set<NodeId> backend_names(const std::vector<Backend>& list) {
  std::set<NodeId> names;
  for (const Backend& one : list) {
    if (node_letter(one.name) == 'b' && names.insert(one.name).second) continue;
    throw UsageError(to_string(one.name) + " in backends=[...]: must be b1, b2, ..., each once");
  }
  return names;
}

const Server& backend_named(const ScenarioConfig& setup, NodeId name) {
  const Server& server = setup.others.contains(name) ? setup.others.at(name) : setup.server;
  for (const Spell& spell : server.spells) {
    if (spell.from < spell.until) continue;
    throw UsageError(to_string(name) + ": a spell must end after it begins, as (1s 2s fails) does");
  }
  return server;
}

// Clients come first: what a balancer was given is known before it does anything.
Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  if (setup.clients.empty())
    throw UsageError("nobody asks; add a line such as `client moments=20`");
  const std::vector<NodeId> balancers = node_ids('n', nodes);
  Topology topology;
  std::uint32_t number = 0;
  for (Client client : setup.clients) {
    for (const NodeId name : balancers) client.given.push_back({name, config_of(setup, name)});
    client.number = ++number;
    client.stride = setup.clients.size();
    topology.push_back({node_id('c', number), factory_of<BalancerProtocol>(std::move(client))});
  }
  for (const NodeId name : balancers)
    topology.push_back({name, implementation(name, config_of(setup, name))});
  std::set<NodeId> backends = backend_names(setup.config.backends);
  for (const NewList& list : setup.lists) backends.merge(backend_names(list.backends));
  if (backends.empty()) throw UsageError("nobody serves; add `balancer backends=[b1 b2 b3]`");
  for (const NodeId name : backends) {
    topology.push_back({name, factory_of<BalancerProtocol>(backend_named(setup, name))});
  }
  if (!setup.lists.empty()) {
    Operator who{.balancers = balancers, .lists = {}};
    for (const NewList& list : setup.lists) who.lists.insert(who.lists.end(), list.times, list);
    topology.push_back({node_id('o', 1), factory_of<BalancerProtocol>(who)});
  }
  return topology;
}

}  // namespace

const problem::TopologySyntax& topology_syntax() {
  using problem::word, problem::word_read_by;
  constexpr std::string_view balancer =
      ".weight:..100 .first_turn:..1000000000000 .call_timeout:1ms..1m .attempts:1..100 "
      ".retry_percent:..1000 .probe_interval:1ms..1m .down_after:1..1000 .up_after:1..1000 "
      ".eject_after:1.. .ejection_time:1ms..1m .ejected_percent:..100 .panic_percent:..100";
  constexpr std::string_view backend =
      "service:..10s is_random workers:1..1000 spells tallies_after tells .slowness:1..100";
  constexpr std::string_view client =
      "moments pause:1ms..1m is_random requests_each:1..100 first_after tells .count:1..100";
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      topology_of,
      {word<&ScenarioConfig::config>(
           "balancer",
           "what n1, n2, ... are given, with their first list: backends=[b1 (b2 5)]. `down_after` "
           "and `up_after` count probes, `eject_after` failed calls",
           balancer),
       word_read_by<ScenarioConfig, read_turns>(
           "turns NUMBER...", "a `first_turn` of its own for n1, n2, ...: turns 0 0 1",
           ".turn:..1000000000000"),
       word<usual_backend>(
           "backends",
           "each of b1, b2, ... serves `workers` requests at once, in the time `service` (on "
           "average, if it `is_random`); in a spell it fails them, or is slower. At "
           "`tallies_after` it says how many it had; if it `tells`, the story has each",
           backend),
       word_read_by<ScenarioConfig, read_backend>(
           "backend NODE FIELDS", "what is different for one: backend b2 spells=[(1s 2s fails)]",
           backend),
       word<&ScenarioConfig::clients>(
           "client",
           "c1, then c2, ...: sends to each balancer at so many `moments`, a "
           "`pause` apart, without waiting for answers",
           client),
       word_read_by<ScenarioConfig, read_crowd>(
           "crowd COUNT FIELDS", "so many equal clients: crowd 8 moments=30", client),
       word<&ScenarioConfig::lists>(
           "operator",
           "o1, `after` its line before: gives the balancers a new list, or the same so many "
           "`times`; the story has the note",
           ".weight:..100 .times:1..1000")},
      {.nodes = 1});
  return words;
}

}  // namespace dsys::loadbalancer
