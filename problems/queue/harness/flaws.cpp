#include "problems/queue/harness/parts.hpp"

#include "common/core/hash.hpp"
#include "common/properties/flaw.hpp"
#include "problems/queue/environment/outbox.hpp"
#include "problems/queue/environment/transactions.hpp"
#include "problems/queue/environment/work_queue.hpp"
#include "problems/queue/node.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::queue {
namespace {

// --- A first answer ---

constexpr Rules newest_after_produce{
    .begins_at = [](const FetchReply& bounds) { return bounds.high_watermark; }};

// Consumers are started, and nobody has written what they do with a record.
void do_nothing(const Input& /*input*/, Effects& effects) {
  properties::drop_sent<Apply>(effects);
}

void never_commit(const Input& /*input*/, Effects& effects) {
  properties::drop_sent<OffsetCommit>(effects);
}

// Its records have no number by which a broker would know them again. Who asks the leader only can
// have none: Kafka allows the one only with the other.
template <Acks acks>
struct Unnumbered {
  ProducerId id = 0;

  bool on_receive(QueueContext& /*context*/, NodeId /*from*/, QueueProtocol::Message& message) {
    if (const auto* const named = message.as<InitProducerReply>()) id = named->producer;
    message.change<ProduceReply>([this](ProduceReply& reply) { reply.origin.producer = id; });
    return true;
  }
  static void on_effects(Effects& effects) {
    properties::change_sent<Produce>(effects, [](Produce& produce) {
      produce.origin.producer = 0;
      produce.acks = acks;
    });
  }
};

// One "consumer group" a partition in each process: each is told that everything is its own.
struct TakesAll {
  std::size_t partitions = 0;

  bool on_receive(QueueContext& /*context*/, NodeId /*from*/, QueueProtocol::Message& message) {
    if (const auto* const metadata = message.as<Metadata>()) partitions = metadata->leaders.size();
    message.change<HeartbeatReply>([this](HeartbeatReply& reply) {
      std::map<Partition, Ownership> all;
      for (Partition i = 0; i < partitions; ++i) all[i] = {i, 0, {}};
      for (const Ownership& one : reply.partitions) all[one.partition] = one;
      reply.partitions.clear();
      for (const auto& one : all) reply.partitions.push_back(one.second);
    });
    return true;
  }
  static void on_effects(Effects& /*effects*/) {}
};

// --- A consumer ---

// The first one that it has not begun: that is written down before the work.
constexpr Rules commit_first{.resumes_at = [](const Work& work) {
  for (const auto& [offset, item] : work.items) {
    if (item.due == Time{}) return offset;
  }
  return work.position.value_or(0);
}};

constexpr Rules async_autocommit{
    .resumes_at = [](const Work& work) { return work.position.value_or(0); }};

constexpr Rules commit_off_by_one{.resumes_at = [](const Work& work) {
  const Offset next = reference_rules.resumes_at(work);
  return next == 0 ? 0 : next - 1;
}};

constexpr Rules commit_gap{.resumes_at = [](const Work& work) {
  Offset next = reference_rules.resumes_at(work);
  for (const auto& [offset, item] : work.items) {
    if (item.is_finished) next = offset + 1;
  }
  return next;
}};

constexpr Rules parallel_keys{
    .may_begin = [](const std::map<Offset, Item>&, Offset) { return true; }};

constexpr Rules zombie_consumer{.is_still_own = [](const Work&, const Ownership*) { return true; }};

// Each worker numbers its effects itself: for the store those of its successor are new.
void use_own_ids(const Input& input, Effects& effects) {
  const std::uint64_t own = mix(static_cast<std::uint64_t>(input.self));
  properties::change_sent<Apply>(effects, [own](Apply& apply) { apply.id ^= own; });
}

constexpr Rules poison_loop{.is_hopeless = [](std::uint32_t, std::uint32_t) { return false; }};

constexpr Rules unbounded_buffer{
    .room = [](std::size_t, std::size_t) { return std::size_t{1000}; }};

// --- A producer ---

// Each instance has a name of its own, so nobody is anybody's successor.
void use_own_name(const Input& input, Effects& effects) {
  properties::change_sent<InitProducer>(
      effects, [&](InitProducer& init) { init.name += "-" + to_string(input.self); });
}

constexpr Rules grow_partitions{.partition_of = [](std::string_view key, const Topic& topic) {
  const std::size_t now = topic.leaders.empty() ? topic.partitions : topic.leaders.size();
  return static_cast<Partition>(hash_text(key) % now);
}};

// --- A broker ---

constexpr Rules reorder_inflight{
    .arrival = [](const Origin& origin, const std::optional<Origin>& latest) {
      const Arrival arrival = reference_rules.arrival(origin, latest);
      return arrival == Arrival::fenced ? arrival : Arrival::next;
    }};

constexpr Rules no_fence{.arrival = [](const Origin& origin, const std::optional<Origin>& latest) {
  const bool is_old = latest && origin.epoch < latest->epoch;
  return is_old ? Arrival::next : reference_rules.arrival(origin, latest);
}};

constexpr Rules read_above_high_watermark{
    .readable_end = [](const Replica& replica) { return Offset{replica.log.size()}; }};

constexpr Rules unclean_leader{.may_join = [](const Replica&, const Follower&) { return true; }};

constexpr Rules waits_for_all{.is_in_sync = [](Duration, Duration) { return true; }};

constexpr Rules alone_in_sync{.must_have = [](const Replica& replica) {
  return replica.wanted_isr.value_or(replica.state.isr);
}};

// --- Beside the log ---

void never_extend(const Input& /*input*/, Effects& effects) {
  properties::drop_set<ExtendInterval>(effects);
}

// First the row, then the event, and a crash fits between.
struct WritesTwice {
  static bool on_receive(QueueContext& context, NodeId /*from*/, QueueProtocol::Message& message) {
    const auto* const row = message.as<Inserted>();
    if (row == nullptr) return true;
    context.note("publishes the event of row {}", row->number);
    context.send(node_id('p', 1), Publish{row->number, row->key});
    return true;
  }
  static void on_effects(Effects& effects) {
    properties::change_sent<Insert>(effects, [](Insert& insert) { insert.has_event = false; });
  }
};

// The result counts as soon as it is written, and the offset a moment later.
void write_at_once(const Input& /*input*/, Effects& effects) {
  properties::change_sent<WriteResult>(effects,
                                       [](WriteResult& result) { result.in_transaction = false; });
}

void read_uncommitted(const Input& /*input*/, Effects& effects) {
  properties::change_sent<ReadResults>(effects,
                                       [](ReadResults& wanted) { wanted.committed_only = false; });
}

// --- Other ways to deliver ---

// Work waits until its offset is committed.
struct CommitsFirst {
  NodeId coordinator{};
  std::map<std::pair<Partition, Offset>, std::pair<NodeId, Apply>> held{};
  std::map<Partition, Offset> committed{};

  bool on_receive(QueueContext& context, NodeId from, QueueProtocol::Message& message) {
    if (message.is<HeartbeatReply>()) coordinator = from;
    const auto* const reply = message.as<OffsetCommitReply>();
    if (reply == nullptr || reply->status != Status::ok) return true;
    Offset& end = committed[reply->partition];
    end = std::max(end, reply->offset);
    std::erase_if(held, [&](const auto& one) {
      const bool is_free = one.first.first == reply->partition && one.first.second < end;
      if (is_free) context.send(one.second.first, one.second.second);
      return is_free;
    });
    return true;
  }
  void on_effects(Effects& effects) {
    for (Effect& effect : effects) {
      const auto* const work = properties::sent_message<Apply>(effect);
      if (work == nullptr || work->offset < committed[work->partition]) continue;
      auto& send = std::get<Send>(effect);
      held[{work->partition, work->offset}] = {send.to, *work};
      const QueueProtocol::Message commit =
          OffsetCommit{work->partition, work->generation, work->offset + 1};
      send = {coordinator, commit.shared()};
    }
  }
};

// One record of a partition at a time; with that the store needs no ids.
constexpr Rules in_order{.may_begin = [](const std::map<Offset, Item>& items, Offset offset) {
  return items.begin()->first == offset;
}};

void leave_id_out(const Input& /*input*/, Effects& effects) {
  properties::change_sent<Apply>(effects, [](Apply& apply) { apply.id = no_id; });
}

// In the order in which an answer grows: read and work, share, publish, copy.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "queue.newest-after-produce",
     .story = "A group that has never committed an offset begins at the end of the log: what was "
              "published before is never read.",
     .exposures = {{"QU-S4", "share", 1}, {"QU-S7", "share", 1}},
     .rules = &newest_after_produce},
    {.id = "queue.no-handler",
     .story =
         "Consumers are started and fetch records, and nobody has written what they do with one.",
     .exposures = {{"QU-S4", "share", 1}, {"QU-L1", "share", 1}},
     .mutator = &do_nothing},
    {.id = "queue.no-commit",
     .story = "No offset is ever committed: a restart does everything once more.",
     .exposures = {{"QU-S7", "share", 1}},
     .mutator = &never_commit},
    {.id = "queue.commit-first",
     .story = "The offset is committed as soon as the work on a record has begun: a crash before "
              "its end skips the record.",
     .exposures = {{"QU-S7", "overload", 1}},
     .rules = &commit_first},
    {.id = "queue.async-autocommit",
     .story = "Records are handed to other threads, and the client commits by itself what it has "
              "fetched: a crash skips those that still wait.",
     .exposures = {{"QU-S7", "overload", 1}, {"QU-S4", "consumer-crash", 1}},
     .rules = &async_autocommit},
    {.id = "queue.commit-off-by-one",
     .story =
         "It commits the offset of the last record that is done, and not of the next one: each "
         "restart repeats one.",
     .exposures = {{"QU-S7", "share", 1}},
     .rules = &commit_off_by_one},
    {.id = "queue.commit-gap",
     .story = "Records of a partition are processed in parallel, and the highest that is done is "
              "committed: one before it may still be open.",
     .exposures = {{"QU-S7", "poison", 1}},
     .rules = &commit_gap},
    {.id = "queue.parallel-keys",
     .story = "Whichever thread is free takes the next record: two of one key are processed at the "
              "same time.",
     .exposures = {{"QU-S10", "poison", 1}},
     .rules = &parallel_keys},
    {.id = "queue.poison-loop",
     .story = "A record that can never be processed is tried for ever.",
     .exposures = {{"QU-L2", "poison", 1}, {"QU-S4", "poison", 1}},
     .rules = &poison_loop},
    {.id = "queue.unbounded-buffer",
     .story = "It fetches whatever there is, whether it can work on it or not.",
     .exposures = {{"QU-L3", "overload", 1}},
     .rules = &unbounded_buffer},
    {.id = "queue.all-partitions",
     .story = "Each process opens every partition: with three of them each record is processed "
              "three times.",
     .exposures = {{"QU-S6", "share", 1}},
     .interceptor = with_interceptor<QueueProtocol, TakesAll>},
    {.id = "queue.zombie-consumer",
     .story = "A consumer that slept goes on with what it had, though it is told that others have "
              "it now.",
     .exposures = {{"QU-S6", "zombie", 1}},
     .exploration = "next-owner",
     .rules = &zombie_consumer},
    {.id = "queue.not-idempotent",
     .story = "The effect has no id that a successor would use, too: what was done and not "
              "committed is done again.",
     .exposures = {{"QU-S5", "consumer-crash", 1}},
     .mutator = &use_own_ids},
    {.id = "queue.retry-duplicate",
     .story = "An answer is lost, the record is sent again, and nobody knows that it is the same.",
     .exposures = {{"QU-S2", "lost-answers", 1}, {"QU-S3", "lost-answers", 1}},
     .exploration = "lost-answer",
     .interceptor = with_interceptor<QueueProtocol, Unnumbered<Acks::all>>},
    {.id = "queue.acks-one",
     .story = "It is enough that the leader has the record: the next leader never had it.",
     .exposures = {{"QU-S1", "acknowledged", 1}, {"QU-S14", "acknowledged", 1}},
     .interceptor = with_interceptor<QueueProtocol, Unnumbered<Acks::leader>>},
    {.id = "queue.zombie-producer",
     .story = "A new instance begins under a name of its own: the old one goes on beside it.",
     .exposures = {{"QU-S11", "successor", 1}},
     .mutator = &use_own_name},
    {.id = "queue.grow-partitions",
     .story = "Partitions are added, and the hash of a key leads to another one from then on.",
     .exposures = {{"QU-S3", "grow", 1}},
     .rules = &grow_partitions},
    {.id = "queue.reorder-inflight",
     .story = "A record is lost, the next ones are stored, and then the first comes again.",
     .exposures = {{"QU-S3", "copies", 1}, {"QU-S2", "copies", 1}},
     .exploration = "two-in-flight",
     .rules = &reorder_inflight},
    {.id = "queue.no-fence",
     .story = "A broker takes records of an instance that was replaced.",
     .exposures = {{"QU-S11", "old-producer", 1}},
     .rules = &no_fence},
    {.id = "queue.read-above-hw",
     .story = "Consumers read whatever the leader has: another leader has another record there.",
     .exposures = {{"QU-S8", "cut-off", 1}},
     .exploration = "next-leader",
     .rules = &read_above_high_watermark},
    {.id = "queue.alone-in-sync",
     .story = "A leader that is cut off decides by itself that it is the only one in sync, and "
              "promises to keep what nobody else has.",
     .exposures = {{"QU-S1", "cut-off", 1}, {"QU-S8", "cut-off", 1}},
     .rules = &alone_in_sync},
    {.id = "queue.waits-for-all",
     .story = "A follower that does not come along counts for ever: one slow broker stops all "
              "writes.",
     .exposures = {{"QU-L5", "laggard", 1}},
     .rules = &waits_for_all},
    {.id = "queue.unclean-leader",
     .story = "A broker that is behind counts as in sync, and leads next: acknowledged records are "
              "gone.",
     .exposures = {{"QU-S1", "last-copy", 1}, {"QU-S12", "last-copy", 1}},
     .rules = &unclean_leader},
    {.id = "queue.visibility-too-short",
     .story = "A message is hidden for 30 s, the work takes 45, and nobody asks for more time: "
              "another worker gets it, too.",
     .exposures = {{"QU-S15", "visibility", 1}},
     .part = "a worker",
     .mutator = &never_extend,
     .letter = 'w'},
    {.id = "queue.dual-write",
     .story = "It writes a row, and then publishes it: whoever dies between the two leaves a row "
              "of which nobody hears.",
     .exposures = {{"QU-S9", "outbox", 1}},
     .part = "a service",
     .interceptor = with_interceptor<QueueProtocol, WritesTwice>,
     .letter = 'a'},
    {.id = "queue.no-transaction",
     .story = "It writes the result into the next topic, and then commits the offset: whoever dies "
              "between the two writes the result again.",
     .exposures = {{"QU-S16", "transaction", 1}},
     .part = "a processor",
     .mutator = &write_at_once,
     .letter = 'x'},
    {.id = "queue.read-uncommitted",
     .story = "The results are written in transactions, and their reader has the default setting: "
              "it also takes what was aborted.",
     .exposures = {{"QU-S16", "transaction", 1}},
     .part = "a reader",
     .mutator = &read_uncommitted,
     .letter = 'r'}};

// Those that are given decide as the reference does.
NodeFactory node_of(NodeId self, const QueueConfig& config, const Rules& wanted) {
  switch (node_letter(self)) {  // who stands beside the log
    case 'w':
      return factory_of<QueueProtocol>(Worker{});
    case 'a':
      return factory_of<QueueProtocol>(Service{});
    case 'x':
      return factory_of<QueueProtocol>(Processor{});
    case 'r':
      return factory_of<QueueProtocol>(ResultReader{});
    default:
      break;
  }
  const Rules& rules = is_under_test(self) ? wanted : reference_rules;
  switch (config.role) {
    case Role::consumer:
      return factory_of<QueueProtocol>(Consumer{.config = config, .rules = &rules});
    case Role::producer:
      return factory_of<QueueProtocol>(Producer{.config = config, .rules = &rules});
    case Role::broker:
      break;
  }
  return factory_of<QueueProtocol>(Broker{.config = config, .rules = &rules});
}

}  // namespace

Implementation reference() {
  return properties::implementation_of(node_of, reference_rules);
}

std::vector<problem::Alternative> alternatives() {
  const std::vector<std::string_view> order{"QU-S2", "QU-S3", "QU-S8", "QU-S11",
                                            "QU-L3", "QU-L4", "QU-W1", "QU-W2"};
  std::vector<std::string_view> at_least{"QU-S4", "QU-S6", "QU-S7", "QU-S10", "QU-L1"};
  at_least.insert(at_least.end(), order.begin(), order.end());
  std::vector<std::string_view> once{"QU-S5"};
  once.insert(once.end(), at_least.begin(), at_least.end());
  const Implementation original = reference();
  return {{.name = "at-most-once",
           .title = "the offset is committed, and then the work begins",
           .scenario = "consumer-crash",
           .promises = order,
           .nodes = properties::with_wrappers(original, 'n', nullptr,
                                              with_interceptor<QueueProtocol, CommitsFirst>)},
          {.name = "at-least-once",
           .title = "the work is done, and then the offset is committed",
           .scenario = "consumer-crash",
           .promises = at_least,
           .nodes = properties::with_wrappers(original, 'n', &use_own_ids, nullptr)},
          {.name = "once-by-id",
           .title = "the same, and the store knows the id of each effect",
           .scenario = "consumer-crash",
           .promises = once,
           .nodes = original},
          {.name = "once-by-offset",
           .title = "the store writes down effect and offset in one step",
           .scenario = "consumer-crash",
           .promises = once,
           .nodes = properties::with_wrappers(properties::implementation_of(node_of, in_order), 'n',
                                              &leave_id_out, nullptr)}};
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, node_of, reference_rules);
}

}  // namespace dsys::queue
