// Judges before events made by hand: those that no flaw breaks, and the limits of the others.
#include "problems/cache/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/unit/cache/names.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace dsys::cache {
namespace {

// n1 is an application, and k1 a cache.
class CacheCheckerFixture : public CheckerFixture<CacheProtocol> {
 public:
  explicit CacheCheckerFixture(std::string_view id, CacheConfig config = {})
      : CheckerFixture(properties(), id) {
    config.caches = {{k1, 1}};
    config.database = d1;
    emits(c1, Given{k1, config});
    config.role = Role::application;
    emits(c1, Given{n1, config});
    happens(EventKind::start, k1);
    happens(EventKind::start, n1);
    emits(d1, Committed{"k", {1, true}});
  }
  // n1 has asked k1 for a row, and is to load it.
  void lease(LeaseNumber number = 7) {
    sends(n1, k1, Get{1, "k", 1});
    gets(k1, n1, Get{1, "k", 1});
    sends(k1, n1, GetReply{1, "k", Outcome::load, {}, number});
    gets(n1, k1, GetReply{1, "k", Outcome::load, {}, number});
  }

  // Each is true if k1 breaks the property by its answer.
  bool misses(const std::string& key) {
    gets(k1, n1, Get{1, key, 1});
    return sends(k1, n1, GetReply{1, key, Outcome::load, {}, ++leases_});
  }
  bool serves(const std::string& key, Version version = 1, LeaseNumber lease = 0) {
    gets(k1, n1, Get{1, key, 1});
    return sends(k1, n1, GetReply{1, key, Outcome::hit, {version, true}, lease});
  }
  void fill(const std::string& key, Version version = 1) {
    REQUIRE_FALSE(misses(key));
    gets(k1, n1, Fill{key, {version, true}, leases_});
  }

 private:
  LeaseNumber leases_ = 100;
};

}  // namespace

TEST_CASE("a second load of the same key is one too many, and the same load once more is none") {
  CacheCheckerFixture fixture("CA-S11");
  fixture.lease();
  CHECK_FALSE(fixture.sends(n1, d1, Load{2, "k"}));
  CHECK_FALSE(fixture.sends(n1, d1, Load{2, "k"}));
  CHECK_FALSE(fixture.sends(n1, d1, Load{3, "other"}));
  CHECK(fixture.sends(n1, d1, Load{4, "k"}));
}

TEST_CASE("who passes the cache by has no reason, unless it is silent") {
  CHECK(CacheCheckerFixture("CA-S12").sends(n1, d1, Load{2, "k"}));
  CacheCheckerFixture with_lease("CA-S12");
  with_lease.lease();
  CHECK_FALSE(with_lease.sends(n1, d1, Load{2, "k"}));
  CacheCheckerFixture silent("CA-S12");
  silent.sends(n1, k1, Get{1, "k", 1});
  silent.now = 100ms;
  CHECK_FALSE(silent.sends(n1, d1, Load{2, "k"}));
}

TEST_CASE("who has loaded a row with a lease fills it in at once") {
  for (const bool fills : {true, false}) {
    CacheCheckerFixture fixture("CA-S12");
    fixture.lease();
    fixture.sends(n1, d1, Load{2, "k"});
    fixture.now = 10ms;
    fixture.gets(n1, d1, Loaded{2, "k", {1, true}});
    if (fills) fixture.sends(n1, k1, Fill{"k", {1, true}, 7});
    fixture.now = 11ms;
    CHECK(fixture.gets(n1, c1, ReadRequest{1, "k"}) != fills);
  }
}

TEST_CASE("an application keeps a row for a moment, and then it asks again") {
  CacheCheckerFixture fixture("CA-S13");
  const ReadReply reply{1, Status::ok, {1, true}};
  fixture.gets(n1, c1, ReadRequest{1, "k"});
  fixture.sends(n1, k1, Get{1, "k", 1});
  fixture.now = 10ms;
  fixture.gets(n1, c1, ReadRequest{2, "k"});  // shares the answer
  fixture.now = 40ms;
  fixture.gets(n1, k1, GetReply{1, "k", Outcome::hit, {1, true}, 0});
  CHECK_FALSE(fixture.sends(n1, c1, reply));
  CHECK_FALSE(fixture.sends(n1, c1, ReadReply{2, Status::ok, {1, true}}));
  fixture.now = 41ms;
  fixture.gets(n1, c1, ReadRequest{3, "k"});
  CHECK(fixture.sends(n1, c1, ReadReply{3, Status::ok, {1, true}}));
  fixture.sends(n1, k1, Get{2, "k", 1});
  fixture.gets(n1, k1, GetReply{2, "k", Outcome::hit, {1, true}, 0});
  fixture.gets(n1, c1, ReadRequest{4, "k"});
  CHECK_FALSE(fixture.sends(n1, c1, ReadReply{4, Status::ok, {1, true}}));
  fixture.now = 100ms;
  fixture.gets(n1, c1, ReadRequest{5, "k"});
  fixture.sends(n1, k1, Get{3, "k", 1});
  fixture.gets(n1, k1, GetReply{3, "k", Outcome::wait, {}, 0});  // brings no row
  CHECK(fixture.sends(n1, c1, ReadReply{5, Status::ok, {1, true}}));
}

TEST_CASE("who has asked nobody has nothing to tell") {
  CacheCheckerFixture fixture("CA-S13");
  fixture.gets(n1, c1, ReadRequest{1, "k"});
  CHECK(fixture.sends(n1, c1, ReadReply{1, Status::ok, {1, true}}));
}

TEST_CASE("a wait is right as long as somebody loads") {
  CacheCheckerFixture fixture("CA-S9");
  const GetReply wait{2, "k", Outcome::wait, {}, 0};
  fixture.lease();
  CHECK_FALSE(fixture.sends(k1, n1, wait));
  fixture.now = 1s;
  CHECK(fixture.sends(k1, n1, wait));
}

TEST_CASE("a user may read a row that was over a moment before it asked, and none that is older") {
  for (const bool is_old : {false, true}) {
    CacheCheckerFixture fixture("CA-S1");
    fixture.emits(d1, Committed{"k", {2, true}});
    fixture.now = is_old ? 200ms : 50ms;
    fixture.gets(n1, c1, ReadRequest{1, "k"});
    CHECK(fixture.sends(n1, c1, ReadReply{1, Status::ok, {1, true}}) == is_old);
  }
}

TEST_CASE("a write that no database has was not made") {
  CacheCheckerFixture fixture("CA-S7");
  fixture.gets(n1, c1, WriteRequest{1, "k", true});
  fixture.emits(d1, Committed{"k", {2, true}});
  CHECK_FALSE(fixture.sends(n1, c1, WriteReply{1, 2}));
  fixture.gets(n1, c1, WriteRequest{2, "k", true});
  CHECK(fixture.sends(n1, c1, WriteReply{2, 3}));
}

// --- A cache ---

TEST_CASE("a version that was served keeps older ones out, as long as it must be remembered") {
  for (const bool is_forgotten : {false, true}) {
    CacheCheckerFixture fixture("CA-S2");
    fixture.fill("k", 2);
    fixture.serves("k", 2);
    fixture.now = is_forgotten ? 1100ms : 900ms;
    fixture.fill("k", 1);
    CHECK(fixture.serves("k", 1) != is_forgotten);
  }
}

TEST_CASE("a fill that is too old may leave its lease good, and one that is taken does not") {
  for (const Version version : {Version{1}, Version{2}}) {
    CacheCheckerFixture fixture("CA-S9");
    fixture.gets(k1, d1, Invalidate{"k", 2});
    fixture.fill("k", version);
    CHECK(fixture.sends(k1, n1, GetReply{2, "k", Outcome::wait, {}, 0}) == (version == 2));
  }
}

TEST_CASE("a hit may bring a lease only in the second half of a life") {
  for (const bool is_young : {false, true}) {
    CacheCheckerFixture fixture("CA-L1");
    fixture.fill("k");
    fixture.now = is_young ? 390ms : 410ms;
    CHECK(fixture.serves("k", 1, 8) == is_young);
  }
}

TEST_CASE("a Get that comes twice may get the same lease, and another Get may not") {
  CacheCheckerFixture fixture("CA-L1");
  fixture.lease();
  CHECK_FALSE(fixture.sends(k1, n1, GetReply{1, "k", Outcome::load, {}, 7}));
  CHECK(fixture.sends(k1, n1, GetReply{2, "k", Outcome::load, {}, 7}));
}

TEST_CASE("neither an Invalidate nor a refresh saves a row from being the victim") {
  CacheCheckerFixture fixture("CA-S4", {.capacity = 2});
  fixture.fill("old");
  fixture.now = 500ms;
  fixture.serves("old", 1, 8);
  fixture.fill("young");
  fixture.gets(k1, n1, Fill{"old", {1, true}, 8});
  fixture.sends(k1, d1, Invalidated{"old", 1});
  fixture.fill("new");
  CHECK(fixture.serves("old"));
}

TEST_CASE("a row that may have expired may go in place of the victim, and a young one may not") {
  for (const bool is_young : {false, true}) {
    CacheCheckerFixture fixture("CA-S4", {.capacity = 2});
    fixture.fill("old");
    fixture.now = 500ms;
    fixture.fill("victim");
    fixture.serves("old");
    fixture.now = is_young ? 700ms : 900ms;
    fixture.fill("new");
    CHECK(fixture.serves("victim") == is_young);
  }
}

// --- An application ---

TEST_CASE("a load that is repeated under a new number is another load") {
  CacheCheckerFixture fixture("CA-S11");
  fixture.sends(n1, d1, Load{2, "k"});
  fixture.now = 500ms;
  CHECK(fixture.sends(n1, d1, Load{3, "k"}));
}

TEST_CASE("a lease is for its own cache and key, and not for a load that did not wait for it") {
  CacheCheckerFixture elsewhere("CA-S12");
  elsewhere.lease();
  elsewhere.sends(n1, d1, Load{2, "k"});
  CHECK_FALSE(elsewhere.sends(n1, k1, Fill{"k", {1, true}, 7}));
  CHECK(elsewhere.sends(n1, node_id('k', 2), Fill{"k", {1, true}, 7}));
  CHECK(elsewhere.sends(n1, k1, Fill{"other", {1, true}, 7}));
  CacheCheckerFixture late("CA-S12");
  late.sends(n1, k1, Get{1, "k", 1});
  late.now = 50ms;
  late.sends(n1, d1, Load{2, "k"});
  late.gets(n1, k1, GetReply{1, "k", Outcome::load, {}, 7});
  CHECK(late.sends(n1, k1, Fill{"k", {1, true}, 7}));
}

TEST_CASE("only who needs one more load is turned away") {
  CacheCheckerFixture fixture("CA-L2", {.loads_max = 1});
  fixture.sends(n1, d1, Load{2, "loading"});
  fixture.lease();
  const auto turns_away = [&](RequestNumber request, const std::string& key) {
    fixture.gets(n1, c1, ReadRequest{request, key});
    return fixture.sends(n1, c1, ReadReply{request, Status::busy, {}});
  };
  CHECK_FALSE(turns_away(1, "k"));
  CHECK(turns_away(2, "loading"));
  CHECK(turns_away(3, "never asked for"));
}

TEST_CASE("a user hears of its write when the owner has answered, or has been silent") {
  const auto is_too_early = [](bool tells, bool is_answered, Time now) {
    CacheCheckerFixture fixture("CA-S14");
    fixture.gets(n1, c1, WriteRequest{1, "k", true});
    if (tells) fixture.sends(n1, k1, Invalidate{"k", 2});
    fixture.now = now;
    fixture.gets(n1, k1, Invalidated{"k", is_answered ? 2U : 1U});
    return fixture.sends(n1, c1, WriteReply{1, 2});
  };
  CHECK_FALSE(is_too_early(true, true, 2ms));
  CHECK_FALSE(is_too_early(true, false, 50ms));
  CHECK(is_too_early(true, false, 2ms));
  CHECK(is_too_early(false, false, 50ms));
}

TEST_CASE("a cache that has left the list is not asked") {
  CacheCheckerFixture fixture("CA-S6");
  fixture.gets(n1, c1, SetCaches{1, {}});
  fixture.sends(n1, c1, CachesSet{1});
  CHECK(fixture.sends(n1, k1, Get{1, "k", 1}));
}

TEST_CASE("of keys that are read once each no cache owns more than twice its share") {
  for (const unsigned owned : {200U, 201U}) {
    CacheCheckerFixture fixture("CA-Q3");
    fixture.emits(c1, Given{node_id('k', 2), {}});
    fixture.emits(c1, Given{node_id('k', 3), {}});
    for (unsigned i = 0; i < 300; ++i) {
      fixture.gets(i < owned ? k1 : node_id('k', 2), n1, Get{i, std::to_string(i), 1});
    }
    CHECK(fixture.ends(1s) == (owned > 200));
  }
}

TEST_CASE("a request that comes twice needs one answer, and each list needs its own") {
  CacheCheckerFixture fixture("CA-L4");
  fixture.gets(n1, c1, WriteRequest{1, "k", true});
  fixture.sends(n1, c1, WriteReply{1, 2});
  fixture.gets(n1, c1, WriteRequest{1, "k", true});
  CHECK_FALSE(fixture.ends(3s));
  fixture.now = 3s;
  fixture.gets(n1, c1, SetCaches{1, {}});
  CHECK(fixture.ends(6s));
}

TEST_CASE("a wait for a cache ends within three times its time, and a little") {
  CacheCheckerFixture fixture("CA-L5");
  fixture.gets(n1, c1, ReadRequest{1, "k"});
  fixture.sends(n1, k1, Get{1, "k", 1});
  CHECK_FALSE(fixture.ends(200ms));
  CHECK(fixture.ends(201ms));
  fixture.gets(n1, k1, GetReply{1, "k", Outcome::wait, {}, 0});
  CHECK_FALSE(fixture.ends(80ms));
  CHECK(fixture.ends(81ms));
}

TEST_CASE("a run that ends while a user waits has not judged whether it is answered") {
  for (const bool waits : {false, true}) {
    properties::RunChecker monitor(problem::properties_named(properties(), {"CA-L4"}));
    const auto given = CacheProtocol::Output(Given{n1, {.role = Role::application}}).shared();
    const auto read = CacheProtocol::Message(ReadRequest{1, "k"}).shared();
    monitor.observe({.kind = EventKind::emit, .node = c1, .output = given.get()});
    if (waits) {
      monitor.observe({.kind = EventKind::deliver, .node = n1, .peer = c1, .message = read.get()});
    }
    monitor.finish({.time = 1s});
    CHECK(monitor.verdicts().front().reason == (waits ? "needs 1.62s" : ""));
  }
}

}  // namespace dsys::cache
