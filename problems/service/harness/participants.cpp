#include "problems/service/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/casting.hpp"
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
NodeId next_name(const Cast& cast, char letter) {
  std::uint32_t number = 1;
  for (const simulator::Participant& one : cast) number += node_letter(one.id) == letter ? 1 : 0;
  return node_id(letter, number);
}

void add_to(Cast& cast, char letter, NodeFactory node) {
  cast.push_back({next_name(cast, letter), std::move(node)});
}

void add_to(Cast& cast, char letter, const Implementation& players, const ServiceConfig& config) {
  add_to(cast, letter, players(next_name(cast, letter), config));
}

// Visitors of its service register it, and then it does not.
NodeFactory puppet_of(const Play& play, const std::string& service, NodeId address) {
  const bool is_spoken_for = !play.visitors.empty() && play.visitors.front().service == service;
  const Instance instance{to_string(address) + ".1", address};
  return factory_of<ServiceProtocol>(Puppet{node_id('r', 1),
                                            {service, instance},
                                            is_spoken_for ? 0ns : play.config.lease,
                                            play.puppets.moods});
}

void add_to(Cast& cast, char letter, std::vector<Visitor> visitors, const Given& registry) {
  for (Visitor& visitor : visitors) {
    visitor.registry = registry;
    add_to(cast, letter, factory_of<ServiceProtocol>(visitor));
  }
}

Cast registry_cast(const Implementation& players, const Play& play) {
  const NodeId registry = node_id('n', 1);
  const Given given{registry, config_of(Role::registry, play.config, registry)};
  Cast cast;
  for (const ReaderPlan& one : play.readers) {
    const Lookup first{.service = one.service, .limit = one.limit};
    const Reader reader{given, first, one.first_after, one.pause, one.watches};
    add_to(cast, 'c', factory_of<ServiceProtocol>(reader));
  }
  add_to(cast, 'c', play.visitors, given);
  add_to(cast, 'n', players, given.config);
  const ServiceConfig instance = config_of(Role::provider, play.config, registry);
  for (std::uint32_t i = 0; i < play.instances.count; ++i) add_to(cast, 'p', players, instance);
  return cast;
}

Cast caller_cast(const Implementation& players, unsigned callers, const Play& play) {
  const NodeId registry = node_id('r', 1);
  const bool is_chain = play.tested == Tested::chain;
  std::vector<Given> given;
  for (std::uint32_t i = 1; i <= callers; ++i) {
    given.push_back({node_id('n', i), config_of(Role::caller, play.config, registry)});
  }
  if (is_chain) {
    given.front().config.service = "orders";
    given.front().config.call_timeout *= 3;
  }
  Cast cast;
  for (User user : play.users) {
    user.given = given;
    user.asks = given[is_chain ? 0 : cast.size() % callers].node;
    user.number = cast.size() + 1;
    user.stride *= play.users.size();
    add_to(cast, 'c', factory_of<ServiceProtocol>(user));
  }
  add_to(cast, 'r', players, config_of(Role::registry, play.config, registry));
  for (const Given& one : given) add_to(cast, 'n', players, one.config);
  const ServiceConfig instance = config_of(Role::provider, play.config, registry);
  for (std::uint32_t i = 0; i < play.instances.count; ++i) add_to(cast, 'p', players, instance);
  if (play.instances.sidecar) add_to(cast, 's', puppet_of(play, "stock", cast.back().id));
  for (std::uint32_t i = 0; i < play.puppets.count; ++i) {
    add_to(cast, 'p', puppet_of(play, "stock", next_name(cast, 'p')));
  }
  for (std::uint32_t i = 2; is_chain && i <= callers; ++i) {
    add_to(cast, 's', puppet_of(play, "orders", node_id('n', i)));
  }
  add_to(cast, 'v', play.visitors, {registry, config_of(Role::registry, play.config, registry)});
  add_to(cast, 'd', factory_of<ServiceProtocol>(Database{.knows_keys = play.config.knows_keys}));
  return cast;
}

void check_play(const Play& play, unsigned nodes) {
  const bool is_registry = play.tested == Tested::registry;
  if (is_registry && nodes != 1)
    throw UsageError("a registry is tested alone; write `run nodes=1`");
  if (is_registry && (!play.users.empty() || play.puppets.count > 0 || play.instances.sidecar)) {
    throw UsageError("users, puppets and a sidecar need callers; leave out `tested registry`");
  }
  if (is_registry && play.readers.empty() && play.visitors.empty()) {
    throw UsageError("nobody asks the registry; add a line `reader` or `visitor`");
  }
  if (!is_registry && !play.readers.empty()) {
    throw UsageError("a reader asks a registry that is tested alone; write `tested registry`");
  }
  if (play.tested == Tested::chain && nodes < 2) {
    throw UsageError("a chain has two callers or more; write `run nodes=2`");
  }
  if (play.instances.sidecar && play.instances.count == 0) {
    throw UsageError("a sidecar needs an instance; write `instances 1 sidecar`");
  }
  if (play.config.call_timeout <= play.config.travel_time) {
    throw UsageError("no call has time for its work; make call_timeout longer than travel_time");
  }
  for (const User& user : play.users) {
    if (user.actions.empty()) throw UsageError("a user needs an action; write actions=[look]");
    if (user.haste > user.patience) throw UsageError("a user's haste must be its patience at most");
    if (user.moments * user.requests_each > 20'000) {
      throw UsageError("a user's moments times its requests_each must be 20000 at most");
    }
  }
}

}  // namespace

Cast cast_of(const Implementation& players, unsigned nodes, const Play& play) {
  check_play(play, nodes);
  if (play.tested == Tested::registry) return registry_cast(players, play);
  return caller_cast(players, nodes, play);
}

const problem::Casting& casting() {
  using problem::word;
  static const std::vector<problem::CastWord> words{
      word<&Play::tested>("tested",
                          "n1, n2, ... are callers, with the registry r1, if you do not say; in a "
                          "chain users ask n1, and that calls the others; or n1 is the registry"),
      word<&Play::users>(
          "user",
          "c1 at n1, c2 at the next caller, ...: asks at so many moments, once at least. A request "
          "has up to `haste` less patience; who `insists` repeats old ones",
          "actions moments requests_each:1..1000 first_after pause:1ms.. is_random patience:1ms.. "
          "haste has_keys insists stride:1..4294967296"),
      word<&Play::readers>(
          "reader", "c1, c2, ... of a tested registry: reads a list, in parts if it has a limit",
          ".pause:1ms.."),
      word<&Play::visitors>("visitor",
                            "v1, v2, ..., or of a tested registry the next c: registers ids at p1, "
                            "p2, ..., deregisters them and asks questions, all by chance",
                            "service pause:1ms.. addresses:1..200 said_in_a_life:1.. "
                            "question_percent:0..100 goodbye_percent:0..100 knows_revisions"),
      word<&Play::instances>(
          "instances",
          "p1, p2, ... of `stock`, with the database d1. They obey `fire p1 Stop`, Hang, Slow and "
          "Recover. The sidecar s1 keeps the last one registered",
          ".count:0..100"),
      word<&Play::puppets>(
          "puppets", "further p's, which draw a mood for each call; if you name none, 40% are ok",
          ".count:0..100"),
      word<&Play::config>("registry", "what the registry is given",
                          "lease:1ms.. revisions_kept:1..1000"),
      word<&Play::config>("caller", "what each caller is given; a kit's EXERCISE.md explains it",
                          "watch_interval:1ms.. grace call_timeout travel_time attempts:1..20 "
                          "retry_percent retry_burst backoff backoff_max open_after:1.. open_time"),
      word<&Play::config>("stock",
                          "how long an instance works for a call, and how many may wait (0: all)",
                          "work:..1m waiting_max knows_keys")};
  static const problem::Casting whole = problem::casting_of(cast_of, words, {.nodes = 1});
  return whole;
}

}  // namespace dsys::service
