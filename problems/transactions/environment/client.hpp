// A client of the bank: it wants one transfer after the other, and waits for the answer to each.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/transactions/messages.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace dsys::transactions {

// What a client wants: all of these changes, or none.
struct Transfer {
  std::vector<Change> changes;
};
DSYS_DESCRIBE(Transfer, changes)

// Asks for a number, and then for the transfer; when it hears nothing, it asks the same again, for
// as long as it takes. What is aborted is not tried again. A client never crashes.
struct Client {
  using Record = BankProtocol::Record;

  // --- Given at the start ---
  NodeId coordinator{};
  std::vector<NodeId> participants;
  std::vector<Transfer> transfers;     // in this order; if empty, random ones
  std::uint32_t random_transfers = 0;  // between two accounts; each fifth reads all of them
  std::uint32_t accounts = 2;          // that each participant holds: a1, a2, ...
  Amount most = 60;                    // that is moved at once
  Duration first_after = 20ms;
  Duration pause_between = 50ms;
  Duration request_timeout = 300ms;
  bool tells = false;  // whether its requests are part of the story

  // --- Its memory ---
  Call call = 0;
  TransactionId transaction = 0;  // 0: it has no number yet
  std::vector<Change> wanted;     // empty: nothing is open
  bool has_complained = false;    // that it hears nothing: once is enough for the story

  using Messages = Handled<BeginReply, TransferReply>;
  using Timers = Handled<NextTransfer, RequestTimeout>;
  void on_start(BankContext& context, std::span<const Record> disk);
  void handle(BankContext& context, const NextTransfer& timer);
  void handle(BankContext& context, const RequestTimeout& timer);
  void handle(BankContext& context, NodeId from, const BeginReply& message);
  void handle(BankContext& context, NodeId from, const TransferReply& message);

  void begin_next(BankContext& context);
  void ask(BankContext& context);
  void take_answer(BankContext& context, const TransferReply& reply);
  std::vector<Change> next_changes(BankContext& context) const;
};
DSYS_DESCRIBE(Client, coordinator, participants, transfers, random_transfers, accounts, most,
              first_after, pause_between, request_timeout, tells, call, transaction, wanted,
              has_complained)

}  // namespace dsys::transactions
