// The simulator's judges for a real run. They take it that a cache answers at the instant at which
// it is asked, and that no machine stalls. So they are shown the run by clocks for which that
// holds.
#pragma once

#include "problems/cache/harness/parts.hpp"

#include <cstdint>
#include <vector>

namespace dsys::cache {

// Emitted by a seat when Redis has answered, and then the request that Redis ran at this time.
struct RedisRuns {
  std::uint64_t milliseconds = 0;  // since 1970
};
DSYS_DESCRIBE(RedisRuns, milliseconds)

struct AdapterProtocol : CacheProtocol {
  using Output = OneOf<RedisRuns, Get, Fill, Invalidate>;
};

// All of `properties()`, with their ids and texts.
std::vector<Property> properties_on_redis();

}  // namespace dsys::cache
