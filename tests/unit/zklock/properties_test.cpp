// The judges themselves, on hand-made events: each must say no when it should, and only then.
#include "problems/zklock/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

namespace dsys::zklock {

namespace {

class LockCheckerFixture : public CheckerFixture<LockProtocol> {
 public:
  explicit LockCheckerFixture(std::string_view id) : CheckerFixture(properties(), id) {
    for (const NodeId node : {s1, s2, r1, n1, n2, n3}) {
      CHECK_FALSE(happens(EventKind::start, node));
    }
    open(1001, n1);
    open(1002, n2);
    open(1003, n3);
  }

  bool crashes(NodeId node) { return happens(EventKind::crash, node); }
  bool ends() { return CheckerFixture::ends(now); }

  bool open(SessionId session, NodeId client) {
    return emits(s1, SessionOpened{session, client, 4s});
  }
  bool end(SessionId session) { return emits(s1, SessionEnded{session, Cause::expired}); }
  bool wants(NodeId client) { return emits(client, Requested{"job"}); }
  bool stands(NodeId client, Zxid czxid) {
    return emits(s1, ZnodeCreated{path(czxid), czxid, CreateMode::ephemeral_sequential, client});
  }
  bool goes(Zxid czxid, Zxid zxid, NodeId by, Cause cause = Cause::deleted) {
    return emits(s1, ZnodeRemoved{path(czxid), czxid, zxid, cause, by});
  }
  bool owns(NodeId client, Zxid token, LockKind kind = LockKind::plain) {
    return emits(client, Acquired{"job", token, 1000 + node_number(client), kind});
  }
  bool releases(NodeId client, Zxid token) { return emits(client, Released{"job", token}); }

 private:
  static std::string path(Zxid czxid) {
    return "/locks/job/guid-lock-00000000" + std::to_string(10 + czxid);
  }
};

// Connects n1 to s1, and lets it see something there.
void connect(LockCheckerFixture& fixture) {
  fixture.sends(n1, s1, ConnectRequest{.call = 1});
  fixture.gets(n1, s1, ConnectResponse{1, 1001, 4s});
  fixture.gets(n1, s1, GetChildrenResponse{.call = 2});
}

// n1 is to add twice to the counter, working for 100 ms each time, in each of two rounds.
const Tasked task{.client = n1,
                  .lock = "job",
                  .first_after = 50ms,
                  .rounds = 2,
                  .pause_between = 200ms,
                  .increments = 2,
                  .work = 100ms};

// Reads, works for so long, writes and is answered.
bool increments(LockCheckerFixture& fixture, Call call, Duration work = 100ms) {
  fixture.sends(n1, r1, ReadRequest{call, 1});
  fixture.gets(n1, r1, ResourceReply{.call = call, .accepted = true});
  fixture.now += work;
  const bool breaks = fixture.sends(n1, r1, WriteRequest{call + 1, 1, 7});
  const bool counts = fixture.emits(r1, Served{n1, call + 1, Access::write, 1, 7});
  fixture.gets(n1, r1, ResourceReply{.call = call + 1, .accepted = true});
  return breaks || counts;
}

}  // namespace

TEST_CASE("ZK-S1 sees two owners, and an owner that is not the lowest") {
  LockCheckerFixture two("ZK-S1");
  two.stands(n1, 1);
  CHECK_FALSE(two.owns(n1, 1));
  two.stands(n2, 2);
  CHECK(two.owns(n2, 2));

  LockCheckerFixture early("ZK-S1");
  early.stands(n1, 1);
  early.stands(n2, 2);
  CHECK(early.owns(n2, 2));

  LockCheckerFixture without("ZK-S1");
  CHECK(without.owns(n1, 1));
}

TEST_CASE(
    "ZK-S1 lets an ownership end by a release, by the end of the session, and by giving up a "
    "lost lock") {
  LockCheckerFixture released("ZK-S1");
  released.stands(n1, 1);
  released.stands(n2, 2);
  released.owns(n1, 1);
  released.releases(n1, 1);
  released.goes(1, 3, n1);
  CHECK_FALSE(released.owns(n2, 2));

  LockCheckerFixture expired("ZK-S1");
  expired.stands(n1, 1);
  expired.stands(n2, 2);
  expired.owns(n1, 1);
  expired.end(1001);
  expired.goes(1, 3, NodeId{}, Cause::expired);
  CHECK_FALSE(expired.owns(n2, 2));

  LockCheckerFixture lost("ZK-S1");
  lost.stands(n1, 1);
  lost.stands(n2, 2);
  lost.owns(n1, 1);
  lost.emits(n1, Lost{"job", 1});
  lost.goes(1, 3, n1);
  CHECK_FALSE(lost.owns(n2, 2));
}

TEST_CASE("ZK-S1 sees an owner whose own znode had gone before its turn came") {
  LockCheckerFixture fixture("ZK-S1");
  fixture.stands(n1, 1);
  fixture.stands(n2, 2);
  fixture.goes(2, 3, NodeId{}, Cause::expired);
  fixture.goes(1, 4, n1);
  CHECK(fixture.owns(n2, 2));
}

TEST_CASE("ZK-S1 lets readers share, and no writer beside them") {
  LockCheckerFixture fixture("ZK-S1");
  const auto stands = [&](NodeId client, Zxid czxid, const std::string& kind) {
    fixture.emits(s1, ZnodeCreated{"/locks/job/guid-" + kind + "-000000000" + std::to_string(czxid),
                                   czxid, CreateMode::ephemeral_sequential, client});
  };
  stands(n1, 1, "read");
  stands(n2, 2, "read");
  stands(n3, 3, "write");
  CHECK_FALSE(fixture.owns(n1, 1, LockKind::read));
  CHECK_FALSE(fixture.owns(n2, 2, LockKind::read));
  CHECK(fixture.owns(n3, 3, LockKind::write));
}

TEST_CASE("ZK-S2 sees a late write that is accepted, and the latest owner refused") {
  LockCheckerFixture late("ZK-S2");
  late.stands(n1, 1);
  late.stands(n2, 2);
  late.owns(n1, 1);
  late.sends(n1, r1, WriteRequest{5, 1, 7});
  late.end(1001);
  late.owns(n2, 2);
  late.sends(n2, r1, ReadRequest{5, 2});
  CHECK_FALSE(late.emits(r1, Served{n2, 5, Access::read, 2, 0}));
  CHECK(late.emits(r1, Served{n1, 5, Access::write, 1, 7}));

  LockCheckerFixture refused("ZK-S2");
  refused.owns(n1, 1);
  refused.sends(n1, r1, WriteRequest{5, 1, 7});
  CHECK(refused.emits(r1, Refused{n1, 5, Access::write, 1, 1}));
}

// Its listing was under way when its session ended: by then it had owned the lock.
TEST_CASE("a report that comes after the end of its session is of an ownership that is over") {
  for (const char* const id : {"ZK-S1", "ZK-S2", "ZK-S3"}) {
    CAPTURE(id);
    LockCheckerFixture fixture(id);
    fixture.stands(n1, 1);
    fixture.stands(n2, 2);
    fixture.end(1001);
    fixture.goes(1, 3, NodeId{}, Cause::expired);
    CHECK_FALSE(fixture.owns(n2, 2));
    CHECK_FALSE(fixture.owns(n1, 1));
    fixture.sends(n1, r1, ReadRequest{5, 1});
    fixture.sends(n2, r1, WriteRequest{5, 2, 1});
    CHECK_FALSE(fixture.emits(r1, Served{n1, 5, Access::read, 1, 0}));
    CHECK_FALSE(fixture.emits(r1, Served{n2, 5, Access::write, 2, 1}));
  }
  LockCheckerFixture never("ZK-S1");
  never.stands(n1, 1);
  never.stands(n2, 2);
  never.end(1002);
  never.goes(2, 3, NodeId{}, Cause::expired);
  never.end(1001);
  never.goes(1, 4, NodeId{}, Cause::expired);
  CHECK(never.owns(n2, 2));
}

TEST_CASE("ZK-S3 sees tokens that fall, stay or are missing") {
  LockCheckerFixture fixture("ZK-S3");
  CHECK_FALSE(fixture.owns(n1, 4));
  CHECK_FALSE(fixture.owns(n2, 9));
  CHECK(fixture.owns(n1, 9));
  CHECK(LockCheckerFixture("ZK-S3").owns(n1, 0));
}

TEST_CASE("ZK-S4 sees another's znode removed, and an own one left") {
  LockCheckerFixture other("ZK-S4");
  other.stands(n1, 1);
  CHECK_FALSE(other.goes(1, 2, NodeId{}, Cause::expired));
  other.stands(n1, 3);
  CHECK(other.goes(3, 4, n2));

  LockCheckerFixture left("ZK-S4");
  left.stands(n1, 1);
  left.owns(n1, 1);
  left.releases(n1, 1);
  left.now = 500ms;
  CHECK_FALSE(left.ends());
  left.now = 2s;
  CHECK(left.ends());

  LockCheckerFixture removed("ZK-S4");
  removed.stands(n1, 1);
  removed.owns(n1, 1);
  removed.releases(n1, 1);
  removed.goes(1, 2, n1);
  removed.now = 2s;
  CHECK_FALSE(removed.ends());
}

TEST_CASE("ZK-S4 asks an owner to report the release before its znode goes") {
  LockCheckerFixture deleted("ZK-S4");
  deleted.stands(n1, 1);
  deleted.owns(n1, 1);
  CHECK(deleted.goes(1, 2, n1));

  LockCheckerFixture expired("ZK-S4");
  expired.stands(n1, 1);
  expired.owns(n1, 1);
  CHECK_FALSE(expired.goes(1, 2, NodeId{}, Cause::expired));
}

TEST_CASE("ZK-S5 sees requests after silence, after a closing, and after the end of the session") {
  LockCheckerFixture silent("ZK-S5");
  connect(silent);
  silent.now = 2s;
  CHECK_FALSE(silent.sends(n1, r1, ReadRequest{3, 1}));
  silent.now = 3s;
  CHECK(silent.sends(n1, r1, ReadRequest{4, 1}));

  LockCheckerFixture closed("ZK-S5");
  connect(closed);
  closed.gets(n1, s1, ConnectionClosed{3});
  CHECK(closed.sends(n1, r1, ReadRequest{4, 1}));

  LockCheckerFixture unasked("ZK-S5");
  connect(unasked);
  unasked.gets(n1, s1, ExistsResponse{.call = 7});
  unasked.gets(n1, s1, ConnectionClosed{7});
  CHECK_FALSE(unasked.sends(n1, r1, ReadRequest{8, 1}));
  unasked.gets(n1, s1, ConnectionClosed{9});
  CHECK(unasked.sends(n1, r1, ReadRequest{10, 1}));

  LockCheckerFixture ended("ZK-S5");
  connect(ended);
  ended.end(1001);
  CHECK(ended.sends(n1, r1, ReadRequest{3, 1}));
}

TEST_CASE("ZK-S5 wants a look over the new connection, and does not mind what an old one says") {
  LockCheckerFixture fixture("ZK-S5");
  connect(fixture);
  fixture.sends(n1, s2, ConnectRequest{.call = 5, .session = 1001});
  fixture.gets(n1, s2, ConnectResponse{5, 1001, 4s});
  fixture.gets(n1, s1, ConnectionClosed{4});
  fixture.gets(n1, s2, ExistsResponse{.call = 6});
  CHECK_FALSE(fixture.sends(n1, r1, ReadRequest{7, 1}));

  LockCheckerFixture hasty("ZK-S5");
  connect(hasty);
  hasty.sends(n1, s2, ConnectRequest{.call = 5, .session = 1001});
  hasty.gets(n1, s2, ConnectResponse{5, 1001, 4s});
  CHECK(hasty.sends(n1, r1, ReadRequest{7, 1}));
}

TEST_CASE(
    "ZK-S6 sees a second znode of one acquisition, also when it is asked for anew after a "
    "lost connection") {
  LockCheckerFixture twice("ZK-S6");
  twice.wants(n1);
  CHECK_FALSE(twice.stands(n1, 1));
  CHECK(twice.stands(n1, 2));

  LockCheckerFixture anew("ZK-S6");
  anew.wants(n1);
  anew.stands(n1, 1);
  anew.wants(n1);
  CHECK(anew.stands(n1, 2));

  LockCheckerFixture expired("ZK-S6");
  expired.wants(n1);
  expired.stands(n1, 1);
  expired.end(1001);
  expired.goes(1, 2, NodeId{}, Cause::expired);
  CHECK_FALSE(expired.stands(n1, 3));

  LockCheckerFixture restarted("ZK-S6");
  restarted.wants(n1);
  restarted.stands(n1, 1);
  restarted.crashes(n1);
  restarted.wants(n1);
  CHECK_FALSE(restarted.stands(n1, 2));
}

TEST_CASE("ZK-S7 sees an increment that is lost, and allows a write that comes twice") {
  LockCheckerFixture fixture("ZK-S7");
  CHECK_FALSE(fixture.emits(r1, Served{n1, 1, Access::write, 1, 1}));
  CHECK_FALSE(fixture.emits(r1, Served{n1, 1, Access::write, 1, 1, true}));
  CHECK_FALSE(fixture.emits(r1, Served{n2, 1, Access::write, 2, 2}));
  CHECK(fixture.emits(r1, Served{n1, 2, Access::write, 1, 2}));
}

TEST_CASE("ZK-S8 sees increments that are missing, or too many, and work that is not done") {
  LockCheckerFixture whole("ZK-S8");
  whole.emits(r1, task);
  whole.owns(n1, 1);
  CHECK_FALSE(increments(whole, 1));
  CHECK_FALSE(increments(whole, 3));
  CHECK_FALSE(whole.releases(n1, 1));

  LockCheckerFixture half("ZK-S8");
  half.emits(r1, task);
  half.owns(n1, 1);
  increments(half, 1);
  CHECK(half.releases(n1, 1));

  LockCheckerFixture more("ZK-S8");
  more.emits(r1, task);
  more.owns(n1, 1);
  increments(more, 1);
  increments(more, 3);
  CHECK(increments(more, 5));

  LockCheckerFixture lazy("ZK-S8");
  lazy.emits(r1, task);
  lazy.owns(n1, 1);
  CHECK(increments(lazy, 1, 10ms));

  LockCheckerFixture unread("ZK-S8");
  unread.emits(r1, task);
  unread.owns(n1, 1);
  CHECK(unread.sends(n1, r1, WriteRequest{1, 1, 7}));
}

TEST_CASE("ZK-S8 counts a repeated write once, and one of an earlier ownership not at all") {
  LockCheckerFixture fixture("ZK-S8");
  fixture.emits(r1, task);
  fixture.owns(n1, 1);
  increments(fixture, 1);
  CHECK_FALSE(fixture.sends(n1, r1, WriteRequest{2, 1, 7}));
  CHECK_FALSE(fixture.emits(r1, Served{n1, 2, Access::write, 1, 7, true}));
  fixture.emits(n1, Lost{"job", 1});
  fixture.owns(n1, 2);
  CHECK_FALSE(increments(fixture, 5));
  CHECK_FALSE(increments(fixture, 7));
  CHECK_FALSE(fixture.releases(n1, 2));
}

TEST_CASE("ZK-S8 wants the errand done before the write, and the lock held for the work") {
  Tasked errand = task;
  errand.errand = "log";
  LockCheckerFixture fixture("ZK-S8");
  fixture.emits(r1, errand);
  fixture.owns(n1, 1);
  CHECK(increments(fixture, 1));

  Tasked held = task;
  held.increments = 0;
  LockCheckerFixture early("ZK-S8");
  early.emits(r1, held);
  early.owns(n1, 1);
  early.now = 50ms;
  CHECK(early.releases(n1, 1));
}

TEST_CASE("ZK-S9 wants one end for each ownership, with its token") {
  LockCheckerFixture twice("ZK-S9");
  twice.owns(n1, 1);
  CHECK(twice.owns(n1, 1));

  LockCheckerFixture both("ZK-S9");
  both.owns(n1, 1);
  CHECK_FALSE(both.releases(n1, 1));
  CHECK(both.emits(n1, Lost{"job", 1}));

  LockCheckerFixture token("ZK-S9");
  token.owns(n1, 1);
  CHECK(token.releases(n1, 2));

  LockCheckerFixture restarted("ZK-S9");
  restarted.owns(n1, 1);
  restarted.crashes(n1);
  CHECK_FALSE(restarted.owns(n1, 2));
}

TEST_CASE("ZK-S9 sees a lock acquired unasked, and a waiter that gives up too early") {
  LockCheckerFixture unasked("ZK-S9");
  unasked.emits(r1, task);
  CHECK(unasked.owns(n1, 1));

  Tasked timed = task;
  timed.acquire_timeout = 1s;
  for (const Duration waited : {500ms, 1000ms}) {
    LockCheckerFixture fixture("ZK-S9");
    fixture.emits(r1, timed);
    fixture.wants(n1);
    fixture.now = waited;
    CHECK(fixture.emits(n1, GaveUp{"job"}) == (waited < 1s));
  }
}

TEST_CASE("ZK-S10 sees a round that begins before its time, once more, or too often") {
  LockCheckerFixture early("ZK-S10");
  early.emits(r1, task);
  CHECK(early.wants(n1));

  LockCheckerFixture again("ZK-S10");
  again.emits(r1, task);
  again.now = 50ms;
  CHECK_FALSE(again.wants(n1));
  again.end(1001);
  CHECK(again.wants(n1));

  LockCheckerFixture rounds("ZK-S10");
  rounds.emits(r1, task);
  for (int round = 1; round <= 2; ++round) {
    rounds.now += 200ms;
    CHECK_FALSE(rounds.wants(n1));
    rounds.emits(n1, Lost{"job", 1});  // begins again, and counts for nothing
    rounds.now += 200ms;
    CHECK_FALSE(rounds.wants(n1));
    rounds.releases(n1, 1);
  }
  rounds.now += 200ms;
  CHECK(rounds.wants(n1));
}

TEST_CASE("ZK-L8 sees an owner that does nothing, and a round that does not begin") {
  LockCheckerFixture idle("ZK-L8");
  idle.emits(r1, task);
  idle.now = 1s;
  CHECK_FALSE(idle.ends());
  idle.now = 2s;
  CHECK(idle.ends());

  LockCheckerFixture owner("ZK-L8");
  owner.emits(r1, task);
  owner.wants(n1);
  owner.owns(n1, 1);
  owner.now = 1s;
  owner.gets(n1, r1, ResourceReply{.call = 1, .accepted = true});
  owner.now = 2s;
  CHECK_FALSE(owner.ends());
  owner.now = 3s;
  CHECK(owner.ends());
}

TEST_CASE("ZK-L2 asks for nothing while the znode of a dead client stands in the way") {
  LockCheckerFixture fixture("ZK-L2");
  fixture.wants(n2);
  fixture.wants(n3);
  fixture.owns(n2, 1);
  fixture.now = 1s;
  fixture.crashes(n1);
  fixture.stands(n1, 2);  // its creation was under way when it crashed
  fixture.releases(n2, 1);
  fixture.now = 8s;
  CHECK_FALSE(fixture.ends());
}

TEST_CASE("ZK-L6 sees that a waiter does not give up in time") {
  Tasked timed = task;
  timed.acquire_timeout = 1s;
  LockCheckerFixture fixture("ZK-L6");
  fixture.emits(r1, timed);
  fixture.wants(n1);
  fixture.now = 2s;
  CHECK_FALSE(fixture.gets(n1, s1, PingResponse{}));
  fixture.now = 3s;
  CHECK(fixture.gets(n1, s1, PingResponse{}));
}

TEST_CASE("ZK-L7 excuses an owner that was paused until its time was over") {
  LockCheckerFixture fixture("ZK-L7");
  connect(fixture);
  fixture.owns(n1, 1);
  fixture.now = 8s;
  fixture.gets(n1, s1, PingResponse{});
  CHECK_FALSE(fixture.emits(n1, Lost{"job", 1}));
}

TEST_CASE("ZK-L1 sees that the lock of a dead owner is not had again") {
  LockCheckerFixture fixture("ZK-L1");
  fixture.stands(n1, 1);
  fixture.owns(n1, 1);
  fixture.wants(n2);
  fixture.crashes(n1);
  fixture.now = 8s;
  CHECK_FALSE(fixture.ends());
  fixture.now = 10s;
  CHECK(fixture.ends());
}

TEST_CASE("ZK-L2 sees a waiter that is not told, and a free lock that is not had") {
  LockCheckerFixture told("ZK-L2");
  told.owns(n1, 1);
  told.wants(n2);
  told.now = 1s;
  told.releases(n1, 1);
  told.now = 1200ms;
  CHECK_FALSE(told.ends());
  told.now = 1400ms;
  CHECK(told.ends());

  LockCheckerFixture free("ZK-L2");
  free.wants(n1);
  free.now = 400ms;
  CHECK(free.ends());
}

TEST_CASE("ZK-L3 sees somebody overtaken who still waits, and not one that has given up") {
  LockCheckerFixture overtaken("ZK-L3");
  overtaken.wants(n1);
  overtaken.wants(n2);
  overtaken.stands(n1, 1);
  overtaken.stands(n2, 2);
  CHECK(overtaken.owns(n2, 2));

  LockCheckerFixture gone("ZK-L3");
  gone.wants(n1);
  gone.wants(n2);
  gone.stands(n1, 1);
  gone.stands(n2, 2);
  gone.emits(n1, GaveUp{"job"});
  CHECK_FALSE(gone.owns(n2, 2));
}

TEST_CASE("ZK-L4 sees two clients woken by one change") {
  LockCheckerFixture fixture("ZK-L4");
  CHECK_FALSE(fixture.sends(s1, n1, WatchedEvent{.path = "/locks/job/a", .zxid = 4}));
  CHECK_FALSE(fixture.sends(s1, n2, WatchedEvent{.path = "/locks/job/b", .zxid = 5}));
  CHECK(fixture.sends(s1, n3, WatchedEvent{.path = "/locks/job/a", .zxid = 4}));
}

TEST_CASE("ZK-L5 sees that the first of the queue goes on waiting") {
  LockCheckerFixture fixture("ZK-L5");
  fixture.wants(n1);
  fixture.wants(n2);
  fixture.stands(n1, 1);
  fixture.stands(n2, 2);
  fixture.owns(n1, 1);
  fixture.now = 3s;
  CHECK_FALSE(fixture.goes(1, 3, n1));
  fixture.now = 4s;
  CHECK_FALSE(fixture.ends());
  fixture.now = 5s;
  CHECK(fixture.ends());
}

TEST_CASE("ZK-L6 sees a znode that is left, and a lock that is had after giving up") {
  LockCheckerFixture left("ZK-L6");
  left.wants(n1);
  left.stands(n1, 1);
  left.emits(n1, GaveUp{"job"});
  left.now = 500ms;
  CHECK_FALSE(left.ends());
  left.now = 2s;
  CHECK(left.ends());

  LockCheckerFixture had("ZK-L6");
  had.wants(n1);
  had.emits(n1, GaveUp{"job"});
  CHECK(had.owns(n1, 1));

  LockCheckerFixture again("ZK-L6");
  again.wants(n1);
  again.emits(n1, GaveUp{"job"});
  again.wants(n1);
  CHECK_FALSE(again.owns(n1, 1));
}

TEST_CASE("ZK-S6 counts neither a znode that is told of again, nor one of an earlier life") {
  LockCheckerFixture fixture("ZK-S6");
  fixture.wants(n1);
  fixture.stands(n1, 1);
  fixture.crashes(n1);
  fixture.wants(n1);
  CHECK_FALSE(fixture.stands(n1, 1));
  CHECK_FALSE(fixture.stands(n1, 2));  // asked for before the crash
  fixture.open(1004, n1);
  CHECK_FALSE(fixture.stands(n1, 3));
  CHECK(fixture.stands(n1, 4));
}

TEST_CASE("ZK-S8 wants the answer to the last write before the release") {
  LockCheckerFixture fixture("ZK-S8");
  fixture.emits(r1, task);
  fixture.owns(n1, 1);
  CHECK_FALSE(increments(fixture, 1));
  fixture.now += 100ms;
  CHECK_FALSE(fixture.sends(n1, r1, WriteRequest{3, 1, 8}));
  CHECK_FALSE(fixture.emits(r1, Served{n1, 3, Access::write, 1, 8}));
  CHECK(fixture.releases(n1, 1));
}

TEST_CASE("ZK-S8 wants one errand, after the work; and no read of a client that only holds") {
  Tasked other = task;
  other.errand = "log";
  LockCheckerFixture fixture("ZK-S8");
  fixture.emits(r1, other);
  fixture.owns(n1, 1);
  SUBCASE("too early") {
    CHECK(fixture.emits(n1, Acquired{"log", 2, 1001}));
  }
  SUBCASE("twice") {
    fixture.now = 100ms;
    CHECK_FALSE(fixture.emits(n1, Acquired{"log", 2, 1001}));
    fixture.emits(n1, Released{"log", 2});
    CHECK(fixture.emits(n1, Acquired{"log", 3, 1001}));
  }
  SUBCASE("a read") {
    other.increments = 0;
    fixture.emits(r1, other);
    CHECK(fixture.sends(n1, r1, ReadRequest{1, 1}));
  }
}

TEST_CASE("ZK-L5 waits for a server that lags, unless the client has hidden what it had seen") {
  for (const Zxid told : {Zxid{7}, Zxid{0}}) {
    LockCheckerFixture fixture("ZK-L5");
    connect(fixture);
    fixture.gets(n1, s1, PingResponse{.call = 3, .zxid = 7});
    fixture.sends(n1, s2, ConnectRequest{.call = 4, .session = 1001, .last_zxid = told});
    fixture.gets(n1, s2, ConnectResponse{4, 1001, 4s});
    fixture.wants(n1);
    fixture.stands(n1, 8);
    fixture.now = 500ms;
    fixture.sends(s2, s1, JoinRequest{});
    fixture.now = 3s;
    CHECK(fixture.ends() == (told == 0));
    fixture.gets(s2, s1, NewLeader{});
    fixture.now = 9s;
    CHECK(fixture.ends());
  }
}

TEST_CASE("ZK-L9 sees a waiter that sends no pings, and not a client that wants nothing") {
  LockCheckerFixture fixture("ZK-L9");
  connect(fixture);
  fixture.now = 9s;
  CHECK_FALSE(fixture.wants(n1));
  fixture.now += 2600ms;
  CHECK_FALSE(fixture.sends(n1, s1, PingRequest{3}));
  fixture.now += 2700ms;
  CHECK(fixture.sends(n1, s1, PingRequest{4}));
}

TEST_CASE("ZK-L7 counts from the sending of what was answered late") {
  LockCheckerFixture fixture("ZK-L7");
  connect(fixture);
  fixture.owns(n1, 1);
  fixture.now = 1s;
  fixture.sends(n1, s1, PingRequest{3});
  fixture.now = 3s;
  fixture.gets(n1, s1, PingResponse{.call = 3});
  SUBCASE("too early") {
    fixture.now = 3900ms;
    CHECK(fixture.emits(n1, Lost{"job", 1}));
  }
  SUBCASE("at its deadline") {
    fixture.now = 4900ms;
    CHECK_FALSE(fixture.emits(n1, Lost{"job", 1}));
  }
}

TEST_CASE("ZK-L7 sees a lock given up too early, and not one whose session has ended") {
  LockCheckerFixture early("ZK-L7");
  connect(early);
  early.owns(n1, 1);
  early.now = 2s;
  CHECK(early.emits(n1, Lost{"job", 1}));

  LockCheckerFixture late("ZK-L7");
  connect(late);
  late.owns(n1, 1);
  late.now = 3900ms;
  CHECK_FALSE(late.emits(n1, Lost{"job", 1}));

  LockCheckerFixture ended("ZK-L7");
  connect(ended);
  ended.owns(n1, 1);
  ended.end(1001);
  CHECK_FALSE(ended.emits(n1, Lost{"job", 1}));
}

}  // namespace dsys::zklock
