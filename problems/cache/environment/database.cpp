#include "problems/cache/environment/database.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace dsys::cache {

void Database::on_start(CacheContext& context, std::span<const Record> /*disk*/) {
  for (std::uint32_t i = 1; i <= rows; ++i) {
    const std::string key = fmt::format("k{}", i);
    commits[key] = {{-24h, {1, true}}};  // long ago
    context.emit(Committed{key, {1, true}});
  }
  if (log_delay > Duration{}) context.set_timer(LogInterval{}, log_interval);
}

void Database::handle(CacheContext& context, NodeId from, const Load& message) {
  const Duration behind = message.replica ? replica_lag : lag;
  const Row row = row_at(message.key, context.now() - behind);
  const Loaded answer{message.call, message.key, row};
  if (load_time == Duration{}) {
    context.send(from, answer);
  } else {
    context.set_timer(LoadEnd{from, answer}, load_time);
  }
}

void Database::handle(CacheContext& /*context*/, NodeId from, const Invalidated& message) {
  std::erase_if(changes, [&](const Change& one) {
    return one.cache == from && one.key == message.key && one.version <= message.version;
  });
}

Row Database::row_at(const std::string& key, Time time) const {
  const auto found = commits.find(key);
  if (found == commits.end()) return {};
  const auto later = std::find_if(found->second.begin(), found->second.end(),
                                  [time](const Commit& one) { return one.at > time; });
  return later == found->second.begin() ? Row{} : std::prev(later)->row;
}

void Database::handle(CacheContext& context, NodeId from, const Store& message) {
  const auto [stored, is_new] = stores.try_emplace({from, message.call});
  if (is_new) {
    const Row row{row_at(message.key, context.now()).version + 1, message.exists};
    commits[message.key].push_back({context.now(), row});
    context.emit(Committed{message.key, row});
    stored->second = {message.call, message.key, row.version};
    for (const NodeId cache : log_delay > Duration{} ? caches : std::vector<NodeId>{}) {
      changes.push_back({context.now() + log_delay, cache, message.key, row.version});
    }
  }
  context.send(from, stored->second);
}

void Database::handle(CacheContext& context, const LoadEnd& timer) {
  context.send(timer.application, timer.loaded);
}

void Database::handle(CacheContext& context, const LogInterval& /*timer*/) {
  for (const Change& one : changes) {
    if (one.due <= context.now()) context.send(one.cache, Invalidate{one.key, one.version});
  }
  context.set_timer(LogInterval{}, log_interval);
}

}  // namespace dsys::cache
