// The service framework with a real etcd as its registry.
#pragma once

#include "common/engines/engine.hpp"

namespace dsys::service {

const engines::Engine& engine();

}  // namespace dsys::service
