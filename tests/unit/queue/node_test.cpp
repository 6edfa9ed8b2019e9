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

class ConsumerBench : public Bench<QueueProtocol, Consumer> {
 public:
  explicit ConsumerBench(std::optional<Offset> committed = 0)
      : Bench({.config = {.coordinator = g1, .store = s1}}) {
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
  ConsumerBench bench(40);
  bench.read({{"a", 1}, {"b", 2}, {"c", 3}});
  CHECK(bench.all_sent<Apply>(s1).size() == 3);
  bench.answer(41, Status::ok);
  CHECK(bench.committed() == std::nullopt);
  bench.answer(40, Status::ok);
  CHECK(bench.committed() == 42);
  bench.answer(42, Status::ok);
  CHECK(bench.committed() == 43);
}

TEST_CASE("a group that has never committed an offset begins with the first record") {
  ConsumerBench bench(std::nullopt);
  bench.expire(PollInterval{});
  CHECK(bench.sent<Fetch>(b1)->records_max == 0);
  bench.deliver(b1, FetchReply{0, 0, Status::ok, {}, 5, 90});
  bench.expire(PollInterval{});
  CHECK(bench.sent<Fetch>(b1)->offset == 5);
}

TEST_CASE("records of one key are processed one after the other") {
  ConsumerBench bench;
  bench.read({{"a", 1}, {"a", 2}, {"b", 3}});
  CHECK(bench.all_sent<Apply>(s1).size() == 2);
  bench.answer(0, Status::ok);
  CHECK(bench.sent<Apply>(s1)->offset == 1);
}

TEST_CASE("a record that fails is tried three times, and then parked") {
  ConsumerBench bench;
  bench.read({{"a", 1}, {"a", 2}});
  for (int i = 0; i < 3; ++i) {
    bench.answer(0, Status::failed);
    bench.now += 20ms;
    bench.expire(PollInterval{});
    CHECK(bench.sent<Apply>(s1).has_value() == (i < 2));
  }
  CHECK(bench.sent<Park>(s1)->offset == 0);
  bench.deliver(s1, Parked{0, 0, 7, Status::ok});
  CHECK(bench.sent<Apply>(s1)->offset == 1);
}

TEST_CASE("it asks for no more than there is room for") {
  ConsumerBench bench;
  bench.read(std::vector<LogRecord>(15, {"a", 1}));
  bench.now += 100ms;
  bench.expire(PollInterval{});
  CHECK(bench.sent<Fetch>(b1)->records_max == 5);
}

TEST_CASE(
    "a partition that is not its own any more is left, and its offset is written down first") {
  ConsumerBench bench;
  bench.read({{"a", 1}, {"a", 2}});
  bench.answer(0, Status::ok);
  bench.assign(2, {{3, 1, {}}});
  CHECK(bench.sent<OffsetCommit>(g1)->offset == 1);
  CHECK(bench.sent<Heartbeat>(g1)->assignment == 2);
  bench.now += 200ms;
  bench.expire(PollInterval{});
  CHECK_FALSE(bench.sent<Apply>(s1).has_value());
}

TEST_CASE("an assignment that comes late changes nothing") {
  ConsumerBench bench;
  bench.assign(5, {});
  bench.assign(4, {{0, 8, 0}});
  CHECK(bench.node.works.empty());
}

// --- A producer ---

namespace {

class ProducerBench : public Bench<QueueProtocol, Producer> {
 public:
  ProducerBench() : Bench({.config = {.partitions = 1, .controller = k1, .name = "orders"}}) {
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
  ProducerBench bench;
  bench.deliver(c1, Publish{1, "a"});
  const auto first = bench.sent<Produce>(b1);
  REQUIRE(first.has_value());
  CHECK(first->acks == Acks::all);
  bench.now += 100ms;
  bench.expire(RetryInterval{});
  CHECK(bench.sent<Produce>(b1) == first);
}

TEST_CASE("a client is told when its record is stored, and not before") {
  ProducerBench bench;
  bench.deliver(c1, Publish{9, "a"});
  bench.answer(0, Status::not_enough_replicas);
  CHECK_FALSE(bench.sent<Published>(c1).has_value());
  bench.answer(0, Status::ok);
  CHECK(bench.sent<Published>(c1) == Published{9, Status::ok});
}

TEST_CASE("five records are under way, and the next ones wait") {
  ProducerBench bench;
  for (Number i = 0; i < 7; ++i) bench.deliver(c1, Publish{i, "a"});
  CHECK_FALSE(bench.sent<Produce>(b1).has_value());
  bench.answer(0, Status::ok);
  CHECK(bench.sent<Produce>(b1)->origin.sequence == 5);
}

TEST_CASE("when there is another leader all that is under way goes there, in order") {
  ProducerBench bench;
  for (Number i = 0; i < 3; ++i) bench.deliver(c1, Publish{i, "a"});
  bench.deliver(k1, Metadata{{n2}});
  const auto all = bench.all_sent<Produce>(n2);
  REQUIRE(all.size() == 3);
  for (Sequence i = 0; i < 3; ++i) CHECK(all[i].origin.sequence == i);
}

TEST_CASE("a producer that was replaced says so to all who wait, and to all who come") {
  ProducerBench bench;
  bench.deliver(c1, Publish{1, "a"});
  bench.answer(0, Status::fenced);
  CHECK(bench.sent<Published>(c1)->status == Status::fenced);
  bench.deliver(c1, Publish{2, "a"});
  CHECK(bench.sent<Published>(c1)->status == Status::fenced);
}

// --- A broker: n1, with n2 and n3 ---

namespace {

class BrokerBench : public Bench<QueueProtocol, Broker> {
 public:
  explicit BrokerBench(const std::vector<QueueProtocol::Record>& disk = {})
      : Bench({.config = {.controller = k1}}) {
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
  BrokerBench bench;
  bench.lead();
  CHECK_FALSE(bench.produce(0).has_value());
  bench.copied(n2, 1);
  CHECK_FALSE(bench.sent<ProduceReply>(p1).has_value());
  CHECK(bench.readable() == 0);
  bench.copied(n3, 1);
  CHECK(bench.sent<ProduceReply>(p1)->status == Status::ok);
  CHECK(bench.readable() == 1);
}

TEST_CASE("a record that is there is not stored again, and one before its turn is refused") {
  BrokerBench bench;
  bench.lead();
  (void)bench.produce(0);
  (void)bench.produce(0);
  CHECK(bench.log().size() == 1);
  CHECK(bench.produce(2) == Status::out_of_order);
  (void)bench.produce(0, 1);
  CHECK(bench.log().size() == 2);
  CHECK(bench.produce(1, 0) == Status::fenced);
}

TEST_CASE("with one replica in sync where two are the least nothing is taken") {
  BrokerBench bench;
  bench.lead(1, {n1});
  CHECK(bench.produce(0) == Status::not_enough_replicas);
}

TEST_CASE("a follower that is behind still counts until the controller has decided") {
  BrokerBench bench;
  bench.lead();
  (void)bench.produce(0);
  bench.copied(n2, 1);
  bench.now += 250ms;
  bench.copied(n2, 1);
  bench.expire(HeartbeatInterval{});
  CHECK(bench.sent<AlterIsr>(k1)->isr == std::vector{n1, n2});
  bench.copied(n2, 1);
  CHECK(bench.readable() == 0);
  bench.lead(2, {n1, n2});
  CHECK(bench.readable() == 1);
}

TEST_CASE("what comes from a follower that does not know the latest epoch does not count") {
  BrokerBench bench;
  bench.lead(2);
  (void)bench.produce(0);
  for (const NodeId follower : {n2, n3}) bench.deliver(follower, ReplicaFetch{0, 1, 1, 2});
  CHECK(bench.readable() == 0);
}

TEST_CASE("a follower drops what its leader does not have, and nothing that both have") {
  BrokerBench bench({Appended{0, 0, entry(1, 0)}, Appended{0, 1, entry(1, 1)},
                     Appended{0, 2, entry(2, 2)}, Appended{0, 3, entry(2, 3)}});
  bench.follow(4);
  CHECK(bench.sent<ReplicaFetch>(n2) == ReplicaFetch{0, 4, 4, 2});
  bench.deliver(n2, ReplicaFetchReply{0, 4, 4, 2, {}, 0, EpochEnd{1, 3}});
  CHECK(bench.log().size() == 2);
  CHECK(bench.sent<ReplicaFetch>(n2) == ReplicaFetch{0, 4, 2, 1});
  bench.deliver(n2, ReplicaFetchReply{0, 4, 2, 1, {entry(1, 5), entry(3, 6)}, 0, {}});
  CHECK(bench.log().size() == 4);
}

TEST_CASE("an answer to an earlier question is ignored") {
  BrokerBench bench({Appended{0, 0, entry(1, 0)}});
  bench.follow(2);
  bench.deliver(n2, ReplicaFetchReply{0, 2, 0, 0, {entry(1, 0)}, 0, {}});
  CHECK(bench.log().size() == 1);
}

TEST_CASE("what the controller says to the one before a crash is not for this one") {
  BrokerBench bench;
  bench.deliver(k1, PartitionStates{bench.node.life + 1, {{0, 1, n1, {n1}}}});
  CHECK(bench.produce(0) == Status::not_leader);
}

}  // namespace dsys::queue
