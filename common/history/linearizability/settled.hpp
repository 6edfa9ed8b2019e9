// Finds the part of a register's history that later operations cannot affect. A checker that
// discards this part can check a history of any length.
//
// Of a register whose writes all differ, each read tells which write it saw. So all operations on
// one value come together in an order that explains the history. One value comes before another if
// an operation on it was over before one on the other began; a history is linearizable unless two
// values come before each other, or a value was read before its write began (Gibbons and Korach,
// "Testing Shared Memories", 1997).
#pragma once

#include "common/history/linearizability/models.hpp"

#include <optional>
#include <span>
#include <vector>

namespace dsys::history {

struct Settlement {
  bool is_linearizable = true;
  // By operation: whether nothing that is still to come can depend on it. Only of a history that is
  // linearizable.
  std::vector<bool> is_settled;
  // Whether who still reads the value of the beginning is wrong.
  bool is_start_settled = false;
};

// The operations in the order in which they were invoked; whatever is still to come was invoked at
// `open_since` or later. Nothing if a value was written twice, or if there is more than reads and
// writes.
std::optional<Settlement> settle(std::span<const ObjectOperation> operations, Value at_first,
                                 Timestamp open_since);

}  // namespace dsys::history
