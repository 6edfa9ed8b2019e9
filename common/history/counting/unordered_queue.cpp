// A queue without an order.
#include "common/history/counting/counting_checker.hpp"
#include "common/history/counting/tallies.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace dsys::history {
namespace {

class BagAggregator final : public Aggregator {
 public:
  using Aggregator::Aggregator;

  std::size_t begin(const HistoryLine& line) override {
    ObjectCall call{.action = Action::dequeue};
    if (line.f == "enqueue") {
      if (!line.has_value()) line.refuse(null_enqueued);
      call = {Action::enqueue, Value{names().number_of(*line.value)}};
    }
    operations_.push_back({.call = call, .invoked = static_cast<Timestamp>(line.record)});
    return operations_.size() - 1;
  }

  void end(std::size_t ticket, const RecordRange& records, const HistoryLine& line) override {
    ObjectOperation& one = operations_[ticket];
    one.completed = static_cast<Timestamp>(line.record);
    if (line.type == LineType::fail) {
      failed_[name_of(one.call.value)] = records;
      one.invoked = 0;
    }
    if (line.type != LineType::ok) return;
    one.answer = null_value;
    if (line.f == "enqueue") return;
    if (!line.value) line.refuse(R"("value" must be what it gave; null if that is nothing)");
    one.answer = Value{names().number_of(*line.value)};
  }

  Tally tally() override {
    std::erase_if(operations_, [](const auto& one) { return one.invoked == 0; });
    Tally tally;
    for (const BagFault& one : judge_bag(operations_)) {
      tally.faults.push_back(fault_of(one));
    }
    return tally;
  }

 private:
  static std::uint32_t name_of(Value value) { return static_cast<std::uint32_t>(value); }

  TallyFault fault_of(const BagFault& fault) {
    const RecordRange records = records_of(operations_[fault.operation]);
    const std::uint32_t value = name_of(*operations_[fault.operation].answer);
    const std::string dequeue = "The dequeue of " + where(records);
    const std::string other = fault.other ? where(records_of(operations_[*fault.other])) : "";
    if (fault.complaint == BagComplaint::never_put) {
      return {"unexpected",
              fmt::format("{} gave {}{}", dequeue, text(value),
                          unexpected(failed_[value], "enqueue", "had enqueued")),
              records.first};
    }
    if (fault.complaint == BagComplaint::taken_again) {
      return {"duplicated",
              fmt::format("{} gave {}, which the dequeue of {} had taken.", dequeue, text(value),
                          other),
              records.first};
    }
    const std::string held =
        fault.other ? fmt::format(", such as {} of {}",
                                  text(name_of(operations_[*fault.other].call.value)), other)
                    : "";
    return {"not empty",
            fmt::format("{} found nothing, and there was something all the time{}.", dequeue, held),
            records.first};
  }

  std::vector<ObjectOperation> operations_;  // one that failed is invoked at 0
  ByName<RecordRange> failed_;               // enqueues
};

}  // namespace

std::unique_ptr<HistoryChecker> bag_checker(const CheckerContext& setting) {
  return tally_checker<BagAggregator>(setting);
}

}  // namespace dsys::history
