#include "problems/lock/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"
#include "problems/lock/environment/store.hpp"

#include <string_view>
#include <utility>

namespace dsys::lock {
namespace {

// The resource tells at its start what each client is asked to do: a judge sees no configuration.
struct Notice {
  std::vector<Task> tasks;

  static bool on_receive(LockContext& /*context*/, NodeId /*from*/,
                         LockProtocol::Message& /*message*/) {
    return true;
  }
  void on_effects(Effects& effects) {
    for (const Task& task : tasks) effects.push_back(Emit{LockProtocol::Output(task).shared()});
    tasks.clear();
  }
};

struct StorePlan {
  bool forgets_at_once = false;
};
DSYS_DESCRIBE(StorePlan, forgets_at_once)

struct ScenarioConfig {
  StorePlan store{};
  LockConfig clients{};
  Duration apart = 100ms;
  std::vector<std::pair<NodeId, Notation>> differences{};  // read last, over what all have
};

void read_difference(ScenarioConfig& setup, Notation& rest) {
  const auto name = rest.next<NodeId>("client");
  if (!is_under_test(name)) throw UsageError("clients are n1, n2, ...; write `client n1 work=1s`");
  setup.differences.emplace_back(name, rest);
  LockConfig trial;  // so that a mistake is blamed on its line
  rest.read_rest(trial);
}

Topology cast_of_play(const Implementation& implementation, unsigned nodes,
                      const ScenarioConfig& setup) {
  std::vector<LockConfig> configs = clients(nodes, setup.apart, setup.clients);
  for (auto [name, fields] : setup.differences) {
    if (node_number(name) <= nodes) fields.read_rest(configs.at(node_number(name) - 1));
  }
  Topology topology = topology_of(implementation, configs);
  if (setup.store.forgets_at_once) {
    topology.front().factory =
        factory_of<LockProtocol>(Store{.config = {}, .forgets_at_once = true});
  }
  return topology;
}

}  // namespace

std::vector<LockConfig> clients(unsigned count, Duration apart, const LockConfig& config) {
  std::vector<LockConfig> all(count, config);
  for (unsigned i = 0; i < count; ++i) all[i].first_after += i * apart;
  return all;
}

Topology topology_of(const Implementation& implementation, const std::vector<LockConfig>& configs) {
  const LockConfig given;
  Topology topology{{given.store, implementation(given.store, given)}, {given.resource}};
  Notice notice;
  unsigned number = 0;
  for (const LockConfig& config : configs) {
    const NodeId name = node_id('n', ++number);
    topology.push_back({name, implementation(name, config)});
    notice.tasks.push_back({.client = name,
                            .first_after = config.first_after,
                            .rounds = config.rounds,
                            .pause_between = config.pause_between,
                            .increments = config.increments,
                            .hold_max = config.hold_max});
  }
  topology[1].factory =
      with_interceptor<LockProtocol>(implementation(given.resource, given), notice);
  return topology;
}

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  constexpr std::string_view fields =
      "rounds:1.. increments:1.. work first_after pause_between ttl:1..3600";
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      cast_of_play,
      {word<&ScenarioConfig::clients>(
           "clients",
           "n1, n2, ..., as many as `run nodes=` says. Each takes the lock "
           "`rounds` times; as its owner it adds 1 to the counter at the resource "
           "r1 `increments` times, with `work` between read and write, and stops "
           "after 20 s. It asks for leases of `ttl` seconds, and gets 2 at least",
           fields),
       word<&ScenarioConfig::apart>(
           "apart", "each client begins so much later than the one before it; 100ms if not said"),
       problem::word_read_by<ScenarioConfig, read_difference>(
           "client NODE FIELD=VALUE...",
           "in which fields of `clients` one of them differs: client n2 work=1s", fields),
       word<&ScenarioConfig::store>(
           "store",
           "s1, which stands for etcd; if it forgets each change at once, a watch "
           "that looks back is canceled")},
      {.length = 20s});
  return words;
}

}  // namespace dsys::lock
