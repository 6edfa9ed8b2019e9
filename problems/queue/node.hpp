// A replicated log in Kafka's way, to be read from top to bottom: a consumer (consumer.cpp), a
// producer (producer.cpp), and a broker (node.cpp).
//
// It leaves out batches, compression, deletion of old records and transactions. How the controller
// and the group's coordinator agree with copies of themselves is another problem (dsys raft).
//
// Invariants:
//   1. The first record that a consumer holds is not finished, so its committed offset skips none.
//   2. A producer sends records in the order in which it accepted them, each with a number of its
//      own, so they come into a partition in that order, each once.
//   3. A broker has all records below its high watermark, and consumers read nothing else.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/rules.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace dsys::queue {

// By which others know a node from the one that was there before a crash.
inline Life new_life(Random& random) {
  return 1 + random.below(std::uint64_t{1} << 50U);
}

// --- A consumer: one member of a group ---

// All of it is in memory. What a crash loses is where the committed offsets say.
struct Consumer {
  // --- Given at the start ---
  QueueConfig config;
  const Rules* rules = &reference_rules;

  Life life = 0;
  AssignmentNumber assignment = 0;
  std::vector<NodeId> leaders{};
  std::map<Partition, Work> works{};  // of the partitions that it owns

  // --- What wakes it ---
  using Messages =
      Handled<HeartbeatReply, Metadata, FetchReply, Applied, Parked, OffsetCommitReply>;
  using Timers = Handled<HeartbeatInterval, PollInterval, CommitInterval>;
  void on_start(QueueContext& context, std::span<const QueueProtocol::Record> disk);

  // --- Which partitions are its own ---
  void handle(QueueContext& context, const HeartbeatInterval& timer);
  void handle(QueueContext& context, NodeId from, const HeartbeatReply& message);
  void handle(QueueContext& context, NodeId from, const Metadata& message);

  // --- Read, work ---
  void handle(QueueContext& context, const PollInterval& timer);
  void handle(QueueContext& context, NodeId from, const FetchReply& message);
  void handle(QueueContext& context, NodeId from, const Applied& message);
  void handle(QueueContext& context, NodeId from, const Parked& message);

  // --- Write down how far it has come ---
  void handle(QueueContext& context, const CommitInterval& timer);
  void handle(QueueContext& context, NodeId from, const OffsetCommitReply& message);

  void heartbeat(QueueContext& context) const;
  void fetch(QueueContext& context, Partition partition, Work& work) const;
  void hand_over(QueueContext& context, Partition partition, Work& work) const;
  void commit(QueueContext& context, Partition partition, const Work& work) const;
  Item* item_of(Partition partition, Generation generation, Offset offset);
  void finish(QueueContext& context, Partition partition, Item& item);
};
DSYS_DESCRIBE(Consumer, config, rules, life, assignment, leaders, works)

// --- A producer ---

// A record that is not stored yet.
struct Pending {
  NodeId client{};
  LogRecord record;
  Sequence sequence = 0;
  Time due{};  // when to send it, or to do so again
};
DSYS_DESCRIBE(Pending, client, record, sequence, due)

// What is on its way to one partition, in order.
struct Lane {
  std::vector<Pending> pending{};
  Sequence next = 0;
};
DSYS_DESCRIBE(Lane, pending, next)

struct Producer {
  // --- Given at the start ---
  QueueConfig config;
  const Rules* rules = &reference_rules;

  Life life = 0;
  ProducerId id = 0;  // 0: the controller has not answered
  ProducerEpoch epoch = 0;
  bool is_fenced = false;  // somebody else has its name now
  Topic topic{};
  std::map<Partition, Lane> lanes{};

  // --- What wakes it ---
  using Messages = Handled<InitProducerReply, Metadata, Publish, ProduceReply>;
  using Timers = Handled<RetryInterval>;
  void on_start(QueueContext& context, std::span<const QueueProtocol::Record> disk);

  void handle(QueueContext& context, const RetryInterval& timer);
  void handle(QueueContext& context, NodeId from, const InitProducerReply& message);
  void handle(QueueContext& context, NodeId from, const Metadata& message);
  void handle(QueueContext& context, NodeId from, const Publish& message);
  void handle(QueueContext& context, NodeId from, const ProduceReply& message);

  std::size_t held() const;
  void send(QueueContext& context, Partition partition, Lane& lane) const;
  void give_up(QueueContext& context);
};
DSYS_DESCRIBE(Producer, config, rules, life, id, epoch, is_fenced, topic, lanes)

// --- A broker ---

struct Broker {
  // --- Given at the start ---
  QueueConfig config;
  const Rules* rules = &reference_rules;

  Life life = 0;
  std::map<Partition, Replica> replicas{};  // their logs are on disk

  // --- What wakes it ---
  using Messages = Handled<Produce, Fetch, ReplicaFetch, ReplicaFetchReply, PartitionStates>;
  using Timers = Handled<FetchInterval, HeartbeatInterval>;
  void on_start(QueueContext& context, std::span<const QueueProtocol::Record> disk);

  // --- Producers write, consumers read ---
  void handle(QueueContext& context, NodeId from, const Produce& message);
  void handle(QueueContext& context, NodeId from, const Fetch& message);
  Status refusal(const Replica& replica, Arrival arrival, Acks acks) const;

  // --- Followers copy the log (replication.cpp) ---
  void handle(QueueContext& context, const FetchInterval& timer);
  void handle(QueueContext& context, NodeId from, const ReplicaFetch& message);
  void handle(QueueContext& context, NodeId from, const ReplicaFetchReply& message);
  void fetch(QueueContext& context, Partition partition);
  void note_progress(QueueContext& context, Partition partition, NodeId from, Offset end);
  void advance(QueueContext& context, Partition partition);

  // --- Who leads, and who is in sync (replication.cpp) ---
  void handle(QueueContext& context, const HeartbeatInterval& timer);
  void handle(QueueContext& context, NodeId from, const PartitionStates& message);
  void adopt(QueueContext& context, const PartitionState& state);
  void want_isr(QueueContext& context, Partition partition, std::vector<NodeId> isr);

  void append(QueueContext& context, Partition partition, const Entry& entry);
  void truncate(QueueContext& context, Partition partition, Offset end);
};
DSYS_DESCRIBE(Broker, config, rules, life, replicas)

}  // namespace dsys::queue
