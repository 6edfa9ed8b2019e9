// Whether a history of transactions can be that of a database with an isolation level, told from
// what its clients saw (Kingsbury and Alvaro: "Elle: Inferring Isolation Anomalies from
// Experimental Observations", VLDB 2020). A finding is proof that it cannot; otherwise an order was
// found that explains all, or the verdict says that it is not decided.
//
//   TransactionHistory history;  // x is 0; positions are the lines of a file, say
//   history.begin({.process = 1, .outcome = TransactionOutcome::committed, .invoked = 0, .completed
//   = 3}); history.read_list(x, std::array<TransactionValue, 1>{1}); history.append(x, 2);
//   ...
//   const auto verdict = check_list_append(history, IsolationLevel::strict_serializable);
//   for (const Finding& finding : verdict.findings) {
//     fmt::print("{}\n  {}\n", name(finding), fmt::join(describe(finding, names), "\n  "));
//   }
//   if (const auto level = verdict.weakest_violated()) fmt::print("not {}\n", name(*level));
//
// A history has operations of one model only; that is asserted.
#pragma once

#include "common/history/isolation/anomalies.hpp"
#include "common/history/isolation/transactions.hpp"

#include <array>

namespace dsys::history {

// Transactions of append and read_list. Elements are unique within a key, so that the longest list
// read tells the order in which a key's versions came; what committed and is in no list came last.
IsolationVerdict check_list_append(const TransactionHistory& history,
                                   IsolationLevel level = IsolationLevel::serializable);

// Transactions of write, read_value and read_nothing. Values are unique within a key. Of the order
// of versions this is known: nothing came first, what a transaction read came before what it then
// wrote, and each process and real time go on where the level says so.
IsolationVerdict check_rw_register(const TransactionHistory& history,
                                   IsolationLevel level = IsolationLevel::serializable);

}  // namespace dsys::history
