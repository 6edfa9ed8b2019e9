// The service framework with a real etcd as its registry.
#pragma once

#include "common/live/engine.hpp"

namespace dsys::service {

const live::Engine& engine();

}  // namespace dsys::service
