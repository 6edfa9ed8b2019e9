// Judges before events made by hand: those that no flaw breaks, and the limits of the others.
#include "problems/queue/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/unit/queue/names.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

namespace dsys::queue {
namespace {

// n1 and n2 are consumers.
class QueueCheckerFixture : public CheckerFixture<QueueProtocol> {
 public:
  explicit QueueCheckerFixture(std::string_view id) : CheckerFixture(properties(), id) {
    for (const NodeId one : {n1, n2}) {
      emits(c1, Given{one, {.coordinator = g1, .store = s1}});
      happens(EventKind::start, one);
    }
  }
};

}  // namespace

TEST_CASE("a consumer that reads two partitions more than another one has too many") {
  for (const Partition others : {1U, 2U}) {
    QueueCheckerFixture fixture("QU-Q1");
    fixture.now = 3s;
    for (Partition i = 0; i < 3; ++i) fixture.sends(n1, b1, Fetch{i, 0, 1});
    for (Partition i = 0; i < others; ++i) fixture.sends(n2, b1, Fetch{3 + i, 0, 1});
    CHECK(fixture.ends(3s) == (others == 1));
  }
}

TEST_CASE("a consumer may finish what it has until it says that it goes by the next assignment") {
  QueueCheckerFixture fixture("QU-S6");
  const Apply work{1, 0, 0, 7, {"a", 1}};
  fixture.sends(n1, g1, Heartbeat{5, 0});
  CHECK(QueueCheckerFixture("QU-S6").sends(n1, s1, work));
  fixture.gets(n1, g1, HeartbeatReply{5, 1, {{0, 7, 0}}});
  CHECK_FALSE(fixture.sends(n1, s1, work));
  fixture.gets(n1, g1, HeartbeatReply{5, 2, {}});
  CHECK_FALSE(fixture.sends(n1, s1, work));
  fixture.sends(n1, g1, Heartbeat{5, 2});
  CHECK(fixture.sends(n1, s1, work));
}

TEST_CASE("whoever starts anew has a life that it has never had") {
  QueueCheckerFixture fixture("QU-S13");
  CHECK_FALSE(fixture.sends(n1, g1, Heartbeat{5, 0}));
  CHECK_FALSE(fixture.sends(n1, g1, Heartbeat{5, 1}));
  CHECK_FALSE(fixture.sends(n2, g1, Heartbeat{5, 0}));
  fixture.happens(EventKind::restart, n1);
  CHECK_FALSE(fixture.sends(n1, g1, Heartbeat{6, 0}));
  fixture.happens(EventKind::restart, n1);
  CHECK(fixture.sends(n1, g1, Heartbeat{5, 0}));
}

TEST_CASE("a producer may say that a record is stored when a broker has it, or a later one") {
  const auto produce = [](Sequence sequence, Number number) {
    return Produce{0, {7, 0, sequence}, {"a", number}, Acks::all};
  };
  for (const Sequence stored : {0U, 1U}) {
    QueueCheckerFixture fixture("QU-S14");
    fixture.sends(n1, b1, produce(0, 1));
    fixture.sends(n1, b1, produce(1, 2));
    CHECK(fixture.sends(n1, c1, Published{1, Status::ok}));
    fixture.gets(n1, b1, ProduceReply{0, {7, 0, stored}, Status::ok, 0});
    CHECK_FALSE(fixture.sends(n1, c1, Published{1, Status::ok}));
    CHECK(fixture.sends(n1, c1, Published{2, Status::ok}) == (stored == 0));
  }
}

TEST_CASE("a producer is fenced when another one has its name, and not when it only says so") {
  enum class Other { silent, successor, stranger };
  for (const Other other : {Other::silent, Other::successor, Other::stranger}) {
    QueueCheckerFixture fixture("QU-S14");
    fixture.emits(c1, Given{n1, {.role = Role::producer, .name = "orders"}});
    const std::string_view name = other == Other::stranger ? "bills" : "orders";
    fixture.emits(c1, Given{n2, {.role = Role::producer, .name = std::string(name)}});
    fixture.sends(n1, k1, InitProducer{"orders", 5});
    fixture.sends(k1, n1, InitProducerReply{5, 1, 0});
    if (other != Other::silent) fixture.sends(k1, n2, InitProducerReply{6, 1, 1});
    CHECK(fixture.sends(n1, c1, Published{1, Status::fenced}) != (other == Other::successor));
  }
}

TEST_CASE("a producer refuses a record as too much when it has as many as it may") {
  for (const Number others : {2U, 3U}) {
    QueueCheckerFixture fixture("QU-L3");
    fixture.emits(c1, Given{n1, {.role = Role::producer, .buffer_max = 3}});
    fixture.gets(n1, k1, InitProducerReply{5, 1, 0});
    for (Number i = 0; i <= others; ++i) fixture.gets(n1, c1, Publish{i, "a"});
    CHECK(fixture.sends(n1, c1, Published{others, Status::full}) == (others == 2));
  }
}

TEST_CASE("a leader wants a follower out that is behind, and no other") {
  for (const Offset end : {0UL, 1UL}) {
    QueueCheckerFixture fixture("QU-L5");
    for (const NodeId one : {n1, n2}) fixture.emits(c1, Given{one, {.role = Role::broker}});
    fixture.emits(k1, StateChanged{{0, 1, n1, {n1, n2}}});
    fixture.writes(n1, Appended{0, 0, {1, {}, {"a", 1}}});
    fixture.sends(n1, n2, ReplicaFetchReply{0, 1, end, end == 0 ? 0U : 1U, {}, 0, {}});
    CHECK(fixture.sends(n1, k1, AlterIsr{0, 1, {n1}}) == (end == 1));
  }
}

TEST_CASE("a leader wants other in-sync replicas than there are") {
  for (const auto& wish : std::vector<std::vector<NodeId>>{{n1}, {n2}, {n2, n1}, {n1, n2, n2}}) {
    QueueCheckerFixture fixture("QU-L5");
    for (const NodeId one : {n1, n2}) fixture.emits(c1, Given{one, {.role = Role::broker}});
    fixture.emits(k1, StateChanged{{0, 1, n1, {n1, n2}}});
    CHECK(fixture.sends(n1, k1, AlterIsr{0, 1, wish}) == (wish != std::vector{n1}));
  }
}

TEST_CASE("an offset is told to be of one record") {
  const auto produce = [](Number number) {
    return Produce{0, {7, 0, static_cast<Sequence>(number)}, {"a", number}, Acks::all};
  };
  QueueCheckerFixture fixture("QU-S17");
  for (const Number number : {1U, 2U}) fixture.gets(b1, p1, produce(number));
  CHECK_FALSE(fixture.sends(b1, p1, ProduceReply{0, {7, 0, 1}, Status::ok, 0}));
  CHECK_FALSE(fixture.sends(b1, p1, ProduceReply{0, {7, 0, 1}, Status::ok, 0}));
  CHECK(fixture.sends(b1, p1, ProduceReply{0, {7, 0, 2}, Status::ok, 0}));
}

TEST_CASE("a broker answers what it was asked, and its log begins where it says") {
  QueueCheckerFixture fixture("QU-S17");
  fixture.gets(b1, p1, Produce{1, {7, 0, 0}, {"a", 1}, Acks::all});
  CHECK_FALSE(fixture.sends(b1, p1, ProduceReply{1, {7, 0, 0}, Status::ok, 0}));
  CHECK(fixture.sends(b1, p1, ProduceReply{0, {7, 0, 0}, Status::not_leader, 0}));
  for (const Offset start : {0U, 1U}) {
    CHECK(QueueCheckerFixture("QU-S17").sends(
              b1, r1, FetchReply{1, 0, Status::ok, {{"a", 1}}, start, 1}) == (start == 1));
  }
}

TEST_CASE("an offset may be committed when all before it is finished, parked records too") {
  QueueCheckerFixture fixture("QU-S7");
  fixture.emits(s1, Processed{0, 0, {"a", 1}, n1});
  fixture.emits(s1, LaidAside{0, 1, {"a", 2}});
  CHECK_FALSE(fixture.emits(g1, OffsetCommitted{0, 2}));
  CHECK(fixture.emits(g1, OffsetCommitted{0, 3}));
}

TEST_CASE("a record that was published twice may be stored twice, and no more") {
  QueueCheckerFixture fixture("QU-S2");
  for (int i = 0; i < 2; ++i) fixture.gets(p1, c1, Publish{1, "a"});
  const LogRecord record{"a", 1};
  CHECK_FALSE(fixture.sends(b1, c1, FetchReply{0, 0, Status::ok, {record, record}, 0, 3}));
  CHECK(fixture.sends(b1, c1, FetchReply{0, 2, Status::ok, {record}, 0, 3}));
}

TEST_CASE("a record may be read when all in-sync replicas have asked for what comes behind it") {
  for (const Offset end : {0UL, 1UL}) {
    QueueCheckerFixture fixture("QU-S8");
    for (const NodeId one : {n1, n2}) fixture.emits(c1, Given{one, {.role = Role::broker}});
    fixture.emits(k1, StateChanged{{0, 1, n1, {n1, n2}}});
    fixture.gets(n1, n2, ReplicaFetch{0, 1, end, end == 0 ? 0U : 1U});
    fixture.gets(n1, c1, Fetch{0, 0, 1});
    CHECK(fixture.sends(n1, c1, FetchReply{0, 0, Status::ok, {{"a", 1}}, 0, 1}) == (end == 0));
  }
}

TEST_CASE("a record is stored when all in-sync replicas have it, for who waits for all of them") {
  const Origin origin{7, 0, 0};
  const ProduceReply promise{0, origin, Status::ok, 0};
  for (const Acks acks : {Acks::leader, Acks::all}) {
    QueueCheckerFixture fixture("QU-S8");
    for (const NodeId one : {n1, n2}) fixture.emits(c1, Given{one, {.role = Role::broker}});
    fixture.emits(k1, StateChanged{{0, 1, n1, {n1, n2}}});
    fixture.gets(n1, p1, Produce{0, origin, {"a", 1}, acks});
    CHECK(fixture.sends(n1, p1, promise) == (acks == Acks::all));
    fixture.gets(n1, n2, ReplicaFetch{0, 1, 1, 1});
    CHECK_FALSE(fixture.sends(n1, p1, promise));
  }
}

TEST_CASE("what a follower had in an earlier reign, or behind another end, does not count") {
  enum class Known { now, in_another_reign, of_another_log };
  for (const Known known : {Known::now, Known::in_another_reign, Known::of_another_log}) {
    QueueCheckerFixture fixture("QU-S8");
    for (const NodeId one : {n1, n2, n3}) fixture.emits(c1, Given{one, {.role = Role::broker}});
    fixture.emits(k1, StateChanged{{0, 1, n1, {n1, n2, n3}}});
    if (known == Known::in_another_reign) fixture.gets(n1, n2, ReplicaFetch{0, 1, 1, 1});
    fixture.emits(k1, StateChanged{{0, 2, n3, {n3, n1, n2}}});
    fixture.emits(k1, StateChanged{{0, 3, n1, {n1, n2}}});
    if (known != Known::in_another_reign) fixture.gets(n1, n2, ReplicaFetch{0, 3, 1, 1});
    if (known == Known::of_another_log) {
      fixture.sends(n1, n2, ReplicaFetchReply{0, 3, 1, 1, {}, 0, EpochEnd{0, 0}});
    }
    CHECK(fixture.sends(n1, p1, ProduceReply{0, {7, 0, 0}, Status::ok, 0}) ==
          (known != Known::now));
  }
}

TEST_CASE("where nobody in sync has kept its disk nothing is promised") {
  for (const bool loses_all : {false, true}) {
    QueueCheckerFixture fixture("QU-S8");
    for (const NodeId one : {n1, n2}) fixture.emits(c1, Given{one, {.role = Role::broker}});
    fixture.emits(k1, StateChanged{{0, 1, n1, {n1, n2}}});
    fixture.gets(n1, n2, ReplicaFetch{0, 1, 1, 1});
    fixture.gets(n1, c1, Fetch{0, 0, 1});
    fixture.sends(n1, c1, FetchReply{0, 0, Status::ok, {{"a", 1}}, 0, 1});
    fixture.happens(EventKind::power_loss, n1);
    if (loses_all) fixture.happens(EventKind::power_loss, n2);
    CHECK(fixture.sends(n2, c1, FetchReply{0, 0, Status::ok, {{"a", 2}}, 0, 1}) != loses_all);
  }
}

TEST_CASE(
    "who knows that another broker leads serves nobody, and an offset is the one that was told") {
  const Origin origin{7, 0, 0};
  for (const NodeId leader : {b1, b2}) {
    QueueCheckerFixture fixture("QU-S17");
    fixture.sends(b1, k1, BrokerHeartbeat{5});
    fixture.gets(b1, k1, PartitionStates{5, {{0, 1, leader, {b1, b2}}}});
    CHECK_FALSE(fixture.sends(b1, n1, FetchReply{0, 0, Status::not_leader, {}, 0, 0}));
    CHECK(fixture.sends(b1, n1, FetchReply{0, 0, Status::ok, {}, 0, 0}) == (leader == b2));
  }
  for (const Offset told : {0U, 1U}) {
    QueueCheckerFixture fixture("QU-S17");
    fixture.gets(b1, n1, Produce{0, origin, {"a", 1}, Acks::all});
    fixture.sends(b1, n1, ProduceReply{0, origin, Status::ok, told});
    const std::vector<LogRecord> records{{"a", 1}, {"a", 2}};
    CHECK(fixture.sends(b1, n2, FetchReply{0, 0, Status::ok, records, 0, 2}) == (told == 1));
  }
}

TEST_CASE("who is there sends heartbeats as often as agreed") {
  for (const Time last : {2800ms, 2900ms}) {  // one every 50 ms
    QueueCheckerFixture fixture("QU-L8");
    fixture.now = last;
    fixture.sends(n1, g1, Heartbeat{5, 0});
    fixture.now = 3s;
    CHECK(fixture.happens(EventKind::timer, n2) == (last == 2800ms));
  }
}

TEST_CASE("a producer is told at once why its record is refused") {
  for (const bool is_first : {false, true}) {
    for (const NodeId leader : {b1, b2}) {
      QueueCheckerFixture fixture("QU-L7");
      fixture.emits(c1, Given{b1, {.role = Role::broker, .min_isr = 1}});
      fixture.sends(b1, k1, BrokerHeartbeat{5});
      fixture.gets(b1, k1, PartitionStates{5, {{0, 1, leader, {leader}}}});
      fixture.gets(b1, p1, Produce{0, {7, 0, is_first ? 0U : 1U}, {"a", 1}, Acks::all});
      fixture.now = 50ms;
      CHECK(fixture.happens(EventKind::timer, n2) == (leader == b2 || !is_first));
    }
  }
}

TEST_CASE("who asks a broker is answered, if only that another one leads") {
  for (const bool is_answered : {false, true}) {
    QueueCheckerFixture fixture("QU-L6");
    fixture.happens(EventKind::start, b1);
    fixture.gets(b1, n1, Fetch{0, 0, 1});
    if (is_answered) fixture.sends(b1, n1, FetchReply{0, 0, Status::not_leader, {}, 0, 0});
    fixture.now = 3s;
    CHECK(fixture.happens(EventKind::timer, n2) == !is_answered);
  }
}

TEST_CASE("a producer is told when all copies have its record, and not only when it asks again") {
  const Origin origin{7, 0, 0};
  const Entry entry{1, origin, {"a", 1}};
  for (const bool has_it : {false, true}) {
    for (const bool is_told : {false, true}) {
      QueueCheckerFixture fixture("QU-L7");  // n2 has the other copy
      fixture.emits(c1, Given{n1, {.role = Role::broker}});
      fixture.sends(n1, k1, BrokerHeartbeat{5});
      fixture.gets(n1, k1, PartitionStates{5, {{0, 1, n1, {n1, n2}}}});
      fixture.gets(n1, p1, Produce{0, origin, {"a", 1}, Acks::all});
      fixture.sends(n1, n2, ReplicaFetchReply{0, 1, 0, 0, {entry}, 0, {}});
      fixture.gets(n1, n2, ReplicaFetch{0, 1, has_it ? 1U : 0U, 1});
      if (is_told) fixture.sends(n1, p1, ProduceReply{0, origin, Status::ok, 0});
      fixture.now = 50ms;
      CHECK(fixture.happens(EventKind::timer, n2) == (has_it && !is_told));
    }
  }
}

TEST_CASE(
    "a broker whose only copy has lost the successor's records cannot fence the old producer") {
  const problem::RunRequest request{
      .scenario = "two-names",
      .properties = {"QU-S11"},
      .options = {
          .seed = 1240,
          .length = 701ms,
          .faults = {"2.026ms crash n1", "255.528ms restart n1", "369.965ms power-loss n1"},
          .script = std::vector<std::string>{"100ms slow p1->n1 500ms", "200ms crash p1",
                                             "slow p1->n1 0ms", "restart p1", "510ms restart n1"},
          .absent = {"c2", "c4", "p2"}}};
  CHECK(problem().run(request).result.verdicts.at(0).outcome ==
        properties::Verdict::Outcome::holds);
}

TEST_CASE("a broker that has lost its only copy must still fence by what it has stored since") {
  const problem::RunRequest request{
      .scenario = "old-producer",
      .variant = "queue.no-fence",
      .properties = {"QU-S11"},
      .options = {.faults = {"100ms power-loss n1", "110ms restart n1"}}};
  CHECK(problem().run(request).result.verdicts.at(0).is_broken());
}

}  // namespace dsys::queue
