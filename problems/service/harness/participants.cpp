#include "problems/service/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"
#include "problems/service/environment/database.hpp"
#include "problems/service/environment/reader.hpp"
#include "problems/service/environment/scripted_peer.hpp"

#include <string>
#include <utility>

namespace dsys::service {
namespace {

ServiceConfig config_of(Role role, ServiceConfig config, NodeId registry) {
  config.role = role;
  config.registry = registry;
  config.service = "stock";
  return config;
}

// The next one whose name has this letter.
NodeId next_name(const Topology& topology, char letter) {
  std::uint32_t number = 1;
  for (const simulator::Participant& one : topology)
    number += node_letter(one.id) == letter ? 1 : 0;
  return node_id(letter, number);
}

void add_to(Topology& topology, char letter, NodeFactory node) {
  topology.push_back({next_name(topology, letter), std::move(node)});
}

void add_to(Topology& topology, char letter, const Implementation& implementation,
            const ServiceConfig& config) {
  add_to(topology, letter, implementation(next_name(topology, letter), config));
}

// Visitors of its service register it, and then it does not.
NodeFactory puppet_of(const ScenarioConfig& setup, const std::string& service, NodeId address) {
  const bool is_spoken_for = !setup.visitors.empty() && setup.visitors.front().service == service;
  const Instance instance{to_string(address) + ".1", address};
  return factory_of<ServiceProtocol>(Puppet{node_id('r', 1),
                                            {service, instance},
                                            is_spoken_for ? 0ns : setup.config.lease,
                                            setup.puppets.moods});
}

void add_to(Topology& topology, char letter, std::vector<Visitor> visitors, const Given& registry) {
  for (Visitor& visitor : visitors) {
    visitor.registry = registry;
    add_to(topology, letter, factory_of<ServiceProtocol>(visitor));
  }
}

Topology registry_cast(const Implementation& implementation, const ScenarioConfig& setup) {
  const NodeId registry = node_id('n', 1);
  const Given given{registry, config_of(Role::registry, setup.config, registry)};
  Topology topology;
  for (const ReaderPlan& one : setup.readers) {
    const Lookup first{.service = one.service, .limit = one.limit};
    const Reader reader{given, first, one.first_after, one.pause, one.watches};
    add_to(topology, 'c', factory_of<ServiceProtocol>(reader));
  }
  add_to(topology, 'c', setup.visitors, given);
  add_to(topology, 'n', implementation, given.config);
  const ServiceConfig instance = config_of(Role::provider, setup.config, registry);
  for (std::uint32_t i = 0; i < setup.instances.count; ++i)
    add_to(topology, 'p', implementation, instance);
  return topology;
}

Topology caller_cast(const Implementation& implementation, unsigned callers,
                     const ScenarioConfig& setup) {
  const NodeId registry = node_id('r', 1);
  const bool is_chain = setup.tested == Tested::chain;
  std::vector<Given> given;
  for (std::uint32_t i = 1; i <= callers; ++i) {
    given.push_back({node_id('n', i), config_of(Role::caller, setup.config, registry)});
  }
  if (is_chain) {
    given.front().config.service = "orders";
    given.front().config.call_timeout *= 3;
  }
  Topology topology;
  for (User user : setup.users) {
    user.given = given;
    user.asks = given[is_chain ? 0 : topology.size() % callers].node;
    user.number = topology.size() + 1;
    user.stride *= setup.users.size();
    add_to(topology, 'c', factory_of<ServiceProtocol>(user));
  }
  add_to(topology, 'r', implementation, config_of(Role::registry, setup.config, registry));
  for (const Given& one : given) add_to(topology, 'n', implementation, one.config);
  const ServiceConfig instance = config_of(Role::provider, setup.config, registry);
  for (std::uint32_t i = 0; i < setup.instances.count; ++i)
    add_to(topology, 'p', implementation, instance);
  if (setup.instances.sidecar) add_to(topology, 's', puppet_of(setup, "stock", topology.back().id));
  for (std::uint32_t i = 0; i < setup.puppets.count; ++i) {
    add_to(topology, 'p', puppet_of(setup, "stock", next_name(topology, 'p')));
  }
  for (std::uint32_t i = 2; is_chain && i <= callers; ++i) {
    add_to(topology, 's', puppet_of(setup, "orders", node_id('n', i)));
  }
  add_to(topology, 'v', setup.visitors,
         {registry, config_of(Role::registry, setup.config, registry)});
  add_to(topology, 'd',
         factory_of<ServiceProtocol>(Database{.knows_keys = setup.config.knows_keys}));
  return topology;
}

void check_play(const ScenarioConfig& setup, unsigned nodes) {
  const bool is_registry = setup.tested == Tested::registry;
  if (is_registry && nodes != 1)
    throw UsageError("a registry is tested alone; write `run nodes=1`");
  if (is_registry && (!setup.users.empty() || setup.puppets.count > 0 || setup.instances.sidecar)) {
    throw UsageError("users, puppets and a sidecar need callers; leave out `tested registry`");
  }
  if (is_registry && setup.readers.empty() && setup.visitors.empty()) {
    throw UsageError("nobody asks the registry; add a line `reader` or `visitor`");
  }
  if (!is_registry && !setup.readers.empty()) {
    throw UsageError("a reader asks a registry that is tested alone; write `tested registry`");
  }
  if (setup.tested == Tested::chain && nodes < 2) {
    throw UsageError("a chain has two callers or more; write `run nodes=2`");
  }
  if (setup.instances.sidecar && setup.instances.count == 0) {
    throw UsageError("a sidecar needs an instance; write `instances 1 sidecar`");
  }
  if (setup.config.call_timeout <= setup.config.travel_time) {
    throw UsageError("no call has time for its work; make call_timeout longer than travel_time");
  }
  for (const User& user : setup.users) {
    if (user.actions.empty()) throw UsageError("a user needs an action; write actions=[look]");
    if (user.haste > user.patience) throw UsageError("a user's haste must be its patience at most");
    if (user.moments * user.requests_each > 20'000) {
      throw UsageError("a user's moments times its requests_each must be 20000 at most");
    }
  }
}

}  // namespace

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  check_play(setup, nodes);
  if (setup.tested == Tested::registry) return registry_cast(implementation, setup);
  return caller_cast(implementation, nodes, setup);
}

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  static const std::vector<problem::TopologyKeyword> words{
      word<&ScenarioConfig::tested>(
          "tested",
          "n1, n2, ... are callers, with the registry r1, if you do not say; in a "
          "chain users ask n1, and that calls the others; or n1 is the registry"),
      word<&ScenarioConfig::users>(
          "user",
          "c1 at n1, c2 at the next caller, ...: asks at so many moments, once at least. A request "
          "has up to `haste` less patience; who `insists` repeats old ones",
          "actions moments requests_each:1..1000 first_after pause:1ms.. is_random patience:1ms.. "
          "haste has_keys insists stride:1..4294967296"),
      word<&ScenarioConfig::readers>(
          "reader", "c1, c2, ... of a tested registry: reads a list, in parts if it has a limit",
          ".pause:1ms.."),
      word<&ScenarioConfig::visitors>(
          "visitor",
          "v1, v2, ..., or of a tested registry the next c: registers ids at p1, "
          "p2, ..., deregisters them and asks questions, all by chance",
          "service pause:1ms.. addresses:1..200 said_in_a_life:1.. "
          "question_percent:0..100 goodbye_percent:0..100 knows_revisions"),
      word<&ScenarioConfig::instances>(
          "instances",
          "p1, p2, ... of `stock`, with the database d1. They obey `fire p1 Stop`, Hang, Slow and "
          "Recover. The sidecar s1 keeps the last one registered",
          ".count:0..100"),
      word<&ScenarioConfig::puppets>(
          "puppets", "further p's, which draw a mood for each call; if you name none, 40% are ok",
          ".count:0..100"),
      word<&ScenarioConfig::config>("registry", "what the registry is given",
                                    "lease:1ms.. revisions_kept:1..1000"),
      word<&ScenarioConfig::config>(
          "caller", "what each caller is given; a kit's EXERCISE.md explains it",
          "watch_interval:1ms.. grace call_timeout travel_time attempts:1..20 "
          "retry_percent retry_burst backoff backoff_max open_after:1.. open_time"),
      word<&ScenarioConfig::config>(
          "stock", "how long an instance works for a call, and how many may wait (0: all)",
          "work:..1m waiting_max knows_keys")};
  static const problem::TopologySyntax whole =
      problem::topology_syntax_of(topology_of, words, {.nodes = 1});
  return whole;
}

}  // namespace dsys::service
