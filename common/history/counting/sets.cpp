// Sets, queues and ids by what went in and what came out. Where that is counted otherwise than by
// Jepsen's checkers of the same names, the verdict says so.
#include "common/core/text.hpp"
#include "common/history/counting/counting_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

std::string stricter(std::string_view checker) {
  return fmt::format(" Here dsys is stricter than Jepsen, whose {} lets that pass.", checker);
}

// --- set, set-full and broadcast ---

// Every element that was added is in the last read, if that began later. For `set` the last is the
// one that ended last; for the others it began last, and they also count the elements that were
// missing for a while.
class SetAggregator final : public Aggregator {
 public:
  using Aggregator::Aggregator;

  std::size_t begin(const HistoryLine& line) override {
    if (line.f == "read") return 0;
    if (!line.value) line.refuse(R"("value" must be what is added)");
    const std::uint32_t name = names().number_of(*line.value);
    ++elements_[name].attempts;
    return name;
  }

  void end(std::size_t ticket, const RecordRange& records, const HistoryLine& line) override {
    if (line.f == "read") {
      if (line.type == LineType::ok) take_read(line, records);
      return;
    }
    Element& element = elements_[static_cast<std::uint32_t>(ticket)];
    if (line.type == LineType::fail) {
      --element.attempts;
      element.failed = records;
    }
    if (line.type != LineType::ok) return;
    element.is_acknowledged = true;
    if (element.known.first == 0) element.known = records;
  }

  Tally tally() override {
    if (reads_.empty()) return {.lack = "no read has come back"};
    const RecordRange ended_last = reads_.back();
    std::sort(reads_.begin(), reads_.end(), [](const RecordRange& one, const RecordRange& other) {
      return one.first < other.first;
    });
    Tally tally;
    std::size_t stale = 0;
    std::size_t unread = 0;
    for (const auto& [name, element] : elements_) {
      if (element.known.first == 0) continue;
      if (element.attempts == 0) tally.faults.push_back(never_added(name, element));
      if (const auto read = read_that_lacks(element, ended_last)) {
        tally.faults.push_back(lost(name, element, *read));
      } else if (element.seen.first == 0) {
        ++unread;
      } else if (reads_after(element.known) > element.seen_since) {
        ++stale;
      }
    }
    if (is_full() && stale > 0) {
      tally.notes.push_back(fmt::format(
          "Reads are stale: {} missing from one that began later, though the last has {}.",
          stale == 1 ? "1 element was" : fmt::format("{} elements were", stale),
          stale == 1 ? "it" : "them"));
    }
    if (unread > 0) {
      tally.notes.push_back(fmt::format("Not judged, since no read began afterwards: {}.",
                                        counted(unread, "addition")));
    }
    add_read_notes(tally.notes);
    return tally;
  }

 private:
  struct Element {
    std::uint32_t attempts = 0;  // to add it, without those that failed
    bool is_acknowledged = false;
    RecordRange failed;            // an addition that did
    RecordRange known;             // who showed first that it is there: an addition or a read
    RecordRange seen;              // by the read that ended last
    std::uint64_t seen_from = 0;   // the latest begin of a read that had it
    std::uint64_t seen_since = 0;  // how many of the reads that began when it was known had it
  };

  bool is_full() const { return model() != "set"; }

  void take_read(const HistoryLine& line, const RecordRange& records) {
    if (!line.value || !(line.value->is_list() || line.value->is_null())) {
      line.refuse(R"("value" of a read must be a list or set of what is there)");
    }
    reads_.push_back(records);
    std::size_t size = 0;
    for (const JsonView one : *line.value) {
      const std::uint32_t name = names().number_of(one);
      Element& element = elements_[name];
      if (element.seen.last == records.last) {
        if (!repeated_) repeated_ = {name, records};
        continue;
      }
      ++size;
      if (element.known.first == 0) element.known = records;
      if (element.known.last < records.first) ++element.seen_since;
      element.seen = records;
      element.seen_from = std::max(element.seen_from, records.first);
    }
    if (line.is_final) final_sizes_.push_back(size);
  }

  std::uint64_t reads_after(const RecordRange& records) const {
    const auto after =
        std::partition_point(reads_.begin(), reads_.end(),
                             [&](const RecordRange& read) { return read.first < records.last; });
    return static_cast<std::uint64_t>(reads_.end() - after);
  }

  // A slow read, which began before the element was there, does not hide its loss from `set`.
  std::optional<RecordRange> read_that_lacks(const Element& element,
                                             const RecordRange& ended_last) const {
    if (!is_full() && element.seen.last == ended_last.last) return std::nullopt;
    if (!is_full() && element.known.last < ended_last.first) return ended_last;
    const RecordRange& begun_last = reads_.back();
    const bool lacks = std::max(element.known.last, element.seen_from) < begun_last.first;
    return lacks ? std::optional(begun_last) : std::nullopt;
  }

  TallyFault never_added(std::uint32_t name, const Element& element) const {
    const bool passes_there = is_full() || element.failed.first != 0;
    return {"unexpected",
            fmt::format("The read of {} has {}{}{}", where(element.seen), text(name),
                        unexpected(element.failed, "addition", "added"),
                        passes_there ? stricter(is_full() ? "set-full" : "set") : ""),
            element.seen.first};
  }

  TallyFault lost(std::uint32_t name, const Element& element, const RecordRange& read) const {
    return {"lost",
            fmt::format("{} was there by {}, and the last read, {}, lacks it.{}", text(name),
                        where(element.known), where(read),
                        is_full() || element.is_acknowledged ? "" : stricter("set")),
            read.first};
  }

  void add_read_notes(std::vector<std::string>& notes) const {
    if (repeated_) {
      notes.push_back(
          fmt::format("The read of {} has {} twice. That is no fault: a read is taken for a set.",
                      where(repeated_->second), text(repeated_->first)));
    }
    const auto [least, most] = std::minmax_element(final_sizes_.begin(), final_sizes_.end());
    if (final_sizes_.empty() || *least == *most) return;
    notes.push_back(
        fmt::format("The final reads differ: they have {} to {} elements. As for Jepsen, only what "
                    "the last of them lacks is lost.",
                    *least, *most));
  }

  ByName<Element> elements_;
  std::vector<RecordRange> reads_;  // that came back
  std::vector<std::size_t> final_sizes_;
  std::optional<std::pair<std::uint32_t, RecordRange>> repeated_;  // the first, and its read
};

// --- total-queue ---

// What goes in comes out, in any order; perhaps more than once, as after a crash of a consumer.
class TotalQueueAggregator final : public Aggregator {
 public:
  using Aggregator::Aggregator;

  std::size_t begin(const HistoryLine& line) override {
    if (line.f != "enqueue") {
      ++(line.f == "drain" ? drains_ : dequeues_);
      return 0;
    }
    if (!line.has_value()) line.refuse(null_enqueued);
    const std::uint32_t name = names().number_of(*line.value);
    ++traffic_[name].attempts;
    return name;
  }

  void end(std::size_t ticket, const RecordRange& records, const HistoryLine& line) override {
    if (line.type == LineType::info) return;
    if (line.f == "enqueue") {
      Traffic& traffic = traffic_[static_cast<std::uint32_t>(ticket)];
      line.type == LineType::ok ? ++traffic.enqueued : --traffic.attempts;
      (line.type == LineType::ok ? traffic.enqueue : traffic.failed) = records;
      return;
    }
    --(line.f == "drain" ? drains_ : dequeues_);
    if (line.type != LineType::ok) return;
    if (!line.value) line.refuse(R"("value" must be what was dequeued; null if that is nothing)");
    if (line.f != "drain" || line.value->is_null()) return take(*line.value, records);
    if (!line.value->is_list()) line.refuse(R"("value" of a drain must be a list)");
    for (const JsonView one : *line.value) take(one, records);
  }

  Tally tally() override {
    Tally tally;
    std::uint64_t missing = 0;
    std::uint64_t repeated = 0;
    for (const auto& [name, one] : traffic_) {
      if (one.attempts == 0 && one.dequeued > 0) {
        tally.faults.push_back(
            {"unexpected",
             fmt::format("The dequeue of {} gave {}{}{}", where(one.dequeue), text(name),
                         unexpected(one.failed, "enqueue", "enqueued"),
                         one.failed.first == 0 ? "" : stricter(model())),
             one.dequeue.first});
      } else if (one.dequeued > one.attempts) {
        repeated += one.dequeued - one.attempts;
      }
      missing += one.enqueued - std::min(one.enqueued, one.dequeued);
    }
    if (missing > dequeues_ && drains_ == 0) {
      add_lost(tally.faults);
    } else if (missing > 0) {
      tally.notes.push_back(fmt::format(
          "{} never came out; {} of unknown outcome may have taken as many. Here dsys "
          "is milder than Jepsen, for whose total-queue what never came out is lost.",
          counted(missing, "value"), drains_ > 0 ? "a drain" : counted(dequeues_, "dequeue")));
    }
    if (repeated > 0) {
      tally.notes.push_back(
          fmt::format("Came out more often than it went in: {}.", counted(repeated, "value")));
    }
    return tally;
  }

 private:
  struct Traffic {
    std::uint64_t attempts = 0;  // to enqueue it, without those that failed
    RecordRange failed;
    std::uint64_t enqueued = 0;
    std::uint64_t dequeued = 0;
    RecordRange enqueue;  // the last of each
    RecordRange dequeue;
  };

  void take(const JsonView& value, const RecordRange& records) {
    if (value.is_null()) return;
    Traffic& traffic = traffic_[names().number_of(value)];
    ++traffic.dequeued;
    traffic.dequeue = records;
  }

  void add_lost(std::vector<TallyFault>& faults) const {
    for (const auto& [name, one] : traffic_) {
      if (one.enqueued <= one.dequeued) continue;
      faults.push_back({"lost",
                        fmt::format("{} was enqueued in {}, and never came out.", text(name),
                                    where(one.enqueue)),
                        one.enqueue.first});
    }
  }

  ByName<Traffic> traffic_;
  std::uint64_t dequeues_ = 0;  // of unknown outcome, as the next
  std::uint64_t drains_ = 0;
};

// --- unique-ids ---

class UniqueAggregator final : public Aggregator {
 public:
  using Aggregator::Aggregator;

  std::size_t begin(const HistoryLine& /*invocation*/) override { return 0; }

  void end(std::size_t /*ticket*/, const RecordRange& records, const HistoryLine& line) override {
    if (line.type != LineType::ok) return;
    if (!line.value) line.refuse(R"("value" must be the id that was generated)");
    const std::uint32_t id = names().number_of(*line.value);
    RecordRange& first = given_[id];
    tally_.lack = {};
    if (first.first == 0) {
      first = records;
      return;
    }
    tally_.faults.push_back({"duplicated",
                             fmt::format("{} was generated in {}, and again in {}.", text(id),
                                         where(first), where(records)),
                             records.first});
  }

  Tally tally() override { return std::move(tally_); }

 private:
  ByName<RecordRange> given_;
  Tally tally_{.lack = "no id has come back"};
};

}  // namespace

std::unique_ptr<HistoryChecker> set_checker(const CheckerContext& setting) {
  return tally_checker<SetAggregator>(setting);
}

std::unique_ptr<HistoryChecker> queue_checker(const CheckerContext& setting) {
  return tally_checker<TotalQueueAggregator>(setting);
}

std::unique_ptr<HistoryChecker> unique_checker(const CheckerContext& setting) {
  return tally_checker<UniqueAggregator>(setting);
}

}  // namespace dsys::history
