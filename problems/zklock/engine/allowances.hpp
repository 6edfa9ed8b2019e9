// The judges of the simulator, with allowances for what no client can help on a real ZooKeeper.
#pragma once

#include "common/properties/property.hpp"

#include <vector>

namespace dsys::zklock {

std::vector<properties::Property> properties_with_allowances();

}  // namespace dsys::zklock
