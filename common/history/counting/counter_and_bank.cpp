// Counters, whose reads have what was added, at once or in the end; and a bank, whose transfers
// move money and neither make nor lose any.
#include "common/core/numbers.hpp"
#include "common/core/text.hpp"
#include "common/history/counting/counting_checker.hpp"
#include "common/history/counting/tallies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

// Also as 3.0, or as 3M, which is how Clojure prints a decimal of a database.
std::int64_t amount_in(const HistoryLine& line, const std::optional<JsonView>& value) {
  std::int64_t number = 0;
  const std::string text = value ? value->text() : "";
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error == std::errc() && end == text.data() + text.size()) return number;
  line.refuse(
      fmt::format(R"("value" must be a whole number{})", value ? ", not " + short_text(text) : ""));
}

void add_amount(std::int64_t& sum, std::int64_t amount, const HistoryLine& line) {
  constexpr std::int64_t sum_max = std::int64_t{1} << 62U;
  if (__builtin_add_overflow(sum, amount, &sum) || sum > sum_max || sum < -sum_max) {
    line.refuse(R"("value" is too large: sums must stay within 2^62)");
  }
}

// --- counter, g-counter and pn-counter ---

// Each read lies between what certainly was added and what may have been. Where reads are marked as
// final, the counter promises only to converge, and these alone are judged.
class CounterAggregator final : public Aggregator {
 public:
  using Aggregator::Aggregator;

  std::size_t begin(const HistoryLine& line) override {
    const bool is_read = line.f == "read";
    const std::int64_t number = is_read ? 0 : amount_in(line, line.value);
    if (number < 0 && model() == "g-counter") {
      line.refuse("subtracts, and a g-counter only grows; --model pn-counter allows it");
    }
    add_amount(number < 0 ? subtracted_ : added_, number, line);
    has_invocations_ = has_invocations_ && line.type == LineType::invoke;
    converges_ = converges_ || line.is_final;
    operations_.push_back(
        {.number = number, .is_read = is_read, .invoked = static_cast<Timestamp>(line.record)});
    return operations_.size() - 1;
  }

  void end(std::size_t ticket, const RecordRange& /*records*/, const HistoryLine& line) override {
    CounterOperation& one = operations_[ticket];
    one.completed = static_cast<Timestamp>(line.record);
    if (line.type == LineType::fail) one.number = 0;
    one.is_known = line.type == LineType::ok;
    if (!one.is_known || !one.is_read) return;
    if (line.is_final) finals_.push_back(ticket);
    if (line.value && line.value->is_null()) {
      ++nil_reads_;
    } else {
      one.number = amount_in(line, line.value);
    }
  }

  Tally tally() override {
    Tally tally = converges_ || !finals_.empty() ? final_reads() : all_reads();
    if (nil_reads_ > 0) {
      tally.notes.push_back(fmt::format(
          "{} gave null, which is taken for 0; --ignore-nil-reads leaves such reads out.",
          counted(nil_reads_, "read")));
    }
    return tally;
  }

 private:
  Tally all_reads() const {
    Tally tally;
    for (const CounterFault& fault : judge_counter(operations_)) {
      const CounterOperation& read = operations_[fault.read];
      tally.faults.push_back(
          {"wrong count",
           fmt::format("The read of {} gave {}; it was {} to {} then.", where(records_of(read)),
                       read.number, fault.least, fault.most),
           records_of(read).first});
    }
    return tally;
  }

  Tally final_reads() {
    if (finals_.empty()) return {.lack = R"(no read with "final?" true has come back)"};
    Tally tally;
    const std::vector<SumRange> sums = final_sums(operations_);
    for (const std::size_t place : finals_) {
      const CounterOperation& read = operations_[place];
      const auto sum = std::partition_point(
          sums.begin(), sums.end(), [&](const auto& one) { return one.most < read.number; });
      if (sum != sums.end() && sum->least <= read.number) continue;
      tally.faults.push_back({"wrong count",
                              fmt::format("The final read of {} gave {}; the additions come to {}.",
                                          where(records_of(read)), read.number, sums_text(sums)),
                              records_of(read).first});
    }
    tally.notes.push_back(
        fmt::format("Only final reads are judged, as for a counter that converges: {}.",
                    counted(finals_.size(), "read")));
    if (has_invocations_) add_other_reads(tally.notes);
    return tally;
  }

  void add_other_reads(std::vector<std::string>& notes) {
    std::sort(finals_.begin(), finals_.end());
    std::size_t stale = 0;
    std::size_t ahead = 0;
    for (const CounterFault& one : judge_counter(operations_)) {
      if (std::binary_search(finals_.begin(), finals_.end(), one.read)) continue;
      ++(subtracted_ == 0 && operations_[one.read].number > one.most ? ahead : stale);
    }
    if (stale > 0) {
      notes.push_back(fmt::format("Of the others {} {} stale.", counted(stale, "read"),
                                  stale == 1 ? "was" : "were"));
    }
    if (ahead > 0) {
      notes.push_back(
          fmt::format("Of the others {} gave more than had been added.", counted(ahead, "read")));
    }
  }

  static std::string sums_text(const std::vector<SumRange>& sums) {
    constexpr std::size_t shown_max = 6;
    if (sums.size() > shown_max) {
      return fmt::format("sums from {} to {}, but not to that", sums.front().least,
                         sums.back().most);
    }
    std::string words;
    for (const SumRange& one : sums) {
      words += fmt::format("{}{}", words.empty() ? "" : ", or ", one.least);
      if (one.most > one.least) words += fmt::format(" to {}", one.most);
    }
    return words;
  }

  std::vector<CounterOperation> operations_;
  std::vector<std::size_t> finals_;  // reads that came back
  bool converges_ = model() != "counter";
  bool has_invocations_ = true;
  std::int64_t added_ = 0;
  std::int64_t subtracted_ = 0;
  std::size_t nil_reads_ = 0;
};

// --- bank ---

class BankAggregator final : public Aggregator {
 public:
  BankAggregator(const CheckerContext& setting, Names& all_names, std::optional<std::int64_t> total)
      : Aggregator(setting, all_names), total_(total) {}

  std::size_t begin(const HistoryLine& /*invocation*/) override { return 0; }

  void end(std::size_t /*ticket*/, const RecordRange& records, const HistoryLine& line) override {
    if (line.f != "read" || line.type != LineType::ok) return;
    if (!line.value || !(line.value->kind() == JsonKind::map || line.value->is_null())) {
      line.refuse(R"("value" of a read must be a map from accounts to balances)");
    }
    tally_.lack = {};
    std::int64_t total = 0;
    bool has_total = true;
    for (auto at = line.value->begin(); at != line.value->end(); ++at) {
      const JsonView account = *at;
      const JsonView balance = *++at;
      const std::int64_t amount = balance.is_null() ? 0 : amount_in(line, balance);
      add_amount(total, amount, line);
      has_total = has_total && !balance.is_null();
      if (amount >= 0 && !balance.is_null()) continue;
      tally_.faults.push_back({amount < 0 ? "negative balance" : "nil balance",
                               fmt::format("The read of {} found {} in account {}.", where(records),
                                           balance.text(), account.text()),
                               records.first});
    }
    if (has_total && total != total_) reads_[total].push_back(records);
  }

  Tally tally() override {
    if (!total_ && !reads_.empty()) believe_most();
    for (const auto& [total, reads] : reads_) {
      if (total == *total_) continue;
      for (const RecordRange& read : reads) {
        tally_.faults.push_back(
            {"wrong total",
             fmt::format("The read of {} found {} in all accounts together; there are {}.",
                         where(read), total, *total_),
             read.first});
      }
    }
    std::stable_sort(tally_.faults.begin(), tally_.faults.end(),
                     [](const auto& one, const auto& other) { return one.record < other.record; });
    return std::move(tally_);
  }

 private:
  // Of totals that were read equally often, the one that was read first.
  void believe_most() {
    const auto most =
        std::max_element(reads_.begin(), reads_.end(), [](const auto& one, const auto& other) {
          if (one.second.size() != other.second.size())
            return one.second.size() < other.second.size();
          return one.second.front().last > other.second.front().last;
        });
    total_ = most->first;
    tally_.notes.push_back(fmt::format(
        "The total is taken to be {}, as {} found it; if it is another, --initial tells it.",
        *total_, counted(most->second.size(), "read")));
  }

  std::optional<std::int64_t> total_;                       // of all accounts
  std::map<std::int64_t, std::vector<RecordRange>> reads_;  // that may be wrong, by their totals
  Tally tally_{.lack = "no read has come back"};
};

}  // namespace

std::unique_ptr<HistoryChecker> counter_checker(const CheckerContext& setting) {
  return tally_checker<CounterAggregator>(setting);
}

std::unique_ptr<HistoryChecker> bank_checker(const CheckerContext& setting) {
  std::optional<std::int64_t> total;
  if (!setting.options.initial.empty()) {
    total = static_cast<std::int64_t>(
        parse_integer("--initial", setting.options.initial, 0, std::uint64_t{1} << 62U));
  }
  return tally_checker(setting, [&setting, total](Names& names) {
    return std::make_unique<BankAggregator>(setting, names, total);
  });
}

}  // namespace dsys::history
