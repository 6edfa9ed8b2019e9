// Names of who stands beside the nodes under test.
#pragma once

#include "tests/support/names.hpp"

namespace dsys::queue {

constexpr NodeId b1 = node_id('b', 1);  // a broker
constexpr NodeId b2 = node_id('b', 2);  // another one
constexpr NodeId g1 = node_id('g', 1);  // the coordinator
constexpr NodeId k1 = node_id('k', 1);  // the controller
constexpr NodeId p1 = node_id('p', 1);  // a producer

}  // namespace dsys::queue
