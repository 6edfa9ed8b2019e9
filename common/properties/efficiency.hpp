// What a run costs for each operation of a client: messages, records, time. Shown beside a grade,
// never graded.
#pragma once

#include "common/core/ordered.hpp"
#include "common/trace/event.hpp"

#include <cstdint>

namespace dsys::properties {

enum class OperationMark : std::uint8_t { none, begins, ends };

// Where a client's operation begins and ends; a client has one at a time.
using MarkOperation = OperationMark (*)(const Event& event);

// From one output to another.
template <typename Begin, typename End>
OperationMark between(const Event& event) {
  if (output_of<Begin>(event) != nullptr) return OperationMark::begins;
  if (output_of<End>(event) != nullptr) return OperationMark::ends;
  return OperationMark::none;
}

struct Efficiency {
  std::uint64_t operations = 0;
  std::uint64_t messages = 0;  // all that were sent in the run
  std::uint64_t records = 0;   // written
  Duration waited{};           // virtual time, summed over the operations
};

class EfficiencyMeter final : public Observer {
 public:
  explicit EfficiencyMeter(MarkOperation mark) : mark_(mark) {}

  void observe(const Event& event) override;
  const Efficiency& measured() const { return measured_; }

 private:
  MarkOperation mark_;
  Map<NodeId, Time> begun_;
  Efficiency measured_;
};

}  // namespace dsys::properties
