// A cache and an application, one handler at a time.
#include "problems/cache/node.hpp"

#include "tests/unit/cache/names.hpp"
#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

class CacheBench : public Bench<CacheProtocol, CacheServer> {
 public:
  explicit CacheBench(CacheConfig config = {}) : Bench({.config = std::move(config)}) { start(); }

  GetReply get(const std::string& key, Tenure tenure = 1) {
    deliver(a1, Get{1, key, tenure});
    const auto reply = sent<GetReply>(a1);
    REQUIRE(reply.has_value());
    return *reply;
  }
  void fill(const std::string& key, Version version) {
    deliver(a1, Fill{key, {version, true}, get(key).lease});
  }
};

class ApplicationBench : public Bench<CacheProtocol, Application> {
 public:
  explicit ApplicationBench(CacheConfig config = one_cache())
      : Bench({.config = std::move(config)}) {
    start();
  }
  static CacheConfig one_cache() {
    return {.role = Role::application, .caches = {{k1, 1}}, .database = d1};
  }
  // A user has asked, and the cache wants the row to be loaded.
  void miss(const std::string& key) {
    deliver(c1, ReadRequest{1, key});
    const Call call = sent<Get>(k1)->call;
    deliver(k1, GetReply{call, key, Outcome::load, {}, 7});
  }
};

}  // namespace

// --- A cache ---

TEST_CASE("a cache without room takes rows and keeps none") {
  CacheBench bench({.capacity = 0});
  bench.fill("k", 1);
  CHECK(bench.get("k").outcome == Outcome::load);
}

TEST_CASE("the first who misses gets a lease, the others wait, and then all have the row") {
  CacheBench bench;
  const GetReply first = bench.get("k");
  CHECK(first.outcome == Outcome::load);
  CHECK(first.lease != 0);
  CHECK(bench.get("k").outcome == Outcome::wait);
  bench.deliver(a1, Fill{"k", {3, true}, first.lease});
  CHECK(bench.get("k").outcome == Outcome::hit);
  CHECK(bench.get("k").row.version == 3);
}

TEST_CASE("a lease ends by itself, and then it is good for nothing") {
  CacheBench bench;
  const LeaseNumber old = bench.get("k").lease;
  bench.now += bench.node.config.lease_time;
  const GetReply next = bench.get("k");
  CHECK(next.outcome == Outcome::load);
  CHECK(next.lease != old);
  bench.deliver(a1, Fill{"k", {1, true}, old});
  CHECK(bench.get("k").outcome == Outcome::wait);
}

TEST_CASE("a row that became invalid on its way into the cache is refused") {
  CacheBench bench;
  const LeaseNumber lease = bench.get("k").lease;
  bench.deliver(a2, Invalidate{"k", 2});
  CHECK(bench.sent<Invalidated>(a2).has_value());
  bench.deliver(a1, Fill{"k", {1, true}, lease});
  const GetReply next = bench.get("k");
  CHECK(next.outcome == Outcome::load);  // at once: the lease is used
  bench.deliver(a1, Fill{"k", {2, true}, next.lease});
  CHECK(bench.get("k").row.version == 2);
}

TEST_CASE("invalidations may come late, twice and in any order") {
  CacheBench bench;
  bench.fill("k", 5);
  for (const Version version : std::vector<Version>{3, 5, 4, 5})
    bench.deliver(a1, Invalidate{"k", version});
  CHECK(bench.get("k").row.version == 5);
  bench.deliver(a1, Invalidate{"k", 6});
  CHECK(bench.get("k").outcome == Outcome::load);
}

TEST_CASE("a row ends with its time; that there is none ends earlier") {
  CacheBench bench;
  bench.fill("row", 1);
  bench.deliver(a1, Fill{"none", {0, false}, bench.get("none").lease});
  CHECK(bench.get("none").outcome == Outcome::hit);
  bench.now += bench.node.config.absent_ttl;
  CHECK(bench.get("none").outcome == Outcome::load);
  CHECK(bench.get("row").outcome == Outcome::hit);
  bench.now += bench.node.config.ttl;
  CHECK(bench.get("row").outcome == Outcome::load);
}

TEST_CASE("of two rows the least recently used one goes; by uses it is the other") {
  for (const Eviction eviction : {Eviction::lru, Eviction::lfu}) {
    CacheBench bench({.capacity = 2, .eviction = eviction});
    bench.fill("often", 1);
    for (int i = 0; i < 5; ++i) bench.get("often");
    bench.fill("late", 1);
    bench.fill("new", 1);
    CHECK(bench.node.copies.size() == 2);
    CHECK(bench.node.copies.contains("often") == (eviction == Eviction::lfu));
    CHECK(bench.node.copies.contains("new"));
  }
}

TEST_CASE("a cache that was out of the list begins empty, and one that has just begun need not") {
  CacheBench bench;
  bench.deliver(a1, Invalidate{"k", 2});
  const LeaseNumber lease = bench.get("k", 1).lease;
  bench.deliver(a1, Fill{"k", {1, true}, lease});
  CHECK(bench.get("k", 1).outcome == Outcome::load);  // it still knows of version 2
  bench.fill("other", 1);
  CHECK(bench.get("other", 1).outcome == Outcome::hit);
  CHECK(bench.get("other", 2).outcome == Outcome::load);
}

TEST_CASE("a version that was served is remembered when its row has gone") {
  CacheBench bench({.capacity = 1});
  bench.fill("k", 2);
  CHECK(bench.get("k").row.version == 2);
  bench.fill("other", 1);
  bench.fill("k", 1);
  CHECK(bench.get("k").outcome == Outcome::load);
}

TEST_CASE("however long a load takes, no row is refreshed in the first half of its life") {
  CacheBench bench({.ttl = 100ms});
  const LeaseNumber lease = bench.get("k").lease;
  bench.now += 190ms;
  bench.deliver(a1, Fill{"k", {1, true}, lease});
  const auto is_refreshed = [&] {
    LeaseNumber given = 0;
    for (int i = 0; i < 20; ++i) given |= bench.get("k").lease;
    return given != 0;
  };
  bench.now += 39ms;
  CHECK_FALSE(is_refreshed());
  bench.now += 12ms;
  CHECK(is_refreshed());
}

// --- An application ---

TEST_CASE("one load serves all who want the row, and fills it in") {
  ApplicationBench bench;
  bench.miss("k");
  const auto load = bench.sent<Load>(d1);
  REQUIRE(load.has_value());
  CHECK_FALSE(load->replica);
  bench.deliver(c1, ReadRequest{2, "k"});
  CHECK(bench.effects.empty());
  bench.deliver(d1, Loaded{load->call, "k", {4, true}});
  CHECK(bench.sent<Fill>(k1)->lease == 7);
  CHECK(bench.all_sent<ReadReply>(c1).size() == 2);
  bench.deliver(c1, ReadRequest{3, "k"});
  CHECK(bench.sent<ReadReply>(c1)->row.version == 4);  // for a moment it has it itself
}

TEST_CASE("a silent cache is passed by, and nothing is filled in") {
  ApplicationBench bench;
  bench.deliver(c1, ReadRequest{1, "k"});
  bench.expire(CacheTimeout{bench.sent<Get>(k1)->call});
  const auto load = bench.sent<Load>(d1);
  REQUIRE(load.has_value());
  bench.expire(DatabaseTimeout{load->call});
  CHECK(bench.sent<Load>(d1)->call == load->call);
  bench.deliver(d1, Loaded{load->call, "k", {4, true}});
  CHECK_FALSE(bench.sent<Fill>().has_value());
  CHECK(bench.sent<ReadReply>(c1)->status == Status::ok);
}

TEST_CASE("who would need one load too many is told that the database is busy") {
  CacheConfig config = ApplicationBench::one_cache();
  config.loads_max = 1;
  ApplicationBench bench(config);
  bench.miss("k");
  bench.miss("other");
  CHECK_FALSE(bench.sent<Load>().has_value());
  CHECK(bench.sent<ReadReply>(c1)->status == Status::busy);
}

TEST_CASE("a write goes to the database, then to the cache, and then the user hears of it") {
  ApplicationBench bench;
  bench.deliver(c1, WriteRequest{1, "k", true});
  const auto store = bench.sent<Store>(d1);
  REQUIRE(store.has_value());
  CHECK(bench.effects.size() == 2);  // and a time-out
  bench.deliver(d1, Stored{store->call, "k", 9});
  CHECK(bench.sent<Invalidate>(k1)->version == 9);
  CHECK_FALSE(bench.sent<WriteReply>().has_value());
  bench.deliver(k1, Invalidated{"k", 9});
  CHECK(bench.sent<WriteReply>(c1)->version == 9);
}

TEST_CASE("a write that is asked for twice is done once, and answered again") {
  ApplicationBench bench;
  bench.deliver(c1, WriteRequest{1, "k", true});
  const Call call = bench.sent<Store>(d1)->call;
  bench.deliver(c1, WriteRequest{1, "k", true});
  CHECK(bench.effects.empty());
  bench.deliver(d1, Stored{call, "k", 9});
  bench.deliver(k1, Invalidated{"k", 9});
  bench.deliver(c1, WriteRequest{1, "k", true});
  CHECK_FALSE(bench.sent<Store>().has_value());
  CHECK(bench.sent<WriteReply>(c1)->version == 9);
}

TEST_CASE("a user finds its own write, though it joins a load from before") {
  ApplicationBench bench;
  bench.miss("k");
  const Call load = bench.sent<Load>(d1)->call;
  bench.deliver(c1, WriteRequest{2, "k", false});
  bench.deliver(d1, Stored{bench.sent<Store>(d1)->call, "k", 2});
  bench.deliver(k1, Invalidated{"k", 2});
  bench.deliver(c1, ReadRequest{3, "k"});
  bench.deliver(d1, Loaded{load, "k", {1, true}});
  CHECK(bench.all_sent<ReadReply>(c1).back().row == Row{2, false});
}

TEST_CASE("without a cache everything goes to the database") {
  ApplicationBench bench;
  bench.deliver(node_id('o', 1), SetCaches{1, {}});
  bench.deliver(c1, ReadRequest{1, "k"});
  CHECK(bench.sent<Load>(d1).has_value());
  bench.deliver(c1, WriteRequest{2, "k", true});
  bench.deliver(d1, Stored{bench.sent<Store>(d1)->call, "k", 2});
  CHECK(bench.sent<WriteReply>(c1)->version == 2);
}

}  // namespace dsys::cache
