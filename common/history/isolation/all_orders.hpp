// Tries all orders of versions, and leaves out those that contradict what is known.
#pragma once

#include "common/history/isolation/order_problem.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::history {

// How many events can be tried; their relation is a table.
constexpr std::uint32_t events_max = 3000;

// In the names of the problem's versions.
struct AllOrders {
  std::optional<bool> explains;          // none: the effort was not enough
  std::vector<Succession> deduced;       // what contradicts what is known the other way round; of
                                         // versions that contradict it both ways, one of these
  std::vector<std::vector<State>> rows;  // an order that explains: the versions of each key
};

// `effort` counts down; the unit is 64 events that are compared.
AllOrders try_all_orders(const OrderProblem& problem, std::uint64_t& effort);

}  // namespace dsys::history
