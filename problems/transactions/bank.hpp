// What the commit protocols of this bank share, so that the files of each show only the protocol:
// the desk, at which clients ask and are answered, and the accounts of one server with their locks.
#pragma once

#include "common/core/assert.hpp"
#include "problems/transactions/messages.hpp"
#include "problems/transactions/rules.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace dsys::transactions {

// What a node has about a transaction. A timer or a record is only ever of one that it knows.
template <typename Map>
auto& known(Map& map, TransactionId transaction) {
  const auto found = map.find(transaction);
  DSYS_INVARIANT(found != map.end());
  return found->second;
}
template <typename Map>
auto forgotten(Map& map, TransactionId transaction) {
  auto last = std::move(known(map, transaction));
  map.erase(transaction);
  return last;
}

// Asks each participant for its own changes, and tells it who else takes part. Gives all of them.
std::vector<NodeId> ask_to_prepare(BankContext& context, const BankConfig& config,
                                   const TransferRequest& message);

bool only_reads(const std::vector<Change>& changes);

// "a1 -10, a2 is read"
std::string text_of(const std::vector<Change>& changes);

// A client has one transaction at a time. When it hears nothing it asks again, and gets the same
// number and the same answer as before.
struct Desk {
  // --- On disk: which numbers were given ---
  std::uint64_t series = 0;

  // --- In memory ---
  TransactionId next_transaction = 0;        // 0: a new series is needed first
  std::map<NodeId, BeginReply> begun;        // the latest number of each client
  std::map<NodeId, TransferReply> answered;  // and its latest answer

  void give_number(BankContext& context, NodeId client, const BeginRequest& message);

  // Whether the client wants something new. If not, it has its answer, or needs none.
  bool is_new(BankContext& context, NodeId client, const TransferRequest& message);

  void answer(BankContext& context, NodeId client, const TransferReply& reply);
  void remember(NodeId client, const TransferReply& reply);
  TransactionId new_transaction(BankContext& context);
};
DSYS_DESCRIBE(Desk, series, next_transaction, begun, answered)

struct Accounts {
  // --- Given at the start ---
  Amount opening_balance = 0;

  // --- On disk ---
  std::map<std::string, Amount> balances;  // of those that a commit has changed

  // --- In memory ---
  Locks locks;
  std::vector<Prepare> waiting;  // for locks, in the order of their coming

  Amount balance_of(const std::string& account) const;
  std::vector<Balance> balances_after(NodeId self, const std::vector<Change>& changes) const;
  bool can_pay(const Rules& rules, const std::vector<Change>& changes) const;
  void make(const std::vector<Change>& changes);

  bool are_locked(const std::vector<Change>& changes) const;
  bool is_waiting(TransactionId transaction) const;
  void lock(TransactionId transaction, const std::vector<Change>& changes);
  // Gives those who have waited: they may try again.
  std::vector<Prepare> unlock(TransactionId transaction);
};
DSYS_DESCRIBE(Accounts, opening_balance, balances, locks, waiting)

}  // namespace dsys::transactions
