// The lock on a real ZooKeeper.
#pragma once

#include "common/engines/engine.hpp"

namespace dsys::zklock {

const live::Engine& engine();

}  // namespace dsys::zklock
