// A saga and its orchestrator: a row of local transactions, each with a compensation that makes up
// for it. All are done in the end, or none is left; but others see the steps one by one.
//
// After Garcia-Molina and Salem (1987), and Richardson (2018, chapter 4). Services make the steps:
// see environment/service.hpp.
//
// Invariants:
//   1. A saga is on the disk before its first step is asked for.
//   2. It goes one way only: which one is on the disk before anything follows from that.
//   3. On the way back steps are undone in reverse order, also the one of which nothing was heard.
//   4. While it can turn back, the disk has all steps before the one that is asked for: or else the
//      way back would begin too early after a power loss.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/transactions/bank.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace dsys::transactions {

struct Saga {
  NodeId client{};
  std::vector<Change> steps;
  std::uint32_t made = 0;          // so many, and on the way back perhaps one less
  bool is_refused = false;         // the next one: then it was not made
  std::optional<Verdict> verdict;  // commit: there is no way back; abort: there is no way on
  std::vector<Balance> balances;   // as the services have told them

  bool is_going_back() const { return verdict == Verdict::abort; }
  bool is_over() const { return made == (is_going_back() ? 0 : steps.size()); }
  bool can_fail() const;
  StepRequest next(TransactionId transaction) const;
  void take(const StepTaken& taken);
  void decide(Verdict which);
};
DSYS_DESCRIBE(Saga, client, steps, made, is_refused, verdict, balances)

struct Orchestrator {
  // --- Given at the start ---
  BankConfig config;
  const Rules* rules = &reference_rules;

  // --- On disk: those that are not over ---
  std::map<TransactionId, Saga> sagas;
  Desk desk;

  // --- What wakes it ---
  using Messages = Handled<BeginRequest, TransferRequest, StepReply>;
  using Timers = Handled<StepTimeout, StepInterval>;
  void on_start(BankContext& context, std::span<const BankProtocol::Record> disk);
  void handle(BankContext& context, const StepTimeout& timer);
  void handle(BankContext& context, const StepInterval& timer);

  // --- A client asks, and services answer ---
  void handle(BankContext& context, NodeId from, const BeginRequest& message);
  void handle(BankContext& context, NodeId from, const TransferRequest& message);
  void handle(BankContext& context, NodeId from, const StepReply& message);

  // --- The way on, and the way back ---
  void go_on(BankContext& context, TransactionId transaction);
  void ask(BankContext& context, TransactionId transaction);
  void decide(BankContext& context, TransactionId transaction, Verdict verdict);
  void end(BankContext& context, TransactionId transaction);
};
DSYS_DESCRIBE(Orchestrator, config, rules, sagas, desk)

}  // namespace dsys::transactions
