#include "problems/transactions/commands/bill.hpp"

#include "problems/transactions/bank.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace dsys::transactions {

void Bill::observe(const Event& event) {
  if (node_letter(event.node) == 'c') return observe_client(event);
  const bool is_sent = event.kind == EventKind::send && node_letter(event.peer) != 'c';
  if (is_sent) ++messages;
  observe_disk(event);
  if (event.kind == EventKind::send) {
    const auto* const vote = message_of<VoteReply>(event);
    if (vote != nullptr && vote->vote == Vote::yes) hold(event, vote->transaction);
  }
  if (const auto* const finished = output_of<Finished>(event)) free(event, finished->transaction);
  if (const auto* const changed = output_of<Changed>(event)) {
    if (changed->action == Action::reserve) hold(event, changed->transaction);
    const bool ends = changed->action == Action::confirm || changed->action == Action::cancel;
    if (ends) free(event, changed->transaction);
  }
}

std::string TransferFate::text() const {
  const std::string_view end = bill_.committed > 0 ? "committed"
                               : bill_.aborted > 0 ? "aborted"
                                                   : "not answered";
  constexpr Duration worth_telling = 100ms;
  if (bill_.longest_hold < worth_telling) return std::string(end);
  return fmt::format("{}, in doubt for {} ms", end, bill_.longest_hold / 1ms);
}

void Bill::observe_client(const Event& event) {
  if (const auto* const requested = output_of<Requested>(event)) {
    ++asked;
    reading_.erase(event.node);
    const auto& changes = requested->changes;
    if (!only_reads(changes)) return;
    const auto accounts = static_cast<Amount>(changes.size());
    reading_[event.node] = accounts * BankConfig{}.opening_balance;
  }
  if (event.kind == EventKind::send && message_of<TransferRequest>(event) != nullptr) {
    begun_.try_emplace(event.node, event.time);
  }
  const auto* const answered = output_of<Answered>(event);
  if (answered == nullptr) return;
  longest_wait = std::max(longest_wait, event.time - begun_[event.node]);
  begun_.erase(event.node);
  ++(answered->verdict == Verdict::commit ? committed : aborted);
  const auto reading = reading_.find(event.node);
  if (reading == reading_.end() || answered->verdict == Verdict::abort) return;
  Amount sum = 0;
  for (const Balance& one : answered->balances) sum += one.amount;
  if (sum != reading->second) ++broken_reads;
}

void Bill::observe_disk(const Event& event) {
  if (event.record != nullptr) {
    const BankProtocol::Record record{SharedValue(event.record)};
    if (!record.is<NewSeries>()) unsynced_.insert(event.node);
  }
  const bool is_forced = event.kind == EventKind::sync && unsynced_.erase(event.node) > 0;
  if (is_forced) ++forced_writes;
}

void Bill::hold(const Event& event, TransactionId transaction) {
  held_.try_emplace({transaction, event.node}, event.time);
}

void Bill::free(const Event& event, TransactionId transaction) {
  const auto found = held_.find({transaction, event.node});
  if (found == held_.end()) return;
  longest_hold = std::max(longest_hold, event.time - found->second);
  held_.erase(found);
}

}  // namespace dsys::transactions
