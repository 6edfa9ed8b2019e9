// A cache and an application, one handler at a time.
#include "problems/cache/node.hpp"

#include "tests/support/node_fixture.hpp"
#include "tests/unit/cache/names.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

class CacheFixture : public NodeFixture<CacheProtocol, CacheServer> {
 public:
  explicit CacheFixture(CacheConfig config = {}) : NodeFixture({.config = std::move(config)}) {
    start();
  }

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

class ApplicationFixture : public NodeFixture<CacheProtocol, Application> {
 public:
  explicit ApplicationFixture(CacheConfig config = one_cache())
      : NodeFixture({.config = std::move(config)}) {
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
  CacheFixture fixture({.capacity = 0});
  fixture.fill("k", 1);
  CHECK(fixture.get("k").outcome == Outcome::load);
}

TEST_CASE("the first who misses gets a lease, the others wait, and then all have the row") {
  CacheFixture fixture;
  const GetReply first = fixture.get("k");
  CHECK(first.outcome == Outcome::load);
  CHECK(first.lease != 0);
  CHECK(fixture.get("k").outcome == Outcome::wait);
  fixture.deliver(a1, Fill{"k", {3, true}, first.lease});
  CHECK(fixture.get("k").outcome == Outcome::hit);
  CHECK(fixture.get("k").row.version == 3);
}

TEST_CASE("a lease ends by itself, and then it is good for nothing") {
  CacheFixture fixture;
  const LeaseNumber old = fixture.get("k").lease;
  fixture.now += fixture.node.config.lease_time;
  const GetReply next = fixture.get("k");
  CHECK(next.outcome == Outcome::load);
  CHECK(next.lease != old);
  fixture.deliver(a1, Fill{"k", {1, true}, old});
  CHECK(fixture.get("k").outcome == Outcome::wait);
}

TEST_CASE("a row that became invalid on its way into the cache is refused") {
  CacheFixture fixture;
  const LeaseNumber lease = fixture.get("k").lease;
  fixture.deliver(a2, Invalidate{"k", 2});
  CHECK(fixture.sent<Invalidated>(a2).has_value());
  fixture.deliver(a1, Fill{"k", {1, true}, lease});
  const GetReply next = fixture.get("k");
  CHECK(next.outcome == Outcome::load);  // at once: the lease is used
  fixture.deliver(a1, Fill{"k", {2, true}, next.lease});
  CHECK(fixture.get("k").row.version == 2);
}

TEST_CASE("invalidations may come late, twice and in any order") {
  CacheFixture fixture;
  fixture.fill("k", 5);
  for (const Version version : std::vector<Version>{3, 5, 4, 5})
    fixture.deliver(a1, Invalidate{"k", version});
  CHECK(fixture.get("k").row.version == 5);
  fixture.deliver(a1, Invalidate{"k", 6});
  CHECK(fixture.get("k").outcome == Outcome::load);
}

TEST_CASE("a row ends with its time; that there is none ends earlier") {
  CacheFixture fixture;
  fixture.fill("row", 1);
  fixture.deliver(a1, Fill{"none", {0, false}, fixture.get("none").lease});
  CHECK(fixture.get("none").outcome == Outcome::hit);
  fixture.now += fixture.node.config.absent_ttl;
  CHECK(fixture.get("none").outcome == Outcome::load);
  CHECK(fixture.get("row").outcome == Outcome::hit);
  fixture.now += fixture.node.config.ttl;
  CHECK(fixture.get("row").outcome == Outcome::load);
}

TEST_CASE("of two rows the least recently used one goes; by uses it is the other") {
  for (const Eviction eviction : {Eviction::lru, Eviction::lfu}) {
    CacheFixture fixture({.capacity = 2, .eviction = eviction});
    fixture.fill("often", 1);
    for (int i = 0; i < 5; ++i) fixture.get("often");
    fixture.fill("late", 1);
    fixture.fill("new", 1);
    CHECK(fixture.node.copies.size() == 2);
    CHECK(fixture.node.copies.contains("often") == (eviction == Eviction::lfu));
    CHECK(fixture.node.copies.contains("new"));
  }
}

TEST_CASE("a cache that was out of the list begins empty, and one that has just begun need not") {
  CacheFixture fixture;
  fixture.deliver(a1, Invalidate{"k", 2});
  const LeaseNumber lease = fixture.get("k", 1).lease;
  fixture.deliver(a1, Fill{"k", {1, true}, lease});
  CHECK(fixture.get("k", 1).outcome == Outcome::load);  // it still knows of version 2
  fixture.fill("other", 1);
  CHECK(fixture.get("other", 1).outcome == Outcome::hit);
  CHECK(fixture.get("other", 2).outcome == Outcome::load);
}

TEST_CASE("a version that was served is remembered when its row has gone") {
  CacheFixture fixture({.capacity = 1});
  fixture.fill("k", 2);
  CHECK(fixture.get("k").row.version == 2);
  fixture.fill("other", 1);
  fixture.fill("k", 1);
  CHECK(fixture.get("k").outcome == Outcome::load);
}

TEST_CASE("however long a load takes, no row is refreshed in the first half of its life") {
  CacheFixture fixture({.ttl = 100ms});
  const LeaseNumber lease = fixture.get("k").lease;
  fixture.now += 190ms;
  fixture.deliver(a1, Fill{"k", {1, true}, lease});
  const auto is_refreshed = [&] {
    LeaseNumber given = 0;
    for (int i = 0; i < 20; ++i) given |= fixture.get("k").lease;
    return given != 0;
  };
  fixture.now += 39ms;
  CHECK_FALSE(is_refreshed());
  fixture.now += 12ms;
  CHECK(is_refreshed());
}

// --- An application ---

TEST_CASE("one load serves all who want the row, and fills it in") {
  ApplicationFixture fixture;
  fixture.miss("k");
  const auto load = fixture.sent<Load>(d1);
  REQUIRE(load.has_value());
  CHECK_FALSE(load->replica);
  fixture.deliver(c1, ReadRequest{2, "k"});
  CHECK(fixture.effects.empty());
  fixture.deliver(d1, Loaded{load->call, "k", {4, true}});
  CHECK(fixture.sent<Fill>(k1)->lease == 7);
  CHECK(fixture.all_sent<ReadReply>(c1).size() == 2);
  fixture.deliver(c1, ReadRequest{3, "k"});
  CHECK(fixture.sent<ReadReply>(c1)->row.version == 4);  // for a moment it has it itself
}

TEST_CASE("a silent cache is passed by, and nothing is filled in") {
  ApplicationFixture fixture;
  fixture.deliver(c1, ReadRequest{1, "k"});
  fixture.expire(CacheTimeout{fixture.sent<Get>(k1)->call});
  const auto load = fixture.sent<Load>(d1);
  REQUIRE(load.has_value());
  fixture.expire(DatabaseTimeout{load->call});
  CHECK(fixture.sent<Load>(d1)->call == load->call);
  fixture.deliver(d1, Loaded{load->call, "k", {4, true}});
  CHECK_FALSE(fixture.sent<Fill>().has_value());
  CHECK(fixture.sent<ReadReply>(c1)->status == Status::ok);
}

TEST_CASE("who would need one load too many is told that the database is busy") {
  CacheConfig config = ApplicationFixture::one_cache();
  config.loads_max = 1;
  ApplicationFixture fixture(config);
  fixture.miss("k");
  fixture.miss("other");
  CHECK_FALSE(fixture.sent<Load>().has_value());
  CHECK(fixture.sent<ReadReply>(c1)->status == Status::busy);
}

TEST_CASE("a write goes to the database, then to the cache, and then the user hears of it") {
  ApplicationFixture fixture;
  fixture.deliver(c1, WriteRequest{1, "k", true});
  const auto store = fixture.sent<Store>(d1);
  REQUIRE(store.has_value());
  CHECK(fixture.effects.size() == 2);  // and a time-out
  fixture.deliver(d1, Stored{store->call, "k", 9});
  CHECK(fixture.sent<Invalidate>(k1)->version == 9);
  CHECK_FALSE(fixture.sent<WriteReply>().has_value());
  fixture.deliver(k1, Invalidated{"k", 9});
  CHECK(fixture.sent<WriteReply>(c1)->version == 9);
}

TEST_CASE("a write that is asked for twice is done once, and answered again") {
  ApplicationFixture fixture;
  fixture.deliver(c1, WriteRequest{1, "k", true});
  const Call call = fixture.sent<Store>(d1)->call;
  fixture.deliver(c1, WriteRequest{1, "k", true});
  CHECK(fixture.effects.empty());
  fixture.deliver(d1, Stored{call, "k", 9});
  fixture.deliver(k1, Invalidated{"k", 9});
  fixture.deliver(c1, WriteRequest{1, "k", true});
  CHECK_FALSE(fixture.sent<Store>().has_value());
  CHECK(fixture.sent<WriteReply>(c1)->version == 9);
}

TEST_CASE("a user finds its own write, though it joins a load from before") {
  ApplicationFixture fixture;
  fixture.miss("k");
  const Call load = fixture.sent<Load>(d1)->call;
  fixture.deliver(c1, WriteRequest{2, "k", false});
  fixture.deliver(d1, Stored{fixture.sent<Store>(d1)->call, "k", 2});
  fixture.deliver(k1, Invalidated{"k", 2});
  fixture.deliver(c1, ReadRequest{3, "k"});
  fixture.deliver(d1, Loaded{load, "k", {1, true}});
  CHECK(fixture.all_sent<ReadReply>(c1).back().row == Row{2, false});
}

TEST_CASE("without a cache everything goes to the database") {
  ApplicationFixture fixture;
  fixture.deliver(node_id('o', 1), SetCaches{1, {}});
  fixture.deliver(c1, ReadRequest{1, "k"});
  CHECK(fixture.sent<Load>(d1).has_value());
  fixture.deliver(c1, WriteRequest{2, "k", true});
  fixture.deliver(d1, Stored{fixture.sent<Store>(d1)->call, "k", 2});
  CHECK(fixture.sent<WriteReply>(c1)->version == 2);
}

}  // namespace dsys::cache
