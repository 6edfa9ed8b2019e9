// Scenarios for a registry whose leases last seconds, and which forgets nothing in a crash.
#pragma once

#include "common/engines/engine.hpp"

#include <vector>

namespace dsys::service {

std::vector<engines::RealScenario> etcd_scenarios();

// Changes those of the simulator that would miss their point.
void fit_to_etcd(simulator::Scenario& scenario, const engines::EngineSettings& settings);

}  // namespace dsys::service
