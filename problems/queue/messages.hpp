// The wire of a replicated log in Kafka's way: what clients ask a producer, what that and consumers
// ask the brokers, how brokers copy each other's logs, and who says who leads and who owns what.
//
// There is one topic. A record has a key and the number of what a client has published; a message
// carries one record, where Kafka has batches.
#pragma once

#include "common/core/context.hpp"
#include "common/core/describe.hpp"
#include "problems/queue/environment/beside.hpp"
#include "problems/queue/log_record.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::queue {

enum class Status : std::uint8_t {
  ok,
  full,                 // too much is under way: come again later
  failed,               // the record could not be processed: perhaps next time
  fenced,               // somebody else has taken over
  not_leader,           // another broker leads this partition
  not_enough_replicas,  // fewer than min_isr are in sync
  out_of_order,         // a record of this producer is missing before it
  out_of_range,         // the partition has no such offset
};
BOOST_DESCRIBE_ENUM(Status, ok, full, failed, fenced, not_leader, not_enough_replicas, out_of_order,
                    out_of_range)

// --- Clients and producers ---

struct Publish {
  Number number = 0;
  std::string key;
};
DSYS_DESCRIBE(Publish, number, key)

struct Published {
  Number number = 0;
  Status status{};  // ok, full or fenced
};
DSYS_DESCRIBE(Published, number, status)

// --- The controller tells everybody, again and again ---

struct Metadata {
  std::vector<NodeId> leaders;  // of partition 0, 1, ...; nobody: it has none now
};
DSYS_DESCRIBE(Metadata, leaders)

// --- Producers and the controller ---

struct InitProducer {
  std::string name;
  Life life = 0;
};
DSYS_DESCRIBE(InitProducer, name, life)

// From now on whoever had this name before is fenced.
struct InitProducerReply {
  Life life = 0;
  ProducerId producer = 0;
  ProducerEpoch epoch = 0;
};
DSYS_DESCRIBE(InitProducerReply, life, producer, epoch)

// --- Producers and brokers ---

// Who has sent a record, and as which of its own.
struct Origin {
  ProducerId producer = 0;
  ProducerEpoch epoch = 0;
  Sequence sequence = 0;
};
DSYS_DESCRIBE(Origin, producer, epoch, sequence)

enum class Acks : std::uint8_t {
  leader,  // it is enough that the leader has it
  all,     // all in-sync replicas
};
BOOST_DESCRIBE_ENUM(Acks, leader, all)

struct Produce {
  Partition partition = 0;
  Origin origin;
  LogRecord record;
  Acks acks{};
};
DSYS_DESCRIBE(Produce, partition, origin, record, acks)

struct ProduceReply {
  Partition partition = 0;
  Origin origin;
  Status status{};
  Offset offset = 0;  // if it is stored
};
DSYS_DESCRIBE(ProduceReply, partition, origin, status, offset)

// --- Consumers and brokers ---

struct Fetch {
  Partition partition = 0;
  Offset offset = 0;
  std::uint32_t records_max = 0;  // 0: only the bounds are wanted
};
DSYS_DESCRIBE(Fetch, partition, offset, records_max)

struct FetchReply {
  Partition partition = 0;
  Offset offset = 0;  // of the first record
  Status status{};
  std::vector<LogRecord> records;
  Offset log_start = 0;       // the first offset that is still there
  Offset high_watermark = 0;  // behind the last one that may be read
};
DSYS_DESCRIBE(FetchReply, partition, offset, status, records, log_start, high_watermark)

// --- Consumers and the group's coordinator ---

// "I live, and go by this assignment": it begins with 0, which has no partitions.
struct Heartbeat {
  Life life = 0;
  AssignmentNumber assignment = 0;
};
DSYS_DESCRIBE(Heartbeat, life, assignment)

struct Ownership {
  Partition partition = 0;
  Generation generation = 0;
  std::optional<Offset> committed;  // where to go on; none: nobody has ever committed
};
DSYS_DESCRIBE(Ownership, partition, generation, committed)

struct HeartbeatReply {
  Life life = 0;
  AssignmentNumber assignment = 0;
  std::vector<Ownership> partitions;  // all that are the member's
};
DSYS_DESCRIBE(HeartbeatReply, life, assignment, partitions)

struct OffsetCommit {
  Partition partition = 0;
  Generation generation = 0;
  Offset offset = 0;  // of the next record to read
};
DSYS_DESCRIBE(OffsetCommit, partition, generation, offset)

struct OffsetCommitReply {
  Partition partition = 0;
  Generation generation = 0;
  Offset offset = 0;
  Status status{};  // ok or fenced
};
DSYS_DESCRIBE(OffsetCommitReply, partition, generation, offset, status)

// --- Consumers and the store, in which the work has its effect ---

inline constexpr std::uint64_t no_id = ~std::uint64_t{0};  // the store goes by offsets, in order

// The store applies each id once, and refuses an owner that has a successor.
struct Apply {
  std::uint64_t id = 0;
  Partition partition = 0;
  Offset offset = 0;
  Generation generation = 0;
  LogRecord record;
};
DSYS_DESCRIBE(Apply, id, partition, offset, generation, record)

struct Applied {
  Partition partition = 0;
  Offset offset = 0;
  Generation generation = 0;
  Status status{};  // ok, failed or fenced
};
DSYS_DESCRIBE(Applied, partition, offset, generation, status)

// To the records that need a human: the dead-letter topic.
struct Park {
  Partition partition = 0;
  Offset offset = 0;
  Generation generation = 0;
  LogRecord record;
};
DSYS_DESCRIBE(Park, partition, offset, generation, record)

struct Parked {
  Partition partition = 0;
  Offset offset = 0;
  Generation generation = 0;
  Status status{};  // ok or fenced
};
DSYS_DESCRIBE(Parked, partition, offset, generation, status)

// --- Brokers and the controller ---

struct BrokerHeartbeat {
  Life life = 0;
};
DSYS_DESCRIBE(BrokerHeartbeat, life)

struct PartitionState {
  Partition partition = 0;
  LeaderEpoch epoch = 0;
  NodeId leader{};
  std::vector<NodeId> isr;  // in-sync replicas: the leader, and who may follow it
};
DSYS_DESCRIBE(PartitionState, partition, epoch, leader, isr)

// At each change, and as an answer to each heartbeat. Only for the life that it names.
struct PartitionStates {
  Life life = 0;
  std::vector<PartitionState> partitions;
};
DSYS_DESCRIBE(PartitionStates, life, partitions)

// A leader wants another ISR. It is one as soon as the controller says so, in a new epoch; if the
// epoch is not the latest any more, nothing happens.
struct AlterIsr {
  Partition partition = 0;
  LeaderEpoch epoch = 0;
  std::vector<NodeId> isr;
};
DSYS_DESCRIBE(AlterIsr, partition, epoch, isr)

// --- Followers and leaders ---

struct Entry {
  LeaderEpoch epoch = 0;  // in which it was appended
  Origin origin;
  LogRecord record;
};
DSYS_DESCRIBE(Entry, epoch, origin, record)

// Where a log ends as far as it goes up to an epoch.
struct EpochEnd {
  LeaderEpoch epoch = 0;
  Offset offset = 0;
};
DSYS_DESCRIBE(EpochEnd, epoch, offset)

// "I have everything before this offset, and the last of it has this epoch."
struct ReplicaFetch {
  Partition partition = 0;
  LeaderEpoch epoch = 0;  // of the partition
  Offset offset = 0;
  LeaderEpoch last_epoch = 0;  // 0: the log is empty
};
DSYS_DESCRIBE(ReplicaFetch, partition, epoch, offset, last_epoch)

struct ReplicaFetchReply {
  Partition partition = 0;
  LeaderEpoch epoch = 0;
  Offset offset = 0;           // as they were asked for: the entries begin here ...
  LeaderEpoch last_epoch = 0;  // ... behind one of this epoch
  std::vector<Entry> entries;
  Offset high_watermark = 0;
  std::optional<EpochEnd> diverging;  // the logs differ: the leader's ends here up to that epoch
};
DSYS_DESCRIBE(ReplicaFetchReply, partition, epoch, offset, last_epoch, entries, high_watermark,
              diverging)

// --- Timers ---

DSYS_EMPTY(PollInterval)  // a consumer's: fetch, and hand over what is due

DSYS_EMPTY(CommitInterval)  // a consumer's

DSYS_EMPTY(HeartbeatInterval)  // a consumer's and a broker's

DSYS_EMPTY(FetchInterval)  // a follower's

DSYS_EMPTY(RetryInterval)  // a producer's

// Of clients, of the store, of the controller and the coordinator, and of readers.
DSYS_EMPTY(NextPublish)

struct WorkEnd {
  NodeId member{};
  Apply work;
};
DSYS_DESCRIBE(WorkEnd, member, work)

DSYS_EMPTY(ReviewInterval)

DSYS_EMPTY(ReadInterval)

// --- Records on the disk of a broker ---

struct Appended {
  Partition partition = 0;
  Offset offset = 0;
  Entry entry;
};
DSYS_DESCRIBE(Appended, partition, offset, entry)

// From this offset on everything is gone.
struct Truncated {
  Partition partition = 0;
  Offset offset = 0;
};
DSYS_DESCRIBE(Truncated, partition, offset)

// --- What the task must say; the same for the reference and for a learner's program ---

enum class Role : std::uint8_t { consumer, producer, broker };
BOOST_DESCRIBE_ENUM(Role, consumer, producer, broker)

struct QueueConfig {
  Role role{};
  std::uint32_t partitions = 1;      // of the topic when it was made
  NodeId controller{};               // of the brokers
  Duration request_timeout = 100ms;  // then the same is asked again
  Duration heartbeat_interval = 50ms;

  // A consumer's.
  NodeId coordinator{};  // of its group
  NodeId store{};
  Duration poll_interval = 10ms;  // between two fetches that bring nothing
  Duration commit_interval = 50ms;
  Duration retry_pause = 20ms;     // before a record that has failed is tried again
  std::uint32_t attempts_max = 3;  // then it is parked

  // A consumer's of each partition: records that it has fetched and not finished. A producer's in
  // all: what it has accepted and not answered.
  std::uint32_t buffer_max = 20;

  // A producer's.
  std::string name;  // whoever has it next takes its place
  std::uint32_t in_flight_max =
      5;  // records that it has sent to a partition and that are not stored

  // A broker's.
  std::uint32_t min_isr = 2;
  Duration replica_lag_max = 200ms;  // whoever is behind for longer leaves the ISR
  Duration fetch_interval = 10ms;    // between two fetches that bring nothing
  std::uint32_t entries_max = 50;    // in a ReplicaFetchReply
};
DSYS_DESCRIBE(QueueConfig, role, partitions, controller, request_timeout, heartbeat_interval,
              coordinator, store, poll_interval, commit_interval, retry_pause, attempts_max,
              buffer_max, name, in_flight_max, min_isr, replica_lag_max, fetch_interval,
              entries_max)

// --- Outputs: none of the nodes under test ---

// Of a client, before its first request: what this node was given.
struct Given {
  NodeId node{};
  QueueConfig config;
};
DSYS_DESCRIBE(Given, node, config)

// Of the controller.
struct StateChanged {
  PartitionState state;
};
DSYS_DESCRIBE(StateChanged, state)

// Of the coordinator: a committed offset has grown.
struct OffsetCommitted {
  Partition partition = 0;
  Offset offset = 0;
};
DSYS_DESCRIBE(OffsetCommitted, partition, offset)

// Of the store: the effect of a record, and who has caused it.
struct Processed {
  Partition partition = 0;
  Offset offset = 0;
  LogRecord record;
  NodeId member{};
};
DSYS_DESCRIBE(Processed, partition, offset, record, member)

struct LaidAside {
  Partition partition = 0;
  Offset offset = 0;
  LogRecord record;
};
DSYS_DESCRIBE(LaidAside, partition, offset, record)

// --- The protocol ---

struct QueueProtocol {
  using Message =
      OneOf<Publish, Published, Metadata, InitProducer, InitProducerReply, Produce, ProduceReply,
            Fetch, FetchReply, Heartbeat, HeartbeatReply, OffsetCommit, OffsetCommitReply, Apply,
            Applied, Park, Parked, BrokerHeartbeat, PartitionStates, AlterIsr, ReplicaFetch,
            ReplicaFetchReply, Receive, Handed, Extend, Delete, Insert, Inserted, InitTransactions,
            Initialised, ReadNext, Next, WriteResult, ResultWritten, EndTransaction,
            TransactionEnded, ReadResults, Results>;
  using Timer = OneOf<PollInterval, CommitInterval, HeartbeatInterval, FetchInterval, RetryInterval,
                      NextPublish, WorkEnd, ReviewInterval, ReadInterval, TaskEnd, ExtendInterval>;
  using Record = OneOf<Appended, Truncated>;
  using Output = OneOf<Given, StateChanged, OffsetCommitted, Processed, LaidAside, Done, RowWritten,
                       ResultSeen>;
  using Config = QueueConfig;
};

using QueueContext = Context<QueueProtocol>;

}  // namespace dsys::queue
