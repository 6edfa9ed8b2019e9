// The database: the truth. Its log tells all caches what has changed, later than an application
// can.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cache/messages.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {

// A change that was not told yet, or not acknowledged.
struct Change {
  Time due{};
  NodeId cache{};
  std::string key;
  Version version = 0;
};
DSYS_DESCRIBE(Change, due, cache, key, version)

struct Commit {
  Time at{};
  Row row;
};
DSYS_DESCRIBE(Commit, at, row)

// It never crashes.
struct Database {
  using Record = CacheProtocol::Record;

  // --- Given at the start ---
  std::vector<NodeId> caches{};  // that its log tells
  std::uint32_t rows = 0;        // k1 to this one are there from the beginning
  Duration load_time = 5ms;
  Duration lag{};  // of its own answers
  Duration replica_lag = 300ms;
  Duration log_delay = 400ms;     // 0: there is no log
  Duration log_interval = 100ms;  // so often it looks what is due, or not acknowledged

  // --- Its memory ---
  std::map<std::string, std::vector<Commit>> commits{};
  std::map<std::pair<NodeId, Call>, Stored> stores{};
  std::vector<Change> changes{};

  using Messages = Handled<Load, Invalidated, Store>;
  using Timers = Handled<LoadEnd, LogInterval>;
  void on_start(CacheContext& context, std::span<const Record> disk);
  void handle(CacheContext& context, NodeId from, const Load& message);
  void handle(CacheContext& context, NodeId from, const Invalidated& message);
  void handle(CacheContext& context, const LoadEnd& timer);
  void handle(CacheContext& context, const LogInterval& timer);
  void handle(CacheContext& context, NodeId from, const Store& message);

  Row row_at(const std::string& key, Time time) const;
};
DSYS_DESCRIBE(Database, caches, rows, load_time, lag, replica_lag, log_delay, log_interval, commits,
              stores, changes)

}  // namespace dsys::cache
