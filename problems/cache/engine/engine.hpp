// The cache on a real Redis.
#pragma once

#include "common/live/engine.hpp"

namespace dsys::cache {

const live::Engine& engine();

}  // namespace dsys::cache
