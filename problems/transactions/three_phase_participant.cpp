// A participant of three-phase commit: as in two-phase commit until it has voted yes; but when the
// coordinator is silent, those who live decide.
#include "problems/transactions/three_phase.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

namespace dsys::transactions {

void ThreePhaseParticipant::on_start(BankContext& context,
                                     std::span<const BankProtocol::Record> disk) {
  accounts.opening_balance = config.opening_balance;
  for (const auto& record : disk) {
    if (const auto* const prepared = record.as<Prepared>()) {
      promises[prepared->transaction] = {.participants = prepared->participants,
                                         .changes = prepared->changes,
                                         .state = State::was_down};
    } else if (const auto* const outcome = record.as<Outcome>()) {
      finished[outcome->transaction] = outcome->verdict;
      const auto promised = promises.extract(outcome->transaction);
      if (promised.empty() || outcome->verdict == Verdict::abort) continue;
      accounts.make(promised.mapped().changes);
    }
  }
  if (disk.empty()) return;
  context.sync();
  for (const auto& [transaction, one] : promises) accounts.lock(transaction, one.changes);
  for (const auto& [transaction, one] : promises) ask(context, transaction);
}

void ThreePhaseParticipant::handle(BankContext& context, NodeId /*from*/, const Prepare& message) {
  const TransactionId transaction = message.transaction;
  const bool is_known = accounts.is_waiting(transaction) || promises.contains(transaction);
  if (is_known || finished.contains(transaction)) return;
  if (accounts.are_locked(message.changes)) return accounts.waiting.push_back(message);
  if (!accounts.can_pay(*rules, message.changes)) {
    context.send(config.coordinator, VoteReply{transaction, Vote::no, {}});
    return finish(context, transaction, Verdict::abort);
  }
  accounts.lock(transaction, message.changes);
  promises[transaction] = {.participants = message.participants, .changes = message.changes};
  context.write(Prepared{transaction, message.participants, message.changes});
  context.sync();
  context.note("votes yes on transaction {}: {}", transaction, text_of(message.changes));
  context.send(
      config.coordinator,
      VoteReply{transaction, Vote::yes, accounts.balances_after(context.self(), message.changes)});
  listen(context, transaction);
}

void ThreePhaseParticipant::handle(BankContext& context, NodeId from, const PreCommit& message) {
  const auto found = promises.find(message.transaction);
  const bool counts = found != promises.end() && found->second.state != State::was_down;  // 3
  if (!counts) return;
  found->second.state = State::pre_committed;
  context.send(from, PreCommitReply{message.transaction});
  listen(context, message.transaction);
}

void ThreePhaseParticipant::handle(BankContext& context, NodeId from, const Decision& message) {
  if (!finished.contains(message.transaction)) {
    finish(context, message.transaction, message.verdict);
  }
  if (message.verdict == Verdict::abort) return;
  context.sync();
  context.send(from, Acknowledgement{message.transaction});
}

void ThreePhaseParticipant::finish(BankContext& context, TransactionId transaction,
                                   Verdict verdict) {
  const auto promised = promises.extract(transaction);
  const bool is_commit = verdict == Verdict::commit;
  finished[transaction] = verdict;
  context.write(Outcome{transaction, verdict});
  context.emit(Finished{transaction, verdict});
  context.cancel_timer(InquiryInterval{transaction});
  std::erase_if(accounts.waiting,
                [&](const Prepare& one) { return one.transaction == transaction; });
  if (promised.empty()) return;
  context.note("{} transaction {}", is_commit ? "commits" : "undoes", transaction);
  if (is_commit) accounts.make(promised.mapped().changes);
  for (const Prepare& one : accounts.unlock(transaction)) handle(context, config.coordinator, one);
}

// --- Without the coordinator ---

void ThreePhaseParticipant::listen(BankContext& context, TransactionId transaction) {
  known(promises, transaction).is_asking = false;
  context.set_timer(InquiryInterval{transaction}, config.vote_timeout + config.inquiry_interval);
}

void ThreePhaseParticipant::handle(BankContext& context, const InquiryInterval& timer) {
  const TransactionId transaction = timer.transaction;
  if (known(promises, transaction).is_asking) return decide(context, transaction);
  context.note("hears nothing of transaction {}: takes the coordinator for crashed", transaction);
  ask(context, transaction);
}

void ThreePhaseParticipant::ask(BankContext& context, TransactionId transaction) {
  Promise& one = known(promises, transaction);
  one.is_asking = true;
  one.told.clear();
  if (one.state == State::was_down) context.send(config.coordinator, Inquiry{transaction});
  for (const NodeId peer : one.participants) {
    if (peer != context.self()) context.send(peer, StateRequest{transaction});
  }
  context.set_timer(InquiryInterval{transaction}, config.inquiry_interval);
}

void ThreePhaseParticipant::handle(BankContext& context, NodeId from, const StateRequest& message) {
  const TransactionId transaction = message.transaction;
  const auto promised = promises.find(transaction);
  if (promised != promises.end()) {
    return context.send(from, StateReply{transaction, promised->second.state});
  }
  // It has not voted, and will not any more.
  if (!finished.contains(transaction)) finish(context, transaction, Verdict::abort);
  context.sync();
  const bool is_commit = finished.at(transaction) == Verdict::commit;
  context.send(from, StateReply{transaction, is_commit ? State::committed : State::aborted});
}

void ThreePhaseParticipant::handle(BankContext& context, NodeId from, const StateReply& message) {
  const auto found = promises.find(message.transaction);
  if (found == promises.end() || message.state == State::was_down) return;
  if (message.state == State::committed) return finish(context, found->first, Verdict::commit);
  if (message.state == State::aborted) return finish(context, found->first, Verdict::abort);
  found->second.told[from] = message.state;
}

// The first of those who live decides for all of them.
void ThreePhaseParticipant::decide(BankContext& context, TransactionId transaction) {
  Promise& one = known(promises, transaction);
  const bool is_led = !one.told.empty() && one.told.begin()->first < context.self();
  if (one.state == State::was_down || is_led) return ask(context, transaction);  // 3
  std::vector<NodeId> uncertain;
  for (const auto& [peer, state] : one.told) {
    if (state == State::uncertain) uncertain.push_back(peer);
  }
  const bool somebody_knows =
      one.state == State::pre_committed || uncertain.size() < one.told.size();
  if (somebody_knows && !uncertain.empty()) {  // 2
    one.state = State::pre_committed;
    for (const NodeId peer : uncertain) context.send(peer, PreCommit{transaction});
    return ask(context, transaction);
  }
  const Verdict verdict = somebody_knows ? Verdict::commit : Verdict::abort;
  context.note("leads those who live, and {}: {}", somebody_knows ? "commits" : "aborts",
               somebody_knows ? "all of them know that everybody has voted yes"
                              : "none of them knows that everybody has voted yes");
  const std::vector<NodeId> participants = one.participants;
  finish(context, transaction, verdict);
  context.sync();  // 4
  for (const NodeId peer : participants) {
    if (peer != context.self()) context.send(peer, Decision{transaction, verdict});
  }
}

}  // namespace dsys::transactions
