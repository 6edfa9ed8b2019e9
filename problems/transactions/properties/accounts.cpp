// TX-S8, TX-S9 and TX-S11 to TX-S14: what happens to the accounts, and what clients are told of it.
#include "common/core/ordered.hpp"
#include "problems/transactions/bank.hpp"
#include "problems/transactions/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::transactions {
namespace {

const VoteReply* yes_sent(const Event& event) {
  const auto* const vote = properties::sent<VoteReply>(event);
  return vote != nullptr && vote->vote == Vote::yes ? vote : nullptr;
}

// --- TX-S8 ---

struct PromisesKeepTheirLocks {
  const Promises& promises;

  Reason observe(const Event& event) {
    const VoteReply* const vote = yes_sent(event);
    if (vote == nullptr) return std::nullopt;
    const Piece piece{vote->transaction, event.node};
    if (promises.committed.contains(piece)) return std::nullopt;  // it says so again
    const std::vector<Change>& changes = promises.changes_of(piece);
    for (const Piece& other : promises.open) {
      if (other.second != piece.second || other.first == piece.first) continue;
      if (!collide(changes, promises.changes_of(other))) continue;
      return fmt::format(
          "{} votes yes on transaction {}, which needs an account that it has promised to "
          "transaction {} and not finished",
          event.node, vote->transaction, other.first);
    }
    return std::nullopt;
  }
};

// --- TX-S9 ---

struct BalancesAddUp {
  const Promises& promises;

  Reason observe(const Event& event) {
    const VoteReply* const vote = yes_sent(event);
    if (vote == nullptr) return std::nullopt;
    const Piece piece{vote->transaction, event.node};
    if (promises.committed.contains(piece)) return std::nullopt;  // it says so again
    Map<std::string, Amount> told;
    for (const Balance& one : vote->balances) {
      if (one.participant == event.node) told[one.account] = one.amount;
    }
    if (lacks_money(promises, piece)) {
      return fmt::format("{} votes yes on transaction {}, and an account would fall below 0",
                         event.node, vote->transaction);
    }
    for (const auto& [account, right] : balances_after(promises, piece)) {
      const auto found = told.find(account);
      if (found != told.end() && found->second == right) continue;
      return fmt::format("{} says that {} has {} after transaction {}, and it has {}", event.node,
                         account, found == told.end() ? "nothing" : fmt::to_string(found->second),
                         vote->transaction, right);
    }
    return std::nullopt;
  }
};

// --- TX-S11 ---

struct PreparesAreWhatWasAsked {
  Map<TransactionId, std::vector<Change>> asked;

  Reason observe(const Event& event) {
    const auto* const request = message_of<TransferRequest>(event);
    if (request != nullptr && event.kind == EventKind::deliver) {
      asked.try_emplace(request->transaction, request->changes);
    }
    const auto* const prepare = properties::sent<Prepare>(event);
    if (prepare == nullptr) return std::nullopt;
    std::vector<Change> own;
    Set<NodeId> participants;
    for (const Change& change : asked[prepare->transaction]) {
      participants.insert(change.participant);
      if (change.participant == event.peer) own.push_back(change);
    }
    const bool are_all_named =
        participants == Set<NodeId>(prepare->participants.begin(), prepare->participants.end());
    if (are_all_named && in_order(own) == in_order(prepare->changes)) return std::nullopt;
    return fmt::format("{} asks {} to prepare transaction {}, with other {} than the client named",
                       event.node, event.peer, prepare->transaction,
                       are_all_named ? "changes" : "participants");
  }

  static std::vector<std::tuple<NodeId, std::string, Amount>> in_order(
      const std::vector<Change>& changes) {
    std::vector<std::tuple<NodeId, std::string, Amount>> all;
    all.reserve(changes.size());
    for (const Change& one : changes) all.emplace_back(one.participant, one.account, one.amount);
    std::sort(all.begin(), all.end());
    return all;
  }
};

// --- TX-S12 ---

struct ClientsAreToldTheVerdict {
  const Endings& endings;
  const Decisions& decisions;
  Map<TransactionId, Verdict> told;
  Map<Piece, std::vector<Balance>> balances;  // as the votes told them
  Map<TransactionId, Map<std::pair<NodeId, std::string>, Balance>> stepwise;  // of a saga
  Map<std::pair<TransactionId, std::uint32_t>, std::string> accounts;         // of its steps
  Set<std::pair<TransactionId, std::uint32_t>> made;
  Set<TransactionId> reserved;
  Map<TransactionId, std::optional<NodeId>> asked;  // whom for it; none once that one crashed
  Set<TransactionId> begun;
  Map<TransactionId, Set<std::pair<NodeId, std::string>>> named;  // by the client

  Reason observe(const Event& event) {
    if (const auto* const one = output_of<Finished>(event)) return judge_ends(one->transaction);
    if (event.kind == EventKind::deliver) hear_of_steps(event);
    if (is_crash(event)) {
      for (auto& [transaction, coordinator] : asked) {
        if (coordinator == event.node) coordinator.reset();
      }
    }
    if (event.kind == EventKind::send) {
      const auto* const prepare = message_of<Prepare>(event);
      const auto* const step = message_of<StepRequest>(event);
      if (prepare != nullptr) begun.insert(prepare->transaction);
      if (step != nullptr) begun.insert(step->transaction);
    }
    if (const VoteReply* const vote = yes_sent(event)) {
      balances.try_emplace({vote->transaction, event.node}, vote->balances);
    }
    const auto* const answered = output_of<Answered>(event);
    if (answered != nullptr) {
      told[answered->transaction] = answered->verdict;
      if (auto reason = judge_balances(event.node, *answered)) return reason;
      if (auto reason = judge_ends(answered->transaction)) return reason;
      const std::optional<NodeId> coordinator = asked[answered->transaction];
      const bool must_have_told = coordinator && begun.contains(answered->transaction);
      if (must_have_told && !decisions.verdicts.contains(answered->transaction)) {
        return fmt::format(
            "{} is told that transaction {} is {}, and {} has not emitted that it has "
            "decided so",
            event.node, answered->transaction, done(answered->verdict), *coordinator);
      }
    }
    const auto* const now_decided = output_of<Decided>(event);
    const bool matters = answered != nullptr || now_decided != nullptr;
    if (!matters) return std::nullopt;
    return judge(answered != nullptr ? answered->transaction : now_decided->transaction);
  }

  void hear_of_steps(const Event& event) {
    if (const auto* const transfer = message_of<TransferRequest>(event)) {
      asked.try_emplace(transfer->transaction, event.node);
      for (const Change& one : transfer->changes) {
        named[transfer->transaction].insert({one.participant, one.account});
      }
    }
    if (const auto* const request = message_of<StepRequest>(event)) {
      if (request->action == Action::reserve) reserved.insert(request->transaction);
      accounts.try_emplace({request->transaction, request->step}, request->change.account);
    }
    const auto* const reply = message_of<StepReply>(event);
    const bool is_made = reply != nullptr && reply->action == Action::execute &&
                         reply->result == Result::done &&
                         made.insert({reply->transaction, reply->step}).second;
    if (!is_made) return;
    const std::string& account = accounts[{reply->transaction, reply->step}];
    stepwise[reply->transaction][{event.peer, account}] = {event.peer, account, reply->balance};
  }

  Reason judge(TransactionId transaction) const {
    const auto known = decisions.verdicts.find(transaction);
    const auto heard = told.find(transaction);
    // A crash may come between a decision and the word of it.
    const bool are_known = known != decisions.verdicts.end() && heard != told.end();
    if (!are_known || known->second == heard->second) return std::nullopt;
    return fmt::format("a client is told that transaction {} is {}, and it is {}", transaction,
                       done(heard->second), done(known->second));
  }

  // The participants may agree with each other, and not with the coordinator. Where they differ
  // among themselves, TX-S1 says so.
  Reason judge_ends(TransactionId transaction) const {
    const auto heard = told.find(transaction);
    const auto all = named.find(transaction);
    if (heard == told.end() || all == named.end()) return std::nullopt;
    const Verdict other = heard->second == Verdict::commit ? Verdict::abort : Verdict::commit;
    for (const auto& [participant, account] : all->second) {
      const auto end = endings.verdicts.find({transaction, participant});
      if (end == endings.verdicts.end() || end->second != other) return std::nullopt;
    }
    return fmt::format(
        "a client is told that transaction {} is {}, and all participants have {} it", transaction,
        done(heard->second), done(other));
  }

  Reason judge_balances(NodeId client, const Answered& answered) const {
    if (answered.verdict == Verdict::abort || reserved.contains(answered.transaction)) {
      return std::nullopt;
    }
    std::vector<Balance> right;
    const auto steps = stepwise.find(answered.transaction);
    if (steps != stepwise.end()) {
      for (const auto& [account, balance] : steps->second) right.push_back(balance);
    }
    const bool is_early = decisions.stepwise.contains(answered.transaction) &&
                          right.size() < value_at(named, answered.transaction).size();
    if (is_early) {
      return fmt::format(
          "{} is told that transaction {} is committed before each step has told "
          "its balance",
          client, answered.transaction);
    }
    for (const auto& [piece, some] : balances) {
      if (piece.first == answered.transaction) right.insert(right.end(), some.begin(), some.end());
    }
    const bool is_right = std::is_permutation(right.begin(), right.end(), answered.balances.begin(),
                                              answered.balances.end());
    if (is_right) return std::nullopt;
    return fmt::format("{} is told other balances after transaction {} than the participants voted",
                       client, answered.transaction);
  }
};

// --- TX-S13 ---

struct NumbersAreNew {
  Map<TransactionId, std::pair<NodeId, Call>> given;
  Map<NodeId, Map<std::pair<NodeId, Call>, TransactionId>> of_life;  // no record has calls

  Reason observe(const Event& event) {
    if (is_crash(event)) of_life.erase(event.node);
    const auto* const begun = properties::sent<BeginReply>(event);
    if (begun == nullptr) return std::nullopt;
    if (begun->transaction == 0) {
      return fmt::format("{} gives {} the number 0, which is none", event.node, event.peer);
    }
    const std::pair asked{event.peer, begun->call};
    const TransactionId first =
        of_life[event.node].try_emplace(asked, begun->transaction).first->second;
    if (first != begun->transaction) {
      return fmt::format("{} gives {} the number {} for its call {}, which has got {} before",
                         event.node, event.peer, begun->transaction, begun->call, first);
    }
    const auto [known, is_new] = given.try_emplace(begun->transaction, asked);
    if (is_new || known->second == asked) return std::nullopt;
    return fmt::format("{} gives {} the number {}, which {} has had before", event.node, event.peer,
                       begun->transaction, known->second.first);
  }
};

// --- TX-S14 ---

struct ReadsAddUp {
  Set<std::pair<NodeId, std::string>> moved;  // accounts between which money is moved
  Map<NodeId, std::vector<Change>> wanted;    // by each client
  bool is_closed = true;                      // none comes in, and none goes out

  Reason observe(const Event& event) {
    if (const auto* const requested = output_of<Requested>(event)) {
      wanted[event.node] = requested->changes;
      Amount sum = 0;
      for (const Change& one : requested->changes) {
        sum += one.amount;
        if (one.amount != 0) moved.insert({one.participant, one.account});
      }
      is_closed = is_closed && sum == 0;
    }
    if (output_of<Changed>(event) != nullptr) is_closed = false;  // a saga is not isolated
    const auto* const answered = output_of<Answered>(event);
    const bool is_read = answered != nullptr && answered->verdict == Verdict::commit &&
                         only_reads(wanted[event.node]);
    return is_read && is_closed ? judge(event.node, *answered) : std::nullopt;
  }

  Reason judge(NodeId client, const Answered& answered) const {
    Set<std::pair<NodeId, std::string>> read;
    Amount sum = 0;
    for (const Balance& one : answered.balances) {
      read.insert({one.participant, one.account});
      sum += one.amount;
    }
    const bool is_all = std::includes(read.begin(), read.end(), moved.begin(), moved.end());
    const Amount right = BankConfig{}.opening_balance * static_cast<Amount>(read.size());
    if (!is_all || sum == right) return std::nullopt;
    return fmt::format("{} reads all accounts in transaction {}, and they have {} together, not {}",
                       client, answered.transaction, sum, right);
  }
};

}  // namespace

std::vector<Property> account_properties() {
  using properties::Searched;
  return {properties::always<PromisesKeepTheirLocks, Searched::yes>(
              {"TX-S8", "Isolation",
               "What a participant has promised to one transaction it promises to no other before "
               "it has heard the verdict, crashes or not.",
               "Bernstein, Hadzilacos and Goodman 1987, 3.2"}),
          properties::always<BalancesAddUp>(
              {"TX-S9", "Conservation",
               "An account has what it began with and all that was committed, and never less than "
               "0.",
               "the exercise"}),
          properties::always<PreparesAreWhatWasAsked>(
              {"TX-S11", "The whole transfer",
               "Each participant is asked for the changes that the client named for it, and told "
               "who else takes part.",
               "the exercise"}),
          properties::always<ClientsAreToldTheVerdict>(
              {"TX-S12", "Honest answers",
               "A client is told the verdict that the coordinator has decided and the participants "
               "carry out, with the balances that they voted.",
               "the exercise"}),
          properties::always<NumbersAreNew>(
              {"TX-S13", "New numbers",
               "No number is given to two transactions, not even by a coordinator that has "
               "forgotten the first; and between two crashes one call has one number.",
               "the exercise"}),
          properties::always<ReadsAddUp>(
              {"TX-S14", "Whole reads",
               "Who reads all accounts in one transaction finds as much money as there was at the "
               "beginning.",
               "Bernstein, Hadzilacos and Goodman 1987, 1.3"})};
}

}  // namespace dsys::transactions
