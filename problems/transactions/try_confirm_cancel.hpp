// Try-confirm-cancel: two-phase commit made by the application. Services reserve what they will be
// asked for, and go on working with the rest; then all confirm, or all cancel.
//
// Services make the steps: see environment/service.hpp. What is reserved is kept there until the
// coordinator says how it ends; a service that hears nothing says again what it has reserved.
//
// Invariants:
//   1. "Confirm" leaves once that is on the disk.
//   2. What is not remembered is to be cancelled, so it is remembered until all have confirmed it.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/transactions/bank.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <vector>

namespace dsys::transactions {

struct Reservation {
  NodeId client{};
  std::vector<Change> steps;
  std::set<std::uint32_t> missing;  // steps: first that they are reserved, then confirmed
  std::vector<Balance> balances;    // as the services have confirmed them
  bool is_confirmed = false;        // then it is on the disk

  void take(const StepTaken& taken);
};
DSYS_DESCRIBE(Reservation, client, steps, missing, balances, is_confirmed)

struct Reserver {
  // --- Given at the start ---
  BankConfig config;

  // --- On disk: what is confirmed, and not by all; the others are in memory ---
  std::map<TransactionId, Reservation> reservations;
  Desk desk;

  // --- What wakes it ---
  using Messages = Handled<BeginRequest, TransferRequest, StepReply>;
  using Timers = Handled<VoteTimeout, DecisionInterval>;
  void on_start(BankContext& context, std::span<const BankProtocol::Record> disk);
  void handle(BankContext& context, const VoteTimeout& timer);
  void handle(BankContext& context, const DecisionInterval& timer);

  // --- A client asks, and services answer ---
  void handle(BankContext& context, NodeId from, const BeginRequest& message);
  void handle(BankContext& context, NodeId from, const TransferRequest& message);
  void handle(BankContext& context, NodeId from, const StepReply& message);

  void confirm(BankContext& context, TransactionId transaction);
  void cancel(BankContext& context, TransactionId transaction);
  void end(BankContext& context, TransactionId transaction);
  // The action, for each step that has not answered.
  void ask(BankContext& context, TransactionId transaction, Action action);
};
DSYS_DESCRIBE(Reserver, config, reservations, desk)

}  // namespace dsys::transactions
