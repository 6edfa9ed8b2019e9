// One client before hand-made answers.
#include "problems/zklock/node.hpp"
#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

namespace dsys::zklock {

namespace {

// A client n1 that is connected to s1, with one place in the queue of its lock.
struct ClientFixture : NodeFixture<LockProtocol, Client> {
  ClientFixture(Phase phase, const Place& place) {
    node.phase = phase;
    node.places = {place};
    node.call = node.last_call = 7;
    node.link = Link::connected;
    node.session = 1001;
    node.timeout = 4s;
    node.contact = now;
    node.errand_done = true;
  }

  // Connects again, at the next server.
  void lose_connection() {
    deliver(s1, ConnectionClosed{node.last_call});
    expire(ReconnectPause{});
    deliver(s2, ConnectResponse{node.opened_by, node.session, 4s});
  }
};

const Place asked_place{.lock = "job", .guid = "0a"};
const Place waiting{
    .lock = "job", .guid = "0a", .path = "/locks/job/0a-lock-0000000004", .czxid = 9};
const Place owned{
    .lock = "job", .guid = "0a", .claim = Claim::owned, .path = waiting.path, .czxid = 9};

}  // namespace

TEST_CASE(
    "after a lost answer it syncs, looks for its guid, and creates only if that is not there") {
  for (const bool is_there : {true, false}) {
    ClientFixture fixture(Phase::creating, asked_place);
    fixture.lose_connection();
    REQUIRE(fixture.sent<SyncRequest>());
    fixture.deliver(s2, SyncResponse{fixture.node.call, 9});
    REQUIRE(fixture.sent<GetChildrenRequest>());
    GetChildrenResponse listed{.call = fixture.node.call, .children = {"0b-lock-0000000003"}};
    if (is_there) listed.children.emplace_back("0a-lock-0000000004");
    fixture.deliver(s2, listed);
    CHECK(fixture.sent<CreateRequest>().has_value() != is_there);
    CHECK((fixture.node.places.front().path == waiting.path) == is_there);
  }
}

TEST_CASE("a suspect asks the resource for nothing before it has seen its znode again") {
  ClientFixture fixture(Phase::reading, owned);
  fixture.lose_connection();
  CHECK_FALSE(fixture.sent<ReadRequest>());
  REQUIRE(fixture.sent<ExistsRequest>());
  fixture.deliver(s2, ExistsResponse{.call = fixture.node.verified_by});
  CHECK(fixture.sent<ReadRequest>(r1).value_or(ReadRequest{}).token == 9);
}

TEST_CASE("a suspect takes its lock for lost at the deadline, and removes what may be left of it") {
  ClientFixture fixture(Phase::working, owned);
  fixture.now += 3900ms;
  fixture.expire(WorkDone{});
  CHECK_FALSE(fixture.emitted<Lost>());
  fixture.now += 20ms;
  fixture.expire(SessionDeadline{});
  CHECK(fixture.emitted<Lost>());
  CHECK_FALSE(fixture.sent<WriteRequest>());
  CHECK(fixture.node.phase == Phase::deleting);
}

TEST_CASE("whoever gives up while its creation is under way removes what comes of it") {
  ClientFixture fixture(Phase::creating, asked_place);
  fixture.expire(AcquireTimeout{});
  CHECK(fixture.emitted<GaveUp>());
  fixture.deliver(s1, CreateResponse{.call = 7, .path = waiting.path});
  CHECK(fixture.sent<DeleteRequest>().value_or(DeleteRequest{}).path == waiting.path);
}

// The second answer once counted as that of the write, and the lock was given back without one.
TEST_CASE("an answer to a read that comes twice is not taken for one to the write") {
  ClientFixture fixture(Phase::reading, owned);
  fixture.deliver(r1, ResourceReply{.call = 7, .accepted = true, .value = 3});
  CHECK(fixture.timer_set<WorkDone>());
  fixture.deliver(r1, ResourceReply{.call = 7, .accepted = true, .value = 3});
  CHECK_FALSE(fixture.emitted<Released>());
  fixture.expire(WorkDone{});
  CHECK(fixture.sent<WriteRequest>().value_or(WriteRequest{}).value == 4);
}

}  // namespace dsys::zklock
