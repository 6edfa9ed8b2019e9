// QU-S14, QU-L3, QU-L4 and the witnesses QU-W1 to QU-W7, without which a run was not worth judging.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// --- QU-S14 ---

// What brokers have told producers: that a record is stored, and with it all that have come before.
struct Acknowledged {
  using Line = std::tuple<NodeId, Partition, ProducerId, ProducerEpoch>;
  Map<Line, Set<std::pair<Sequence, Number>>> open{};
  Set<Number> stored{};
  Set<std::pair<Line, Sequence>> hasty{};                // were last sent with `acks` leader
  Map<Line, Set<std::pair<Sequence, Number>>> unsafe{};  // only the leader has them

  void observe(const Event& event) {
    if (const auto* const one = sent<Produce>(event)) {
      const Line line = line_of(event.node, one->partition, one->origin);
      open[line].insert({one->origin.sequence, one->record.number});
      hasty.erase({line, one->origin.sequence});
      if (one->acks == Acks::leader) hasty.insert({line, one->origin.sequence});
    }
    const auto* const reply = delivered<ProduceReply>(event);
    if (reply == nullptr || reply->status != Status::ok) return;
    const Line line = line_of(event.node, reply->partition, reply->origin);
    const Sequence last = reply->origin.sequence;
    const bool is_hasty = hasty.contains({line, last});
    auto& records = open[line];
    while (!records.empty() && records.begin()->first <= last) {
      const auto record = *records.begin();
      records.erase(records.begin());
      if (stored.insert(record.second).second && is_hasty) unsafe[line].insert(record);
    }
    if (!is_hasty) erase_if(unsafe[line], [last](const auto& one) { return one.first <= last; });
  }
  bool is_unsafe(Number number) const {
    return std::any_of(unsafe.begin(), unsafe.end(), [number](const auto& line) {
      return std::any_of(line.second.begin(), line.second.end(),
                         [number](const auto& one) { return one.second == number; });
    });
  }
  static Line line_of(NodeId node, Partition partition, const Origin& origin) {
    return {node, partition, origin.producer, origin.epoch};
  }
};

// What each producer has refused, or has to refuse, in its present life.
struct Refused {
  struct Producer {
    Set<std::pair<ProducerId, ProducerEpoch>> used{};
    std::optional<Time> fenced_at{};  // when a broker said so, of one of these
    Map<Number, unsigned> come{};
    Map<Number, Status> never_to_send{};
  };
  Map<NodeId, Producer> all{};

  void observe(const Event& event) {
    if (properties::is_crash(event)) {
      all.erase(event.node);
    } else if (const auto* const produce = sent<Produce>(event)) {
      all[event.node].used.insert({produce->origin.producer, produce->origin.epoch});
    } else if (const auto* const reply = delivered<ProduceReply>(event)) {
      Producer& one = all[event.node];
      const bool is_own = one.used.contains({reply->origin.producer, reply->origin.epoch});
      if (is_own && reply->status == Status::fenced && !one.fenced_at) one.fenced_at = event.time;
    } else if (const auto* const publish = delivered<Publish>(event)) {
      Producer& one = all[event.node];
      one.never_to_send.erase(publish->number);
      const bool is_new = ++one.come[publish->number] == 1;
      if (is_new && one.fenced_at) one.never_to_send[publish->number] = Status::fenced;
    } else if (const auto* const answer = sent<Published>(event)) {
      Producer& one = all[event.node];
      const bool is_final = answer->status == Status::full && one.come[answer->number] == 1;
      if (is_final) one.never_to_send[answer->number] = Status::full;
    }
  }
};

struct ClientsHearTheTruth {
  const Roles& roles;
  const Acknowledged& acknowledged;
  const Refused& refused;
  Map<NodeId, Life> lives{};                    // that producers have told of
  Map<ProducerId, InitProducerReply> latest{};  // of each name the highest epoch

  Reason observe(const Event& event) {
    if (const auto* const asked = sent<InitProducer>(event)) {
      lives[event.node] = asked->life;
    } else if (const auto* const named = sent<InitProducerReply>(event)) {
      InitProducerReply& known = latest[named->producer];
      if (named->epoch >= known.epoch) known = *named;
    } else if (const auto* const answer = sent<Published>(event)) {
      return judge(event.node, *answer);
    } else if (const auto* const produce = sent<Produce>(event)) {
      return judge_sent(event.node, produce->record.number);
    }
    return std::nullopt;
  }
  Reason judge_sent(NodeId node, Number number) const {
    const auto& never = value_at(refused.all, node).never_to_send;
    const auto found = never.find(number);
    if (found == never.end()) return std::nullopt;
    return fmt::format("{} sends record {} to a broker, {}", node, number,
                       found->second == Status::full
                           ? "and has told its client that there is no room for it"
                           : "and had heard before that it is fenced");
  }
  bool has_copies() const {
    return std::count_if(roles.all.begin(), roles.all.end(),
                         [](const auto& one) { return one.second.role == Role::broker; }) > 1;
  }
  Reason judge(NodeId node, const Published& answer) const {
    if (answer.status == Status::ok && !acknowledged.stored.contains(answer.number)) {
      return fmt::format("{} says that record {} is stored, and no broker has told it so", node,
                         answer.number);
    }
    const bool is_hasty = answer.status == Status::ok && is_under_test(node) && has_copies() &&
                          acknowledged.is_unsafe(answer.number);
    if (is_hasty) {
      return fmt::format("{} says that record {} is stored, and has waited for the leader only",
                         node, answer.number);
    }
    if (answer.status != Status::fenced) return std::nullopt;
    const auto life = lives.find(node);
    const bool is_the_latest =
        life != lives.end() && std::any_of(latest.begin(), latest.end(), [&](const auto& one) {
          return one.second.life == life->second;
        });
    if (!is_the_latest && has_namesake(node)) return std::nullopt;
    return fmt::format("{} refuses record {} as if it was replaced, and nobody else has its name",
                       node, answer.number);
  }
  // By what they were given, not by what they say.
  bool has_namesake(NodeId node) const {
    const QueueConfig* const own = roles.with(node, Role::producer);
    return own != nullptr && std::any_of(roles.all.begin(), roles.all.end(), [&](const auto& one) {
             const QueueConfig& other = one.second;
             return one.first != node && other.role == Role::producer && other.name == own->name;
           });
  }
};

// --- QU-L3 ---

struct BuffersHaveAnEnd {
  struct Accepted {  // by a producer
    Set<Number> open{};
    std::size_t asked = 0;  // times that it was: the network may double a record
    bool is_ready = false;  // it knows who it is, and can send records
  };
  const Roles& roles;
  const Progress& progress;
  const Acknowledged& acknowledged;
  const Refused& refused;
  Map<std::pair<NodeId, Partition>, Set<Offset>> held{};  // by consumers
  Map<NodeId, Accepted> producers{};

  Reason observe(const Event& event) {
    if (properties::is_crash(event)) {
      producers.erase(event.node);
      erase_if(held, [&](const auto& one) { return one.first.first == event.node; });
    }
    if (const auto* const reply = delivered<FetchReply>(event)) return judge_read(event, *reply);
    if (delivered<InitProducerReply>(event) != nullptr) producers[event.node].is_ready = true;
    if (const auto* const answer = sent<Published>(event)) return judge_answer(event, *answer);
    if (const auto* const one = delivered<Publish>(event)) return judge_accepted(event, *one);
    const auto* const produce = sent<Produce>(event);
    return produce == nullptr ? std::nullopt : judge_in_flight(event, *produce);
  }
  Reason judge_in_flight(const Event& event, const Produce& produce) {
    const QueueConfig* const config = roles.with(event.node, Role::producer);
    const auto line = Acknowledged::line_of(event.node, produce.partition, produce.origin);
    const std::size_t open = value_at(acknowledged.open, line).size();
    const bool is_fenced = value_at(refused.all, event.node).fenced_at.has_value();  // see QU-S14
    const bool is_fine = config == nullptr || produce.origin.producer == 0 || is_fenced ||
                         open <= config->in_flight_max;
    if (is_fine) return std::nullopt;
    return fmt::format("{} has {} records of partition {} under way, and may have {}", event.node,
                       open, produce.partition, config->in_flight_max);
  }
  Reason judge_accepted(const Event& event, const Publish& publish) {
    const QueueConfig* const config = roles.with(event.node, Role::producer);
    Accepted& accepted = producers[event.node];
    const std::size_t before = accepted.open.size();
    accepted.open.insert(publish.number);
    ++accepted.asked;
    if (config == nullptr || before <= config->buffer_max) return std::nullopt;
    return fmt::format("{} has accepted {} records that are not stored, and may have {}",
                       event.node, before, config->buffer_max);
  }
  Reason judge_answer(const Event& event, const Published& answer) {
    const QueueConfig* const config = roles.with(event.node, Role::producer);
    Accepted& accepted = producers[event.node];
    accepted.open.erase(answer.number);
    accepted.asked -= std::min<std::size_t>(accepted.asked, 1);
    const bool has_room = config != nullptr && accepted.asked < config->buffer_max;
    if (answer.status != Status::full || !accepted.is_ready || !has_room) return std::nullopt;
    return fmt::format("{} has {} records that are not stored, may have {}, and refuses record {}",
                       event.node, accepted.asked, config->buffer_max, answer.number);
  }
  Reason judge_read(const Event& event, const FetchReply& reply) {
    const QueueConfig* const config = roles.with(event.node, Role::consumer);
    if (config == nullptr) return std::nullopt;
    Set<Offset>& all = held[{event.node, reply.partition}];
    for (Offset i = 0; i < reply.records.size(); ++i) all.insert(reply.offset + i);
    erase_if(all, [&](Offset offset) { return progress.has({reply.partition, offset}); });
    if (all.size() <= config->buffer_max) return std::nullopt;
    return fmt::format("{} has {} records of partition {} in memory, and may have {}", event.node,
                       all.size(), reply.partition, config->buffer_max);
  }
};

// --- QU-L4 ---

struct ClientsAreAnswered {
  static constexpr Duration soon = 300ms;  // for what needs nobody else, or only one answer
  const properties::Stability& stability;
  const Disaster& disaster;
  const Refused& refused;
  Map<Number, std::pair<NodeId, Time>> open{};

  Reason observe(const Event& event) {
    Reason reason = event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
    if (properties::is_crash(event)) {
      erase_if(open, [&](const auto& one) { return one.second.first == event.node; });
    }
    if (const auto* const publish = delivered<Publish>(event)) {
      open.try_emplace(publish->number, event.node, event.time);
    }
    if (const auto* const answer = sent<Published>(event)) {
      reason = judge_answer(event.node, *answer);
      open.erase(answer->number);
    }
    return reason;
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const {
    return open.empty() || disaster.has_happened ? Duration{} : done_within;
  }

  // A producer may give up on a record while something is wrong, but not on all that come later.
  Reason judge_answer(NodeId node, const Published& answer) const {
    const auto asked = open.find(answer.number);
    const bool is_calm = asked != open.end() && all_are_well(stability) &&
                         asked->second.second - stability.since() > soon;
    const bool is_usual = answer.status == Status::ok || answer.status == Status::full ||
                          answer.status == Status::fenced;
    if (is_usual || !is_calm || disaster.has_happened) return std::nullopt;
    return fmt::format("{} gives up on record {} with \"{}\", and nothing has been wrong since {}",
                       node, answer.number, enumerator_name(answer.status),
                       to_string(stability.since()));
  }
  Reason judge_fenced(Time now) const {
    for (const auto& [number, asked] : open) {
      const std::optional<Time> fenced_at = value_at(refused.all, asked.first).fenced_at;
      if (!fenced_at || now - std::max({*fenced_at, asked.second, stability.since()}) <= soon)
        continue;
      return fmt::format("{} has known since {} that it is fenced, and lets record {} wait",
                         asked.first, to_string(*fenced_at), number);
    }
    return std::nullopt;
  }
  Reason judge(Time now) const {
    Reason reason = stability.all_connected() ? judge_fenced(now) : std::nullopt;  // none is paused
    if (reason) return reason;
    if (!all_are_well(stability) || disaster.has_happened) return std::nullopt;
    for (const auto& [number, asked] : open) {
      if (now - std::max(asked.second, stability.since()) <= done_within) continue;
      return fmt::format("{} was asked to publish record {} {} ago, and has not answered",
                         asked.first, number, to_string(now - asked.second));
    }
    return std::nullopt;
  }
};

// --- Witnesses ---

struct RecordsAreStored {
  static Reason observe(const Event& event) {
    const auto* const answer = sent<Published>(event);
    if (answer == nullptr || answer->status != Status::ok) return std::nullopt;
    return fmt::format("{} says that record {} is stored", event.node, answer->number);
  }
};

struct PartitionsChangeHands {
  static Reason observe(const Event& event) {
    const auto* const told = delivered<HeartbeatReply>(event);
    if (told == nullptr) return std::nullopt;
    for (const Ownership& one : told->partitions) {
      if (one.generation < 2) continue;
      return fmt::format("{} gets partition {} from another one", event.node, one.partition);
    }
    return std::nullopt;
  }
};

struct RecordsAreSentAgain {
  Set<std::pair<NodeId, Number>> sent_once{};

  Reason observe(const Event& event) {
    const auto* const one = sent<Produce>(event);
    if (one == nullptr || sent_once.insert({event.node, one->record.number}).second) {
      return std::nullopt;
    }
    return fmt::format("{} sends record {} again", event.node, one->record.number);
  }
};

struct ProducersAreFenced {
  static Reason observe(const Event& event) {
    const auto* const reply = sent<ProduceReply>(event);
    if (reply == nullptr || reply->status != Status::fenced) return std::nullopt;
    return fmt::format("{} refuses {}: it was replaced", event.node, event.peer);
  }
};

struct AnotherLeads {
  Map<Partition, NodeId> leaders{};

  Reason observe(const Event& event) {
    const auto* const changed = output_of<StateChanged>(event);
    if (changed == nullptr || changed->state.leader == NodeId{}) return std::nullopt;
    const auto [known, is_first] =
        leaders.try_emplace(changed->state.partition, changed->state.leader);
    if (known->second == changed->state.leader) return std::nullopt;
    return fmt::format("{} leads partition {} after {}", changed->state.leader,
                       changed->state.partition, known->second);
  }
};

}  // namespace

std::vector<Property> answer_properties() {
  const auto tell_processed = [](NodeId /*node*/, const Processed& one) -> Reason {
    return fmt::format("{} processes record {}", one.member, one.record.number);
  };
  const auto tell_parked = [](NodeId /*node*/, const LaidAside& one) -> Reason {
    return fmt::format("record {} is parked", one.record.number);
  };
  return {properties::always<ClientsHearTheTruth>(
              {"QU-S14", "True answers",
               "A producer says that a record is stored when a broker has said so for all copies, "
               "and that it was replaced when it was; what it has to refuse it does not send.",
               "exercise"}),
          properties::always<BuffersHaveAnEnd>(
              {"QU-L3", "Bounded memory",
               "Nobody holds more unfinished records than agreed, and as many before refusing one.",
               "exercise"}),
          properties::eventually<ClientsAreAnswered>(
              {"QU-L4", "An answer", "Whoever publishes a record is told what has become of it.",
               "exercise"}),
          properties::sometimes<RecordsAreStored>("QU-W1", "a record is stored",
                                                  "A client is told so."),
          properties::seen<Processed>("QU-W2", "a record is processed", "It has its effect.",
                                      tell_processed),
          properties::sometimes<PartitionsChangeHands>("QU-W3", "a partition changes hands",
                                                       "Another consumer gets it."),
          properties::seen<LaidAside>("QU-W4", "a record is parked", "It can never be processed.",
                                      tell_parked),
          properties::sometimes<RecordsAreSentAgain>("QU-W5", "a record is sent again",
                                                     "Its producer had no answer."),
          properties::sometimes<ProducersAreFenced>("QU-W6", "a producer is fenced",
                                                    "Another one has its name."),
          properties::sometimes<AnotherLeads>("QU-W7", "another broker leads",
                                              "The leader of a partition changes.")};
}

std::vector<Property> properties() {
  return properties::in_order({log_properties(), work_properties(), ownership_properties(),
                               follower_properties(), asking_properties(), answer_properties(),
                               broker_properties(), beside_properties()});
}

}  // namespace dsys::queue
