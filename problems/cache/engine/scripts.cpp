#include "problems/cache/engine/scripts.hpp"

#include <fmt/format.h>

#include <charconv>
#include <initializer_list>

namespace dsys::cache {
namespace {

// Redis expires the keys. It keeps one through its last millisecond and through a running script,
// so `read` looks at the end too: a script goes by one time, which it tells.
constexpr std::string_view script_head = R"(
local row, lease, tombstone, tenure_key = unpack(KEYS)
local tenure = redis.call('GET', tenure_key) or '0'
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)

local function write(key, life, number, ...)
  redis.call('HSET', key, 'ends', now + life, 'tenure', tenure, 'number', number, ...)
  redis.call('PEXPIREAT', key, now + life)
end
local function read(key)
  local ends, since, number = unpack(redis.call('HMGET', key, 'ends', 'tenure', 'number'))
  return ends and now < tonumber(ends) and (since == tenure or key == tombstone) and number
end
local function less(one, other) return one and other and tonumber(one) < tonumber(other) end
local function result(word, version, exists) return {now, word, version or 0, exists or 0} end
)";

// A new tenure makes all rows and leases void at once, and needs no FLUSHALL.
constexpr std::string_view get_script = R"(
local told, tenure_time, number, lease_time = unpack(ARGV)
local was_away = tenure ~= '0' and less(tenure, told)
if less(tenure, told) then tenure = told end
redis.call('SET', tenure_key, tenure, 'PX', tenure_time)
local version = read(row)
if version then return result('hit', version, redis.call('HGET', row, 'exists')) end
if read(lease) then return result('wait') end
write(lease, lease_time, number)
return result(was_away and 'rejoined' or 'load'))";

constexpr std::string_view fill_script = R"(
local number, version, exists, lifetime = unpack(ARGV)
if read(lease) ~= number then return result('late') end
redis.call('DEL', lease)
local known = read(tombstone)
if less(version, known) then return result('old', known) end
write(row, lifetime, version, 'exists', exists)
return result('filled'))";

constexpr std::string_view invalidate_script = R"(
local version, memory = unpack(ARGV)
if less(read(row), version) then redis.call('DEL', row) end
local known = read(tombstone)
write(tombstone, memory, less(version, known) and known or version)
return result('invalidated'))";

// Longer than any row lives. So each key ends by itself, even if dsys is killed.
constexpr Duration tenure_time = 1h;

std::uint64_t in_milliseconds(Duration time) {
  return static_cast<std::uint64_t>(time / 1ms);
}

RedisCommand script_command(std::string_view script, const RedisKeys& keys,
                            std::initializer_list<std::uint64_t> arguments) {
  RedisCommand command{"EVAL", std::string(script_head).append(script),
                       std::to_string(keys.size())};
  command.insert(command.end(), keys.begin(), keys.end());
  for (const std::uint64_t one : arguments) command.push_back(std::to_string(one));
  return command;
}

bool read_number(std::string_view word, std::uint64_t& number) {
  return std::from_chars(word.data(), word.data() + word.size(), number).ec == std::errc{};
}

}  // namespace

RedisKeys redis_keys(std::string_view prefix, std::string_view key) {
  return {fmt::format("{}:row:{}", prefix, key), fmt::format("{}:lease:{}", prefix, key),
          fmt::format("{}:tombstone:{}", prefix, key), fmt::format("{}:tenure", prefix)};
}

RedisCommand get_command(const RedisKeys& keys, const Get& get, LeaseNumber lease,
                         Duration lease_time) {
  return script_command(
      get_script, keys,
      {get.tenure, in_milliseconds(tenure_time), lease, in_milliseconds(lease_time)});
}

RedisCommand fill_command(const RedisKeys& keys, const Fill& fill, Duration lifetime) {
  return script_command(
      fill_script, keys,
      {fill.lease, fill.row.version, fill.row.exists ? 1U : 0U, in_milliseconds(lifetime)});
}

RedisCommand invalidate_command(const RedisKeys& keys, const Invalidate& change, Duration memory) {
  return script_command(invalidate_script, keys, {change.version, in_milliseconds(memory)});
}

std::optional<ScriptResult> script_result(const RedisReply& reply) {
  enum Place : std::uint8_t { now, word, version, exists, places };
  if (reply.words.size() != places) return std::nullopt;
  ScriptResult result{.word = reply.words[word], .row = {.exists = reply.words[exists] == "1"}};
  if (!read_number(reply.words[now], result.milliseconds)) return std::nullopt;
  if (!read_number(reply.words[version], result.row.version)) return std::nullopt;
  return result;
}

}  // namespace dsys::cache
