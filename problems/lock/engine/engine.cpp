#include "problems/lock/engine/engine.hpp"

#include "problems/lock/engine/store_adapter.hpp"
#include "problems/lock/harness/participants.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace dsys::lock {
namespace {

class LockVenue final : public engines::Deployment {
 public:
  LockVenue(net::RunResources& resources, const engines::EngineSettings& settings,
            const Scenario& scenario)
      : etcd_(resources, settings, LockConfig{}.store),
        habits_{.is_shared = !settings.is_own(), .forgets_at_once = scenario.name == "compaction"} {
  }

  NodeFactory take(NodeId slot) override {
    if (slot != LockConfig{}.store) return nullptr;
    return [this] { return std::make_unique<StoreAdapter>(etcd_, *witness_, habits_); };
  }
  std::string who() const override {
    return "n1, n2, ... are clients; r1 is the resource, a counter that checks fencing tokens. " +
           etcd_.who();
  }
  void open() override {
    etcd_.open();
    witness_.emplace(etcd_.first_revision());
  }
  std::optional<NodeId> leader() const override { return etcd_.leader(); }
  void tidy_up() override { etcd_.tidy_up(); }

 private:
  engines::Etcd etcd_;
  StoreAdapter::Habits habits_;
  std::optional<Witness> witness_;
};

// LK-S6 asks a client to stop before its lease ends, which it can only if etcd keeps its word. A
// leader that wakes from a pause may not (etcd's issue 15247).
properties::Reason belief_in_kept_leases(const Event& event, properties::Checker& strict) {
  const auto* const ended = output_of<LeaseEnded>(event);
  if (ended != nullptr && ended->cause == broken_promise) return std::nullopt;
  return strict.observe(event);
}

problem::Problem problem_on_etcd() {
  problem::Problem all = problem();
  properties::allow(all.properties, "LK-S6", belief_in_kept_leases);
  return all;
}

// n1 works for eight seconds, which is longer than its lease; the others wait.
Topology owner_at_work(const Implementation& implementation, unsigned nodes) {
  auto all = clients(nodes, 300ms);
  all[0].increments = 8;
  all[0].work = 1s;
  return topology_of(implementation, all);
}

Scenario leader_dies_scenario() {
  return {
      .id = "LK-SC10",
      .name = "leader-dies",
      .title = "the leading member of etcd is killed while the lock is held",
      .look_for = "the other two elect a leader; the owner keeps its lease, its key and its token",
      .nodes = 2,
      .nodes_min = 2,
      .length = 30s,
      .script = {"when n1 emits Acquired say n1 has work for 8 s; its lease lasts 5 s",
                 "after 1800ms crash leader"},
      .properties = properties::ids_of(properties(), properties::PropertyKind::always, {"LK-W2"}),
      .topology = owner_at_work};
}

Scenario quorum_lost_scenario() {
  return {
      .id = "LK-SC10.2",
      .name = "quorum-lost",
      .title = "two of three members of etcd are killed while the lock is held",
      .look_for = "the owner stops by its own clock; nobody gets the lock until a majority is back",
      .nodes = 2,
      .nodes_min = 2,
      .length = 45s,
      .script = {"when n1 emits Acquired crash e2", "crash e3", "after 8s restart e2"},
      .properties = properties::ids_of(properties(), properties::PropertyKind::always, {"LK-W2"}),
      .topology = owner_at_work};
}

Scenario busy_cluster_scenario() {
  return {
      .id = "LK-SC10.3",
      .name = "busy-cluster",
      .title = "a member of etcd is killed while five clients add to the counter by turns",
      .look_for = "requests that it took with it are repeated, and no increment is lost",
      .nodes = 5,
      .nodes_min = 2,
      .length = 60s,
      .script = {"when n2 emits Released crash leader"},
      .properties = properties::ids_of(properties(), properties::PropertyKind::always, {"LK-W2"}),
      .topology = [](const Implementation& implementation, unsigned nodes) {
        return topology_of(implementation, clients(nodes, 3ms, {.rounds = 2, .increments = 2}));
      }};
}

std::vector<engines::RealFlaw> real_flaws() {
  return {{"lock.no-fencing", {"LK-S8", "late-write"}},
          {"lock.unconditional-put", {"LK-S1", "contention"}},
          {"lock.exists-check", {"LK-S1", "contention"}},
          {"lock.check-then-set", {"LK-S1", "contention"}},
          {"lock.no-recheck", {"LK-S5", "expired-waiter"}},
          {"lock.retry-new-key", {"LK-S7", "lost-replies"}},
          {"lock.no-lease", {"LK-S5", "holder-crash"}},
          {"lock.lease-from-receipt", {"LK-S6", "slow-renewal"}},
          {"lock.wall-clock", {"LK-S6", "wall-clock"}},
          {"lock.loss-unsaid", {"LK-S9", "slow-renewal"}},
          {"lock.write-anew", {"LK-S11", "slow-answers"}},
          {"lock.release-unsaid", {"LK-S10", "release"}},
          {"lock.delete-foreign", {"LK-S4", "late-release"}},
          {"lock.token-random", {"LK-S3", "contention"}},
          {"lock.fence-writes-only", {"LK-S2", "pause"}},
          {"lock.fence-strict", {"LK-S2", "contention"}}};
}

}  // namespace

const engines::Engine& engine() {
  static const problem::Problem real_problem = problem_on_etcd();
  static const engines::Engine on_etcd{
      .problem = real_problem,
      .members = {1, 3},
      .takes_endpoints = true,
      .scenarios = {{leader_dies_scenario(), 3},
                    {quorum_lost_scenario(), 3},
                    {busy_cluster_scenario(), 3}},
      .default_scenario = "tour",
      .cluster_scenario = "leader-dies",
      .not_played = {{{"lock.async-replica"}, "it is the flaw of a store that etcd is not"}},
      .not_played_at_endpoints = {{{"compaction"}, "it would compact the keys of others, too"}},
      .flaws = real_flaws(),
      .make_deployment = engines::deployment_of<LockVenue>};
  return on_etcd;
}

}  // namespace dsys::lock
