// The judges themselves, on hand-made events.
#include "problems/lock/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace dsys::lock {

namespace {

struct LockCheckerFixture : CheckerFixture<LockProtocol> {
  explicit LockCheckerFixture(std::string_view id) : CheckerFixture(properties(), id) {
    for (const NodeId node : {s1, r1, n1, n2, n3}) happens(EventKind::start, node);
  }

  // A client whose key has this revision, and whose lease that number.
  void queues(NodeId client, Revision revision, LeaseId lease) {
    emits(client, Requested{});
    emits(s1, LeaseGranted{lease, client, 5});
    gets(s1, client,
         TxnRequest{.call = 1, .compare = {}, .success = {{.request = RequestKind::put}}});
    emits(s1, KeyCreated{"lock/" + std::to_string(lease), revision, lease, client});
  }
  bool acquires(NodeId client, Revision token, LeaseId lease) {
    return emits(client, Acquired{token, lease});
  }
  bool removes(Revision created, Revision at, Cause cause, NodeId by = {}) {
    return emits(s1, KeyRemoved{"lock/key", created, at, cause, by});
  }
  void asks(NodeId client, Call call, Revision token, Access access = Access::write) {
    if (access == Access::read) {
      sends(client, r1, ReadRequest{call, token});
    } else {
      sends(client, r1, WriteRequest{call, token, 1});
    }
  }
};

}  // namespace

TEST_CASE("LK-S1 lets the next one in after a release or the lease's end, and not before") {
  LockCheckerFixture fixture("LK-S1");
  fixture.queues(n1, 2, 100);
  fixture.queues(n2, 3, 200);
  fixture.queues(n3, 4, 300);
  CHECK_FALSE(fixture.acquires(n1, 2, 100));
  SUBCASE("not before") {
    CHECK(fixture.acquires(n2, 3, 200));
  }
  SUBCASE("not because the owner says that it has lost it") {
    fixture.emits(n1, Lost{2});
    CHECK(fixture.acquires(n2, 3, 200));
  }
  SUBCASE("but when it then removes its key") {
    fixture.emits(n1, Lost{2});
    fixture.removes(2, 5, Cause::deleted, n1);
    CHECK_FALSE(fixture.acquires(n2, 3, 200));
  }
  SUBCASE("after a release, and after the end of a lease") {
    fixture.emits(n1, Released{2});
    CHECK_FALSE(fixture.acquires(n2, 3, 200));
    fixture.emits(s1, LeaseEnded{200, Cause::expired});
    CHECK_FALSE(fixture.acquires(n3, 4, 300));
  }
}

TEST_CASE("LK-S2 refuses late writes, whatever token they show, and never the latest owner") {
  LockCheckerFixture fixture("LK-S2");
  fixture.queues(n1, 11, 100);
  fixture.queues(n2, 14, 200);
  fixture.acquires(n1, 11, 100);
  fixture.asks(n1, 1, 11);
  CHECK_FALSE(fixture.emits(r1, Served{n1, 1, Access::write, 11, 1}));
  fixture.asks(n1, 2, 11);
  fixture.emits(s1, LeaseEnded{100, Cause::expired});
  fixture.acquires(n2, 14, 200);
  fixture.asks(n2, 1, 14, Access::read);
  SUBCASE("before the later owner was served it may still come") {
    CHECK_FALSE(fixture.emits(r1, Served{n1, 2, Access::write, 11, 2}));
  }
  SUBCASE("after a mere read of the later owner it may not") {
    fixture.emits(r1, Served{n2, 1, Access::read, 14, 1});
    CHECK(fixture.emits(r1, Served{n1, 2, Access::write, 99, 2}));
  }
  SUBCASE("the old one may be refused, the latest may not") {
    fixture.emits(r1, Served{n2, 1, Access::read, 14, 1});
    CHECK_FALSE(fixture.emits(r1, Refused{n1, 2, Access::write, 11, 14}));
    fixture.asks(n2, 2, 14);
    CHECK(fixture.emits(r1, Refused{n2, 2, Access::write, 14, 14}));
  }
}

TEST_CASE("LK-S3 wants each token to be higher than the one before") {
  LockCheckerFixture fixture("LK-S3");
  CHECK_FALSE(fixture.acquires(n1, 5, 1));
  CHECK_FALSE(fixture.acquires(n2, 9, 2));
  SUBCASE("lower") {
    CHECK(fixture.acquires(n1, 7, 3));
  }
  SUBCASE("equal") {
    CHECK(fixture.acquires(n1, 9, 3));
  }
  SUBCASE("none at all") {
    LockCheckerFixture other("LK-S3");
    CHECK(other.acquires(n1, 0, 1));
  }
}

TEST_CASE("LK-S4 lets a key go by its owner or its lease, and by nobody else") {
  LockCheckerFixture fixture("LK-S4");
  fixture.queues(n1, 2, 100);
  fixture.queues(n2, 3, 200);
  fixture.queues(n3, 4, 300);
  CHECK_FALSE(fixture.removes(2, 5, Cause::deleted, n1));
  CHECK_FALSE(fixture.removes(3, 6, Cause::expired));
  CHECK(fixture.removes(4, 7, Cause::deleted, n1));
}

TEST_CASE("LK-S4 asks an owner to report the release before its key goes") {
  LockCheckerFixture fixture("LK-S4");
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  SUBCASE("reported") {
    fixture.emits(n1, Released{2});
    CHECK_FALSE(fixture.removes(2, 3, Cause::deleted, n1));
  }
  SUBCASE("not reported") {
    CHECK(fixture.removes(2, 3, Cause::revoked, n1));
  }
  SUBCASE("its lease has expired") {
    CHECK_FALSE(fixture.removes(2, 3, Cause::expired));
  }
}

TEST_CASE("LK-S5 asks for a key that was there when the turn came") {
  LockCheckerFixture fixture("LK-S5");
  SUBCASE("never had one") {
    CHECK(fixture.acquires(n1, 2, 100));
  }
  fixture.queues(n1, 2, 100);
  fixture.queues(n2, 3, 200);
  SUBCASE("the predecessor is still there") {
    CHECK(fixture.acquires(n2, 3, 200));
  }
  SUBCASE("its own went first") {
    fixture.removes(3, 4, Cause::expired);
    fixture.removes(2, 5, Cause::deleted, n1);
    CHECK(fixture.acquires(n2, 3, 200));
  }
  SUBCASE("its own was there, and has gone since: late, but it was its turn") {
    fixture.removes(2, 4, Cause::deleted, n1);
    fixture.removes(3, 5, Cause::expired);
    CHECK_FALSE(fixture.acquires(n2, 3, 200));
  }
}

TEST_CASE("LK-S6 lets nothing leave for the resource once the lease has ended") {
  LockCheckerFixture fixture("LK-S6");
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  CHECK_FALSE(fixture.sends(n1, r1, WriteRequest{1, 2, 1}));
  fixture.emits(s1, LeaseEnded{100, Cause::expired});
  CHECK_FALSE(fixture.sends(n1, s1, LeaseRevokeRequest{2, 100}));
  CHECK(fixture.sends(n1, r1, ReadRequest{3, 2}));
}

TEST_CASE("LK-S7 allows one key for a session at a time") {
  LockCheckerFixture fixture("LK-S7");
  fixture.queues(n1, 2, 100);
  fixture.removes(2, 3, Cause::deleted, n1);
  CHECK_FALSE(fixture.emits(s1, KeyCreated{"lock/a", 4, 100, n1}));
  CHECK(fixture.emits(s1, KeyCreated{"lock/b", 5, 100, n1}));
}

TEST_CASE("LK-S8 wants each write to add one, and counts a repeated one once") {
  LockCheckerFixture fixture("LK-S8");
  CHECK_FALSE(fixture.emits(r1, Served{n1, 1, Access::write, 2, 1}));
  CHECK_FALSE(fixture.emits(r1, Served{n1, 1, Access::write, 2, 1, true}));
  CHECK_FALSE(fixture.emits(r1, Served{n2, 1, Access::read, 3, 1}));
  CHECK(fixture.emits(r1, Served{n2, 2, Access::write, 3, 1}));
}

TEST_CASE("LK-L1 gives a waiter the TTL and a second when the owner is dead") {
  LockCheckerFixture fixture("LK-L1");
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.queues(n2, 3, 200);
  fixture.now = 1s;
  fixture.happens(EventKind::crash, n1);
  fixture.happens(EventKind::start, n3);  // who is connected is counted anew
  CHECK_FALSE(fixture.ends(7s));
  CHECK(fixture.ends(7001ms));
}

TEST_CASE("LK-L1 gives an owner that lives its maximum hold time as well") {
  LockCheckerFixture fixture("LK-L1");
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.queues(n2, 3, 200);
  CHECK_FALSE(fixture.ends(longest_work + 6s));
  CHECK(fixture.ends(longest_work + 6001ms));
}

TEST_CASE("LK-L2 gives a hand-over eight messages, if somebody has been waiting") {
  LockCheckerFixture fixture("LK-L2");
  fixture.emits(n1, Requested{});
  fixture.acquires(n1, 2, 100);
  SUBCASE("nobody waits") {
    fixture.now = 1s;
    fixture.emits(n1, Released{2});
    CHECK_FALSE(fixture.ends(9s));
  }
  SUBCASE("somebody does") {
    fixture.emits(n2, Requested{});
    fixture.now = 1s;
    fixture.emits(n1, Released{2});
    CHECK_FALSE(fixture.ends(1080ms));
    CHECK(fixture.ends(1081ms));
  }
}

TEST_CASE("LK-L3 grants in the order of the first attempts at the store") {
  LockCheckerFixture fixture("LK-L3");
  fixture.queues(n2, 2, 200);
  fixture.queues(n1, 3, 100);
  fixture.queues(n3, 4, 300);
  CHECK_FALSE(fixture.acquires(n2, 2, 200));
  SUBCASE("overtaking") {
    CHECK(fixture.acquires(n3, 4, 300));
  }
  SUBCASE("the one before has crashed") {
    fixture.happens(EventKind::crash, n1);
    CHECK_FALSE(fixture.acquires(n3, 4, 300));
  }
}

TEST_CASE("LK-L4 lets a removal wake one client, and a hand-over take a few requests") {
  const auto news = [](Call watch) {
    KeyValue gone;
    gone.key = "lock/a";
    gone.mod_revision = 9;
    return WatchResponse{.watch_id = watch, .events = {{WatchEventType::remove, gone}}};
  };
  SUBCASE("two are woken") {
    LockCheckerFixture fixture("LK-L4");
    fixture.gets(s1, n1, WatchCreateRequest{.watch_id = 1});
    fixture.gets(s1, n2, WatchCreateRequest{.watch_id = 1});
    CHECK_FALSE(fixture.sends(s1, n1, news(1)));
    CHECK_FALSE(fixture.sends(s1, n1, news(1)));
    SUBCASE("of now") {
      CHECK(fixture.sends(s1, n2, news(1)));
    }
    SUBCASE("one by a watch of its earlier life") {
      fixture.happens(EventKind::crash, n2);
      fixture.happens(EventKind::restart, n2);
      CHECK_FALSE(fixture.sends(s1, n2, news(1)));
    }
  }
  SUBCASE("many requests") {
    LockCheckerFixture fixture("LK-L4");
    fixture.emits(n2, Requested{});
    fixture.now = 1s;
    fixture.emits(n1, Released{2});
    for (Call call = 1; call <= 6; ++call) {
      CHECK_FALSE(fixture.gets(s1, n2, RangeRequest{.call = call}));
    }
    CHECK(fixture.gets(s1, n2, RangeRequest{.call = 7}));
  }
}

TEST_CASE("LK-L5 lets an owner keep the lock while it lives and works") {
  LockCheckerFixture fixture("LK-L5");
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.now = 3s;
  SUBCASE("its lease expires") {
    CHECK(fixture.emits(s1, LeaseEnded{100, Cause::expired}));
  }
  SUBCASE("it gives up") {
    CHECK(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("it is dead") {
    fixture.happens(EventKind::crash, n1);
    CHECK_FALSE(fixture.emits(s1, LeaseEnded{100, Cause::expired}));
  }
  SUBCASE("its work hangs") {
    fixture.now = longest_work;
    CHECK_FALSE(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("an answer was lost, and the next renewal could have come") {
    fixture.happens(EventKind::lose, n1);
    fixture.now = 6s;
    CHECK(fixture.emits(s1, LeaseEnded{100, Cause::expired}));
  }
}

TEST_CASE("LK-L5 lets nobody give up whose lease is certain to live") {
  LockCheckerFixture fixture("LK-L5");
  fixture.sends(n1, s1, LeaseGrantRequest{1, 5});
  fixture.gets(n1, s1, LeaseGrantResponse{1, 100, 5});
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.happens(EventKind::lose, n1);
  SUBCASE("at the first silence") {
    fixture.now = 1500ms;
    CHECK(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("near the end it may") {
    fixture.now = 4s;
    fixture.happens(EventKind::restart, n3);  // a disturbance: it may not have been able to renew
    CHECK_FALSE(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("work that hangs is given back, and not lost") {
    fixture.now = longest_work;
    fixture.sends(n1, s1, LeaseKeepAliveRequest{2, 100});
    fixture.gets(n1, s1, LeaseKeepAliveResponse{2, 100, 5});
    CHECK(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("told by the store it must") {
    fixture.now = 1500ms;
    fixture.gets(n1, s1, LeaseKeepAliveResponse{2, 100, 0});
    CHECK_FALSE(fixture.emits(n1, Lost{2}));
  }
}

TEST_CASE("LK-L5 holds an owner to an answer that came after its deadline only if it goes on") {
  LockCheckerFixture fixture("LK-L5");
  fixture.sends(n1, s1, LeaseGrantRequest{1, 5});
  fixture.gets(n1, s1, LeaseGrantResponse{1, 100, 5});
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.now = 3s;
  fixture.sends(n1, s1, LeaseKeepAliveRequest{2, 100});
  const auto is_answered_at = [&](Time time, Call call) {
    fixture.now = time;
    fixture.happens(EventKind::restart, n3);  // a disturbance: it may not have been able to renew
    fixture.gets(n1, s1, LeaseKeepAliveResponse{call, 100, 5});
  };
  SUBCASE("in time") {
    is_answered_at(3500ms, 2);
    CHECK(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("late") {
    is_answered_at(5s, 2);
    CHECK_FALSE(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("late, and it uses the resource again") {
    is_answered_at(5s, 2);
    fixture.asks(n1, 3, 2);
    CHECK(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("late, and its next renewal is answered in time") {
    is_answered_at(5s, 2);
    fixture.sends(n1, s1, LeaseKeepAliveRequest{3, 100});
    is_answered_at(5100ms, 3);
    CHECK(fixture.emits(n1, Lost{2}));
  }
}

TEST_CASE("LK-S5 asks for a key of this session, not of one before a crash") {
  LockCheckerFixture fixture("LK-S5");
  fixture.queues(n1, 2, 100);
  fixture.happens(EventKind::crash, n1);
  fixture.happens(EventKind::restart, n1);
  fixture.emits(s1, LeaseGranted{200, n1, 5});
  SUBCASE("the earlier one's") {
    CHECK(fixture.acquires(n1, 2, 200));
  }
  SUBCASE("put again, it hangs on the new lease") {
    fixture.emits(s1, KeyMoved{"lock/n1", 2, 200});
    CHECK_FALSE(fixture.acquires(n1, 2, 200));
  }
}

TEST_CASE("LK-S9 pairs each Acquired with one end, and with a Requested before it") {
  LockCheckerFixture fixture("LK-S9");
  fixture.emits(n1, Requested{});
  CHECK_FALSE(fixture.acquires(n1, 2, 100));
  SUBCASE("a second one") {
    fixture.emits(n1, Requested{});
    CHECK(fixture.acquires(n1, 3, 200));
  }
  SUBCASE("after a crash") {
    fixture.happens(EventKind::crash, n1);
    fixture.emits(n1, Requested{});
    CHECK_FALSE(fixture.acquires(n1, 3, 200));
  }
  SUBCASE("two ends") {
    CHECK_FALSE(fixture.emits(n1, Released{2}));
    CHECK(fixture.emits(n1, Lost{2}));
  }
  SUBCASE("the end of another") {
    CHECK(fixture.emits(n1, Released{3}));
  }
  SUBCASE("not asked for") {
    CHECK_FALSE(fixture.emits(n1, Released{2}));
    CHECK(fixture.acquires(n1, 3, 200));
  }
}

TEST_CASE("LK-S10 lets owners ask the resource, and nobody else") {
  LockCheckerFixture fixture("LK-S10");
  fixture.emits(n1, Requested{});
  SUBCASE("too early") {
    CHECK(fixture.sends(n1, r1, ReadRequest{1, 2}));
  }
  fixture.acquires(n1, 2, 100);
  CHECK_FALSE(fixture.sends(n1, r1, ReadRequest{1, 2}));
  SUBCASE("after the release") {
    fixture.emits(n1, Released{2});
    CHECK(fixture.sends(n1, r1, WriteRequest{2, 2, 1}));
  }
  SUBCASE("the release before it is told") {
    CHECK(fixture.sends(n1, s1, DeleteRangeRequest{.call = 3}));
  }
}

TEST_CASE("LK-S11 counts what a round has added, by the task") {
  LockCheckerFixture fixture("LK-S11");
  fixture.emits(r1, Task{.client = n1, .rounds = 1, .increments = 2, .hold_max = 20s});
  fixture.emits(n1, Requested{});
  fixture.acquires(n1, 2, 100);
  CHECK_FALSE(fixture.emits(r1, Served{n1, 1, Access::write, 2, 1}));
  SUBCASE("too few") {
    CHECK(fixture.emits(n1, Released{2}));
  }
  SUBCASE("too few, but the work hung") {
    fixture.now = 20s;
    CHECK_FALSE(fixture.emits(n1, Released{2}));
  }
  SUBCASE("one of an earlier round does not count") {
    CHECK_FALSE(fixture.emits(r1, Served{n1, 1, Access::write, 1, 2}));
    CHECK(fixture.emits(n1, Released{2}));
  }
  CHECK_FALSE(fixture.emits(r1, Served{n1, 2, Access::write, 2, 2}));
  SUBCASE("enough") {
    CHECK_FALSE(fixture.emits(n1, Released{2}));
    CHECK(fixture.emits(n1, Requested{}));
  }
  SUBCASE("too many") {
    CHECK_FALSE(fixture.emits(r1, Served{n1, 2, Access::write, 2, 2, true}));
    CHECK(fixture.emits(r1, Served{n1, 3, Access::write, 2, 3}));
  }
}

TEST_CASE("LK-S11 wants a rest before each round") {
  LockCheckerFixture fixture("LK-S11");
  fixture.emits(r1, Task{.client = n1, .first_after = 100ms, .rounds = 2, .pause_between = 1s});
  SUBCASE("before the first") {
    CHECK(fixture.emits(n1, Requested{}));
  }
  fixture.now = 100ms;
  CHECK_FALSE(fixture.emits(n1, Requested{}));
  fixture.acquires(n1, 2, 100);
  SUBCASE("after a release") {
    fixture.emits(n1, Released{2});
    CHECK(fixture.emits(n1, Requested{}));
  }
  SUBCASE("after a loss") {
    fixture.emits(n1, Lost{2});
    CHECK(fixture.emits(n1, Requested{}));
  }
  SUBCASE("a fast clock will do") {
    fixture.emits(n1, Released{2});
    fixture.now += 990ms;
    CHECK_FALSE(fixture.emits(n1, Requested{}));
  }
}

TEST_CASE("LK-S11 lets a released round be done again only if its lease may have ended") {
  LockCheckerFixture fixture("LK-S11");
  fixture.emits(r1, Task{.client = n1, .rounds = 1});
  fixture.sends(n1, s1, LeaseGrantRequest{1, 5});
  fixture.gets(n1, s1, LeaseGrantResponse{1, 100, 5});
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.emits(n1, Released{2});
  fixture.happens(EventKind::lose, n1);
  SUBCASE("after one lost message") {
    fixture.now = 400ms;
    CHECK(fixture.emits(n1, Requested{}));
  }
  SUBCASE("at its deadline") {
    fixture.now = 4900ms;
    CHECK_FALSE(fixture.emits(n1, Requested{}));
  }
}

TEST_CASE("LK-L9 blames no waiter before the key that was given back has gone") {
  LockCheckerFixture fixture("LK-L9");
  fixture.queues(n1, 2, 100);
  fixture.queues(n2, 3, 200);
  fixture.acquires(n1, 2, 100);
  fixture.now = 1s;
  fixture.emits(n1, Released{2});
  CHECK_FALSE(fixture.ends(4s));
  fixture.now = 5s;
  fixture.removes(2, 4, Cause::expired);
  CHECK_FALSE(fixture.ends(5080ms));
  CHECK(fixture.ends(5081ms));
}

TEST_CASE("LK-W7 is not seen of an owner that leaves its work out") {
  LockCheckerFixture fixture("LK-W7");
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  CHECK_FALSE(fixture.emits(n1, Released{2}));
  fixture.acquires(n1, 2, 100);
  fixture.now = 10s;
  CHECK(fixture.emits(n1, Released{2}));
}

TEST_CASE("LK-L6 gives a release that was lost three request time-outs") {
  LockCheckerFixture fixture("LK-L6");
  fixture.sends(n1, s1, LeaseGrantRequest{1, 30});
  fixture.gets(n1, s1, LeaseGrantResponse{1, 100, 30});
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.now = 1s;
  fixture.emits(n1, Released{2});
  SUBCASE("not repeated") {
    CHECK_FALSE(fixture.ends(2s));
    CHECK(fixture.ends(2001ms));
  }
  SUBCASE("repeated") {
    fixture.removes(2, 3, Cause::deleted, n1);
    CHECK_FALSE(fixture.ends(9s));
  }
  SUBCASE("dead") {
    fixture.happens(EventKind::crash, n1);
    CHECK_FALSE(fixture.ends(9s));
  }
}

TEST_CASE("LK-L7 wants the next round to begin within a TTL and a second") {
  LockCheckerFixture fixture("LK-L7");
  fixture.emits(r1, Task{.client = n1, .rounds = 2, .pause_between = 50ms, .increments = 1});
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  SUBCASE("after a release") {
    fixture.emits(n1, Released{2});
    CHECK_FALSE(fixture.ends(6050ms));
    CHECK(fixture.ends(6051ms));
  }
  SUBCASE("all are done") {
    fixture.emits(n1, Released{2});
    fixture.emits(n1, Requested{});
    fixture.acquires(n1, 3, 100);
    fixture.emits(n1, Released{3});
    CHECK_FALSE(fixture.ends(60s));
  }
}

TEST_CASE("LK-L8 gives an owner whose lease has ended a TTL and a second to say so") {
  LockCheckerFixture fixture("LK-L8");
  fixture.queues(n1, 2, 100);
  fixture.acquires(n1, 2, 100);
  fixture.now = 1s;
  fixture.emits(s1, LeaseEnded{100, Cause::expired});
  SUBCASE("it says so") {
    fixture.emits(n1, Lost{2});
    CHECK_FALSE(fixture.ends(60s));
  }
  SUBCASE("it does not") {
    CHECK_FALSE(fixture.ends(7s));
    CHECK(fixture.ends(7001ms));
  }
}

}  // namespace dsys::lock
