// What time tells of the order of versions: a process, or everybody, sees a key in later and later
// states.
#pragma once

#include "common/history/isolation/anomalies.hpp"
#include "common/history/isolation/transactions.hpp"
#include "common/history/isolation/versions.hpp"

#include <vector>

namespace dsys::history {

// Of `order` process or realtime. Each state with the next ones; what follows from these is left
// out.
std::vector<Succession> succession_in_time(const TransactionHistory& history,
                                           const Versions& versions, const VersionFacts& facts,
                                           ExtraOrder order);

}  // namespace dsys::history
