// Redis has neither leases nor versions. Three scripts in Lua give it both: it runs each as one
// step, so nothing comes between a look and the write that rests on it.
#pragma once

#include "problems/cache/engine/wire.hpp"
#include "problems/cache/messages.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::cache {

// All that a script touches: a row, its lease, its tombstone, and the tenure of the cache.
using RedisKeys = std::array<std::string, 4>;
RedisKeys redis_keys(std::string_view prefix, std::string_view key);

// The lease is granted if the row is missing and nobody has one.
RedisCommand get_command(const RedisKeys& keys, const Get& get, LeaseNumber lease,
                         Duration lease_time);
RedisCommand fill_command(const RedisKeys& keys, const Fill& fill, Duration lifetime);
RedisCommand invalidate_command(const RedisKeys& keys, const Invalidate& change, Duration memory);

struct ScriptResult {
  std::uint64_t milliseconds = 0;  // since 1970, by Redis's clock, when it ran
  std::string word{};              // hit, load, rejoined, wait; filled, late, old; invalidated
  Row row{};                       // of a hit; of `old` the version that is known
};
// None if no script of ours answers so.
std::optional<ScriptResult> script_result(const RedisReply& reply);

}  // namespace dsys::cache
