// The lock on a real etcd.
#pragma once

#include "common/engines/engine.hpp"

namespace dsys::lock {

const engines::Engine& engine();

}  // namespace dsys::lock
