// QU-S4, QU-S5, QU-S7, QU-S10, QU-L1 and QU-L2: what becomes of the records.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// --- QU-S4 ---

struct NothingIsSkipped {
  const Roles& roles;
  const properties::Stability& stability;
  const Logs& logs;
  Set<Number> done{};

  Reason observe(const Event& event) {
    if (const auto* const one = output_of<Processed>(event)) done.insert(one->record.number);
    if (const auto* const one = output_of<LaidAside>(event)) done.insert(one->record.number);
    return std::nullopt;
  }
  Reason finish(const properties::RunEnd& run_end) const {
    if (!roles.has(Role::consumer) || !all_are_well(stability)) return std::nullopt;
    for (const auto& [partition, log] : logs.all) {
      for (const auto& [offset, reading] : log) {
        const Time since = std::max(reading.first_at, stability.since());
        const bool is_due = run_end.time - since > done_within;
        if (!is_due || done.contains(reading.record.number)) continue;
        return fmt::format("record {} (offset {} of partition {}) was never processed",
                           reading.record.number, offset, partition);
      }
    }
    return std::nullopt;
  }
  Duration waits_for() const {
    if (!roles.has(Role::consumer)) return {};
    for (const auto& log : logs.all) {
      for (const auto& one : log.second) {
        if (!done.contains(one.second.record.number)) return done_within;
      }
    }
    return {};
  }
};

// --- QU-L1 ---

struct SomebodyWorks {
  const Roles& roles;
  const properties::Stability& stability;
  const Logs& logs;
  const Progress& progress;
  Map<Partition, Offset> committed{};

  Reason observe(const Event& event) {
    if (const auto* const one = output_of<OffsetCommitted>(event)) {
      committed[one->partition] = one->offset;
    }
    return event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
  }
  Reason judge(Time now) const {
    const bool can_work =
        roles.has(Role::consumer) && stability.connected() > 0 && stability.links_are_whole();
    if (!can_work || now - stability.since() <= done_within) return std::nullopt;
    for (const auto& [partition, log] : logs.all) {
      const Offset next = progress.end_of(partition);
      const auto reading = log.find(next);
      const auto mark = committed.find(partition);
      const bool is_skipped = mark != committed.end() && mark->second > next;
      if (reading == log.end() || is_skipped) continue;
      const auto latest = progress.latest.find(partition);
      const Time since = std::max(reading->second.first_at,
                                  latest == progress.latest.end() ? Time{} : latest->second);
      if (now - std::max(since, stability.since()) <= done_within) continue;
      return fmt::format("nobody works on partition {}: record {} waits for {}", partition, next,
                         to_string(now - since));
    }
    return std::nullopt;
  }
  Duration waits_for() const {
    const bool is_owed = std::any_of(logs.all.begin(), logs.all.end(), [&](const auto& log) {
      return log.second.contains(progress.end_of(log.first));
    });
    return is_owed && roles.has(Role::consumer) ? done_within : Duration{};
  }
};

// --- QU-S5 ---

struct EffectsHappenOnce {
  Map<Place, NodeId> done{};
  Map<Place, std::uint64_t> ids{};
  Reason other_id{};  // told at the end: an effect that happens twice is the better story

  Reason finish(const properties::RunEnd& /*run_end*/) const { return other_id; }

  void note_id(NodeId node, const Apply& work) {
    const std::uint64_t first =
        ids.try_emplace({work.partition, work.offset}, work.id).first->second;
    if (first == work.id || other_id) return;
    other_id = fmt::format(
        "{} gives record {} of partition {} the id {}, and before it had {}: it can have its "
        "effect twice",
        node, work.offset, work.partition, work.id, first);
  }
  Reason observe(const Event& event) {
    if (const auto* const work = sent<Apply>(event)) note_id(event.node, *work);
    const auto* const one = output_of<Processed>(event);
    if (one == nullptr) return std::nullopt;
    const auto [first, is_new] = done.try_emplace({one->partition, one->offset}, one->member);
    if (is_new) return std::nullopt;
    return fmt::format(
        "record {} (offset {} of partition {}) has its effect twice: by {} and by {}",
        one->record.number, one->offset, one->partition, first->second, one->member);
  }
};

// --- QU-S7 ---

// A partition in the hands of one consumer, from when it gets it until another generation begins.
using Tenure = std::tuple<NodeId, Partition, Generation>;

// The number of the latest assignment that has come to each consumer. With a higher one it may
// begin anew at the offsets that this names.
struct Assignments {
  Map<NodeId, AssignmentNumber> latest{};

  bool is_news(NodeId node, const HeartbeatReply& reply) {
    AssignmentNumber& known = latest[node];
    return std::exchange(known, std::max(known, reply.assignment)) < reply.assignment;
  }
};

// Where each consumer was told to go on, and what it has committed since. Whoever goes back behind
// that does again what is done.
class Bookmarks {
 public:
  Reason judge(const Event& event, const Map<Partition, Offset>& committed) {
    if (const auto* const reply = delivered<HeartbeatReply>(event)) {
      note_assignment(event.node, *reply);
    } else if (properties::is_crash(event)) {
      erase_if(first_, [&](const auto& one) { return one.first.first == event.node; });
    } else if (const auto* const fetch = sent<Fetch>(event)) {
      return judge_read(event.node, *fetch);
    } else if (const auto* const work = sent<Apply>(event)) {
      return judge_place({event.node, work->partition, work->generation}, work->offset, "works on");
    } else if (const auto* const commit = sent<OffsetCommit>(event)) {
      return judge_commit(event.node, *commit, value_at(committed, commit->partition));
    }
    return std::nullopt;
  }
  bool was_sent(const Tenure& tenure, Offset offset) const {
    return value_at(all_, tenure).commits.contains(offset);
  }

 private:
  struct Bookmark {
    Offset told = 0;
    Offset highest = 0;  // of its commits since the latest assignment
    Set<Offset> commits{};
  };

  void note_assignment(NodeId node, const HeartbeatReply& reply) {
    const bool is_news = assignments_.is_news(node, reply);
    for (const Ownership& one : reply.partitions) {
      const Offset told = one.committed.value_or(0);
      first_.try_emplace({node, one.partition}, told);
      Bookmark& mark =
          all_.try_emplace({node, one.partition, one.generation}, Bookmark{told}).first->second;
      mark.told = std::min(mark.told, told);
      if (is_news) mark.highest = 0;
    }
  }
  Reason judge_read(NodeId node, const Fetch& fetch) const {
    const Offset told = value_at(first_, {node, fetch.partition});
    if (fetch.records_max == 0 || fetch.offset >= told) return std::nullopt;
    return fmt::format("{} reads partition {} from offset {}, and was told to go on at {}", node,
                       fetch.partition, fetch.offset, told);
  }
  Reason judge_place(const Tenure& tenure, Offset offset, std::string_view what) const {
    const Offset told = value_at(all_, tenure).told;
    if (offset >= told) return std::nullopt;
    const auto& [node, partition, generation] = tenure;
    return fmt::format(
        "{} {} offset {} of partition {}, and with generation {} it was told to go on at {}", node,
        what, offset, partition, generation, told);
  }
  // One that had no answer may be sent again, also behind a higher one.
  Reason judge_commit(NodeId node, const OffsetCommit& commit, Offset taken) {
    const Tenure tenure{node, commit.partition, commit.generation};
    Bookmark& mark = all_[tenure];
    const bool is_new = mark.commits.insert(commit.offset).second;
    mark.highest = std::max(mark.highest, commit.offset);
    if (is_new && commit.offset < std::min(mark.highest, taken)) {
      return fmt::format("{} commits offset {} of partition {}, and {} is committed already", node,
                         commit.offset, commit.partition, taken);
    }
    return judge_place(tenure, commit.offset, "commits");
  }

  Assignments assignments_;
  Map<std::pair<NodeId, Partition>, Offset> first_;  // that it was told since its start
  Map<Tenure, Bookmark> all_;
};

struct OffsetsSayWhatIsDone {
  const Roles& roles;
  const properties::Stability& stability;
  const Progress& progress;
  Map<Partition, Offset> committed{};
  Map<Partition, Time> behind_since{};  // what is committed, behind what is finished
  Bookmarks bookmarks{};

  Reason observe(const Event& event) {
    for (const auto& [partition, end] : progress.ends) {
      const bool has_more =
          end > committed[partition] && end > value_at(progress.begins, partition);
      if (has_more) behind_since.try_emplace(partition, event.time);
    }
    if (event.kind == EventKind::timer) return judge(event.time);
    if (const auto* const reply = sent<OffsetCommitReply>(event)) {
      return judge_refused(event.peer, *reply);
    }
    const auto* const one = output_of<OffsetCommitted>(event);
    if (one == nullptr) return bookmarks.judge(event, committed);
    committed[one->partition] = one->offset;
    behind_since.erase(one->partition);
    const Offset end = progress.end_of(one->partition);
    if (one->offset <= end) return std::nullopt;
    return fmt::format("offset {} of partition {} is committed, and record {} is not finished",
                       one->offset, one->partition, end);
  }
  // A restart now would repeat what is finished.
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const { return behind_since.empty() ? Duration{} : done_within; }

  Reason judge(Time now) const {
    if (behind_since.empty() || !all_are_well(stability)) return std::nullopt;
    const QueueConfig* const config = roles.any(Role::consumer);
    const bool is_known = is_undisturbed(stability) || now - stability.since() > done_within;
    if (config == nullptr || !is_known) return std::nullopt;
    const Duration patience =
        is_undisturbed(stability) ? 5 * config->commit_interval : done_within / 2;
    for (const auto& [partition, since] : behind_since) {
      if (now - since <= patience) continue;
      return fmt::format(
          "all before offset {} of partition {} is finished, and {} is committed: it has been too "
          "low for {}",
          progress.end_of(partition), partition, committed.at(partition), to_string(now - since));
    }
    return std::nullopt;
  }
  Reason judge_refused(NodeId node, const OffsetCommitReply& reply) const {
    const Offset end = progress.end_of(reply.partition);
    const bool is_ahead =
        reply.status != Status::ok && reply.offset > end &&
        bookmarks.was_sent({node, reply.partition, reply.generation}, reply.offset);
    if (!is_ahead) return std::nullopt;
    return fmt::format(
        "{} wants to commit offset {} of partition {}, and record {} is not finished", node,
        reply.offset, reply.partition, end);
  }
};

// --- QU-S10 ---

struct KeysKeepTheirOrder {
  const Logs& logs;
  const Progress& progress;

  Reason observe_before(const Event& event) {
    const auto* const one = output_of<Processed>(event);
    return one == nullptr ? std::nullopt : judge(*one);
  }
  Reason judge(const Processed& one) {
    const auto& log = value_at(logs.all, one.partition);
    const auto own = log.find(one.offset);
    if (own == log.end() || own->second.record != one.record) {
      return fmt::format("{} processes record {} as offset {} of partition {}, where it is not",
                         one.member, one.record.number, one.offset, one.partition);
    }
    for (auto at = log.find(progress.end_of(one.partition));
         at != log.end() && at->first < one.offset; ++at) {
      const bool is_before =
          at->second.record.key == one.record.key && !progress.has({one.partition, at->first});
      if (!is_before) continue;
      return fmt::format("{} processes record {} of {}, and record {} of that key comes first",
                         one.member, one.offset, one.record.key, at->first);
    }
    return std::nullopt;
  }
};

// --- QU-L2 ---

// An answer names no attempt, so a copy of "failed" may be taken for a failure, or for nothing. A
// consumer may park when it has heard so many, and must when so many attempts have surely failed.
struct PoisonIsParked {
  struct Attempts {
    std::uint32_t failed = 0;         // surely
    std::optional<Time> asked_at{};   // of the one that is open
    bool is_refused = false;          // the store has said "failed" since then
    std::optional<Time> failed_at{};  // when that word first came
  };
  const Roles& roles;
  Assignments assignments{};
  Map<Place, std::uint32_t> heard{};  // by all owners
  Map<NodeId, Map<std::pair<Place, Generation>, Attempts>> attempts{};

  Reason observe(const Event& event) {
    if (const auto* const said = sent<Applied>(event); said && said->status == Status::failed) {
      attempts_at(event.peer, *said).is_refused = true;
    }
    const QueueConfig* const config = roles.with(event.node, Role::consumer);
    if (config == nullptr) return std::nullopt;
    if (const auto* const told = delivered<HeartbeatReply>(event)) {
      if (assignments.is_news(event.node, *told)) attempts.erase(event.node);
    } else if (const auto* const one = delivered<Applied>(event)) {
      if (one->status == Status::failed) note_failure(event, *one, *config);
    } else if (const auto* const work = sent<Apply>(event)) {
      return judge_attempt(event, *work, *config);
    } else if (const auto* const park = sent<Park>(event)) {
      const std::uint32_t failures = heard[{park->partition, park->offset}];
      if (failures >= config->attempts_max) return std::nullopt;
      return fmt::format("{} parks record {} of partition {}, which has failed {} times of {}",
                         event.node, park->offset, park->partition, failures, config->attempts_max);
    }
    return std::nullopt;
  }
  template <typename Message>
  Attempts& attempts_at(NodeId node, const Message& message) {
    return attempts[node][{{message.partition, message.offset}, message.generation}];
  }
  // On an answer that takes longer, the consumer may have given up.
  void note_failure(const Event& event, const Applied& one, const QueueConfig& config) {
    ++heard[{one.partition, one.offset}];
    Attempts& known = attempts_at(event.node, one);
    if (!known.asked_at || event.time - *known.asked_at > config.request_timeout / 2) return;
    if (!known.failed_at) known.failed_at = event.time;
    if (!known.is_refused) return;
    ++known.failed;
    known.asked_at.reset();
  }
  // Its clock may run twice as fast.
  Reason judge_attempt(const Event& event, const Apply& work, const QueueConfig& config) {
    Attempts& known = attempts_at(event.node, work);
    const Attempts before = std::exchange(known, {.failed = known.failed, .asked_at = event.time});
    if (before.failed_at && event.time - *before.failed_at < config.retry_pause / 2) {
      return fmt::format(
          "{} tries record {} of partition {} again {} after it has failed; the "
          "pause is {}",
          event.node, work.offset, work.partition, to_string(event.time - *before.failed_at),
          to_string(config.retry_pause));
    }
    if (before.failed < config.attempts_max) return std::nullopt;
    return fmt::format("{} tries record {} of partition {} again, and it has failed {} times",
                       event.node, work.offset, work.partition, before.failed);
  }
};

}  // namespace

std::vector<Property> work_properties() {
  return {
      properties::eventually<NothingIsSkipped>({"QU-S4", "At least once",
                                                "Each record is processed, or parked.",
                                                "Kafka, design: message delivery semantics"}),
      properties::always<EffectsHappenOnce>(
          {"QU-S5", "Once", "A record has its effect once, whoever works on it, and how often.",
           "exercise"}),
      properties::always<OffsetsSayWhatIsDone>(
          {"QU-S7", "Offsets",
           "The committed offset is that of the first record that is not finished.",
           "KafkaConsumer, offsets and consumer position"}),
      properties::always<KeysKeepTheirOrder>(
          {"QU-S10", "Order of work",
           "What is processed is in the log, and records of one key in their order.", "exercise"}),
      properties::eventually<SomebodyWorks>(
          {"QU-L1", "Takeover", "The partitions of a consumer that is gone go to another one.",
           "KIP-848"}),
      properties::always<PoisonIsParked>({"QU-L2", "Poison",
                                          "A record that fails is tried again after a pause, and "
                                          "parked after as many attempts as agreed.",
                                          "exercise"})};
}

}  // namespace dsys::queue
