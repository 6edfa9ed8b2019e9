#include "problems/queue/engine/wire.hpp"

#include "problems/queue/engine/fields.hpp"

#include <algorithm>
#include <charconv>

namespace dsys::queue::wire {
namespace {

struct Api {
  int key = 0;
  int version = 0;
  bool is_compact = false;
};
constexpr Api produce_api{0, 8};
constexpr Api fetch_api{1, 11};
constexpr Api list_offsets_api{2, 2};
constexpr Api metadata_api{3, 4};
constexpr Api offset_commit_api{8, 9, true};
constexpr Api offset_fetch_api{9, 5};
constexpr Api find_coordinator_api{10, 1};
constexpr Api create_topics_api{19, 4};
constexpr Api delete_records_api{21, 1};
constexpr Api init_producer_id_api{22, 1};
constexpr Api create_partitions_api{37, 1};
constexpr Api group_heartbeat_api{68, 1, true};

constexpr int absent = -1;
constexpr auto patience = 30s / 1ms;  // wherever a request has a time-out
constexpr int fetched_bytes_max = 1 << 16;
constexpr int batch_format = 2;
constexpr std::size_t topic_id_size = 16;

// One request is under way on a connection, so all have the correlation id 0.
std::string request_of(Api api, const Out& body) {
  Out head;
  head.int16(api.key).int16(api.version).int32(0).text("dsys");
  if (api.is_compact) head.no_tags();
  return net::framed(head.bytes + body.bytes);
}

// What follows the correlation id and the time of throttling, which Produce has at its end.
In body_of(Api api, std::string_view answer) {
  In in{answer};
  in.int32();
  if (api.is_compact) in.skip_tags();
  if (api.key != produce_api.key) in.int32();
  return in;
}

// A list of one topic with a list of one partition, up to the number of that.
Out& enter_partition(Out& out, std::string_view topic, Partition partition) {
  return out.int32(1).text(topic).int32(1).int32(partition);
}
In within_partition(In in) {
  in.count();
  in.text();
  in.count();
  in.int32();
  return in;
}

Error take_error(In& in) {
  return Error{in.int16()};
}

// Beside an error it is -1.
Offset take_offset(In& in) {
  return static_cast<Offset>(std::max<std::int64_t>(in.int64(), 0));
}

// --- Batches of records ---

std::uint32_t crc32c(std::string_view bytes) {
  constexpr std::uint32_t polynomial = 0x82F63B78;
  std::uint32_t sum = ~0U;
  for (const char byte : bytes) {
    sum ^= static_cast<unsigned char>(byte);
    for (int bit = 0; bit < 8; ++bit) sum = (sum >> 1U) ^ ((sum & 1U) * polynomial);
  }
  return ~sum;
}

std::string batch_of(const Produce& message, Duration since_1970) {
  Out record;
  record.int8(0).varint(0).varint(0);  // no attributes; time and offset are those of the batch
  record.record_text(message.record.key).record_text(std::to_string(message.record.number));
  record.varint(0);  // headers
  Out checked;
  checked.int16(0).int32(0);  // no attributes; the last offset is the first
  checked.int64(since_1970 / 1ms).int64(since_1970 / 1ms);
  checked.int64(message.origin.producer - 1).int16(message.origin.epoch);
  checked.int32(message.origin.sequence).int32(1).record_text(record.bytes);
  Out batch;  // the broker fills in its epoch, and the offset in front
  batch.int32(absent).int8(batch_format).int32(crc32c(checked.bytes)).raw(checked.bytes);
  return Out{}.int64(0).block(batch.bytes).bytes;
}

void read_batch(In batch, Offset first, std::map<Offset, LogRecord>& records) {
  constexpr std::size_t before_count = 45;  // from the leader's epoch to the sequence
  batch.raw(before_count);
  for (auto left = batch.count(); left > 0; --left) {
    In in{batch.record_text()};
    in.int8();    // attributes
    in.varint();  // time
    LogRecord& record = records[first + in.varint() / 2];
    record.key = in.record_text();
    const std::string_view digits = in.record_text();
    std::from_chars(digits.begin(), digits.end(), record.number);
  }
}

// Kafka sends a piece of its file, which may end within a batch.
std::map<Offset, LogRecord> records_in(In in) {
  std::map<Offset, LogRecord> records;
  while (in.rest.size() >= sizeof(std::int64_t) + sizeof(std::int32_t)) {
    const Offset first = take_offset(in);
    const std::size_t size = in.count();
    if (size > in.rest.size()) break;
    read_batch({in.raw(size)}, first, records);
  }
  return records;
}

// --- The longer answers ---

// That of CreatePartitions has the same form.
Outcome read_creation(std::string_view answer) {
  In in = body_of(create_topics_api, answer);
  in.count();
  in.text();  // the topic
  return {take_error(in)};
}

Leaders read_leaders(std::string_view answer) {
  In in = body_of(metadata_api, answer);
  for (auto brokers = in.count(); brokers > 0; --brokers) {  // id, host, port, rack
    in.int32();
    in.text();
    in.int32();
    in.text();
  }
  in.text();   // the cluster
  in.int32();  // its controller
  in.count();
  Leaders leaders{take_error(in)};
  in.text();  // the topic
  in.int8();  // whether it is one of Kafka's own
  for (auto left = in.count(); left > 0; --left) {
    take_error(in);
    const auto partition = static_cast<Partition>(in.int32());
    leaders.has_leader[partition] = in.int32() != absent;
    in.raw(in.count() * sizeof(std::int32_t));  // replicas
    in.raw(in.count() * sizeof(std::int32_t));  // those in sync
  }
  return leaders;
}

Fetched read_fetched(std::string_view answer) {
  In in = body_of(fetch_api, answer);
  if (const Error error = take_error(in); error != Error::none) return {error};
  in.int32();  // the session
  in = within_partition(in);
  Fetched fetched{.error = take_error(in), .high_watermark = take_offset(in)};
  in.int64();  // the last stable offset
  fetched.log_start = take_offset(in);
  in.raw(in.count() * 2 * sizeof(std::int64_t));  // aborted transactions
  in.int32();                                     // a nearer replica
  fetched.records = records_in({in.block()});
  return fetched;
}

Standing read_standing(std::string_view answer) {
  In in = body_of(group_heartbeat_api, answer);
  Standing standing{take_error(in)};
  in.compact_text();  // the error in words
  in.compact_text();  // the member
  standing.epoch = in.int32();
  in.int32();  // the interval that it proposes
  if (in.int8() < 0) return standing;
  Assignment& assignment = standing.assignment.emplace();
  if (in.compact_count() == 0) return standing;
  assignment.topic_id = in.raw(topic_id_size);
  for (auto left = in.compact_count(); left > 0; --left) {
    assignment.partitions.insert(static_cast<Partition>(in.int32()));
  }
  return standing;
}

Committed read_committed(std::string_view answer) {
  In in = body_of(offset_fetch_api, answer);
  Committed committed;
  for (auto topics = in.count(); topics > 0; --topics) {
    in.text();
    for (auto left = in.count(); left > 0; --left) {
      const auto partition = static_cast<Partition>(in.int32());
      committed.offsets[partition] = take_offset(in);
      in.int32();  // the leader's epoch
      in.text();   // a remark
      if (const Error error = take_error(in); error != Error::none) return {error};
    }
  }
  committed.error = take_error(in);
  return committed;
}

}  // namespace

std::optional<Status> status_of(Error error) {
  switch (error) {
    case Error::none:
      return Status::ok;
    case Error::offset_out_of_range:
      return Status::out_of_range;
    case Error::unknown_topic_or_partition:
    case Error::leader_not_available:
    case Error::not_leader_or_follower:
      return Status::not_leader;
    case Error::out_of_order_sequence_number:
      return Status::out_of_order;
    case Error::invalid_producer_epoch:
    case Error::unknown_member_id:
    case Error::group_id_not_found:
    case Error::fenced_member_epoch:
    case Error::stale_member_epoch:
      return Status::fenced;
    default:
      return std::nullopt;
  }
}

bool is_passing(Error error) {
  return error == Error::coordinator_load_in_progress ||
         error == Error::coordinator_not_available || error == Error::not_coordinator ||
         error == Error::concurrent_transactions;
}

bool fits(const QueueProtocol::Message& message) {
  if (const auto* const one = message.as<InitProducer>()) return one->name.size() <= INT16_MAX;
  if (const auto* const one = message.as<OffsetCommit>()) return one->offset <= INT64_MAX;
  const auto* const one = message.as<Produce>();
  return one == nullptr || (one->origin.producer <= INT64_MAX && one->origin.epoch <= INT16_MAX &&
                            one->origin.sequence <= INT32_MAX);
}

// --- The topic ---

Call<Outcome> create_topic(std::string_view topic, std::uint32_t partitions) {
  Out out;
  out.int32(1).text(topic).int32(partitions);
  out.int16(1).int32(0).int32(0);  // one copy, on any broker, without settings
  out.int32(patience).int8(0);     // no dry run
  return {request_of(create_topics_api, out), read_creation};
}

Call<Outcome> create_partitions(std::string_view topic, std::uint32_t in_all) {
  Out out;
  out.int32(1).text(topic).int32(in_all).int32(absent);  // on any broker
  out.int32(patience).int8(0);                           // no dry run
  return {request_of(create_partitions_api, out), read_creation};
}

Call<Outcome> delete_records(std::string_view topic, Partition partition, Offset before) {
  Out out;
  enter_partition(out, topic, partition).int64(before).int32(patience);
  return {request_of(delete_records_api, out), [](std::string_view answer) {
            In in = within_partition(body_of(delete_records_api, answer));
            in.int64();  // where the log begins now
            return Outcome{take_error(in)};
          }};
}

Call<Leaders> metadata(std::string_view topic) {
  Out out;
  out.int32(1).text(topic).int8(0);  // the question does not create it
  return {request_of(metadata_api, out), read_leaders};
}

Call<Outcome> find_coordinator(std::string_view name, Coordinated kind) {
  return {request_of(find_coordinator_api, Out{}.text(name).int8(static_cast<int>(kind))),
          [](std::string_view answer) {
            In in = body_of(find_coordinator_api, answer);
            return Outcome{take_error(in)};
          }};
}

// --- Records ---

Call<Identity> init_producer_id(std::string_view transactional_id) {
  return {request_of(init_producer_id_api, Out{}.text(transactional_id).int32(patience)),
          [](std::string_view answer) {
            In in = body_of(init_producer_id_api, answer);
            return Identity{.error = take_error(in),
                            .producer = static_cast<ProducerId>(in.int64()) + 1,
                            .epoch = static_cast<ProducerEpoch>(in.int16())};
          }};
}

Call<Position> produce(std::string_view topic, const Produce& message, Duration since_1970) {
  constexpr int all_in_sync = -1;
  Out out;
  out.int16(absent);  // in no transaction
  out.int16(message.acks == Acks::all ? all_in_sync : 1).int32(patience);
  enter_partition(out, topic, message.partition).block(batch_of(message, since_1970));
  return {request_of(produce_api, out), [](std::string_view answer) {
            In in = within_partition(body_of(produce_api, answer));
            return Position{.error = take_error(in), .offset = take_offset(in)};
          }};
}

Call<Fetched> fetch(std::string_view topic, Partition partition, Offset from) {
  Out out;
  out.int32(absent).int32(0).int32(0);   // it is no replica, and waits no time for no bytes
  out.int32(fetched_bytes_max).int8(0);  // read_uncommitted
  out.int32(0).int32(absent);            // no session
  enter_partition(out, topic, partition).int32(absent);    // in any epoch of the leader
  out.int64(from).int64(absent).int32(fetched_bytes_max);  // it has no log of its own
  out.int32(0).text("");                                   // no topics to forget, no rack
  return {request_of(fetch_api, out), read_fetched};
}

Call<Position> list_offsets(std::string_view topic, Partition partition, Bound bound) {
  Out out;
  out.int32(absent).int8(0);  // it is no replica; read_uncommitted
  enter_partition(out, topic, partition).int64(static_cast<int>(bound));
  return {request_of(list_offsets_api, out), [](std::string_view answer) {
            In in = within_partition(body_of(list_offsets_api, answer));
            const Error error = take_error(in);
            in.int64();  // the record's time
            return Position{error, take_offset(in)};
          }};
}

// --- The group ---

// It repeats what has not changed. Then Kafka does so, too, and a lost answer does no harm.
Call<Standing> group_heartbeat(std::string_view topic, const Membership& member,
                               const Assignment& held) {
  Out out;
  out.compact_text(topic).compact_text(member.id).int32(member.epoch);
  out.compact_null().compact_null();  // no static membership, no rack
  out.int32(patience).compact_count(1).compact_text(topic);
  out.compact_null().compact_null();  // no pattern of topics, any assignor
  out.compact_count(held.partitions.empty() ? 0 : 1);
  if (!held.partitions.empty()) {
    out.raw(held.topic_id).compact_count(held.partitions.size());
    for (const Partition one : held.partitions) out.int32(one);
    out.no_tags();
  }
  return {request_of(group_heartbeat_api, out.no_tags()), read_standing};
}

Call<Outcome> offset_commit(std::string_view topic, const Membership& member,
                            const OffsetCommit& message) {
  Out out;
  out.compact_text(topic).int32(member.epoch).compact_text(member.id);
  out.compact_null();  // no static membership
  out.compact_count(1).compact_text(topic).compact_count(1).int32(message.partition);
  out.int64(message.offset).int32(absent).compact_null();  // no epoch of the leader, no remark
  out.no_tags().no_tags().no_tags();
  return {request_of(offset_commit_api, out), [](std::string_view answer) {
            In in = body_of(offset_commit_api, answer);
            in.compact_count();
            in.compact_text();  // the topic
            in.compact_count();
            in.int32();  // the partition
            return Outcome{take_error(in)};
          }};
}

Call<Committed> offset_fetch(std::string_view topic) {
  Out out;
  out.text(topic).int32(absent);  // all that the group has
  return {request_of(offset_fetch_api, out), read_committed};
}

}  // namespace dsys::queue::wire
