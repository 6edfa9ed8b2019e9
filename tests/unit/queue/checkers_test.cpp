// Judges at the moments that matter: what comes back, comes twice, or is never answered.
#include "problems/queue/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/unit/queue/names.hpp"

#include <doctest/doctest.h>

#include <string_view>
#include <vector>

namespace dsys::queue {
namespace {

// n1 has this role, and b1 and b2 are brokers.
class RoleCheckerFixture : public CheckerFixture<QueueProtocol> {
 public:
  RoleCheckerFixture(std::string_view id, Role role) : CheckerFixture(properties(), id) {
    emits(c1, Given{n1, {.role = role}});
    for (const NodeId one : {b1, b2}) emits(c1, Given{one, {.role = Role::broker}});
    happens(EventKind::start, n1);
  }
  void lead(LeaderEpoch epoch, const std::vector<NodeId>& isr) {
    emits(k1, StateChanged{{0, epoch, n1, isr}});
    sends(n1, k1, BrokerHeartbeat{5});
    gets(n1, k1, PartitionStates{5, {{0, epoch, n1, isr}}});
  }
  bool is_late_at(Time time) {
    now = time;
    return happens(EventKind::timer, n1);
  }
};

Apply work_on(Offset offset, Generation generation = 1) {
  return {offset, 0, offset, generation, {"a", offset}};
}

Produce record_of(Sequence sequence, Acks acks = Acks::all, ProducerEpoch epoch = 0) {
  return {0, {7, epoch, sequence}, {"a", sequence}, acks};
}

ProduceReply answer_to(Sequence sequence, Status status) {
  return {0, {7, 0, sequence}, status, sequence};
}

ReplicaFetchReply entry_at(Offset offset) {
  return {0, 1, offset, 1, {{1, {7, 0, 0}, {"a", 0}}}, 0, {}};
}

}  // namespace

// --- A consumer ---

TEST_CASE("a partition that comes back is gone on with at its committed offset") {
  for (const Offset offset : {6U, 14U}) {
    RoleCheckerFixture fixture("QU-S7", Role::consumer);
    fixture.gets(n1, g1, HeartbeatReply{5, 1, {{0, 1, 2}}});
    fixture.gets(n1, g1, HeartbeatReply{5, 2, {{0, 3, 14}}});
    CHECK(fixture.sends(n1, s1, work_on(offset, 3)) == (offset == 6));
    CHECK(fixture.sends(n1, g1, OffsetCommit{0, 3, offset}) == (offset == 6));
  }
}

TEST_CASE("a commit may be sent again behind a higher one, and no new one is lower") {
  RoleCheckerFixture fixture("QU-S7", Role::consumer);
  for (const Offset offset : {2U, 4U}) fixture.sends(n1, g1, OffsetCommit{0, 1, offset});
  fixture.emits(g1, OffsetCommitted{0, 4});
  CHECK_FALSE(fixture.sends(n1, g1, OffsetCommit{0, 1, 2}));
  CHECK(fixture.sends(n1, g1, OffsetCommit{0, 1, 3}));
}

TEST_CASE("a commit is not ahead of the work, also if it is refused") {
  for (const Offset offset : {1U, 2U}) {
    RoleCheckerFixture fixture("QU-S7", Role::consumer);
    fixture.emits(s1, Processed{0, 0, {"a", 1}, n1});
    fixture.sends(n1, g1, OffsetCommit{0, 1, offset});
    CHECK(fixture.sends(g1, n1, OffsetCommitReply{0, 1, offset, Status::fenced}) == (offset == 2));
  }
}

TEST_CASE("where nothing goes wrong what is finished is committed within five intervals") {
  RoleCheckerFixture fixture("QU-S7", Role::consumer);
  fixture.emits(s1, Processed{0, 0, {"a", 1}, n1});
  CHECK_FALSE(fixture.is_late_at(250ms));
  CHECK(fixture.is_late_at(260ms));
}

TEST_CASE("a record has one id, also if its effect has happened only once") {
  for (const bool is_same : {false, true}) {
    RoleCheckerFixture fixture("QU-S5", Role::consumer);
    Apply work = work_on(3);
    fixture.sends(n1, s1, work);
    work.id += is_same ? 0 : 1;
    fixture.sends(n1, s1, work);
    CHECK(fixture.ends(1s) == !is_same);
  }
}

TEST_CASE(
    "a copy of a failure begins no pause and is no attempt, and the third attempt is the last") {
  const Applied failed{0, 0, 1, Status::failed};
  RoleCheckerFixture fixture("QU-L2", Role::consumer);
  for (int attempt = 0; attempt < 3; ++attempt) {
    CHECK_FALSE(fixture.sends(n1, s1, work_on(0)));
    fixture.sends(s1, n1, failed);
    fixture.gets(n1, s1, failed);
    fixture.now += 20ms;
    fixture.gets(n1, s1, failed);
  }
  CHECK(fixture.sends(n1, s1, work_on(0)));
}

TEST_CASE("a consumer says that it has given a partition up, and need not hurry when it gets one") {
  for (const bool gives_up : {false, true}) {
    RoleCheckerFixture fixture("QU-L8", Role::consumer);
    fixture.sends(n1, g1, Heartbeat{5, 0});
    fixture.gets(n1, g1, HeartbeatReply{5, 1, {{0, 1, 0}}});
    if (gives_up) fixture.gets(n1, g1, HeartbeatReply{5, 2, {}});
    CHECK(fixture.is_late_at(110ms) == gives_up);
  }
}

TEST_CASE("who has led a partition may be asked a little longer, and nobody else") {
  RoleCheckerFixture fixture("QU-S18", Role::consumer);
  fixture.gets(n1, k1, Metadata{{b1}});
  fixture.gets(n1, k1, Metadata{{NodeId{}}});
  CHECK(fixture.sends(n1, b2, Fetch{0, 0, 1}));
  CHECK_FALSE(fixture.sends(n1, b1, Fetch{0, 0, 1}));
  fixture.now = 400ms;
  CHECK(fixture.sends(n1, b1, Fetch{0, 0, 1}));
}

// --- A producer ---

TEST_CASE("records without an answer are sent again in their order") {
  for (const bool is_refused : {false, true}) {
    RoleCheckerFixture fixture("QU-S18", Role::producer);
    fixture.gets(n1, k1, Metadata{{b1}});
    for (const Sequence sequence : {0U, 1U}) fixture.sends(n1, b1, record_of(sequence));
    if (is_refused) fixture.gets(n1, b1, answer_to(1, Status::out_of_order));
    CHECK_FALSE(fixture.sends(n1, b1, record_of(1)));
    CHECK(fixture.sends(n1, b1, record_of(0)) == !is_refused);
  }
}

TEST_CASE("a producer does not go by the epoch of its life before") {
  RoleCheckerFixture fixture("QU-S13", Role::producer);
  fixture.sends(n1, k1, InitProducer{"orders", 5});
  fixture.sends(k1, n1, InitProducerReply{5, 7, 0});
  CHECK_FALSE(fixture.sends(n1, b1, record_of(0)));
  fixture.happens(EventKind::restart, n1);
  CHECK(fixture.sends(n1, b1, record_of(0)));
}

TEST_CASE("a record is safe when a broker has answered for all copies, of it or a later one") {
  RoleCheckerFixture fixture("QU-S14", Role::producer);
  fixture.sends(n1, b1, record_of(0, Acks::leader));
  fixture.gets(n1, b1, answer_to(0, Status::ok));
  CHECK(fixture.sends(n1, c1, Published{0, Status::ok}));
  fixture.sends(n1, b1, record_of(1));
  fixture.gets(n1, b1, answer_to(1, Status::ok));
  CHECK_FALSE(fixture.sends(n1, c1, Published{0, Status::ok}));
}

TEST_CASE("a producer sends nothing that it has refused, or that comes when it is fenced") {
  RoleCheckerFixture fixture("QU-S14", Role::producer);
  for (const Number number : {0U, 1U}) fixture.gets(n1, c1, Publish{number, "a"});
  fixture.sends(n1, c1, Published{1, Status::full});
  CHECK(fixture.sends(n1, b1, record_of(1)));
  fixture.gets(n1, b1, answer_to(1, Status::fenced));
  fixture.gets(n1, c1, Publish{2, "a"});
  CHECK_FALSE(fixture.sends(n1, b1, record_of(0)));
  CHECK(fixture.sends(n1, b1, record_of(2)));
}

TEST_CASE("a producer that is fenced lets nobody wait") {
  for (const Status status : {Status::not_leader, Status::fenced}) {
    RoleCheckerFixture fixture("QU-L4", Role::producer);
    fixture.gets(n1, c1, Publish{0, "a"});
    fixture.sends(n1, b1, record_of(0));
    fixture.gets(n1, b1, answer_to(0, status));
    CHECK(fixture.is_late_at(400ms) == (status == Status::fenced));
  }
}

TEST_CASE("a producer does not give up on a record that comes when all has long been well") {
  for (const Time time : {100ms, 400ms}) {
    RoleCheckerFixture fixture("QU-L4", Role::producer);
    fixture.now = time;
    fixture.gets(n1, c1, Publish{0, "a"});
    CHECK(fixture.sends(n1, c1, Published{0, Status::not_enough_replicas}) == (time == 400ms));
  }
}

// --- A broker ---

TEST_CASE("a record is out of order when one is missing, and fenced when there is a higher epoch") {
  RoleCheckerFixture fixture("QU-S17", Role::broker);
  fixture.lead(1, {n1});
  fixture.gets(n1, p1, record_of(1));
  CHECK_FALSE(fixture.sends(n1, p1, answer_to(1, Status::out_of_order)));
  fixture.gets(n1, p1, record_of(0));
  CHECK_FALSE(fixture.sends(n1, p1, answer_to(0, Status::ok)));
  fixture.gets(n1, p1, record_of(1));
  CHECK(fixture.sends(n1, p1, answer_to(1, Status::out_of_order)));
  CHECK(fixture.sends(n1, p1, answer_to(1, Status::fenced)));
  fixture.gets(n1, p1, record_of(0, Acks::all, 1));
  CHECK_FALSE(fixture.sends(n1, p1, answer_to(1, Status::fenced)));
}

TEST_CASE("a broker serves when it was told to, and its high watermark is what all have") {
  RoleCheckerFixture fixture("QU-S17", Role::broker);
  const auto tells = [&](Offset mark, const std::vector<LogRecord>& records) {
    return fixture.sends(n1, r1, FetchReply{0, 0, Status::ok, records, 0, mark});
  };
  CHECK(tells(0, {}));
  fixture.lead(1, {n1, n2});
  fixture.gets(n1, n2, ReplicaFetch{0, 1, 1, 1});
  CHECK_FALSE(tells(1, {{"a", 1}}));
  CHECK(tells(0, {{"a", 1}}));
  CHECK(tells(2, {{"a", 1}}));
}

TEST_CASE("a producer that waits is told also when the record is committed in the next epoch") {
  for (const LeaderEpoch next : {2U, 4U}) {  // before 4 another one may have led
    RoleCheckerFixture fixture("QU-L7", Role::broker);
    fixture.lead(1, {n1, n2, n3});
    fixture.gets(n1, p1, record_of(0));
    fixture.sends(n1, n2, entry_at(0));
    fixture.lead(next, {n1, n2});
    fixture.gets(n1, n2, ReplicaFetch{0, next, 1, 1});
    CHECK(fixture.is_late_at(100ms) == (next == 2));
  }
}

TEST_CASE("a follower that asks for the same entries again and again is behind") {
  for (const bool gets_on : {false, true}) {
    RoleCheckerFixture fixture("QU-L5", Role::broker);
    fixture.lead(1, {n1, n2});
    for (Offset round = 0; round < 7; ++round, fixture.now += 100ms) {
      fixture.gets(n1, n2, ReplicaFetch{0, 1, gets_on ? round : 0, 1});
      fixture.sends(n1, n2, entry_at(gets_on ? round : 0));
    }
    CHECK(fixture.is_late_at(700ms) == !gets_on);
  }
}

TEST_CASE("a new leader gives its followers time") {
  for (const Duration led_for : {50ms, 200ms}) {
    RoleCheckerFixture fixture("QU-L5", Role::broker);
    fixture.now = 1s;
    fixture.lead(1, {n1, n2});
    fixture.now += led_for;
    CHECK(fixture.sends(n1, k1, AlterIsr{0, 1, {n1}}) == (led_for == 50ms));
  }
}

TEST_CASE("who is to join counts until the controller has answered") {
  RoleCheckerFixture fixture("QU-S12", Role::broker);
  const FetchReply committed{0, 0, Status::ok, {}, 0, 1};
  fixture.lead(1, {n1});
  fixture.sends(n1, k1, AlterIsr{0, 1, {n1, n2}});
  CHECK(fixture.sends(n1, r1, committed));
  fixture.lead(2, {n1});
  CHECK_FALSE(fixture.sends(n1, r1, committed));
}

TEST_CASE("a follower that is told that the logs differ has something else to ask") {
  for (const bool drops : {false, true}) {
    RoleCheckerFixture fixture("QU-L9", Role::broker);
    bool is_stuck = false;
    for (Offset round = 0; round < 7; ++round, fixture.now += 100ms) {
      const Offset end = drops ? 9 - round : 9;
      is_stuck = fixture.gets(n1, n2, ReplicaFetchReply{0, 3, end, 2, {}, 0, EpochEnd{1, 9}});
    }
    CHECK(is_stuck == !drops);
  }
}

}  // namespace dsys::queue
