#include "problems/transactions/environment/client.hpp"

#include "problems/transactions/bank.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

namespace dsys::transactions {
namespace {

// "to move 20 from a1 of n2 to a1 of n3"; of more, or of reads, each change.
std::string wish_text(const std::vector<Change>& changes) {
  const bool is_transfer =
      changes.size() == 2 && changes[0].amount < 0 && changes[1].amount == -changes[0].amount;
  if (is_transfer) {
    return fmt::format("to move {} from {} of {} to {} of {}", changes[1].amount,
                       changes[0].account, changes[0].participant, changes[1].account,
                       changes[1].participant);
  }
  if (only_reads(changes) && changes.size() > 1) {
    return fmt::format("to read {} accounts together", changes.size());
  }
  std::string text;
  for (const Change& one : changes) {
    text += fmt::format("{}{} {} of {}", text.empty() ? "" : ", ",
                        one.amount == 0 ? "to read" : fmt::format("{:+} for", one.amount),
                        one.account, one.participant);
  }
  return changes.size() == 1 ? text : "all or nothing: " + text;
}

std::string balances_text(const std::vector<Change>& wanted, const std::vector<Balance>& balances) {
  std::string text;
  Amount sum = 0;
  for (const Balance& one : balances) {
    text += fmt::format("{}{} of {} has {}", text.empty() ? "" : ", ", one.account, one.participant,
                        one.amount);
    sum += one.amount;
  }
  return only_reads(wanted) ? fmt::format("the accounts have {} together", sum) : text;
}

}  // namespace

void Client::on_start(BankContext& context, std::span<const Record> /*disk*/) {
  context.set_timer(NextTransfer{}, first_after);
}

void Client::handle(BankContext& context, const NextTransfer& /*timer*/) {
  begin_next(context);
}

void Client::handle(BankContext& context, const RequestTimeout& /*timer*/) {
  if (wanted.empty()) return;
  const bool is_first = !std::exchange(has_complained, true);
  if (tells && is_first) context.note("hears nothing, and asks again, and again");
  ask(context);
}

void Client::handle(BankContext& context, NodeId /*from*/, const BeginReply& message) {
  const bool is_expected = !wanted.empty() && message.call == call && transaction == 0;
  if (!is_expected) return;
  transaction = message.transaction;
  ask(context);
}

void Client::handle(BankContext& context, NodeId /*from*/, const TransferReply& message) {
  if (!wanted.empty() && message.transaction == transaction) take_answer(context, message);
}

void Client::begin_next(BankContext& context) {
  wanted = next_changes(context);
  if (wanted.empty()) return;
  ++call;
  transaction = 0;
  has_complained = false;
  context.emit(Requested{call, wanted});
  if (tells) context.note("wants {}", wish_text(wanted));
  ask(context);
}

void Client::ask(BankContext& context) {
  if (transaction == 0) {
    context.send(coordinator, BeginRequest{call});
  } else {
    context.send(coordinator, TransferRequest{transaction, wanted});
  }
  context.set_timer(RequestTimeout{}, request_timeout);
}

void Client::take_answer(BankContext& context, const TransferReply& reply) {
  const bool is_done = reply.verdict == Verdict::commit;
  if (tells) {
    context.note("is told: {}", is_done ? "done; " + balances_text(wanted, reply.balances)
                                        : "aborted, nothing has moved");
  }
  wanted.clear();
  context.emit(Answered{call, transaction, reply.verdict, reply.balances});
  context.cancel_timer(RequestTimeout{});
  context.set_timer(NextTransfer{}, pause_between);
}

std::vector<Change> Client::next_changes(BankContext& context) const {
  if (!transfers.empty()) {
    return call < transfers.size() ? transfers[call].changes : std::vector<Change>{};
  }
  if (call >= random_transfers) return {};
  std::vector<Change> all;
  for (const NodeId participant : participants) {
    for (std::uint32_t i = 1; i <= accounts; ++i) {
      all.push_back({participant, fmt::format("a{}", i), 0});
    }
  }
  constexpr Call audit_each = 5;
  if (call % audit_each == audit_each - 1 || all.size() < 2) return all;
  const std::size_t from = context.random().below(all.size());
  const std::size_t to = (from + 1 + context.random().below(all.size() - 1)) % all.size();
  const Amount amount = context.random().between(Amount{1}, most);
  all[from].amount = -amount;
  all[to].amount = amount;
  return {all[from], all[to]};
}

}  // namespace dsys::transactions
