// What several properties of transactions share. Included by their files only.
#pragma once

#include "common/check/judging.hpp"
#include "problems/transactions/parts.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::transactions {

using check::is_crash;
using check::Reason;
using check::value_at;

std::vector<Property> decision_properties();
std::vector<Property> disk_properties();
std::vector<Property> account_properties();
std::vector<Property> liveness_properties();
std::vector<Property> saga_properties();

using Piece = std::pair<TransactionId, NodeId>;  // what a transaction is at one participant

inline std::string_view done(Verdict verdict) {
  return verdict == Verdict::commit ? "committed" : "aborted";
}

// The verdict that a message tells, if it tells one.
inline std::optional<std::pair<TransactionId, Verdict>> verdict_in(const Event& event) {
  if (const auto* const decision = message_of<Decision>(event)) {
    return std::pair(decision->transaction, decision->verdict);
  }
  if (const auto* const state = message_of<StateReply>(event)) {
    if (state->state == State::committed) return std::pair(state->transaction, Verdict::commit);
    if (state->state == State::aborted) return std::pair(state->transaction, Verdict::abort);
  }
  const auto* const reply = message_of<StandingReply>(event);
  if (reply == nullptr) return std::nullopt;
  if (reply->standing == Standing::committed) return std::pair(reply->transaction, Verdict::commit);
  if (reply->standing == Standing::aborted) return std::pair(reply->transaction, Verdict::abort);
  return std::nullopt;
}

// How each participant ended each transaction, by what it tells.
//
// Who votes no ends it alone, and need not remember that: after a crash it may vote otherwise,
// unless somebody else has relied on it.
struct Endings {
  std::map<Piece, Verdict> verdicts;
  std::set<Piece> told;       // it has heard the verdict from another ...
  std::set<Piece> relied_on;  // ... or has told it to one

  void observe(const Event& event) {
    if (is_crash(event)) {
      std::erase_if(verdicts, [&](const auto& one) {
        const bool is_own = one.first.second == event.node && one.second == Verdict::abort;
        return is_own && !told.contains(one.first) && !relied_on.contains(one.first);
      });
    }
    if (const auto verdict = verdict_in(event)) {
      const Piece piece{verdict->first, event.node};
      if (event.kind == EventKind::deliver) told.insert(piece);
      if (event.kind == EventKind::send) relied_on.insert(piece);
    }
    if (const auto* const finished = output_of<Finished>(event)) {
      verdicts[{finished->transaction, event.node}] = finished->verdict;
    }
  }
};

// What each participant was asked to do, and has promised to.
struct Promises {
  std::map<Piece, std::vector<Change>> asked;
  std::set<Piece> open;  // it has voted yes, and has not finished

  void observe(const Event& event) {
    const auto* const prepare = message_of<Prepare>(event);
    if (prepare != nullptr && event.kind == EventKind::deliver) {
      asked.try_emplace({prepare->transaction, event.node}, prepare->changes);
    }
    const auto* const vote = message_of<VoteReply>(event);
    if (vote != nullptr && event.kind == EventKind::send && vote->vote == Vote::yes) {
      open.insert({vote->transaction, event.node});
    }
    if (const auto* const finished = output_of<Finished>(event)) {
      open.erase({finished->transaction, event.node});
    }
  }
  std::vector<Change> changes_of(const Piece& piece) const {
    const auto found = asked.find(piece);
    return found == asked.end() ? std::vector<Change>{} : found->second;
  }
};

// What a sync has covered, of all that nodes have written.
struct Disks {
  struct Disk {
    std::vector<BankProtocol::Record> pending;
    std::map<TransactionId, std::vector<Change>> prepared;
    std::map<TransactionId, std::vector<NodeId>> committing;
    std::map<TransactionId, Verdict> ended;
    std::map<TransactionId, std::vector<Change>> sagas;

    bool has_end(TransactionId transaction, Verdict verdict) const {
      const auto found = ended.find(transaction);
      return found != ended.end() && found->second == verdict;
    }

    void sync() {
      for (const auto& record : pending) {
        if (const auto* const promise = record.as<Prepared>()) {
          prepared[promise->transaction] = promise->changes;
        } else if (const auto* const decision = record.as<Committing>()) {
          committing[decision->transaction] = decision->participants;
        } else if (const auto* const begun = record.as<SagaBegun>()) {
          sagas[begun->transaction] = begun->steps;
        } else if (const auto* const outcome = record.as<Outcome>()) {
          ended[outcome->transaction] = outcome->verdict;
        }
      }
      pending.clear();
    }
  };
  std::map<NodeId, Disk> all;

  void observe(const Event& event) {
    Disk& disk = all[event.node];
    if (event.record != nullptr) disk.pending.emplace_back(SharedValue(event.record));
    if (event.kind == EventKind::sync) disk.sync();
    if (event.kind == EventKind::power_loss) disk.pending.clear();
  }
};

// Whether both need the same account: who locks it for readers, too, has one wait for the other.
inline bool share_account(const std::vector<Change>& left, const std::vector<Change>& right) {
  return std::any_of(left.begin(), left.end(), [&](const Change& one) {
    return std::any_of(right.begin(), right.end(),
                       [&](const Change& other) { return one.account == other.account; });
  });
}
// Whether both need the same account, and one changes it: they exclude each other.
inline bool collide(const std::vector<Change>& left, const std::vector<Change>& right) {
  return std::any_of(left.begin(), left.end(), [&](const Change& one) {
    return std::any_of(right.begin(), right.end(), [&](const Change& other) {
      return one.account == other.account && (one.amount != 0 || other.amount != 0);
    });
  });
}

// What each account has after all that its participant has committed.
struct Books {
  const Promises& promises;
  std::set<Piece> committed;

  void observe(const Event& event) {
    const auto* const finished = output_of<Finished>(event);
    const bool is_commit = finished != nullptr && finished->verdict == Verdict::commit;
    if (is_commit) committed.insert({finished->transaction, event.node});
  }
  Amount balance(NodeId participant, const std::string& account) const {
    Amount amount = BankConfig{}.opening_balance;
    for (const Piece& piece : committed) {
      if (piece.second != participant) continue;
      amount += change_of(promises.changes_of(piece), account);
    }
    return amount;
  }
  static Amount change_of(const std::vector<Change>& changes, const std::string& account) {
    Amount sum = 0;
    for (const Change& change : changes) sum += change.account == account ? change.amount : 0;
    return sum;
  }
  // Whether an account would fall below 0.
  bool lacks_money_for(const Piece& piece) const {
    const std::vector<Change> changes = promises.changes_of(piece);
    return std::any_of(changes.begin(), changes.end(), [&](const Change& one) {
      const Amount change = change_of(changes, one.account);
      return change < 0 && balance(piece.second, one.account) + change < 0;
    });
  }
};

}  // namespace dsys::transactions
