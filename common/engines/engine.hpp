// What a problem provides in order to run on a real system.
//
// The World runs in real time, and some node slots of the scenario's topology hold adapters that
// communicate with the system. Scripts, faults, checkers, stories, and learners' programs are the
// same as in the simulator. So is the network between the nodes: it has the scenario's delays and
// can be partitioned.
#pragma once

#include "common/engines/systems.hpp"
#include "common/net/run_resources.hpp"
#include "common/problem/problem.hpp"

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::engines {

// A node to which something may come from outside at any time.
class LiveNode : public Node {
 public:
  // Takes what its connections have received, and sends, emits and notes as any handler does.
  // Called whenever one may have something, and at least every 20 ms, unless the node slot is
  // paused.
  virtual void look(AnyContext& context) = 0;

  void on_start(AnyContext& /*context*/, std::span<const SharedValue> /*disk*/) override {}
  void on_timer(AnyContext& /*context*/, const SharedValue& /*timer*/) override {}
};

// Where the system of a run comes from.
struct EngineSettings {
  unsigned members = 1;                   // etcd:3
  Installation installation{};            // of one of our own
  std::vector<net::Address> endpoints{};  // or of one that runs already, and is somebody else's
  std::string prefix{};                   // of all that this run stores there: dsys-3f9a0c21e4b7

  bool is_own() const { return endpoints.empty(); }
};

// The system of one run. It outlives the nodes, and its RunResources outlive it. Its functions are
// called in the order in which they stand here.
class Deployment {
 public:
  Deployment() = default;
  Deployment(const Deployment&) = delete;
  Deployment& operator=(const Deployment&) = delete;
  virtual ~Deployment() = default;

  // For each node slot that the topology fills from the implementation: here its configuration is
  // seen, and may be changed. `given` has the reference, a flaw or a program.
  virtual NodeFactory configure(NodeId self, const Value& config, const Implementation& given) {
    return given.make(self, config);
  }

  // For each node slot of the topology: what makes the LiveNode that takes it; null: the node slot
  // stays as it is. Servers are added to the RunResources by now; one whose node slot is not in the
  // topology gets its own.
  virtual NodeFactory take(NodeId slot) = 0;

  // A sentence or two for the head of the story: who is who.
  virtual std::string who() const = 0;

  // Starts the run's servers, and waits until they serve. Throws ExternalError.
  virtual void open() = 0;

  // The member that faults call `leader`.
  virtual std::optional<NodeId> leader() const { return std::nullopt; }

  // Removes what the run has stored in a system that is not our own; also after Ctrl-C. Throws
  // ExternalError that says what is left.
  virtual void tidy_up() {}
};

// Something of the simulator that is not to be had on the real system.
struct Exclusion {
  std::vector<std::string_view> names;
  std::string_view why;  // a clause: "etcd does not lose what it has answered"
};

// A flaw that breaks for real.
struct RealFlaw {
  std::string_view id;
  properties::Exposure exposure;
};

// A scenario that needs the real system.
struct RealScenario {
  simulator::Scenario scenario;
  unsigned members_min = 1;  // more than one: it does something to them, so they are our own
};

struct Engine {
  const problem::Problem& problem;   // which names the system
  std::vector<unsigned> members{1};  // how many it may have; the first unless the user says
  bool takes_endpoints = false;

  std::vector<RealScenario> scenarios{};  // beside the problem's
  std::string_view default_scenario;      // in which a learner's program has a part
  std::string_view cluster_scenario{};    // the default where the user asks for several members
  std::string_view scraped_scenario{};    // the default of `--metrics PORT`

  // Beside all that must come about within a time: their limits are the simulated network's.
  std::vector<Exclusion> not_judged{};
  // Scenarios; and flaws or alternatives of a part that the system takes.
  std::vector<Exclusion> not_played{};
  std::vector<Exclusion> not_played_at_endpoints{};
  std::vector<RealFlaw> flaws{};

  // Changes a scenario to suit the system, such as its length; may be null.
  void (*fit)(simulator::Scenario& scenario, const EngineSettings& settings) = nullptr;
  // All three outlive the deployment.
  std::unique_ptr<Deployment> (*make_deployment)(net::RunResources& resources,
                                                 const EngineSettings& settings,
                                                 const simulator::Scenario& scenario) = nullptr;

  // After a stall of the machine the world catches up, and no timer is late on its clock. For nodes
  // that are judged to the millisecond; not for those that must reckon with the system's clock.
  bool is_punctual = false;
};

template <typename Kind>
std::unique_ptr<Deployment> deployment_of(net::RunResources& resources,
                                          const EngineSettings& settings,
                                          const simulator::Scenario& scenario) {
  return std::make_unique<Kind>(resources, settings, scenario);
}

}  // namespace dsys::engines
