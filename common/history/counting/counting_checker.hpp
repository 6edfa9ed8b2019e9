// Checks a history while it is read by counting what went into and came out of a set, a queue, a
// counter, a bank, or a log. This is a weaker requirement than an order of all operations.
#pragma once

#include "common/history/checker.hpp"
#include "common/history/input/interned_names.hpp"
#include "common/history/report/wording.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::history {

// What no right object does.
struct TallyFault {
  std::string_view name;     // "lost"
  std::string reason;        // a sentence that names the lines
  std::uint64_t record = 0;  // that invokes the operation which shows it
};

struct Tally {
  std::vector<TallyFault> faults;
  std::vector<std::string> notes;  // worth knowing, and no fault: sentences
  std::string_view lack;           // why nothing can be said; empty if something can
};

// Counts for one object: each key has its own, and all share the names.
class Aggregator {
 public:
  Aggregator(const CheckerContext& setting, Names& names) : setting_(setting), names_(names) {}
  Aggregator(const Aggregator&) = delete;
  Aggregator& operator=(const Aggregator&) = delete;
  virtual ~Aggregator() = default;

  // Gives a ticket of its own choice, which it gets back at the end of the operation.
  virtual std::size_t begin(const HistoryLine& invocation) = 0;
  virtual void end(std::size_t ticket, const RecordRange& records,
                   const HistoryLine& completion) = 0;
  virtual Tally tally() = 0;

 protected:
  std::string_view model() const { return setting_.model.name; }
  Names& names() const { return names_; }
  std::string text(std::uint32_t name) const { return short_text(names_.text(name)); }
  std::string where(const RecordRange& records) const { return setting_.origins.text(records); }

  // The end of a sentence about a value that nobody gave, or only an operation that failed.
  std::string unexpected(const RecordRange& failed, std::string_view thing,
                         std::string_view done) const;

 private:
  const CheckerContext& setting_;
  Names& names_;
};

using MakeAggregator = std::function<std::unique_ptr<Aggregator>(Names& names)>;

std::unique_ptr<HistoryChecker> tally_checker(const CheckerContext& setting, MakeAggregator make);

// For an object that begins with nothing.
template <typename Counting>
std::unique_ptr<HistoryChecker> tally_checker(const CheckerContext& setting) {
  refuse_initial(setting);
  return tally_checker(
      setting, [&setting](Names& names) { return std::make_unique<Counting>(setting, names); });
}

std::unique_ptr<HistoryChecker> bag_checker(const CheckerContext& setting);
std::unique_ptr<HistoryChecker> set_checker(const CheckerContext& setting);
std::unique_ptr<HistoryChecker> queue_checker(const CheckerContext& setting);
std::unique_ptr<HistoryChecker> unique_checker(const CheckerContext& setting);
std::unique_ptr<HistoryChecker> counter_checker(const CheckerContext& setting);
std::unique_ptr<HistoryChecker> bank_checker(const CheckerContext& setting);
std::unique_ptr<HistoryChecker> kafka_checker(const CheckerContext& setting);

}  // namespace dsys::history
