// The lock on a real etcd.
#pragma once

#include "common/engines/engine.hpp"

namespace dsys::lock {

const live::Engine& engine();

}  // namespace dsys::lock
