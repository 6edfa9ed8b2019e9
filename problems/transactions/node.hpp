// Two-phase commit with presumed abort, to be read from top to bottom: the coordinator, which
// decides, and a participant, which holds accounts; of each what it stores, then its moves.
//
// After Gray (1978), Bernstein, Hadzilacos and Goodman (1987, chapter 7), and Mohan, Lindsay and
// Obermarck (1986). It leaves out participants that only read and leave early, and subordinate
// coordinators.
//
// Invariants:
//   1. A yes leaves once the promise is on the disk; then only a verdict from outside ends it.
//   2. "Commit" leaves once the commit is on the coordinator's disk: that is the commit point.
//   3. A commit is forgotten once all have acknowledged it, which each does from its disk.
//   4. What is promised is locked, and an account is locked for one transaction.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/transactions/bank.hpp"

#include <map>
#include <span>
#include <vector>

namespace dsys::transactions {

// A transaction of which not everything is heard yet.
struct Ongoing {
  NodeId client{};
  std::vector<NodeId> participants;
  std::vector<NodeId> missing;    // first their votes, then their acknowledgements
  std::vector<Balance> balances;  // as the votes tell them
  bool is_committed = false;      // then it is on the disk
};
DSYS_DESCRIBE(Ongoing, client, participants, missing, balances, is_committed)

struct Coordinator {
  // --- Given at the start ---
  BankConfig config;
  const Rules* rules = &reference_rules;

  // --- On disk: commits that are not forgotten; the others are in memory ---
  std::map<TransactionId, Ongoing> ongoing;
  Desk desk;

  // --- What wakes it ---
  using Messages = Handled<BeginRequest, TransferRequest, VoteReply, Acknowledgement, Inquiry>;
  using Timers = Handled<VoteTimeout, DecisionInterval>;
  void on_start(BankContext& context, std::span<const BankProtocol::Record> disk);
  void handle(BankContext& context, const VoteTimeout& timer);
  void handle(BankContext& context, const DecisionInterval& timer);

  // --- A client asks ---
  void handle(BankContext& context, NodeId from, const BeginRequest& message);
  void handle(BankContext& context, NodeId from, const TransferRequest& message);

  // --- Participants answer ---
  void handle(BankContext& context, NodeId from, const VoteReply& message);
  void handle(BankContext& context, NodeId from, const Acknowledgement& message);
  void handle(BankContext& context, NodeId from, const Inquiry& message);

  // --- It decides ---
  void commit(BankContext& context, TransactionId transaction);
  void abort(BankContext& context, TransactionId transaction);
  void tell_commit(BankContext& context, TransactionId transaction);
};
DSYS_DESCRIBE(Coordinator, config, rules, ongoing, desk)

struct Participant {
  // --- Given at the start ---
  BankConfig config;
  const Rules* rules = &reference_rules;

  // --- On disk ---
  Accounts accounts;                           // their locks and who waits for them: in memory
  std::map<TransactionId, Prepared> in_doubt;  // it has voted yes, and knows no verdict
  Verdicts finished;                           // a crash may forget an abort that nobody relies on

  // --- In memory ---
  std::map<TransactionId, std::vector<Standing>> told;  // since it last asked

  // --- What wakes it ---
  using Messages = Handled<Prepare, Decision, Inquiry, StandingReply>;
  using Timers = Handled<InquiryInterval>;
  void on_start(BankContext& context, std::span<const BankProtocol::Record> disk);
  void handle(BankContext& context, const InquiryInterval& timer);

  // --- Phase one, and phase two ---
  void handle(BankContext& context, NodeId from, const Prepare& message);
  void handle(BankContext& context, NodeId from, const Decision& message);

  // --- In doubt ---
  void handle(BankContext& context, NodeId from, const Inquiry& message);
  void handle(BankContext& context, NodeId from, const StandingReply& message);

  void vote(BankContext& context, const Prepare& message);
  void ask(BankContext& context, TransactionId transaction);
  void finish(BankContext& context, TransactionId transaction, Verdict verdict);
};
DSYS_DESCRIBE(Participant, config, rules, accounts, in_doubt, finished, told)

}  // namespace dsys::transactions
