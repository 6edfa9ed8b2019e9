// The lock on a real ZooKeeper.
#pragma once

#include "common/live/engine.hpp"

namespace dsys::zklock {

const live::Engine& engine();

}  // namespace dsys::zklock
