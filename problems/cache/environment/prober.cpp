#include "problems/cache/environment/prober.hpp"

#include <fmt/format.h>

#include <cstddef>

namespace dsys::cache {
namespace {

bool comes_up(CacheContext& context, std::uint32_t percent) {
  return context.random().below(100) < percent;
}

}  // namespace

void Prober::on_start(CacheContext& context, std::span<const Record> /*disk*/) {
  for (std::uint32_t i = 1; i <= keys; ++i) versions[fmt::format("k{}", i)] = i % 4;
  wait_for_next(context);
}

// Where messages take 1ms, a fill has arrived before the next step.
void Prober::wait_for_next(CacheContext& context) const {
  if (steps > 0) context.set_timer(NextRequest{}, context.random().between(3ms, 9ms));
}

void Prober::handle(CacheContext& context, const NextRequest& /*timer*/) {
  --steps;
  wait_for_next(context);
  Random& random = context.random();
  const std::uint64_t among = comes_up(context, 50) ? keys : 1 + random.below(keys);
  const std::string key = fmt::format("k{}", 1 + random.below(among));
  if (comes_up(context, return_percent)) ++tenure;
  if (comes_up(context, change_percent)) return change(context, key);
  if (comes_up(context, careless_percent) && !leases.empty()) return fill_late(context, key);
  ask(context, key);
}

// Not every application has the latest list.
void Prober::ask(CacheContext& context, const std::string& key) {
  const bool is_behind = tenure > 1 && comes_up(context, 15);
  context.send(cache, Get{++calls, key, is_behind ? tenure - 1 : tenure});
}

// A new version, which is not always told; or one that the cache may have heard of.
void Prober::change(CacheContext& context, const std::string& key) {
  Version& version = versions[key];
  const bool is_new = version == 0 || comes_up(context, 60);
  if (is_new) ++version;
  if (is_new && comes_up(context, 30)) return;
  const bool is_late = !is_new && version > 1 && comes_up(context, 50);
  context.send(cache, Invalidate{key, is_late ? version - 1 : version});
}

void Prober::handle(CacheContext& context, NodeId /*from*/, const GetReply& message) {
  constexpr std::size_t leases_max = 8;
  if (message.lease == 0) return;
  if (leases.size() == leases_max) leases.erase(leases.begin());
  leases.push_back({.key = message.key, .lease = message.lease});
  if (comes_up(context, careless_percent)) return;
  // When a refresh comes, its row is seen to be there, and is the least recently used one.
  if (message.outcome == Outcome::hit && message.row.version == versions[message.key]) {
    ask(context, message.key);
    for (const auto& one : versions) {
      if (one.first != message.key) ask(context, one.first);
    }
  }
  fill(context, message.key, message.lease);
}

// Each third write is a deletion.
void Prober::fill(CacheContext& context, const std::string& key, LeaseNumber lease) const {
  const auto found = versions.find(key);
  if (found == versions.end()) return;  // it has not asked for this key
  const bool is_old = found->second > 0 && comes_up(context, careless_percent);
  const Version version = is_old ? found->second - 1 : found->second;
  context.send(cache, Fill{key, {version, version % 3 != 0}, lease});
}

// With a lease that may be used or over; now and then with none, or that of another key.
void Prober::fill_late(CacheContext& context, const std::string& other_key) const {
  const Fill& old = leases[context.random().below(leases.size())];
  if (comes_up(context, 75)) return fill(context, old.key, old.lease);
  fill(context, other_key, comes_up(context, 50) ? old.lease : 0);
}

}  // namespace dsys::cache
