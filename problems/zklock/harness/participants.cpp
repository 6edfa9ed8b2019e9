#include "problems/zklock/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/problem/topology_syntax.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

namespace dsys::zklock {
namespace {

// The resource tells at its start what each client is asked to do: a judge sees no configuration.
struct Notice {
  std::vector<Tasked> tasks;

  static bool on_receive(LockContext& /*context*/, NodeId /*from*/,
                         LockProtocol::Message& /*message*/) {
    return true;
  }
  void on_effects(Effects& effects) {
    for (const Tasked& task : tasks) effects.push_back(Emit{LockProtocol::Output(task).shared()});
    tasks.clear();
  }
};

struct EnsemblePlan {
  unsigned servers = 3;
  Duration container_check = LockConfig{}.container_check;
};
DSYS_DESCRIBE(EnsemblePlan, servers, container_check)

struct ScenarioConfig {
  EnsemblePlan ensemble{};
  LockConfig clients{.servers = {}};  // no servers: all, and each client begins at the next
  Duration apart = 100ms;
  std::vector<LockKind> kinds{};
  std::vector<std::pair<NodeId, Notation>> differences{};  // read last, over what all have
  bool tells_tasks = true;
};

void read_difference(ScenarioConfig& setup, Notation& rest) {
  const auto name = rest.next<NodeId>("client");
  if (!is_under_test(name)) throw UsageError("clients are n1, n2, ...; write `client n1 work=1s`");
  setup.differences.emplace_back(name, rest);
  LockConfig trial;  // so that a mistake is blamed on its line
  rest.read_rest(trial);
}

void read_kinds(ScenarioConfig& setup, Notation& rest) {
  setup.kinds.clear();
  do {
    const bool reads = rest.choice("kinds", {"read", "write"}) == 0;
    setup.kinds.push_back(reads ? LockKind::read : LockKind::write);
  } while (rest.has_more());
}

// It becomes a part of a znode's path.
void check_lock_name(std::string_view name) {
  const auto fits = [](char one) {
    return (one >= 'a' && one <= 'z') || is_digit(one) || one == '-';
  };
  if (!name.empty() && name.size() <= 40 && std::all_of(name.begin(), name.end(), fits)) return;
  throw UsageError(
      fmt::format("lock {}: a name must be 1 to 40 of a-z, 0-9 and -", in_quotes(name)));
}

void check_client(const LockConfig& config) {
  const auto serves = [](NodeId node) { return node_letter(node) == 's'; };
  if (config.servers.empty() ||
      !std::all_of(config.servers.begin(), config.servers.end(), serves)) {
    throw UsageError("servers: must be one or more of the ensemble, such as servers=[s2 s1]");
  }
  check_lock_name(config.lock);
  if (!config.errand.empty()) check_lock_name(config.errand);
  if (config.errand == config.lock) {
    throw UsageError(fmt::format("errand={}: the client would wait for itself; name another lock",
                                 config.errand));
  }
  if (!config.errand.empty() && (config.increments == 0 || config.kind == LockKind::read)) {
    throw UsageError("an errand comes before a write; leave it out for readers and increments=0");
  }
  if (config.increments > 0 && config.lock != LockConfig{}.lock) {
    throw UsageError(
        fmt::format("lock={} does not guard the counter; add increments=0", config.lock));
  }
}

Topology cast_of_play(const Implementation& implementation, unsigned nodes,
                      const ScenarioConfig& setup) {
  const LockConfig given{.servers = node_ids('s', setup.ensemble.servers),
                         .container_check = setup.ensemble.container_check};
  LockConfig usual = setup.clients;
  usual.servers = given.servers;
  std::vector<LockConfig> configs = clients(nodes, setup.apart, usual);
  for (unsigned i = 0; i < nodes; ++i) {
    if (!setup.clients.servers.empty()) configs[i].servers = setup.clients.servers;
    if (!setup.kinds.empty()) configs[i].kind = setup.kinds[i % setup.kinds.size()];
  }
  for (auto [name, fields] : setup.differences) {
    if (node_number(name) <= nodes) fields.read_rest(configs.at(node_number(name) - 1));
  }
  for (const LockConfig& config : configs) check_client(config);
  return setup.tells_tasks ? tasked_cast(implementation, configs, given)
                           : topology_of(implementation, configs, given);
}

}  // namespace

std::vector<LockConfig> clients(unsigned count, Duration apart, const LockConfig& config) {
  std::vector<LockConfig> all(count, config);
  for (unsigned i = 0; i < count; ++i) {
    std::vector<NodeId>& servers = all[i].servers;
    const auto first = static_cast<std::ptrdiff_t>(i % servers.size());
    std::rotate(servers.begin(), servers.begin() + first, servers.end());
    all[i].first_after += i * apart;
  }
  return all;
}

Topology topology_of(const Implementation& implementation, const std::vector<LockConfig>& configs,
                     const LockConfig& given) {
  Topology topology;
  for (const NodeId server : given.servers)
    topology.push_back({server, implementation(server, given)});
  topology.push_back({given.resource, implementation(given.resource, given)});
  for (const NodeId name : node_ids('n', configs.size())) {
    topology.push_back({name, implementation(name, configs[node_number(name) - 1])});
  }
  return topology;
}

Topology tasked_cast(const Implementation& implementation, const std::vector<LockConfig>& configs,
                     const LockConfig& given) {
  Notice notice;
  unsigned number = 0;
  for (const LockConfig& config : configs) {
    notice.tasks.push_back({.client = node_id('n', ++number),
                            .lock = config.lock,
                            .errand = config.errand,
                            .kind = config.kind,
                            .first_after = config.first_after,
                            .rounds = config.rounds,
                            .pause_between = config.pause_between,
                            .acquire_timeout = config.acquire_timeout,
                            .increments = config.increments,
                            .work = config.work});
  }
  Topology topology = topology_of(implementation, configs, given);
  NodeFactory& resource = topology[given.servers.size()].factory;
  resource = with_interceptor<LockProtocol>(resource, notice);
  return topology;
}

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  constexpr std::string_view fields =
      "rounds:1.. increments work first_after pause_between:1ms.. acquire_timeout lock errand "
      "session_timeout:1s..60m reconnect_pause:10ms..1s servers";
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      cast_of_play,
      {word<&ScenarioConfig::clients>(
           "clients",
           "n1, n2, ..., as many as `run nodes=` says. Each wants its `lock` `rounds` times, and "
           "gives up after `acquire_timeout` (0: never). As its owner it adds 1 to the counter at "
           "the resource r1 `increments` times, with `work` between read and write; an `errand` is "
           "a second lock that it takes meanwhile. It gets a session of 4 to 40 s, and tries "
           "`servers` in their order; without them n1 begins at s1, n2 at s2, ...",
           fields),
       word<&ScenarioConfig::apart>(
           "apart", "each client begins so much later than the one before it; 100ms if not said"),
       problem::word_read_by<ScenarioConfig, read_difference>(
           "client NODE FIELD=VALUE...",
           "in which fields of `clients` one of them differs: client n2 work=1s", fields),
       problem::word_read_by<ScenarioConfig, read_kinds>(
           "kinds read|write...",
           "readers share the lock: what n1, n2, ... are, and then from the front again"),
       word<&ScenarioConfig::ensemble>(
           "ensemble",
           "s1, s2, ..., which stand for ZooKeeper, and how often they remove empty directories. "
           "Messages must stay in order: each takes 5ms, or one fixed `run delay=`",
           "servers:1..7 container_check:100ms.."),
       word<&ScenarioConfig::tells_tasks>(
           "tell-tasks", "false, for searches: the judges do not learn what each client is to do")},
      {.length = 20s, .link = {.delay = simulator::Delay::fixed(5ms)}});
  return words;
}

}  // namespace dsys::zklock
