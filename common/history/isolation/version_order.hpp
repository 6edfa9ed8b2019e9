// Whether the versions of all keys can have come in an order that explains what was read. Where a
// history does not tell that order this is hard in general (Biswas and Enea, OOPSLA 2019): a
// replay finds it in most histories, and all orders are tried where that does not take too long.
#pragma once

#include "common/history/isolation/anomalies.hpp"
#include "common/history/isolation/transactions.hpp"
#include "common/history/isolation/versions.hpp"

#include <optional>
#include <vector>

namespace dsys::history {

struct OrderAnswer {
  std::optional<bool> explains;     // none: there was too much to try
  std::vector<Succession> deduced;  // if not: what cannot have been the other way round
  std::vector<TransactionId>
      core;  // if not: what these read contradicts itself, whatever the order
};

// The order must be one that the level allows, which is snapshot isolation or more.
OrderAnswer find_order(const TransactionHistory& history, const Versions& versions,
                       const VersionFacts& facts, IsolationLevel level);

}  // namespace dsys::history
