// The cache on a real Redis.
#pragma once

#include "common/engines/engine.hpp"

namespace dsys::cache {

const engines::Engine& engine();

}  // namespace dsys::cache
