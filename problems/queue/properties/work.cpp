// QU-S4, QU-S5, QU-S7, QU-S10, QU-L1 and QU-L2: what becomes of the records.
#include "problems/queue/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// --- QU-S4 ---

struct NothingIsSkipped {
  const Roles& roles;
  const check::Calm& calm;
  const Logs& logs;
  std::set<Number> done{};

  Reason observe(const Event& event) {
    if (const auto* const one = output_of<Processed>(event)) done.insert(one->record.number);
    if (const auto* const one = output_of<LaidAside>(event)) done.insert(one->record.number);
    return std::nullopt;
  }
  Reason finish(const check::Ending& ending) const {
    if (!roles.has(Role::consumer) || !all_are_well(calm)) return std::nullopt;
    for (const auto& [partition, log] : logs.all) {
      for (const auto& [offset, reading] : log) {
        const Time since = std::max(reading.first_at, calm.since());
        const bool is_due = ending.time - since > done_within;
        if (!is_due || done.contains(reading.record.number)) continue;
        return fmt::format("record {} (offset {} of partition {}) was never processed",
                           reading.record.number, offset, partition);
      }
    }
    return std::nullopt;
  }
};

// --- QU-L1 ---

struct SomebodyWorks {
  const Roles& roles;
  const check::Calm& calm;
  const Logs& logs;
  const Progress& progress;
  std::map<Partition, Offset> committed{};

  Reason observe(const Event& event) {
    if (const auto* const one = output_of<OffsetCommitted>(event)) {
      committed[one->partition] = one->offset;
    }
    return event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
  }
  Reason judge(Time now) const {
    const bool can_work =
        roles.has(Role::consumer) && calm.connected() > 0 && calm.links_are_whole();
    if (!can_work || now - calm.since() <= done_within) return std::nullopt;
    for (const auto& [partition, log] : logs.all) {
      const Offset next = progress.end_of(partition);
      const auto reading = log.find(next);
      const auto mark = committed.find(partition);
      const bool is_skipped = mark != committed.end() && mark->second > next;
      if (reading == log.end() || is_skipped) continue;
      const auto latest = progress.latest.find(partition);
      const Time since = std::max(reading->second.first_at,
                                  latest == progress.latest.end() ? Time{} : latest->second);
      if (now - std::max(since, calm.since()) <= done_within) continue;
      return fmt::format("nobody works on partition {}: record {} waits for {}", partition, next,
                         to_string(now - since));
    }
    return std::nullopt;
  }
};

// --- QU-S5 ---

struct EffectsHappenOnce {
  std::map<Place, NodeId> done{};

  Reason observe(const Event& event) {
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

struct OffsetsSayWhatIsDone {
  const Roles& roles;
  const check::Calm& calm;
  const Progress& progress;
  std::map<Partition, Offset> committed{};
  std::map<Partition, Time> behind_since{};  // what is committed, behind what is finished
  std::map<std::pair<NodeId, Partition>, Offset> told{};  // where a consumer is to go on

  Reason observe(const Event& event) {
    for (const auto& [partition, end] : progress.ends) {
      const bool has_more =
          end > committed[partition] && end > value_at(progress.begins, partition);
      if (has_more) behind_since.try_emplace(partition, event.time);
    }
    if (const auto* const reply = delivered<HeartbeatReply>(event)) {
      for (const Ownership& one : reply->partitions) {
        told.try_emplace({event.node, one.partition}, one.committed.value_or(0));
      }
    }
    if (check::is_crash(event)) {
      std::erase_if(told, [&](const auto& one) { return one.first.first == event.node; });
    }
    if (const auto* const fetch = sent<Fetch>(event)) return judge_begin(event, *fetch);
    if (event.kind == EventKind::timer) return judge(event.time);
    const auto* const one = output_of<OffsetCommitted>(event);
    if (one == nullptr) return std::nullopt;
    committed[one->partition] = one->offset;
    behind_since.erase(one->partition);
    const Offset end = progress.end_of(one->partition);
    if (one->offset <= end) return std::nullopt;
    return fmt::format("offset {} of partition {} is committed, and record {} is not finished",
                       one->offset, one->partition, end);
  }
  // A restart now would repeat what is finished.
  Reason finish(const check::Ending& ending) const { return judge(ending.time); }

  Reason judge(Time now) const {
    const bool is_known =
        roles.has(Role::consumer) && all_are_well(calm) && now - calm.since() > done_within;
    if (!is_known) return std::nullopt;
    for (const auto& [partition, since] : behind_since) {
      if (now - since <= done_within / 2) continue;
      return fmt::format("all before offset {} of partition {} is finished, and {} is committed",
                         progress.end_of(partition), partition, committed.at(partition));
    }
    return std::nullopt;
  }
  // Whoever begins before that does again what is done.
  Reason judge_begin(const Event& event, const Fetch& fetch) const {
    const auto begin = told.find({event.node, fetch.partition});
    const bool counts = fetch.records_max > 0 && begin != told.end() &&
                        roles.with(event.node, Role::consumer) != nullptr;
    if (!counts || fetch.offset >= begin->second) return std::nullopt;
    return fmt::format("{} reads partition {} from offset {}, and was told to go on at {}",
                       event.node, fetch.partition, fetch.offset, begin->second);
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

// Failures count as often as the consumer hears of them, and for each owner anew.
struct PoisonIsParked {
  struct Attempts {
    std::uint32_t failures = 0;  // of all owners
    std::uint32_t own = 0;       // of this one
    Generation generation = 0;
  };
  const Roles& roles;
  std::map<Place, Attempts> attempts{};
  std::map<Place, Time> failed_at{};
  bool is_fine = true;  // nothing was lost, doubled or late

  Reason observe(const Event& event) {
    if (event.kind == EventKind::fault) is_fine = false;
    const QueueConfig* const config = roles.with(event.node, Role::consumer);
    if (config == nullptr) return std::nullopt;
    if (const auto* const one = delivered<Applied>(event)) {
      if (one->status != Status::failed) return std::nullopt;
      note_failure(*one);
      failed_at[{one->partition, one->offset}] = event.time;
    } else if (const auto* const work = sent<Apply>(event)) {
      const Attempts& known = attempts[{work->partition, work->offset}];
      const auto latest = failed_at.find({work->partition, work->offset});
      const bool is_early = known.generation == work->generation && latest != failed_at.end() &&
                            event.time - latest->second < config->retry_pause / 2;
      if (is_early) {
        return fmt::format(
            "{} tries record {} of partition {} again at once, and it has just failed", event.node,
            work->offset, work->partition);
      }
      const std::uint32_t most = (is_fine ? 1 : 2) * config->attempts_max;
      const bool is_hopeless = known.generation == work->generation && known.own >= most;
      if (!is_hopeless) return std::nullopt;
      return fmt::format("{} tries record {} of partition {} again, and it has failed {} times",
                         event.node, work->offset, work->partition, known.own);
    } else if (const auto* const park = sent<Park>(event)) {
      const Attempts& known = attempts[{park->partition, park->offset}];
      if (known.failures >= config->attempts_max) return std::nullopt;
      return fmt::format("{} parks record {} of partition {}, which has failed {} times",
                         event.node, park->offset, park->partition, known.failures);
    }
    return std::nullopt;
  }
  void note_failure(const Applied& one) {
    Attempts& known = attempts[{one.partition, one.offset}];
    ++known.failures;
    known.own = known.generation == one.generation ? known.own + 1 : 1;
    known.generation = one.generation;
  }
};

}  // namespace

std::vector<Property> work_properties() {
  return {
      check::eventually<NothingIsSkipped>({"QU-S4", "At least once",
                                           "Each record is processed, or parked.",
                                           "Kafka, design: message delivery semantics"}),
      check::always<EffectsHappenOnce>(
          {"QU-S5", "Once", "A record has its effect once, whoever works on it, and how often.",
           "exercise"}),
      check::always<OffsetsSayWhatIsDone>(
          {"QU-S7", "Offsets",
           "The committed offset is that of the first record that is not finished.",
           "KafkaConsumer, offsets and consumer position"}),
      check::always<KeysKeepTheirOrder>(
          {"QU-S10", "Order of work",
           "What is processed is in the log, and records of one key in their order.", "exercise"}),
      check::eventually<SomebodyWorks>(
          {"QU-L1", "Takeover", "The partitions of a consumer that is gone go to another one.",
           "KIP-848"}),
      check::always<PoisonIsParked>({"QU-L2", "Poison",
                                     "A record that fails is tried again after a pause, and "
                                     "parked after as many attempts as agreed.",
                                     "exercise"})};
}

}  // namespace dsys::queue
