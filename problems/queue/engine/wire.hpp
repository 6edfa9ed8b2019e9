// As much of Kafka's protocol as producers and consumers need. No client library is used: the nodes
// number their records and send their heartbeats by themselves, so they are what a library is.
//
// A request is about one topic, and the group that reads a topic has its name. A record's value is
// its number in digits. Our producers' ids are one higher than Kafka's, where -1 means none.
#pragma once

#include "problems/queue/messages.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace dsys::queue::wire {

// By Kafka's names. Others may come, too.
enum class Error : std::int16_t {
  none = 0,
  offset_out_of_range = 1,
  unknown_topic_or_partition = 3,
  leader_not_available = 5,
  not_leader_or_follower = 6,
  coordinator_load_in_progress = 14,
  coordinator_not_available = 15,
  not_coordinator = 16,
  unknown_member_id = 25,
  topic_already_exists = 36,
  out_of_order_sequence_number = 45,
  invalid_producer_epoch = 47,
  concurrent_transactions = 51,
  group_id_not_found = 69,
  fenced_member_epoch = 110,
  stale_member_epoch = 113,
};

// None if our protocol has no word for it.
std::optional<Status> status_of(Error error);
// A coordinator is not ready: who asks again is answered.
bool is_passing(Error error);

// Whether Kafka's fields are wide enough for what a node has put into ours.
bool fits(const QueueProtocol::Message& message);

template <typename Answer>
struct Call {
  std::string request;  // a whole frame
  // Takes the content of the answer's frame; throws ExternalError if that is too short.
  Answer (*read)(std::string_view answer) = nullptr;
};

struct Outcome {
  Error error{};
};
struct Position {
  Error error{};
  Offset offset = 0;
};

// --- The topic ---

Call<Outcome> create_topic(std::string_view topic, std::uint32_t partitions);
Call<Outcome> create_partitions(std::string_view topic, std::uint32_t in_all);
Call<Outcome> delete_records(std::string_view topic, Partition partition, Offset before);

struct Leaders {
  Error error{};
  std::map<Partition, bool> has_leader{};
};
Call<Leaders> metadata(std::string_view topic);

// The first question for one makes Kafka create the topic in which that keeps its state.
enum class Coordinated : std::uint8_t { group, producer };
Call<Outcome> find_coordinator(std::string_view name, Coordinated kind);

// --- Records ---

struct Identity {
  Error error{};
  ProducerId producer = 0;
  ProducerEpoch epoch = 0;
};
Call<Identity> init_producer_id(std::string_view transactional_id);

Call<Position> produce(std::string_view topic, const Produce& message, Duration since_1970);

struct Fetched {
  Error error{};
  Offset high_watermark = 0;
  Offset log_start = 0;
  std::map<Offset, LogRecord> records{};  // whole batches: they may begin before what was asked
};
Call<Fetched> fetch(std::string_view topic, Partition partition, Offset from);

enum class Bound : std::int8_t { earliest = -2, latest = -1 };
Call<Position> list_offsets(std::string_view topic, Partition partition, Bound bound);

// --- The group (KIP-848) ---

struct Membership {
  std::string id;
  std::int32_t epoch = 0;  // 0: it joins
};
struct Assignment {
  std::string topic_id{};
  std::set<Partition> partitions{};
};
struct Standing {
  Error error{};
  std::int32_t epoch = 0;
  std::optional<Assignment> assignment{};  // none: as before
};
Call<Standing> group_heartbeat(std::string_view topic, const Membership& member,
                               const Assignment& held);

Call<Outcome> offset_commit(std::string_view topic, const Membership& member,
                            const OffsetCommit& message);

struct Committed {
  Error error{};
  std::map<Partition, Offset> offsets{};  // of the partitions that have one
};
Call<Committed> offset_fetch(std::string_view topic);

}  // namespace dsys::queue::wire
