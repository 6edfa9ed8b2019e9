// QU-S17, QU-L6 and QU-L7: what brokers say to those who write and read.
#include "problems/queue/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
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

struct BrokersTellTheTruth {
  const ToldStates& states;
  const Disaster& disaster;
  const Logs& logs;
  // What it was asked to store. With `acks` all the record is named: what is stored stays.
  std::map<Asked, std::optional<Number>> questions{};
  std::map<Place, Number> said{};  // that a record is there

  Reason observe(const Event& event) {
    if (const auto* const produce = delivered<Produce>(event)) {
      auto& number = questions[asked_of(event.node, produce->partition, produce->origin)];
      if (produce->acks == Acks::all) number = produce->record.number;
    }
    if (const auto* const stored = sent<ProduceReply>(event)) return judge_answer(event, *stored);
    const auto* const read = sent<FetchReply>(event);
    if (read != nullptr && !read->records.empty() && read->offset < read->log_start) {
      return fmt::format("{} sends record {} of partition {}, and says that its log begins at {}",
                         event.node, read->offset, read->partition, read->log_start);
    }
    Reason reason = read != nullptr && read->status == Status::ok
                        ? judge_leader(event.node, read->partition)
                        : Reason{};
    logs.each_read(event, [&](const Place& place, const LogRecord& record, const Reading*) {
      const auto told = said.find(place);
      const bool fits = told == said.end() || told->second == record.number;
      if (fits || reason || disaster.has_happened) return;
      reason = fmt::format("offset {} of partition {} was told to be that of record {}; it is {}",
                           place.second, place.first, told->second, record.number);
    });
    return reason;
  }
  Reason judge_answer(const Event& event, const ProduceReply& stored) {
    const auto asked = questions.find(asked_of(event.node, stored.partition, stored.origin));
    if (asked == questions.end()) {
      return fmt::format("{} tells {} of a record of partition {} that it has not got", event.node,
                         event.peer, stored.partition);
    }
    if (stored.status != Status::ok) return std::nullopt;
    if (!asked->second) return judge_leader(event.node, stored.partition);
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
    if (state == nullptr || state->leader == broker) return std::nullopt;
    return fmt::format("{} serves partition {}, and knows that {} leads it", broker, partition,
                       state->leader);
  }
};

// --- QU-L6 ---

struct ReadersAreAnswered {
  using Question = std::tuple<NodeId, NodeId, Partition>;
  const check::Calm& calm;
  std::map<Question, Time> open{};

  Reason observe(const Event& event) {
    Reason reason = event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
    if (check::is_crash(event)) {
      std::erase_if(open, [&](const auto& one) { return std::get<0>(one.first) == event.node; });
    }
    if (const auto* const fetch = delivered<Fetch>(event)) {
      open.try_emplace({event.node, event.peer, fetch->partition}, event.time);
    } else if (const auto* const read = sent<FetchReply>(event)) {
      open.erase({event.node, event.peer, read->partition});
    }
    return reason;
  }
  Reason judge(Time now) const {
    if (!all_are_well(calm)) return std::nullopt;
    for (const auto& [question, asked] : open) {
      if (now - std::max(asked, calm.since()) <= done_within) continue;
      const auto& [broker, from, partition] = question;
      return fmt::format("{} has not answered {}, which reads partition {}", broker, from,
                         partition);
    }
    return std::nullopt;
  }
};

// --- QU-L7 ---

// Where records lie, and how far each copy is, as leaders know it. Right until something goes wrong
// for the first time: so far nobody leads in another's place, and no log was cut.
struct Replicas {
  std::map<Asked, Offset> places{};
  std::map<std::pair<NodeId, Partition>, std::map<NodeId, Offset>> ends{};  // at leaders

  void observe(const Event& event) {
    if (const auto* const copied = sent<ReplicaFetchReply>(event)) {
      Offset offset = copied->offset;
      for (const Entry& one : copied->entries) {
        places[asked_of(event.node, copied->partition, one.origin)] = offset++;
      }
    } else if (const auto* const fetch = delivered<ReplicaFetch>(event)) {
      ends[{event.node, fetch->partition}][event.peer] = fetch->offset;
    }
  }
  bool all_have(const Asked& asked, std::size_t brokers) const {
    const auto place = places.find(asked);
    const auto copies = ends.find({std::get<0>(asked), std::get<1>(asked)});
    return place != places.end() && copies != ends.end() && copies->second.size() + 1 == brokers &&
           std::all_of(copies->second.begin(), copies->second.end(),
                       [&](const auto& one) { return one.second > place->second; });
  }
};

struct WritersAreToldAtOnce {
  struct Owed {
    NodeId producer{};
    std::string_view why{};  // it can be told
    std::optional<Time> since{};
  };
  const Roles& roles;
  const check::Calm& calm;
  const ToldStates& states;
  const Replicas& replicas;
  std::set<Asked> come{};  // to this broker, from a producer or from another broker
  std::map<Asked, Owed> waiting{};

  Reason observe(const Event& event) {
    Reason reason = event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
    if (check::is_crash(event)) {
      std::erase_if(waiting, [&](const auto& one) { return std::get<0>(one.first) == event.node; });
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
    } else if (delivered<ReplicaFetch>(event) != nullptr && calm.since() == Time{}) {
      for (auto& [asked, one] : waiting) {
        const bool is_committed = !one.since && replicas.all_have(asked, calm.up_with('n'));
        if (is_committed) one = {one.producer, "all copies have it", event.time};
      }
    }
    return reason;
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
  // Whoever hears it within 30 ms need not ask again.
  Reason judge(Time now) const {
    for (const auto& [asked, one] : waiting) {
      const bool is_late = one.since && *one.since >= calm.since() && now - *one.since > 30ms;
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
  return {check::always<BrokersTellTheTruth>(
              {"QU-S17", "Leaders serve",
               "Whoever knows that another broker leads serves nobody; and a record is where its "
               "producer was told that it is.",
               "exercise"}),
          check::eventually<ReadersAreAnswered>(
              {"QU-L6", "A word for readers",
               "Who reads from a broker is answered, also if it does not lead.", "exercise"}),
          check::eventually<WritersAreToldAtOnce>(
              {"QU-L7", "A word for writers",
               "A producer is told at once when all copies have its record, or why it is refused; "
               "not only when it asks again.",
               "exercise"})};
}

}  // namespace dsys::queue
