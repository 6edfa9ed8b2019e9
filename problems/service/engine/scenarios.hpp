// Scenarios for a registry whose leases last seconds, and which forgets nothing in a crash.
#pragma once

#include "common/engines/engine.hpp"

#include <vector>

namespace dsys::service {

std::vector<live::RealScenario> etcd_scenarios();

// Changes those of the simulator that would miss their point.
void fit_to_etcd(sim::Scenario& scenario, const live::Setting& setting);

}  // namespace dsys::service
