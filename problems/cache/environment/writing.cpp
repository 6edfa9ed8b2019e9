#include "problems/cache/environment/writing.hpp"

#include <algorithm>
#include <variant>

namespace dsys::cache {

// --- The application ---

void HandingApplication::on_start(CacheContext& context, std::span<const Record> disk) {
  application.on_start(context, disk);
}

void HandingApplication::on_timer(CacheContext& context, const Timer& timer) {
  dispatch(application, context, timer);
  hand_over(context);
}

void HandingApplication::on_message(CacheContext& context, NodeId from, const Message& message) {
  const auto* const stored = message.as<Stored>();
  const bool is_told = stored != nullptr && from != application.config.database;
  if (!is_told) {
    dispatch(application, context, from, message);
    return hand_over(context);
  }
  // The cache has the row already: there is nothing to invalidate.
  const auto write = application.writes.find(stored->call);
  if (write == application.writes.end()) return;
  context.cancel_timer(DatabaseTimeout{stored->call});
  write->second.version = stored->version;
  application.local.erase(stored->key);
  application.end_write(context, stored->call);
}

void HandingApplication::hand_over(CacheContext& context) const {
  for (Effect& effect : context.effects()) {
    auto* const send = std::get_if<Send>(&effect);
    const auto* const store = send == nullptr ? nullptr : send->message->as<Store>();
    if (store == nullptr) continue;
    const NodeId owner = application.rules->owner_of(application.ring, store->key);
    if (owner != NodeId{}) send->to = owner;
  }
}

// --- The cache ---

void WritingCache::on_start(CacheContext& context, std::span<const Record> disk) {
  cache.on_start(context, disk);
  context.set_timer(LogInterval{}, flush_interval);
}

void WritingCache::handle(CacheContext& context, const LogInterval& timer) {
  for (const Owed& one : owed) context.send(cache.config.database, one.store);
  context.set_timer(timer, flush_interval);
}

void WritingCache::handle(CacheContext& context, NodeId /*from*/, const Stored& message) {
  const auto one = find(message.call);
  if (one == owed.end()) return;
  if (one->told == 0) {
    keep(context, one->store, message.version);
    context.send(one->application, message);
  }
  owed.erase(one);
}

std::vector<Owed>::iterator WritingCache::find(Call call) {
  return std::find_if(owed.begin(), owed.end(),
                      [call](const Owed& one) { return one.store.call == call; });
}

void WritingCache::handle(CacheContext& context, NodeId from, const Store& store) {
  auto one = find(store.call);
  if (one == owed.end()) {
    one = owed.insert(owed.end(), {from, store});
    // Who does not know the row cannot say which version it has now.
    const Version version = cache.known_of(store.key, context.now()).version;
    if (is_behind && version != 0) one->told = version + 1;
  }
  if (one->told == 0) return context.send(cache.config.database, store);
  keep(context, store, one->told);
  context.send(from, Stored{store.call, store.key, one->told});
}

void WritingCache::keep(CacheContext& context, const Store& store, Version version) {
  if (version < cache.known_of(store.key, context.now()).version) return;
  cache.put(context, {store.key, {version, store.exists}}, Duration{});
  cache.tombstones[store.key] = {version, context.now() + cache.config.memory};
}

}  // namespace dsys::cache
