#include "problems/transactions/try_confirm_cancel.hpp"

#include "common/core/assert.hpp"

#include <utility>

namespace dsys::transactions {
namespace {

std::set<std::uint32_t> numbers_of(const std::vector<Change>& steps) {
  std::set<std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < steps.size(); ++i) numbers.insert(i);
  return numbers;
}

}  // namespace

void Reserver::on_start(BankContext& context, std::span<const BankProtocol::Record> disk) {
  for (const auto& record : disk) {
    if (const auto* const begun_series = record.as<NewSeries>()) {
      desk.series = begun_series->number;
    } else if (const auto* const one = record.as<SagaBegun>()) {
      reservations[one->transaction] = {.client = one->client,
                                        .steps = one->steps,
                                        .missing = numbers_of(one->steps),
                                        .is_confirmed = true};
    } else if (const auto* const taken = record.as<StepTaken>()) {
      known(reservations, taken->transaction).take(*taken);
    } else if (const auto* const over = record.as<Forgotten>()) {
      const Reservation last = forgotten(reservations, over->transaction);
      desk.remember(last.client, {over->transaction, Verdict::commit, last.balances});
    }
  }
  if (disk.empty()) return;
  context.sync();  // after a crash records come back that no sync has covered
  const auto unfinished = reservations;
  for (const auto& [transaction, one] : unfinished) {
    if (one.missing.empty()) {  // the crash came behind the last answer
      end(context, transaction);
      continue;
    }
    context.note("finds transaction {} confirmed on its disk, and tells it again", transaction);
    ask(context, transaction, Action::confirm);
  }
}

void Reserver::handle(BankContext& context, const VoteTimeout& timer) {
  context.note("has not all of transaction {} reserved in time", timer.transaction);
  cancel(context, timer.transaction);
}

void Reserver::handle(BankContext& context, const DecisionInterval& timer) {
  ask(context, timer.transaction, Action::confirm);
}

// --- A client asks, and services answer ---

void Reserver::handle(BankContext& context, NodeId from, const BeginRequest& message) {
  desk.give_number(context, from, message);
}

void Reserver::handle(BankContext& context, NodeId from, const TransferRequest& message) {
  const TransactionId transaction = message.transaction;
  if (reservations.contains(transaction) || !desk.is_new(context, from, message)) return;
  reservations[transaction] = {
      .client = from, .steps = message.changes, .missing = numbers_of(message.changes)};
  context.note("tries transaction {}: {} steps to reserve", transaction, message.changes.size());
  context.set_timer(VoteTimeout{transaction}, config.vote_timeout);
  ask(context, transaction, Action::reserve);
}

void Reserver::handle(BankContext& context, NodeId from, const StepReply& message) {
  const TransactionId transaction = message.transaction;
  const auto found = reservations.find(transaction);
  if (found == reservations.end()) {  // 2
    if (message.action != Action::reserve) return;
    return context.send(from, StepRequest{transaction, message.step, Action::cancel, {}});
  }
  Reservation& one = found->second;
  const Action awaited = one.is_confirmed ? Action::confirm : Action::reserve;
  if (message.action != awaited || !one.missing.contains(message.step)) return;
  if (message.result == Result::refused) return cancel(context, transaction);
  if (!one.is_confirmed) {
    one.missing.erase(message.step);
    if (one.missing.empty()) confirm(context, transaction);
    return;
  }
  const StepTaken taken{transaction, message.step, message.action, message.result, message.balance};
  context.write(taken);
  one.take(taken);
  if (one.missing.empty()) end(context, transaction);
}

void Reserver::end(BankContext& context, TransactionId transaction) {
  context.write(Forgotten{transaction});
  context.cancel_timer(DecisionInterval{transaction});
  const Reservation last = forgotten(reservations, transaction);
  desk.answer(context, last.client, {transaction, Verdict::commit, last.balances});
}

void Reserver::confirm(BankContext& context, TransactionId transaction) {
  Reservation& one = known(reservations, transaction);
  one.is_confirmed = true;
  one.missing = numbers_of(one.steps);
  context.cancel_timer(VoteTimeout{transaction});
  context.write(SagaBegun{transaction, one.client, one.steps});
  context.sync();  // 1
  context.note("confirms transaction {}: it is on its disk", transaction);
  context.emit(Decided{transaction, Verdict::commit});
  ask(context, transaction, Action::confirm);
}

// Told once, and without a record: a service that does not hear it will ask.
void Reserver::cancel(BankContext& context, TransactionId transaction) {
  Reservation& one = known(reservations, transaction);
  DSYS_INVARIANT(!one.is_confirmed);
  one.missing = numbers_of(one.steps);
  context.cancel_timer(VoteTimeout{transaction});
  context.note("cancels transaction {}", transaction);
  context.emit(Decided{transaction, Verdict::abort});
  desk.answer(context, one.client, {transaction, Verdict::abort, {}});
  ask(context, transaction, Action::cancel);
  reservations.erase(transaction);
}

void Reserver::ask(BankContext& context, TransactionId transaction, Action action) {
  const Reservation& one = known(reservations, transaction);
  for (const std::uint32_t step : one.missing) {
    const Change& change = one.steps.at(step);
    context.send(change.participant, StepRequest{transaction, step, action, change});
  }
  if (action != Action::confirm) return;
  context.set_timer(DecisionInterval{transaction}, config.decision_interval);
}

void Reservation::take(const StepTaken& taken) {
  missing.erase(taken.step);
  const Change& change = steps.at(taken.step);
  balances.push_back({change.participant, change.account, taken.balance});
}

}  // namespace dsys::transactions
