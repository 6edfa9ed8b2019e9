// Two other ways to write than past the cache. Through it: the cache writes into the database, and
// has the row at once. Behind it: the cache confirms a write, and passes it on a little later.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cache/node.hpp"

#include <map>
#include <span>
#include <vector>

namespace dsys::cache {

// An application that gives its writes to the cache that owns the row.
struct HandingApplication {
  using Record = CacheProtocol::Record;
  using Message = CacheProtocol::Message;
  using Timer = CacheProtocol::Timer;

  Application application;

  void on_start(CacheContext& context, std::span<const Record> disk);
  void on_timer(CacheContext& context, const Timer& timer);
  void on_message(CacheContext& context, NodeId from, const Message& message);

  void hand_over(CacheContext& context) const;
};
DSYS_DESCRIBE(HandingApplication, application)

// A write that the database has not confirmed.
struct Owed {
  NodeId application{};
  Store store;
  Version told = 0;  // to the application; 0: it waits for the database
};
DSYS_DESCRIBE(Owed, application, store, told)

// A cache that writes into the database. All of it is in memory.
struct WritingCache {
  using Record = CacheProtocol::Record;

  // --- Given at the start ---
  CacheServer cache;
  bool is_behind = false;
  Duration flush_interval = 100ms;  // if it is

  std::vector<Owed> owed{};  // in their order

  using Messages = Handled<Stored, Store, Get, Fill, Invalidate>;
  using Timers = Handled<LogInterval, Sweep>;
  void on_start(CacheContext& context, std::span<const Record> disk);
  void handle(CacheContext& context, const LogInterval& timer);
  void handle(CacheContext& context, NodeId from, const Stored& message);
  void handle(CacheContext& context, NodeId from, const Store& store);

  std::vector<Owed>::iterator find(Call call);
  void keep(CacheContext& context, const Store& store, Version version);

  // --- As any cache ---
  void handle(CacheContext& context, NodeId from, const Get& message) {
    cache.handle(context, from, message);
  }
  void handle(CacheContext& context, NodeId from, const Fill& message) {
    cache.handle(context, from, message);
  }
  void handle(CacheContext& context, NodeId from, const Invalidate& message) {
    cache.handle(context, from, message);
  }
  void handle(CacheContext& context, const Sweep& timer) { cache.handle(context, timer); }
};
DSYS_DESCRIBE(WritingCache, cache, is_behind, flush_interval, owed)

}  // namespace dsys::cache
