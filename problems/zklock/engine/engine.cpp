#include "problems/zklock/engine/engine.hpp"

#include "problems/zklock/engine/adapter.hpp"
#include "problems/zklock/engine/allowances.hpp"
#include "problems/zklock/harness/participants.hpp"
#include "problems/zklock/properties/checkers.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace dsys::zklock {
namespace {

constexpr unsigned ensemble_size = 3;

class ZooKeeperVenue final : public engines::Deployment {
 public:
  ZooKeeperVenue(net::RunResources& resources, const engines::EngineSettings& settings,
                 const Scenario& /*scenario*/)
      : resources_(resources), settings_(settings) {}

  NodeFactory configure(NodeId self, const Value& config, const Implementation& given) override {
    if (is_server(self) && !servers_) {
      servers_.emplace(resources_, settings_, *static_cast<const LockConfig*>(config.address));
    }
    return given.make(self, config);
  }
  NodeFactory take(NodeId slot) override {
    if (!is_server(slot)) return nullptr;
    return [this] { return std::make_unique<ServerAdapter>(*servers_, witness_); };
  }
  std::string who() const override {
    return "n1, n2, ... are clients; r1 is the resource, a counter that checks fencing tokens. " +
           servers_->who();
  }
  void open() override { servers_->open(); }
  std::optional<NodeId> leader() const override { return servers_->leader(); }
  void tidy_up() override { servers_->tidy_up(); }

 private:
  net::RunResources& resources_;
  const engines::EngineSettings& settings_;
  std::optional<Servers> servers_;
  Witness witness_;
};

// --- Scenarios ---

// n1 works for longer than its session lasts; the others wait. The session leaves a busy machine
// the time for an election.
Topology owner_at_work(const Implementation& implementation, unsigned nodes) {
  auto all = clients(nodes, 500ms, {.session_timeout = 8s});
  all[0].increments = 5;
  all[0].work = 2s;
  return tasked_cast(implementation, all);
}

Scenario leader_dies_scenario() {
  return {
      .id = "ZK-SC25",
      .name = "leader-dies",
      .title = "the leader, which is the owner's server, is killed while the lock is held",
      .look_for = "a session is the ensemble's, not a server's: the owner keeps znode and token",
      .nodes = 2,
      .nodes_min = 2,
      .length = 54s,
      .link = {.delay = simulator::Delay::fixed(5ms)},
      .script = {"when n1 emits Acquired say n1 has work for 10 s; its session lasts 8 s",
                 "after 1500ms crash leader"},
      .properties = properties::ids_of(properties(), properties::PropertyKind::always,
                                       {"ZK-W2", "ZK-W8", "ZK-W11"}),
      .topology = owner_at_work};
}

bool needs_ensemble(const Scenario& scenario) {
  return scenario.name == "leader-change" || scenario.name == "lagging" ||
         scenario.name == "election" || scenario.name == "leaderless";
}

std::vector<engines::RealScenario> ensemble_scenarios() {
  std::vector<engines::RealScenario> all{{leader_dies_scenario(), ensemble_size}};
  for (const Scenario& one : problem().scenarios) {
    if (needs_ensemble(one)) all.push_back({one, ensemble_size});
  }
  return all;
}

problem::Problem problem_for_any_size() {
  problem::Problem real = problem();
  std::erase_if(real.scenarios, needs_ensemble);
  real.properties = properties_with_allowances();
  return real;
}

// Real servers talk to each other past the world's network: one lags only if it is stopped.
void fit_to_zookeeper(Scenario& scenario, const engines::EngineSettings& /*settings*/) {
  constexpr Duration for_patient_judges = 6s;  // a run ends sooner when all is done
  scenario.length += for_patient_judges;
  if (scenario.name == "lost-create") {
    scenario.title = "the answer to a creation is lost";
    scenario.script = {"when s1 emits ZnodeCreated path=/locks/job say n1 has made the directory",
                       "when s1 emits ZnodeCreated drop s1->n1 100%",
                       "say The znode is there, but n1 is not told", "after 4s heal"};
  } else if (scenario.name == "leader-change") {
    scenario.title = "the leader of the ensemble crashes, and comes back as a follower";
    scenario.script.front() = "when n1 emits Acquired say s1 will crash";
  } else if (scenario.name == "lagging") {
    scenario.title = "one of the servers is stopped and falls behind, and somebody connects to it";
    scenario.look_for = "who gets no answer there goes on to the next; two of three are enough";
    scenario.script = {"when s1 emits ZnodeCreated path=/locks/job pause s2",
                       "after 13s resume s2"};
  }
}

std::vector<engines::RealFlaw> real_flaws() {
  return {{"zk.retry-create", {"ZK-S6", "lost-create"}},
          {"zk.create-is-lock", {"ZK-S1", "queue"}},
          {"zk.string-sort", {"ZK-S1", "queue"}},
          {"zk.no-recheck", {"ZK-S1", "give-up"}},
          {"zk.exists-race", {"ZK-L5", "vanishing"}},
          {"zk.event-thread", {"ZK-L5", "queue"}},
          {"zk.lost-event", {"ZK-L5", "lost-event"}},
          {"zk.requested-again", {"ZK-S10", "left-waiting"}},
          {"zk.timeout-leaves-node", {"ZK-L6", "give-up"}},
          {"zk.discard-name", {"ZK-S4", "queue"}},
          {"zk.delete-by-name", {"ZK-S4", "give-up"}},
          {"zk.disconnect-is-loss", {"ZK-S6", "blip"}},
          {"zk.ignore-disconnect", {"ZK-S5", "partition"}},
          {"zk.session-too-short", {"ZK-S5", "long-session"}},
          {"zk.shared-session", {"ZK-S5", "errand"}},
          {"zk.no-fencing", {"ZK-S7", "late-write"}},
          {"zk.seq-token", {"ZK-S3", "short-lived"}},
          {"zk.fence-strict", {"ZK-S2", "queue"}}};
}

}  // namespace

const engines::Engine& engine() {
  static const problem::Problem real_problem = problem_for_any_size();
  static const engines::Engine on_zookeeper{
      .problem = real_problem,
      .members = {1, ensemble_size},
      .takes_endpoints = true,
      .scenarios = ensemble_scenarios(),
      .default_scenario = "late-write",
      .cluster_scenario = "leader-dies",
      .not_played_at_endpoints =
          {{{"short-lived"}, "it needs a server that looks for empty containers each second"}},
      .flaws = real_flaws(),
      .fit = fit_to_zookeeper,
      .make_deployment = engines::deployment_of<ZooKeeperVenue>};
  return on_zookeeper;
}

}  // namespace dsys::zklock
