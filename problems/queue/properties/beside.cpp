// QU-S9, QU-S15 and QU-S16: what is asked of a service that publishes its rows, of workers at a
// queue that is no log, and of results that go into another topic.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <vector>

namespace dsys::queue {
namespace {

// --- QU-S9 ---

struct RowsAreEvents {
  const Logs& logs;
  Map<Number, Time> rows{};

  Reason observe(const Event& event) {
    if (const auto* const row = output_of<RowWritten>(event)) rows[row->number] = event.time;
    return std::nullopt;
  }
  Reason finish(const properties::RunEnd& run_end) const {
    Map<Number, Time> missing = rows;
    for (const auto& log : logs.all) {
      for (const auto& one : log.second) {
        const Number number = one.second.record.number;
        if (missing.erase(number) == 1 || rows.contains(number)) continue;
        return fmt::format("record {} is in the log, and no such row is in the database", number);
      }
    }
    for (const auto& [number, written_at] : missing) {
      if (run_end.time - written_at <= done_within) continue;
      return fmt::format("row {} is in the database, and was never published", number);
    }
    return std::nullopt;
  }
  Duration waits_for() const {
    std::size_t published = 0;
    for (const auto& log : logs.all) published += log.second.size();
    return published < rows.size() ? done_within : Duration{};
  }
};

// --- QU-S15 ---

// Who sleeps or is gone may be replaced; who lives must have said that it is still at it.
struct OneWorksOnAMessage {
  struct Work {
    Number number = 0;
    Time claimed_at{};  // when it said so, or got it
  };
  static constexpr Duration pulse = 3s;  // a worker that lives does something within it
  Map<NodeId, Work> works{};
  Map<NodeId, Time> seen_at{};

  Reason observe(const Event& event) {
    if (event.kind == EventKind::timer) seen_at[event.node] = event.time;
    if (properties::is_crash(event) || output_of<Done>(event) != nullptr) works.erase(event.node);
    const auto own = works.find(event.node);
    if (sent<Extend>(event) != nullptr && own != works.end()) own->second.claimed_at = event.time;
    const auto* const handed = delivered<Handed>(event);
    if (handed == nullptr || own != works.end()) return std::nullopt;
    works[event.node] = {handed->number, event.time};
    for (const auto& [worker, work] : works) {
      const bool is_left = event.time - work.claimed_at >= handed->hidden;
      const bool is_there = event.time - seen_at[worker] < pulse;
      if (work.number != handed->number || !is_left || !is_there) continue;
      return fmt::format("{} gets message {}, and {} still works on it", event.node, work.number,
                         worker);
    }
    return std::nullopt;
  }
};

// --- QU-S16 ---

struct ResultsAreReadOnce {
  Set<Number> seen{};

  Reason observe(const Event& event) {
    const auto* const result = output_of<ResultSeen>(event);
    if (result == nullptr || seen.insert(result->number).second) return std::nullopt;
    return fmt::format("{} reads the result of record {} twice", event.node, result->number);
  }
};

// --- Witnesses ---

struct MessagesComeAgain {
  static Reason observe(const Event& event) {
    const auto* const handed = delivered<Handed>(event);
    if (handed == nullptr || handed->times == 1) return std::nullopt;
    return fmt::format("{} gets message {}, as another one did before", event.node, handed->number);
  }
};

}  // namespace

std::vector<Property> beside_properties() {
  return {properties::eventually<RowsAreEvents>(
              {"QU-S9", "Row and event",
               "Each row of a service's database is published, and nothing else.", "exercise"}),
          properties::eventually<OneWorksOnAMessage>(
              {"QU-S15", "One worker at a time",
               "A message of a queue is worked on by one worker, as long as that one is there.",
               "Amazon SQS, visibility time-out"}),
          properties::eventually<ResultsAreReadOnce>(
              {"QU-S16", "One result",
               "Each record has one result for those who read the next topic.", "KIP-98"}),
          properties::sometimes<MessagesComeAgain>("QU-W8", "a message is handed out again",
                                                   "Nobody has deleted it in time."),
          properties::seen<ResultSeen>("QU-W9", "a result is read", "It was committed.",
                                       [](NodeId node, const ResultSeen& one) -> Reason {
                                         return fmt::format("{} reads the result of record {}",
                                                            node, one.number);
                                       })};
}

}  // namespace dsys::queue
