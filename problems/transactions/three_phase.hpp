// Three-phase commit: between the votes and the commit all hear that everybody has voted yes. So
// nobody commits while another is uncertain, and those who live can decide without a coordinator
// that has crashed.
//
// It takes silence for a crash. On a network that falls apart both sides do, and may decide
// differently: that is why nobody uses it.
//
// After Skeen (1981), and Bernstein, Hadzilacos and Goodman (1987, 7.5). When all participants have
// crashed they wait until the coordinator has heard from each.
//
// Invariants:
//   1. "Pre-commit" leaves once the coordinator's disk has that all have voted yes.
//   2. Nobody commits while one that lives is uncertain.
//   3. A participant that was down decides nothing: it asks.
//   4. What a participant decides is on its disk before another hears of it.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/transactions/bank.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace dsys::transactions {

enum class Round : std::uint8_t { voting, pre_committing, committing, asking };
BOOST_DESCRIBE_ENUM(Round, voting, pre_committing, committing, asking)

struct Agreeing {
  NodeId client{};
  std::vector<NodeId> participants;
  std::vector<NodeId> missing;    // whose answer this round lacks
  std::vector<Balance> balances;  // as the votes tell them
  Round round{};
};
DSYS_DESCRIBE(Agreeing, client, participants, missing, balances, round)

struct ThreePhaseCoordinator {
  BankConfig config;
  std::map<TransactionId, Agreeing> ongoing;  // on disk from the second round on
  Desk desk;

  using Messages = Handled<BeginRequest, TransferRequest, VoteReply, PreCommitReply,
                           Acknowledgement, StateReply, Inquiry>;
  using Timers = Handled<VoteTimeout, DecisionInterval>;
  void on_start(BankContext& context, std::span<const BankProtocol::Record> disk);

  void handle(BankContext& context, const VoteTimeout& timer);
  void handle(BankContext& context, const DecisionInterval& timer);
  void handle(BankContext& context, NodeId from, const BeginRequest& message);
  void handle(BankContext& context, NodeId from, const TransferRequest& message);
  void handle(BankContext& context, NodeId from, const VoteReply& message);
  void handle(BankContext& context, NodeId from, const PreCommitReply& message);
  void handle(BankContext& context, NodeId from, const Acknowledgement& message);
  void handle(BankContext& context, NodeId from, const StateReply& message);
  void handle(BankContext& context, NodeId from, const Inquiry& message);

  // Whether this round has waited for that answer.
  bool heard(NodeId from, TransactionId transaction, Round round);
  void begin_round(BankContext& context, TransactionId transaction, Round round);
  void tell(BankContext& context, TransactionId transaction);
  void commit(BankContext& context, TransactionId transaction);
  void abort(BankContext& context, TransactionId transaction);
};
DSYS_DESCRIBE(ThreePhaseCoordinator, config, ongoing, desk)

// A yes, and what has been heard since.
struct Promise {
  std::vector<NodeId> participants;
  std::vector<Change> changes;
  State state = State::uncertain;
  bool is_asking = false;        // it has heard nothing from the coordinator
  std::map<NodeId, State> told;  // by those who live, since it last asked
};
DSYS_DESCRIBE(Promise, participants, changes, state, is_asking, told)

struct ThreePhaseParticipant {
  BankConfig config;
  const Rules* rules = &reference_rules;
  Accounts accounts;
  std::map<TransactionId, Promise> promises;  // on disk, but for how far they are
  Verdicts finished;                          // on disk

  using Messages = Handled<Prepare, PreCommit, Decision, StateRequest, StateReply>;
  using Timers = Handled<InquiryInterval>;
  void on_start(BankContext& context, std::span<const BankProtocol::Record> disk);

  void handle(BankContext& context, const InquiryInterval& timer);
  void handle(BankContext& context, NodeId from, const Prepare& message);
  void handle(BankContext& context, NodeId from, const PreCommit& message);
  void handle(BankContext& context, NodeId from, const Decision& message);
  void handle(BankContext& context, NodeId from, const StateRequest& message);
  void handle(BankContext& context, NodeId from, const StateReply& message);

  void finish(BankContext& context, TransactionId transaction, Verdict verdict);

  // --- Without the coordinator ---
  void listen(BankContext& context, TransactionId transaction);
  void ask(BankContext& context, TransactionId transaction);
  void decide(BankContext& context, TransactionId transaction);
};
DSYS_DESCRIBE(ThreePhaseParticipant, config, rules, accounts, promises, finished)

}  // namespace dsys::transactions
