// QU-S17, QU-L6 and QU-L7: what brokers say to those who write and read.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// A record of a producer, at a broker.
using Asked = std::tuple<NodeId, Partition, ProducerId, ProducerEpoch, Sequence>;

Asked asked_of(NodeId broker, Partition partition, const Origin& origin) {
  return {broker, partition, origin.producer, origin.epoch, origin.sequence};
}

// --- QU-S17 ---

// Whether a refusal has a reason, as far as the broker's own answers tell.
class Refusals {
 public:
  void note_question(NodeId broker, const Produce& produce) {
    const Origin& origin = produce.origin;
    epochs_[origin.producer] = std::max(epochs_[origin.producer], origin.epoch);
    const Asked asked = asked_of(broker, produce.partition, origin);
    const bool has_its_turn =
        origin.sequence == 0 || stored_.contains(asked) ||
        stored_.contains(asked_of(broker, produce.partition,
                                  {origin.producer, origin.epoch, origin.sequence - 1}));
    if (!has_its_turn) ++early_[asked];
  }
  void note_stored(const Asked& asked) { stored_.insert(asked); }

  Reason judge(const Event& event, const ProduceReply& reply) {
    const Origin& origin = reply.origin;
    if (reply.status == Status::fenced && origin.epoch >= epochs_[origin.producer]) {
      return fmt::format("{} tells {} that it is fenced, and producer {} has no epoch above {}",
                         event.node, event.peer, origin.producer, origin.epoch);
    }
    if (reply.status != Status::out_of_order) return std::nullopt;
    const Asked asked = asked_of(event.node, reply.partition, origin);
    if (--early_[asked] >= 0) return std::nullopt;
    return fmt::format("{} tells {} that sequence {} of partition {} is out of order, and {}",
                       event.node, event.peer, origin.sequence, reply.partition,
                       stored_.contains(asked) ? "has stored it" : "none is missing before it");
  }

 private:
  Map<ProducerId, ProducerEpoch> epochs_;  // the highest that has come to any broker
  Set<Asked> stored_;                      // on all in sync
  Map<Asked, int> early_;                  // times that it may have been, and was not told
};

struct BrokersTellTheTruth {
  const ToldStates& states;
  const Disaster& disaster;
  const Logs& logs;
  const Copies& copies;
  // What it was asked to store. With `acks` all the record is named: what is stored stays.
  Map<Asked, std::optional<Number>> questions{};
  Map<Place, Number> said{};  // that a record is there
  Refusals refusals{};

  Reason observe(const Event& event) {
    if (const auto* const produce = delivered<Produce>(event)) {
      auto& number = questions[asked_of(event.node, produce->partition, produce->origin)];
      if (produce->acks == Acks::all) number = produce->record.number;
      refusals.note_question(event.node, *produce);
    }
    if (const auto* const stored = sent<ProduceReply>(event)) return judge_answer(event, *stored);
    const auto* const read = sent<FetchReply>(event);
    if (read != nullptr && !read->records.empty() && read->offset < read->log_start) {
      return fmt::format("{} sends record {} of partition {}, and says that its log begins at {}",
                         event.node, read->offset, read->partition, read->log_start);
    }
    if (read == nullptr || read->status != Status::ok) return std::nullopt;
    Reason reason = judge_leader(event.node, read->partition);
    if (!reason && is_under_test(event.node)) reason = judge_watermark(event, *read);
    logs.each_read(event, [&](const Place& place, const LogRecord& record, const Reading*) {
      const auto told = said.find(place);
      const bool fits = told == said.end() || told->second == record.number;
      if (fits || reason || disaster.has_happened) return;
      reason = fmt::format("offset {} of partition {} was told to be that of record {}; it is {}",
                           place.second, place.first, told->second, record.number);
    });
    return reason;
  }
  Reason judge_watermark(const Event& event, const FetchReply& read) const {
    const Offset end = read.offset + read.records.size();
    if (!read.records.empty() && end > read.high_watermark) {
      return fmt::format(
          "{} sends record {} of partition {}, and says that its high watermark is {}", event.node,
          end - 1, read.partition, read.high_watermark);
    }
    const Offset common = value_at(copies.all, read.partition).common;
    if (read.high_watermark <= common || end > common) return std::nullopt;  // that is QU-S8
    return fmt::format(
        "{} says that the high watermark of partition {} is {}, and not all in sync have record {}",
        event.node, read.partition, read.high_watermark, common);
  }
  Reason judge_answer(const Event& event, const ProduceReply& stored) {
    const auto asked = questions.find(asked_of(event.node, stored.partition, stored.origin));
    if (asked == questions.end()) {
      return fmt::format("{} tells {} of a record of partition {} that it has not got", event.node,
                         event.peer, stored.partition);
    }
    if (stored.status != Status::ok) {
      const bool is_known = is_under_test(event.node) && !disaster.has_happened;
      return is_known ? refusals.judge(event, stored) : std::nullopt;
    }
    if (!asked->second) return judge_leader(event.node, stored.partition);
    refusals.note_stored(asked->first);
    const Number number = *asked->second;
    const auto [told, is_new] = said.try_emplace({stored.partition, stored.offset}, number);
    const bool fits = is_new || told->second == number || disaster.has_happened;
    if (fits) return judge_leader(event.node, stored.partition);
    return fmt::format(
        "{} says that record {} is at offset {} of partition {}, which was told to be that of {}",
        event.node, number, stored.offset, stored.partition, told->second);
  }
  Reason judge_leader(NodeId broker, Partition partition) const {
    const PartitionState* const state = states.find(broker, partition);
    if (state == nullptr && is_under_test(broker)) {
      return fmt::format("{} serves partition {}, and in this life it was not told that it leads",
                         broker, partition);
    }
    if (state == nullptr || state->leader == broker) return std::nullopt;
    return fmt::format("{} serves partition {}, and knows that {} leads it", broker, partition,
                       state->leader);
  }
};

// --- QU-L6 ---

struct ReadersAreAnswered {
  using Question = std::tuple<NodeId, NodeId, Partition>;
  const properties::Stability& stability;
  Map<Question, Time> open{};

  Reason observe(const Event& event) {
    Reason reason = event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
    if (properties::is_crash(event)) {
      erase_if(open, [&](const auto& one) { return std::get<0>(one.first) == event.node; });
    }
    if (const auto* const fetch = delivered<Fetch>(event)) {
      open.try_emplace({event.node, event.peer, fetch->partition}, event.time);
    } else if (const auto* const read = sent<FetchReply>(event)) {
      open.erase({event.node, event.peer, read->partition});
    }
    return reason;
  }
  Duration waits_for() const { return open.empty() ? Duration{} : done_within; }

  Reason judge(Time now) const {
    if (!all_are_well(stability)) return std::nullopt;
    for (const auto& [question, asked] : open) {
      if (now - std::max(asked, stability.since()) <= done_within) continue;
      const auto& [broker, from, partition] = question;
      return fmt::format("{} has not answered {}, which reads partition {}", broker, from,
                         partition);
    }
    return std::nullopt;
  }
};

// --- QU-L7 ---

// What each leader knows for sure, since it has led without a break and with enough in sync.
struct Reigns {
  struct Reign {
    LeaderEpoch epoch = 0;
    Set<Asked> come{};                  // from producers
    Map<Asked, Offset> places{};        // as it has told followers
    Map<Offset, LeaderEpoch> epochs{};  // of the entry before this offset
    Map<NodeId, Offset> ends{};         // in this epoch, of all who are in sync or may be about to
  };
  const Roles& roles;
  const ToldStates& states;
  Map<std::pair<NodeId, Partition>, Reign> all{};

  void observe(const Event& event) {
    if (properties::is_crash(event)) {
      erase_if(all, [&](const auto& one) { return one.first.first == event.node; });
    } else if (const auto* const told = delivered<PartitionStates>(event)) {
      for (const PartitionState& one : told->partitions) adopt(event.node, one.partition);
    } else if (const auto* const produce = delivered<Produce>(event)) {
      note(event, *produce);
    } else if (const auto* const copied = sent<ReplicaFetchReply>(event)) {
      note(event, *copied);
    } else if (const auto* const fetch = delivered<ReplicaFetch>(event)) {
      note(event, *fetch);
    } else if (const auto* const wish = sent<AlterIsr>(event)) {
      note(event, *wish);
    }
  }
  bool all_have(const Asked& asked) const {
    const NodeId leader = std::get<0>(asked);
    const Reign& reign = value_at(all, {leader, std::get<1>(asked)});
    const auto place = reign.places.find(asked);
    return place != reign.places.end() && reign.come.contains(asked) &&
           std::all_of(reign.ends.begin(), reign.ends.end(), [&](const auto& one) {
             return one.first == leader || one.second > place->second;
           });
  }

 private:
  void adopt(NodeId broker, Partition partition) {
    const QueueConfig* const config = roles.with(broker, Role::broker);
    const PartitionState* const state = states.find(broker, partition);
    if (config == nullptr || state == nullptr) return;
    if (state->leader != broker || state->isr.size() < config->min_isr) {
      all.erase({broker, partition});
      return;
    }
    Reign& reign = all[{broker, partition}];
    if (state->epoch == reign.epoch) return;
    if (state->epoch != reign.epoch + 1) reign = {};  // another one may have led between
    reign.epoch = state->epoch;
    reign.ends.clear();
    for (const NodeId member : state->isr) reign.ends[member] = 0;
  }
  template <typename Message>
  void note(const Event& event, const Message& message) {
    const auto reign = all.find({event.node, message.partition});
    if (reign != all.end()) note(reign->second, event, message);
  }
  static void note(Reign& reign, const Event& event, const Produce& produce) {
    reign.come.insert(asked_of(event.node, produce.partition, produce.origin));
  }
  static void note(Reign& reign, const Event& event, const ReplicaFetchReply& copied) {
    Offset offset = copied.offset;
    for (const Entry& one : copied.entries) {
      reign.places[asked_of(event.node, copied.partition, one.origin)] = offset++;
      reign.epochs[offset] = one.epoch;
    }
  }
  static void note(Reign& reign, const Event& event, const ReplicaFetch& fetch) {
    Offset& end = reign.ends[event.peer];
    const auto last = reign.epochs.find(fetch.offset);
    const bool agrees = last != reign.epochs.end() && last->second == fetch.last_epoch;
    if (agrees && fetch.epoch == reign.epoch) end = std::max(end, fetch.offset);
  }
  static void note(Reign& reign, const Event& /*event*/, const AlterIsr& wish) {
    for (const NodeId member : wish.isr) reign.ends.try_emplace(member, 0);
  }
};

struct WritersAreToldAtOnce {
  static constexpr Duration at_once = 30ms;  // whoever hears it so soon need not ask again
  static constexpr std::string_view is_copied = "all copies have it";
  struct Owed {
    NodeId producer{};
    std::string_view why{};  // it can be told
    std::optional<Time> since{};
  };
  const Roles& roles;
  const properties::Stability& stability;
  const ToldStates& states;
  const Reigns& reigns;
  Set<Asked> come{};  // to this broker, from a producer or from another broker
  Map<Asked, Owed> waiting{};

  Reason observe(const Event& event) {
    Reason reason = event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
    if (properties::is_crash(event)) {
      erase_if(waiting, [&](const auto& one) { return std::get<0>(one.first) == event.node; });
    } else if (const auto* const produce = delivered<Produce>(event)) {
      const Asked asked = asked_of(event.node, produce->partition, produce->origin);
      Owed& one = waiting.try_emplace(asked, Owed{event.peer}).first->second;
      const std::string_view refusal = why_refused(event.node, *produce);
      if (!one.since && !refusal.empty()) one = {event.peer, refusal, event.time};
      come.insert(asked);
    } else if (const auto* const told = sent<ProduceReply>(event)) {
      waiting.erase(asked_of(event.node, told->partition, told->origin));
    } else if (const auto* const copied = delivered<ReplicaFetchReply>(event)) {
      for (const Entry& entry : copied->entries) {
        come.insert(asked_of(event.node, copied->partition, entry.origin));
      }
    } else if (delivered<ReplicaFetch>(event) || delivered<PartitionStates>(event)) {
      note_copies(event.time);
    }
    return reason;
  }
  void note_copies(Time now) {
    for (auto& [asked, one] : waiting) {
      const bool all_have = reigns.all_have(asked);
      if (all_have && !one.since) one = {one.producer, is_copied, now};
      if (!all_have && one.why == is_copied) one = {one.producer};
    }
  }
  // Empty if it must perhaps be stored.
  std::string_view why_refused(NodeId broker, const Produce& produce) const {
    const QueueConfig* const config = roles.with(broker, Role::broker);
    const PartitionState* const state = states.find(broker, produce.partition);
    if (config == nullptr || state == nullptr) return {};
    if (state->leader != broker) return "another broker leads";
    const bool too_few = produce.acks == Acks::all && state->isr.size() < config->min_isr;
    if (too_few) return "too few are in sync";
    Origin before = produce.origin;
    if (before.sequence-- == 0) return {};
    const bool is_early = !come.contains(asked_of(broker, produce.partition, before));
    return is_early ? "the one before it has not come" : "";
  }
  Duration waits_for() const {
    const bool is_owed = std::any_of(waiting.begin(), waiting.end(),
                                     [](const auto& one) { return one.second.since.has_value(); });
    return is_owed ? 3 * at_once : Duration{};
  }
  // After a disturbance it may take another round of questions until the leader is sure.
  Reason judge(Time now) const {
    for (const auto& [asked, one] : waiting) {
      const bool is_sure = one.why != is_copied || stability.since() == Time{};
      const bool is_late = one.since && *one.since >= stability.since() &&
                           now - *one.since > (is_sure ? at_once : 3 * at_once);
      if (!is_late) continue;
      return fmt::format(
          "{} has not told {} since {} what becomes of the record with sequence {}: "
          "{}",
          std::get<0>(asked), one.producer, to_string(*one.since), std::get<4>(asked), one.why);
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> broker_properties() {
  return {properties::always<BrokersTellTheTruth>(
              {"QU-S17", "Leaders serve",
               "Only who was told that it leads serves; a record is where its producer was told "
               "that it is; and a refusal has its reason.",
               "exercise"}),
          properties::eventually<ReadersAreAnswered>(
              {"QU-L6", "A word for readers",
               "Who reads from a broker is answered, also if it does not lead.", "exercise"}),
          properties::eventually<WritersAreToldAtOnce>(
              {"QU-L7", "A word for writers",
               "A producer is told at once when all copies have its record, or why it is refused; "
               "not only when it asks again.",
               "exercise"})};
}

}  // namespace dsys::queue
