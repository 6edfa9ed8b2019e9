// The coordinator; participant.cpp goes on from here.
#include "problems/transactions/node.hpp"

#include "common/core/assert.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace dsys::transactions {

void Coordinator::on_start(BankContext& context, std::span<const BankProtocol::Record> disk) {
  for (const auto& record : disk) {
    if (const auto* const begun_series = record.as<NewSeries>()) {
      desk.series = begun_series->number;
    } else if (const auto* const one = record.as<Committing>()) {
      ongoing[one->transaction] = {one->client, one->participants, one->participants, one->balances,
                                   true};
      desk.answered[one->client] = {one->transaction, Verdict::commit, one->balances};
    } else if (const auto* const forgotten = record.as<Forgotten>()) {
      ongoing.erase(forgotten->transaction);
    }
  }
  if (disk.empty()) return;
  context.sync();  // after a crash records come back that no sync has covered
  if (ongoing.empty()) {
    context.note("has no commit on its disk that somebody has yet to hear of: all else is aborted");
  }
  for (const auto& [transaction, one] : ongoing) {
    context.note("finds the commit of transaction {} on its disk, and tells it again", transaction);
    tell_commit(context, transaction);
  }
}

void Coordinator::handle(BankContext& context, const VoteTimeout& timer) {
  DSYS_INVARIANT(ongoing.contains(timer.transaction));
  const auto& missing = ongoing.at(timer.transaction).missing;
  context.note("has no vote of {} on transaction {}", fmt::join(missing, ", "), timer.transaction);
  abort(context, timer.transaction);
}

void Coordinator::handle(BankContext& context, const DecisionInterval& timer) {
  tell_commit(context, timer.transaction);
}

// --- A client asks ---

void Coordinator::handle(BankContext& context, NodeId from, const BeginRequest& message) {
  desk.give_number(context, from, message);
}

void Coordinator::handle(BankContext& context, NodeId from, const TransferRequest& message) {
  const TransactionId transaction = message.transaction;
  if (!desk.is_new(context, from, message) || ongoing.contains(transaction)) return;
  Ongoing& one = ongoing[transaction];
  one.client = from;
  one.participants = one.missing = ask_to_prepare(context, config, message);
}

// --- Participants answer ---

void Coordinator::handle(BankContext& context, NodeId from, const VoteReply& message) {
  const auto found = ongoing.find(message.transaction);
  if (found == ongoing.end()) return handle(context, from, Inquiry{message.transaction});
  Ongoing& one = found->second;
  const bool is_new = !one.is_committed && std::erase(one.missing, from) > 0;
  if (!is_new) return;
  if (message.vote == Vote::no) return abort(context, message.transaction);
  one.balances.insert(one.balances.end(), message.balances.begin(), message.balances.end());
  const std::size_t yes_votes = one.participants.size() - one.missing.size();
  if (rules->may_commit(yes_votes, one.participants.size())) commit(context, message.transaction);
}

void Coordinator::handle(BankContext& context, NodeId from, const Acknowledgement& message) {
  const auto found = ongoing.find(message.transaction);
  if (found == ongoing.end() || !found->second.is_committed) return;  // it came twice
  std::erase(found->second.missing, from);
  if (!rules->may_forget(found->second.missing.size())) return;
  context.write(Forgotten{message.transaction});
  context.cancel_timer(DecisionInterval{message.transaction});
  ongoing.erase(found);
}

// Presumed abort: what is not remembered was never committed, or all have acknowledged it, and then
// nobody is in doubt.
void Coordinator::handle(BankContext& context, NodeId from, const Inquiry& message) {
  const auto found = ongoing.find(message.transaction);
  const bool is_undecided = found != ongoing.end() && !found->second.is_committed;
  if (is_undecided) return;  // the decision will come
  const Verdict verdict = found == ongoing.end() ? Verdict::abort : Verdict::commit;
  context.send(from, Decision{message.transaction, verdict});
}

// --- It decides ---

void Coordinator::commit(BankContext& context, TransactionId transaction) {
  Ongoing& one = ongoing.at(transaction);
  DSYS_INVARIANT(!one.is_committed);
  one.is_committed = true;
  one.missing = one.participants;
  context.cancel_timer(VoteTimeout{transaction});
  context.write(Committing{transaction, one.client, one.participants, one.balances});
  context.sync();  // 2: the commit point
  context.note("commits transaction {}: it is on its disk", transaction);
  context.emit(Decided{transaction, Verdict::commit});
  desk.answer(context, one.client, {transaction, Verdict::commit, one.balances});
  tell_commit(context, transaction);
}

// Without a record, and without asking for acknowledgements: who does not hear of it will ask.
void Coordinator::abort(BankContext& context, TransactionId transaction) {
  const Ongoing one = forgotten(ongoing, transaction);
  DSYS_INVARIANT(!one.is_committed);
  context.cancel_timer(VoteTimeout{transaction});
  context.note("aborts transaction {}", transaction);
  context.emit(Decided{transaction, Verdict::abort});
  desk.answer(context, one.client, {transaction, Verdict::abort, {}});
  for (const NodeId participant : one.participants) {
    context.send(participant, Decision{transaction, Verdict::abort});
  }
}

void Coordinator::tell_commit(BankContext& context, TransactionId transaction) {
  DSYS_INVARIANT(ongoing.contains(transaction));
  for (const NodeId participant : ongoing.at(transaction).missing) {
    context.send(participant, Decision{transaction, Verdict::commit});
  }
  context.set_timer(DecisionInterval{transaction}, config.decision_interval);
}

}  // namespace dsys::transactions
