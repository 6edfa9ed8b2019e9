// The lock on a real ZooKeeper.
#pragma once

#include "common/engines/engine.hpp"

namespace dsys::zklock {

const engines::Engine& engine();

}  // namespace dsys::zklock
