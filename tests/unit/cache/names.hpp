// Names of who stands beside the nodes under test.
#pragma once

#include "tests/support/names.hpp"

namespace dsys::cache {

constexpr NodeId a1 = node_id('a', 1);  // applications
constexpr NodeId a2 = node_id('a', 2);
constexpr NodeId d1 = node_id('d', 1);  // the database
constexpr NodeId k1 = node_id('k', 1);  // a cache

}  // namespace dsys::cache
