// The coordinator; three_phase_participant.cpp goes on from here.
#include "problems/transactions/three_phase.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace dsys::transactions {

void ThreePhaseCoordinator::on_start(BankContext& context,
                                     std::span<const BankProtocol::Record> disk) {
  for (const auto& record : disk) {
    if (const auto* const begun_series = record.as<NewSeries>()) {
      desk.series = begun_series->number;
    } else if (const auto* const one = record.as<Committing>()) {
      ongoing[one->transaction] = {
          .client = one->client, .participants = one->participants, .balances = one->balances};
      desk.answered[one->client] = {one->transaction, Verdict::commit, one->balances};
    } else if (const auto* const outcome = record.as<Outcome>()) {
      const Agreeing over = forgotten(ongoing, outcome->transaction);
      if (outcome->verdict == Verdict::commit) continue;
      desk.answered[over.client] = {outcome->transaction, Verdict::abort, {}};
    }
  }
  if (disk.empty()) return;
  context.sync();  // after a crash records come back that no sync has covered
  for (const auto& [transaction, one] : ongoing) begin_round(context, transaction, Round::asking);
}

void ThreePhaseCoordinator::handle(BankContext& context, const VoteTimeout& timer) {
  abort(context, timer.transaction);
}

void ThreePhaseCoordinator::handle(BankContext& context, const DecisionInterval& timer) {
  const bool is_crashed = known(ongoing, timer.transaction).round == Round::pre_committing;
  return is_crashed ? commit(context, timer.transaction) : tell(context, timer.transaction);
}

void ThreePhaseCoordinator::handle(BankContext& context, NodeId from, const BeginRequest& message) {
  desk.give_number(context, from, message);
}

void ThreePhaseCoordinator::handle(BankContext& context, NodeId from,
                                   const TransferRequest& message) {
  const TransactionId transaction = message.transaction;
  if (ongoing.contains(transaction) || !desk.is_new(context, from, message)) return;
  Agreeing& one = ongoing[transaction];
  one.client = from;
  one.participants = one.missing = ask_to_prepare(context, config, message);
}

void ThreePhaseCoordinator::handle(BankContext& context, NodeId from, const VoteReply& message) {
  const TransactionId transaction = message.transaction;
  const auto found = ongoing.find(transaction);
  if (found == ongoing.end()) return context.send(from, Decision{transaction, Verdict::abort});
  if (!heard(from, transaction, Round::voting)) return;
  if (message.vote == Vote::no) return abort(context, transaction);
  Agreeing& one = found->second;
  one.balances.insert(one.balances.end(), message.balances.begin(), message.balances.end());
  if (!one.missing.empty()) return;
  context.cancel_timer(VoteTimeout{transaction});
  context.write(Committing{transaction, one.client, one.participants, one.balances});
  context.sync();  // 1
  context.note("has all votes on transaction {}, and tells everybody so before it commits",
               transaction);
  begin_round(context, transaction, Round::pre_committing);
}

void ThreePhaseCoordinator::handle(BankContext& context, NodeId from,
                                   const PreCommitReply& message) {
  const bool is_new = heard(from, message.transaction, Round::pre_committing);
  if (is_new && known(ongoing, message.transaction).missing.empty()) {
    commit(context, message.transaction);
  }
}

void ThreePhaseCoordinator::handle(BankContext& context, NodeId from,
                                   const Acknowledgement& message) {
  const TransactionId transaction = message.transaction;
  const bool is_new = heard(from, transaction, Round::committing);
  if (!is_new || !known(ongoing, transaction).missing.empty()) return;
  context.write(Outcome{transaction, Verdict::commit});
  context.cancel_timer(DecisionInterval{transaction});
  ongoing.erase(transaction);
}

// After a crash: the others decide without it, unless all of them were down. Then none has aborted
// (4) or will (3), and all have voted yes.
void ThreePhaseCoordinator::handle(BankContext& context, NodeId from, const StateReply& message) {
  const TransactionId transaction = message.transaction;
  const bool will_decide =
      message.state == State::uncertain || message.state == State::pre_committed;
  if (will_decide || !heard(from, transaction, Round::asking)) return;
  if (message.state == State::aborted) {
    context.write(Outcome{transaction, Verdict::abort});
    return abort(context, transaction);
  }
  const bool were_all_down = known(ongoing, transaction).missing.empty();
  if (message.state == State::committed || were_all_down) commit(context, transaction);
}

// Without a record nobody was told to pre-commit (1), or all have acknowledged the commit.
void ThreePhaseCoordinator::handle(BankContext& context, NodeId from, const Inquiry& message) {
  if (ongoing.contains(message.transaction)) return;
  context.send(from, Decision{message.transaction, Verdict::abort});
}

bool ThreePhaseCoordinator::heard(NodeId from, TransactionId transaction, Round round) {
  const auto found = ongoing.find(transaction);
  const bool is_expected = found != ongoing.end() && found->second.round == round;
  return is_expected && std::erase(found->second.missing, from) > 0;
}

void ThreePhaseCoordinator::begin_round(BankContext& context, TransactionId transaction,
                                        Round round) {
  Agreeing& one = known(ongoing, transaction);
  one.round = round;
  one.missing = one.participants;
  tell(context, transaction);
}

void ThreePhaseCoordinator::tell(BankContext& context, TransactionId transaction) {
  const Agreeing& one = known(ongoing, transaction);
  for (const NodeId participant : one.missing) {
    if (one.round == Round::pre_committing) context.send(participant, PreCommit{transaction});
    if (one.round == Round::asking) context.send(participant, StateRequest{transaction});
    if (one.round != Round::committing) continue;
    context.send(participant, Decision{transaction, Verdict::commit});
  }
  context.set_timer(DecisionInterval{transaction}, config.decision_interval);
}

void ThreePhaseCoordinator::commit(BankContext& context, TransactionId transaction) {
  const Agreeing& one = known(ongoing, transaction);
  context.note("commits transaction {}", transaction);
  context.emit(Decided{transaction, Verdict::commit});
  desk.answer(context, one.client, {transaction, Verdict::commit, one.balances});
  begin_round(context, transaction, Round::committing);
}

void ThreePhaseCoordinator::abort(BankContext& context, TransactionId transaction) {
  const Agreeing one = forgotten(ongoing, transaction);
  context.cancel_timer(VoteTimeout{transaction});
  context.cancel_timer(DecisionInterval{transaction});
  context.note("aborts transaction {}", transaction);
  context.emit(Decided{transaction, Verdict::abort});
  desk.answer(context, one.client, {transaction, Verdict::abort, {}});
  for (const NodeId participant : one.participants) {
    context.send(participant, Decision{transaction, Verdict::abort});
  }
}

}  // namespace dsys::transactions
