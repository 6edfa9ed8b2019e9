// What a run of the bank costs, by whichever protocol, counted from what happens.
#pragma once

#include "problems/transactions/harness/parts.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace dsys::transactions {

class Bill final : public Observer {
 public:
  void observe(const Event& event) override;

  // --- Of the clients ---
  unsigned committed = 0;
  unsigned aborted = 0;
  unsigned asked = 0;
  unsigned broken_reads = 0;  // of all accounts in one transaction, whose sum was never there
  Duration longest_wait{};    // from the request to the answer

  // --- Of the servers ---
  std::uint64_t messages = 0;  // from one to another
  // Syncs that cover a record of a transaction. The numbers' series is none.
  std::uint64_t forced_writes = 0;
  // That a participant was in doubt: from its yes, or its reservation, until it knew the verdict.
  Duration longest_hold{};

 private:
  void observe_client(const Event& event);
  void observe_disk(const Event& event);
  void hold(const Event& event, TransactionId transaction);
  void free(const Event& event, TransactionId transaction);

  std::map<NodeId, Time> begun_;
  std::map<NodeId, Amount> reading_;  // of all accounts: the sum that is right
  std::set<NodeId> unsynced_;
  std::map<std::pair<TransactionId, NodeId>, Time> held_;
};

// What became of a transfer, and for how long accounts were kept for it.
class TransferFate final : public properties::Summary {
 public:
  void observe(const Event& event) override { bill_.observe(event); }
  std::string text() const override;

 private:
  Bill bill_;
};

}  // namespace dsys::transactions
