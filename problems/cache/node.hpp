// A distributed cache, to be read from top to bottom: a cache, which holds copies of rows
// (node.cpp), and an application, which looks there before it asks the database (application.cpp).
//
// Cache-aside with leases and versions, after Nishtala et al. (2013). The database is the truth,
// and a cache may forget everything at any time. It leaves out values, and how the list of caches
// is agreed on.
//
// The rules see to it that a row comes in only with a good lease, that it is no older than the
// latest version that the cache remembers, and that no more than `loads_max` loads are open.
//
// Invariants:
//   1. A key has one lease, and a new one has a higher number, so an old fill never matches.
//   2. An application searches for a key once for all who wait, and only while somebody does.
//   3. A write waits for the cache only after the database has stored it.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cache/rules.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace dsys::cache {

// Where a node begins to count after a start, so that no number comes twice.
inline std::uint64_t new_series(Random& random) {
  return (1 + random.below(1U << 30U)) << 20U;
}

struct Lease {
  LeaseNumber number = 0;
  Time granted{};
};
DSYS_DESCRIBE(Lease, number, granted)

// A version that was served or told outlasts its row: nothing older may come back.
struct Tombstone {
  Version version = 0;
  Time until{};
};
DSYS_DESCRIBE(Tombstone, version, until)

// All of it is in memory, and a crash loses it: that costs misses, and no truth.
struct CacheServer {
  // --- Given at the start ---
  CacheConfig config;
  const Rules* rules = &reference_rules;

  std::map<std::string, Copy> copies{};
  std::map<std::string, Lease> leases{};
  std::map<std::string, Tombstone> tombstones{};
  LeaseNumber next_lease = 0;
  std::uint64_t uses = 0;  // of all copies
  Tenure tenure = 0;       // 0: it has not heard of any

  // --- What wakes it ---
  using Messages = Handled<Get, Fill, Invalidate>;
  using Timers = Handled<Sweep>;
  void on_start(CacheContext& context, std::span<const CacheProtocol::Record> disk);

  void handle(CacheContext& context, const Sweep& timer);
  void handle(CacheContext& context, NodeId from, const Get& message);
  void handle(CacheContext& context, NodeId from, const Fill& message);
  void handle(CacheContext& context, NodeId from, const Invalidate& message);

  void join(CacheContext& context, Tenure told);
  LeaseNumber good_lease(const std::string& key, Time now) const;
  LeaseNumber grant_lease(const std::string& key, Time now);
  Known known_of(const std::string& key, Time now) const;
  void put(CacheContext& context, const Fill& fill, Duration load_time);
  void evict_one(CacheContext& context);
  void count_use(Copy& copy);
  void remember(const std::string& key, Version version, Time now);
};
DSYS_DESCRIBE(CacheServer, config, rules, copies, leases, tombstones, next_lease, uses, tenure)

// Who waits for an answer.
struct Asker {
  NodeId user{};
  RequestNumber request = 0;
};
DSYS_DESCRIBE(Asker, user, request)

// A key that somebody wants: one is asked for all of them.
struct Search {
  std::vector<Asker> askers;
  Time since{};
  Call call = 0;  // of the latest Get
};
DSYS_DESCRIBE(Search, askers, since, call)

// A load that is open at the database; with a lease the row goes to this cache.
struct OpenLoad {
  Call call = 0;
  NodeId cache{};
  LeaseNumber lease = 0;
};
DSYS_DESCRIBE(OpenLoad, call, cache, lease)

struct OpenWrite {
  Asker asker;
  Store store;
  Version version = 0;  // 0: the database has not answered
};
DSYS_DESCRIBE(OpenWrite, asker, store, version)

struct LocalCopy {
  Row row;
  Time until{};
};
DSYS_DESCRIBE(LocalCopy, row, until)

struct Application {
  // --- Given at the start ---
  CacheConfig config;
  const Rules* rules = &reference_rules;

  // --- The list of caches ---
  ListVersion version = 0;
  std::map<NodeId, Tenure> caches{};
  hashring::Ring ring{};

  // --- What is under way ---
  std::map<std::string, Search> searches{};
  std::map<std::string, OpenLoad> loads{};
  std::map<Call, OpenWrite> writes{};
  std::map<std::string, LocalCopy> local{};
  Call calls = 0;

  // --- Its own writes ---
  std::map<RequestNumber, Version> requests{};  // 0: it has no answer yet
  std::map<std::string, Row> written{};         // the latest of each key

  // --- What wakes it ---
  using Messages =
      Handled<ReadRequest, GetReply, Loaded, WriteRequest, Stored, Invalidated, SetCaches>;
  using Timers = Handled<AskAgain, CacheTimeout, DatabaseTimeout>;
  void on_start(CacheContext& context, std::span<const CacheProtocol::Record> disk);

  // --- A user reads ---
  void handle(CacheContext& context, NodeId from, const ReadRequest& message);
  void handle(CacheContext& context, NodeId from, const GetReply& message);
  void handle(CacheContext& context, const AskAgain& timer);
  void handle(CacheContext& context, NodeId from, const Loaded& message);

  // --- A user writes ---
  void handle(CacheContext& context, NodeId from, const WriteRequest& message);
  void handle(CacheContext& context, NodeId from, const Stored& message);
  void handle(CacheContext& context, NodeId from, const Invalidated& message);

  // --- Somebody does not answer ---
  void handle(CacheContext& context, const CacheTimeout& timer);
  void handle(CacheContext& context, const DatabaseTimeout& timer);

  void handle(CacheContext& context, NodeId from, const SetCaches& message);

  void adopt(const std::vector<Listed>& list);
  void ask_cache(CacheContext& context, const std::string& key);
  void load(CacheContext& context, const std::string& key, NodeId cache, LeaseNumber lease);
  void answer(CacheContext& context, const std::string& key, Status status, Row row);
  void end_write(CacheContext& context, Call call);
};
DSYS_DESCRIBE(Application, config, rules, version, caches, ring, searches, loads, writes, local,
              calls, requests, written)

}  // namespace dsys::cache
