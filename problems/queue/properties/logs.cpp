// QU-S1, QU-S2, QU-S3, QU-S8 and QU-S11: what the log has, in which order, and whose it is.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// The reader comes by so often.
constexpr Duration round_time = 400ms;

// --- QU-S1 ---

struct NothingAcknowledgedIsLost {
  static constexpr Duration patience = 3 * round_time / 2;
  const properties::Stability& stability;
  const Disaster& disaster;
  const Logs& logs;
  Map<Number, std::pair<NodeId, Time>> told{};  // who has said that it is stored, and when
  Time judged_at{};

  Reason observe_before(const Event& event) {
    Reason reason;
    if (event.time - judged_at >= round_time / 4) {
      judged_at = event.time;
      reason = judge(event.time);
    }
    const auto* const answer = sent<Published>(event);
    if (answer != nullptr && answer->status == Status::ok) {
      told[answer->number] = {event.node, event.time};
    }
    return reason;
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const { return told.empty() ? Duration{} : patience; }

  Reason judge(Time now) const {
    const bool is_known = all_are_well(stability) && now - stability.since() > patience;
    if (!is_known || disaster.has_happened) return std::nullopt;
    Set<Number> there;
    for (const auto& log : logs.all) {
      for (const auto& one : log.second) {
        if (now - one.second.latest_at < round_time) there.insert(one.second.record.number);
      }
    }
    for (const auto& [number, answer] : told) {
      if (there.contains(number) || now - answer.second < round_time) continue;
      return fmt::format("{} has said that record {} is stored, and it is in no log any more",
                         answer.first, number);
    }
    return std::nullopt;
  }
};

// --- QU-S8 ---

struct OnlyWhatIsCommittedCounts {
  const Disaster& disaster;
  const Logs& logs;
  const Copies& copies;
  Map<std::pair<NodeId, Partition>, std::uint32_t> wanted{};  // by readers, at most
  Set<std::pair<NodeId, Partition>> hasty{};  // producers that do not wait for all copies

  Reason observe_before(const Event& event) {
    Reason reason = judge_answer(event);
    if (!reason) reason = judge_end(event);
    logs.each_read(event, [&](const Place& place, const LogRecord& record, const Reading* known) {
      if (known == nullptr || known->record == record || reason || disaster.has_happened) return;
      reason =
          fmt::format("{} has record {} at offset {} of partition {}, and {} was read there before",
                      event.node, record.number, place.second, place.first, known->record.number);
    });
    return reason;
  }
  Reason judge_answer(const Event& event) {
    if (const auto* const produce = delivered<Produce>(event)) {
      if (produce->acks != Acks::all) hasty.insert({event.peer, produce->partition});
      return std::nullopt;
    }
    const auto* const reply = sent<ProduceReply>(event);
    const bool is_promise = reply != nullptr && reply->status == Status::ok &&
                            !hasty.contains({event.peer, reply->partition});
    if (!is_promise || reply->offset < value_at(copies.all, reply->partition).common)
      return std::nullopt;
    return fmt::format(
        "{} tells {} that its record at offset {} of partition {} is stored, and not all in sync "
        "have it",
        event.node, event.peer, reply->offset, reply->partition);
  }
  Reason judge_end(const Event& event) {
    if (const auto* const fetch = delivered<Fetch>(event)) {
      std::uint32_t& most = wanted[{event.peer, fetch->partition}];
      most = std::max(most, fetch->records_max);
    }
    const auto* const reply = sent<FetchReply>(event);
    if (reply == nullptr || reply->records.empty()) return std::nullopt;
    const std::uint32_t most = wanted[{event.peer, reply->partition}];
    if (reply->records.size() > most) {
      return fmt::format("{} sends {} records to {}, which wanted no more than {}", event.node,
                         reply->records.size(), event.peer, most);
    }
    const Offset end = reply->offset + reply->records.size();
    if (end <= value_at(copies.all, reply->partition).common) return std::nullopt;
    return fmt::format("{} lets {} read record {} of partition {}, and not all in sync have it",
                       event.node, event.peer, end - 1, reply->partition);
  }
};

// --- Who has published a record, and when ---

// A producer from a start to the next.
using Session = std::pair<NodeId, unsigned>;

struct Accepted {
  Session session;
  std::uint64_t rank = 0;  // of all that were accepted
  unsigned times = 0;      // more than once if the network doubled it
};

struct Publications {
  Map<NodeId, unsigned> starts{};
  Map<Number, Accepted> all{};
  std::uint64_t count = 0;

  void observe(const Event& event) {
    if (properties::is_boot(event)) ++starts[event.node];
    const auto* const one = delivered<Publish>(event);
    if (one == nullptr) return;
    Accepted& accepted = all[one->number];
    accepted = {{event.node, starts[event.node]}, ++count, accepted.times + 1};
  }
  // Null if it cannot be told which of them it is.
  const Accepted* find(Number number) const {
    const auto found = all.find(number);
    return found == all.end() || found->second.times != 1 ? nullptr : &found->second;
  }
};

// Ranks that must not fall from one offset to the next.
struct Ranks {
  Map<Offset, std::uint64_t> all{};

  bool fits(Offset offset, std::uint64_t rank) {
    const auto next = all.upper_bound(offset);
    const bool is_after = next == all.begin() || std::prev(next)->second <= rank;
    const bool is_before = next == all.end() || rank <= next->second;
    all[offset] = rank;
    return is_after && is_before;
  }
};

// --- QU-S2 ---

struct EachIsStoredOnce {
  const Disaster& disaster;
  const Publications& publications;
  const Logs& logs;
  Map<Number, Set<Place>> places{};

  Reason observe_before(const Event& event) {
    Reason reason;
    logs.each_read(event, [&](const Place& place, const LogRecord& record, const Reading* known) {
      if (known != nullptr) return;
      Set<Place>& all = places[record.number];
      all.insert(place);
      const auto published = publications.all.find(record.number);
      const unsigned most = published == publications.all.end() ? 0 : published->second.times;
      if (all.size() <= most || reason || disaster.has_happened) return;
      reason = fmt::format("record {} is stored {} times: the last is offset {} of partition {}",
                           record.number, all.size(), place.second, place.first);
    });
    return reason;
  }
};

// --- QU-S3 ---

struct OrderIsKept {
  const Disaster& disaster;
  const Publications& publications;
  const Logs& logs;
  Map<std::pair<Partition, Session>, Ranks> ranks{};
  Map<std::string, Partition> homes{};  // of keys

  Reason observe_before(const Event& event) {
    Reason reason;
    logs.each_read(event, [&](const Place& place, const LogRecord& record, const Reading* known) {
      if (known == nullptr && !reason && !disaster.has_happened) reason = judge(place, record);
    });
    return reason;
  }
  Reason judge(const Place& place, const LogRecord& record) {
    const auto [home, is_first] = homes.try_emplace(record.key, place.first);
    if (home->second != place.first) {
      return fmt::format("record {} of {} is in partition {}, and others of that key in {}",
                         record.number, record.key, place.first, home->second);
    }
    const Accepted* const accepted = publications.find(record.number);
    if (accepted == nullptr) return std::nullopt;
    if (ranks[{place.first, accepted->session}].fits(place.second, accepted->rank)) {
      return std::nullopt;
    }
    return fmt::format(
        "record {} is at offset {} of partition {}: not in the order in which {} "
        "accepted them",
        record.number, place.second, place.first, accepted->session.first);
  }
};

// --- QU-S11 ---

// Whoever is named later is the successor. A log that has lost its end has lost the successor's
// records too, and its offsets are used again: from then on each reply is judged by itself.
struct OldInstancesAreShutOut {
  const Disaster& disaster;
  const Roles& roles;
  const Publications& publications;
  const Logs& logs;
  Map<Session, std::uint64_t> instances{};
  Map<std::pair<Partition, std::string>, Ranks> ranks{};

  Reason observe_before(const Event& event) {
    if (delivered<InitProducerReply>(event) != nullptr) {
      instances.try_emplace({event.node, value_at(publications.starts, event.node)},
                            instances.size());
    }
    if (disaster.has_happened) ranks.clear();
    Reason reason;
    logs.each_read(event, [&](const Place& place, const LogRecord& record, const Reading* known) {
      const Accepted* const accepted = publications.find(record.number);
      const bool is_judged = known != nullptr && !disaster.has_happened;
      if (is_judged || accepted == nullptr || reason) return;
      const auto instance = instances.find(accepted->session);
      const QueueConfig* const config = roles.with(accepted->session.first, Role::producer);
      if (instance == instances.end() || config == nullptr) return;
      if (ranks[{place.first, config->name}].fits(place.second, instance->second)) return;
      reason = fmt::format(
          "record {} of {} is stored behind those of its successor, which has the same name "
          "(\"{}\")",
          record.number, accepted->session.first, config->name);
    });
    return reason;
  }
};

}  // namespace

std::vector<Property> log_properties() {
  return {
      properties::eventually<NothingAcknowledgedIsLost>(
          {"QU-S1", "Durability", "What a client was told is stored is still there at the end.",
           "Kafka, design: replication"}),
      properties::always<EachIsStoredOnce, properties::Searched::yes>(
          {"QU-S2", "No duplicates", "A record that was published once is stored once.", "KIP-98"}),
      properties::always<OrderIsKept, properties::Searched::yes>(
          {"QU-S3", "Order",
           "Records of a producer are in a partition in the order in which it accepted them, "
           "and all of a key in one partition.",
           "Kafka, design: message delivery semantics"}),
      properties::always<OnlyWhatIsCommittedCounts, properties::Searched::yes>(
          {"QU-S8", "Visibility",
           "Only what all in-sync replicas have is read, or acknowledged to who waits for all; and "
           "it is never replaced.",
           "Kafka, design: replication"}),
      properties::always<OldInstancesAreShutOut>(
          {"QU-S11", "Fencing",
           "When a producer's successor has stored a record, its own are refused there.",
           "KIP-98"})};
}

}  // namespace dsys::queue
