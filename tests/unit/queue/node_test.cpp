// A consumer, a producer and a broker, one handler at a time.
#include "problems/queue/node.hpp"

#include "tests/support/node_fixture.hpp"
#include "tests/unit/queue/names.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// --- A consumer that owns partition 0 ---

class ConsumerFixture : public NodeFixture<QueueProtocol, Consumer> {
 public:
  explicit ConsumerFixture(std::optional<Offset> committed = 0)
      : NodeFixture({.config = {.coordinator = g1, .store = s1}}) {
    start();
    deliver(k1, Metadata{{b1}});
    assign(1, {{0, 7, committed}});
  }
  void assign(AssignmentNumber number, const std::vector<Ownership>& partitions) {
    deliver(g1, HeartbeatReply{node.life, number, partitions});
  }
  // What it asks for comes.
  void read(const std::vector<LogRecord>& records) {
    now += 100ms;
    expire(PollInterval{});
    const auto fetch = sent<Fetch>(b1);
    REQUIRE(fetch.has_value());
    deliver(b1, FetchReply{0, fetch->offset, Status::ok, records, 0, 100});
  }
  void answer(Offset offset, Status status) { deliver(s1, Applied{0, offset, 7, status}); }
  std::optional<Offset> committed() {
    expire(CommitInterval{});
    const auto commit = sent<OffsetCommit>(g1);
    return commit ? std::optional(commit->offset) : std::nullopt;
  }
};

}  // namespace

TEST_CASE(
    "the committed offset is that of the next record to read, and there is no gap before it") {
  ConsumerFixture fixture(40);
  fixture.read({{"a", 1}, {"b", 2}, {"c", 3}});
  CHECK(fixture.all_sent<Apply>(s1).size() == 3);
  fixture.answer(41, Status::ok);
  CHECK(fixture.committed() == std::nullopt);
  fixture.answer(40, Status::ok);
  CHECK(fixture.committed() == 42);
  fixture.answer(42, Status::ok);
  CHECK(fixture.committed() == 43);
}

TEST_CASE("a group that has never committed an offset begins with the first record") {
  ConsumerFixture fixture(std::nullopt);
  fixture.expire(PollInterval{});
  CHECK(fixture.sent<Fetch>(b1)->records_max == 0);
  fixture.deliver(b1, FetchReply{0, 0, Status::ok, {}, 5, 90});
  fixture.expire(PollInterval{});
  CHECK(fixture.sent<Fetch>(b1)->offset == 5);
}

TEST_CASE("records of one key are processed one after the other") {
  ConsumerFixture fixture;
  fixture.read({{"a", 1}, {"a", 2}, {"b", 3}});
  CHECK(fixture.all_sent<Apply>(s1).size() == 2);
  fixture.answer(0, Status::ok);
  CHECK(fixture.sent<Apply>(s1)->offset == 1);
}

TEST_CASE("a record that fails is tried three times, and then parked") {
  ConsumerFixture fixture;
  fixture.read({{"a", 1}, {"a", 2}});
  for (int i = 0; i < 3; ++i) {
    fixture.answer(0, Status::failed);
    fixture.now += 20ms;
    fixture.expire(PollInterval{});
    CHECK(fixture.sent<Apply>(s1).has_value() == (i < 2));
  }
  CHECK(fixture.sent<Park>(s1)->offset == 0);
  fixture.deliver(s1, Parked{0, 0, 7, Status::ok});
  CHECK(fixture.sent<Apply>(s1)->offset == 1);
}

TEST_CASE("it asks for no more than there is room for") {
  ConsumerFixture fixture;
  fixture.read(std::vector<LogRecord>(15, {"a", 1}));
  fixture.now += 100ms;
  fixture.expire(PollInterval{});
  CHECK(fixture.sent<Fetch>(b1)->records_max == 5);
}

TEST_CASE(
    "a partition that is not its own any more is left, and its offset is written down first") {
  ConsumerFixture fixture;
  fixture.read({{"a", 1}, {"a", 2}});
  fixture.answer(0, Status::ok);
  fixture.assign(2, {{3, 1, {}}});
  CHECK(fixture.sent<OffsetCommit>(g1)->offset == 1);
  CHECK(fixture.sent<Heartbeat>(g1)->assignment == 2);
  fixture.now += 200ms;
  fixture.expire(PollInterval{});
  CHECK_FALSE(fixture.sent<Apply>(s1).has_value());
}

TEST_CASE("an assignment that comes late changes nothing") {
  ConsumerFixture fixture;
  fixture.assign(5, {});
  fixture.assign(4, {{0, 8, 0}});
  CHECK(fixture.node.works.empty());
}

// --- A producer ---

namespace {

class ProducerFixture : public NodeFixture<QueueProtocol, Producer> {
 public:
  ProducerFixture()
      : NodeFixture({.config = {.partitions = 1, .controller = k1, .name = "orders"}}) {
    start();
    deliver(k1, Metadata{{b1}});
    deliver(k1, InitProducerReply{node.life, 4, 2});
  }
  void answer(Sequence sequence, Status status) {
    deliver(b1, ProduceReply{0, {4, 2, sequence}, status, 0});
  }
};

}  // namespace

TEST_CASE("a record without an answer is sent again with the same number") {
  ProducerFixture fixture;
  fixture.deliver(c1, Publish{1, "a"});
  const auto first = fixture.sent<Produce>(b1);
  REQUIRE(first.has_value());
  CHECK(first->acks == Acks::all);
  fixture.now += 100ms;
  fixture.expire(RetryInterval{});
  CHECK(fixture.sent<Produce>(b1) == first);
}

TEST_CASE("a client is told when its record is stored, and not before") {
  ProducerFixture fixture;
  fixture.deliver(c1, Publish{9, "a"});
  fixture.answer(0, Status::not_enough_replicas);
  CHECK_FALSE(fixture.sent<Published>(c1).has_value());
  fixture.answer(0, Status::ok);
  CHECK(fixture.sent<Published>(c1) == Published{9, Status::ok});
}

TEST_CASE("five records are under way, and the next ones wait") {
  ProducerFixture fixture;
  for (Number i = 0; i < 7; ++i) fixture.deliver(c1, Publish{i, "a"});
  CHECK_FALSE(fixture.sent<Produce>(b1).has_value());
  fixture.answer(0, Status::ok);
  CHECK(fixture.sent<Produce>(b1)->origin.sequence == 5);
}

TEST_CASE("when there is another leader all that is under way goes there, in order") {
  ProducerFixture fixture;
  for (Number i = 0; i < 3; ++i) fixture.deliver(c1, Publish{i, "a"});
  fixture.deliver(k1, Metadata{{n2}});
  const auto all = fixture.all_sent<Produce>(n2);
  REQUIRE(all.size() == 3);
  for (Sequence i = 0; i < 3; ++i) CHECK(all[i].origin.sequence == i);
}

TEST_CASE("a producer that was replaced says so to all who wait, and to all who come") {
  ProducerFixture fixture;
  fixture.deliver(c1, Publish{1, "a"});
  fixture.answer(0, Status::fenced);
  CHECK(fixture.sent<Published>(c1)->status == Status::fenced);
  fixture.deliver(c1, Publish{2, "a"});
  CHECK(fixture.sent<Published>(c1)->status == Status::fenced);
}

// --- A broker: n1, with n2 and n3 ---

namespace {

class BrokerFixture : public NodeFixture<QueueProtocol, Broker> {
 public:
  explicit BrokerFixture(const std::vector<QueueProtocol::Record>& disk = {})
      : NodeFixture({.config = {.controller = k1}}) {
    start(disk);
  }
  void lead(LeaderEpoch epoch = 1, const std::vector<NodeId>& isr = {n1, n2, n3}) {
    deliver(k1, PartitionStates{node.life, {{0, epoch, n1, isr}}});
  }
  void follow(LeaderEpoch epoch) {
    deliver(k1, PartitionStates{node.life, {{0, epoch, n2, {n1, n2, n3}}}});
  }
  std::optional<Status> produce(Sequence sequence, ProducerEpoch epoch = 0) {
    deliver(p1, Produce{0, {4, epoch, sequence}, {"a", sequence}, Acks::all});
    const auto reply = sent<ProduceReply>(p1);
    return reply ? std::optional(reply->status) : std::nullopt;
  }
  // n2 or n3 has copied so much.
  void copied(NodeId follower, Offset end, LeaderEpoch epoch = 1) {
    deliver(follower, ReplicaFetch{0, epoch, end, end == 0 ? 0 : epoch});
  }
  std::size_t readable() {
    deliver(c1, Fetch{0, 0, 100});
    return sent<FetchReply>(c1)->records.size();
  }
  const Log& log() const { return node.replicas.at(0).log; }
};

Entry entry(LeaderEpoch epoch, Number number) {
  return {epoch, {4, 0, static_cast<Sequence>(number)}, {"a", number}};
}

}  // namespace

TEST_CASE("a record is acknowledged and readable when all in-sync replicas have it") {
  BrokerFixture fixture;
  fixture.lead();
  CHECK_FALSE(fixture.produce(0).has_value());
  fixture.copied(n2, 1);
  CHECK_FALSE(fixture.sent<ProduceReply>(p1).has_value());
  CHECK(fixture.readable() == 0);
  fixture.copied(n3, 1);
  CHECK(fixture.sent<ProduceReply>(p1)->status == Status::ok);
  CHECK(fixture.readable() == 1);
}

TEST_CASE("a record that is there is not stored again, and one before its turn is refused") {
  BrokerFixture fixture;
  fixture.lead();
  (void)fixture.produce(0);
  (void)fixture.produce(0);
  CHECK(fixture.log().size() == 1);
  CHECK(fixture.produce(2) == Status::out_of_order);
  (void)fixture.produce(0, 1);
  CHECK(fixture.log().size() == 2);
  CHECK(fixture.produce(1, 0) == Status::fenced);
}

TEST_CASE("with one replica in sync where two are the least nothing is taken") {
  BrokerFixture fixture;
  fixture.lead(1, {n1});
  CHECK(fixture.produce(0) == Status::not_enough_replicas);
}

TEST_CASE("a follower that is behind still counts until the controller has decided") {
  BrokerFixture fixture;
  fixture.lead();
  (void)fixture.produce(0);
  fixture.copied(n2, 1);
  fixture.now += 250ms;
  fixture.copied(n2, 1);
  fixture.expire(HeartbeatInterval{});
  CHECK(fixture.sent<AlterIsr>(k1)->isr == std::vector{n1, n2});
  fixture.copied(n2, 1);
  CHECK(fixture.readable() == 0);
  fixture.lead(2, {n1, n2});
  CHECK(fixture.readable() == 1);
}

TEST_CASE("what comes from a follower that does not know the latest epoch does not count") {
  BrokerFixture fixture;
  fixture.lead(2);
  (void)fixture.produce(0);
  for (const NodeId follower : {n2, n3}) fixture.deliver(follower, ReplicaFetch{0, 1, 1, 2});
  CHECK(fixture.readable() == 0);
}

TEST_CASE("a follower drops what its leader does not have, and nothing that both have") {
  BrokerFixture fixture({Appended{0, 0, entry(1, 0)}, Appended{0, 1, entry(1, 1)},
                         Appended{0, 2, entry(2, 2)}, Appended{0, 3, entry(2, 3)}});
  fixture.follow(4);
  CHECK(fixture.sent<ReplicaFetch>(n2) == ReplicaFetch{0, 4, 4, 2});
  fixture.deliver(n2, ReplicaFetchReply{0, 4, 4, 2, {}, 0, EpochEnd{1, 3}});
  CHECK(fixture.log().size() == 2);
  CHECK(fixture.sent<ReplicaFetch>(n2) == ReplicaFetch{0, 4, 2, 1});
  fixture.deliver(n2, ReplicaFetchReply{0, 4, 2, 1, {entry(1, 5), entry(3, 6)}, 0, {}});
  CHECK(fixture.log().size() == 4);
}

TEST_CASE("an answer to an earlier question is ignored") {
  BrokerFixture fixture({Appended{0, 0, entry(1, 0)}});
  fixture.follow(2);
  fixture.deliver(n2, ReplicaFetchReply{0, 2, 0, 0, {entry(1, 0)}, 0, {}});
  CHECK(fixture.log().size() == 1);
}

TEST_CASE("what the controller says to the one before a crash is not for this one") {
  BrokerFixture fixture;
  fixture.deliver(k1, PartitionStates{fixture.node.life + 1, {{0, 1, n1, {n1}}}});
  CHECK(fixture.produce(0) == Status::not_leader);
}

}  // namespace dsys::queue
