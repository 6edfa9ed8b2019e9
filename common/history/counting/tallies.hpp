// Checks histories by counting what went in and what came out. The caller omits failed operations.
// An operation without a response has an unknown outcome.
#pragma once

#include "common/history/linearizability/models.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace dsys::history {

// --- A queue that gives what it holds in any order ---

enum class BagComplaint : std::uint8_t {
  never_put,    // what was dequeued had not been enqueued
  taken_again,  // it was dequeued more often than it had been enqueued
  not_empty,    // it was found empty, and held something all the time
};

struct BagFault {
  BagComplaint complaint = BagComplaint::never_put;
  std::size_t operation = 0;           // the dequeue
  std::optional<std::size_t> other{};  // who had taken it, or the enqueue of what it held
};

// The faults of a history of enqueue and dequeue, in the order of their completions; none if and
// only if it is linearizable. In O(n log n), since what came when matters only for each value by
// itself.
std::vector<BagFault> judge_bag(std::span<const ObjectOperation> operations);

// --- A counter ---

struct CounterOperation {
  std::int64_t number = 0;  // what is added, or what was read
  bool is_read = false;
  bool is_known = false;  // whether it certainly happened
  Timestamp invoked = 0;
  Timestamp completed = 0;  // if it is known
};

struct CounterFault {
  std::size_t read = 0;
  // What the counter could show while it was read, at least and at most.
  std::int64_t least = 0;
  std::int64_t most = 0;
};

// Reads of more than all additions that had begun, or of less than those that were over.
std::vector<CounterFault> judge_counter(std::span<const CounterOperation> operations);

struct SumRange {
  std::int64_t least = 0;
  std::int64_t most = 0;
};

// What a counter can show in the end: all certain additions and any of the others. In ascending
// order, with gaps between the ranges.
std::vector<SumRange> final_sums(std::span<const CounterOperation> operations);

}  // namespace dsys::history
