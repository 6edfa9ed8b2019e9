// The queue's producers and consumers on a real Kafka.
#pragma once

#include "common/engines/engine.hpp"

namespace dsys::queue {

const engines::Engine& engine();

}  // namespace dsys::queue
