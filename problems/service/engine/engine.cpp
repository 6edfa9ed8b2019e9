#include "problems/service/engine/engine.hpp"

#include "problems/service/engine/registry_adapter.hpp"
#include "problems/service/engine/scenarios.hpp"
#include "problems/service/harness/parts.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace dsys::service {
namespace {

constexpr NodeId etcd_slot = node_id('r', 1);

class RegistryVenue final : public engines::Deployment {
 public:
  RegistryVenue(net::RunResources& resources, const engines::EngineSettings& settings,
                const Scenario& /*scenario*/)
      : etcd_(resources, settings, etcd_slot) {}

  NodeFactory configure(NodeId self, const Value& config, const Implementation& given) override {
    if (self == etcd_slot)
      tenancy_.lease = static_cast<const ServiceConfig*>(config.address)->lease;
    return given.make(self, config);
  }
  NodeFactory take(NodeId slot) override {
    if (slot != etcd_slot) return nullptr;
    return [this] { return std::make_unique<RegistryAdapter>(etcd_, tenancy_); };
  }
  std::string who() const override {
    return "The user c1 asks the caller n1, which finds the instances p1, p2, ... in the "
           "registry. " +
           etcd_.who();
  }
  void open() override {
    etcd_.open();
    tenancy_.told = static_cast<Revision>(etcd_.first_revision());
  }
  std::optional<NodeId> leader() const override { return etcd_.leader(); }
  void tidy_up() override { etcd_.tidy_up(); }

 private:
  engines::Etcd etcd_;
  Tenancy tenancy_;
};

std::vector<engines::Exclusion> not_played_on_etcd() {
  engines::Exclusion of_registries{.why = "it tests the registry that etcd replaces"};
  engines::Exclusion of_moments{.why =
                                    "it is made for exact moments, which only the simulator has"};
  for (const Scenario& one : problem().scenarios) {
    const bool judges_registry = std::ranges::count(one.properties, "SV-S1") > 0;
    if (judges_registry) {
      of_registries.names.push_back(one.name);
    } else if (one.id.starts_with("SV-SC12.")) {
      of_moments.names.push_back(one.name);
    }
  }
  return {of_registries,
          of_moments,
          {{"day"}, "etcd does not come back empty"},
          {{"thinning"}, "it needs leases of 400 ms, and etcd's last 2 s at least"},
          {{"same-list", "reloads"}, "changes of other services do not end a watch of etcd"},
          {{"crowd"}, "all its requests come before etcd has surely listed anybody"},
          {{"service.alias-list", "service.dup-register", "service.no-heartbeat",
            "service.late-deregister", "service.revision-reset"},
           "it is a flaw of the registry that etcd replaces"}};
}

std::vector<engines::RealFlaw> real_flaws() {
  return {{"service.retry-same", {"SV-L1", "still-listed"}},
          {"service.first-instance", {"SV-S5", "shares"}},
          {"service.empty-panic", {"SV-S6", "nobody"}},
          {"service.no-timeout", {"SV-S6", "still-listed"}},
          {"service.fake-call", {"SV-S7", "few-calls"}},
          {"service.stale-list", {"SV-S12", "still-listed"}},
          {"service.watch-gap", {"SV-S12", "late-list"}},
          {"service.empty-wipes", {"SV-S11", "mass-expiry"}},
          {"service.mass-expiry", {"SV-S11", "mass-expiry"}},
          {"service.zombie-heartbeat", {"SV-S10", "hung"}},
          {"service.breaker-global", {"SV-L1", "hung"}},
          {"service.half-open-rush", {"SV-S10", "hung"}},
          {"service.no-propagation", {"SV-S6", "slow"}},
          {"service.retry-nonidempotent", {"SV-S7", "no-keys"}},
          {"service.key-per-try", {"SV-S7", "lost-answers"}},
          {"service.retry-storm", {"SV-S8", "overload"}},
          {"service.label-cardinality", {"SV-Q1", "shares"}}};
}

}  // namespace

const engines::Engine& engine() {
  static const engines::Engine on_etcd{
      .problem = problem(),
      .members = {1, 3},
      .takes_endpoints = true,
      .scenarios = etcd_scenarios(),
      .default_scenario = "still-listed",
      .cluster_scenario = "leader-dies",
      .scraped_scenario = "on-call",
      .not_judged = {{{"SV-S1", "SV-S2", "SV-S3", "SV-S13", "SV-S14"},
                      "etcd replaces the registry that would be judged"},
                     {{"SV-S4"}, "etcd keeps the dead for longer after a restart or an election"}},
      .not_played = not_played_on_etcd(),
      .flaws = real_flaws(),
      .fit = fit_to_etcd,
      .make_deployment = engines::deployment_of<RegistryVenue>,
      .is_punctual = true};
  return on_etcd;
}

}  // namespace dsys::service
