// What several properties of transactions share. Included by their files only.
#pragma once

#include "common/core/ordered.hpp"
#include "common/properties/checker_support.hpp"
#include "problems/transactions/harness/parts.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::transactions {

using properties::is_crash;
using properties::Reason;
using properties::value_at;

std::vector<Property> decision_properties();
std::vector<Property> reason_properties();
std::vector<Property> duty_properties();
std::vector<Property> disk_properties();
std::vector<Property> account_properties();
std::vector<Property> liveness_properties();
std::vector<Property> saga_properties();

using Piece = std::pair<TransactionId, NodeId>;  // what a transaction is at one participant

// For what is due at once, or every 100 ms: a program may look at its work only so often.
constexpr Duration sent_within = 250ms;
// The same where the time for votes, which ends the matter anyway, is running.
constexpr Duration reacted_within = 150ms;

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
  Map<Piece, Verdict> verdicts;
  Set<Piece> told;       // it has heard the verdict from another ...
  Set<Piece> relied_on;  // ... or has told it to one before that

  void observe(const Event& event) {
    if (is_crash(event)) {
      erase_if(verdicts, [&](const auto& one) {
        const bool is_own = one.first.second == event.node && one.second == Verdict::abort;
        return is_own && !told.contains(one.first) && !relied_on.contains(one.first);
      });
    }
    if (const auto verdict = verdict_in(event)) {
      const Piece piece{verdict->first, event.node};
      if (event.kind == EventKind::deliver) told.insert(piece);
      if (event.kind == EventKind::send && !told.contains(piece)) relied_on.insert(piece);
    }
    if (const auto* const finished = output_of<Finished>(event)) {
      verdicts[{finished->transaction, event.node}] = finished->verdict;
    }
  }
};

// What the coordinator has decided, by what it emits. The way of a saga counts once a message has
// left behind it: a crash before that may take it back.
struct Decisions {
  Map<TransactionId, Verdict> verdicts;
  Set<TransactionId> stepwise;
  Set<Piece> unspoken;

  void observe(const Event& event) {
    if (const auto* const begun = record_of<SagaBegun>(event)) stepwise.insert(begun->transaction);
    if (const auto* const step = properties::sent<StepRequest>(event))
      stepwise.insert(step->transaction);
    if (const auto* const one = output_of<Decided>(event)) {
      const bool is_new = verdicts.insert_or_assign(one->transaction, one->verdict).second;
      if (is_new && stepwise.contains(one->transaction)) {
        unspoken.insert({one->transaction, event.node});
      }
    }
    if (event.kind != EventKind::send && !is_crash(event)) return;
    for (const Piece& piece : unspoken) {
      if (piece.second == event.node && is_crash(event)) verdicts.erase(piece.first);
    }
    erase_if(unspoken, [&](const Piece& piece) { return piece.second == event.node; });
  }
};

// What each participant was asked to do, and has promised to. A promise ends with Finished; or, if
// a crash comes before that, with the Outcome that the disk has kept.
struct Promises {
  Map<Piece, std::vector<Change>> asked;
  Set<Piece> open;  // it has voted yes, and has not finished
  Set<Piece> committed;
  Map<Piece, Verdict> written;  // of open ones ...
  Set<Piece> synced;            // ... and which of these a power loss leaves

  void observe(const Event& event) {
    if (const auto* const prepare = properties::delivered<Prepare>(event)) {
      asked.try_emplace({prepare->transaction, event.node}, prepare->changes);
    } else if (const auto* const vote = properties::sent<VoteReply>(event)) {
      const Piece piece{vote->transaction, event.node};
      if (vote->vote == Vote::yes && !committed.contains(piece)) open.insert(piece);
    } else if (const auto* const finished = output_of<Finished>(event)) {
      end({finished->transaction, event.node}, finished->verdict);
    } else if (const auto* const outcome = record_of<Outcome>(event)) {
      const Piece piece{outcome->transaction, event.node};
      if (open.contains(piece)) written[piece] = outcome->verdict;
    } else if (event.kind == EventKind::sync || is_crash(event)) {
      see_disk(event);
    }
  }
  void see_disk(const Event& event) {
    for (const auto& [piece, verdict] : Map<Piece, Verdict>(written)) {
      if (piece.second != event.node) continue;
      if (event.kind == EventKind::sync) {
        synced.insert(piece);
      } else if (event.kind == EventKind::crash || synced.contains(piece)) {
        end(piece, verdict);
      } else {
        written.erase(piece);
      }
    }
  }
  void end(const Piece& piece, Verdict verdict) {
    if (verdict == Verdict::commit) committed.insert(piece);
    open.erase(piece);
    written.erase(piece);
    synced.erase(piece);
  }
  const std::vector<Change>& changes_of(const Piece& piece) const { return value_at(asked, piece); }
};

// What a sync has covered, of all that nodes have written.
struct Disks {
  struct Disk {
    std::vector<BankProtocol::Record> pending;
    Map<TransactionId, std::vector<Change>> prepared;
    Map<TransactionId, std::vector<NodeId>> committing;
    Map<TransactionId, Verdict> ended;
    Map<TransactionId, std::vector<Change>> sagas;

    bool has_end(TransactionId transaction, Verdict verdict) const {
      const auto found = ended.find(transaction);
      return found != ended.end() && found->second == verdict;
    }

    // Whether a restart would find an end, unless the power fails first.
    bool has_outcome(TransactionId transaction) const {
      return ended.contains(transaction) ||
             std::any_of(pending.begin(), pending.end(), [&](const BankProtocol::Record& record) {
               const auto* const outcome = record.as<Outcome>();
               return outcome != nullptr && outcome->transaction == transaction;
             });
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
  Map<NodeId, Disk> all;

  void observe(const Event& event) {
    Disk& disk = all[event.node];
    if (event.record != nullptr) disk.pending.emplace_back(SharedValue(event.record));
    if (event.kind == EventKind::sync) disk.sync();
    if (event.kind == EventKind::power_loss) disk.pending.clear();
  }
  bool has_outcome(const Piece& piece) const {
    return value_at(all, piece.second).has_outcome(piece.first);
  }
};

// Since when each node can act, whatever the network does: it is up, and has not paused.
struct Uptime {
  static constexpr std::array event_filter{EventKind::start, EventKind::restart, EventKind::crash,
                                           EventKind::power_loss, EventKind::fault};
  Set<NodeId> nodes;
  Map<NodeId, Time> since;
  bool are_clocks_right = true;

  void observe(const Event& event) {
    if (properties::is_boot(event)) {
      nodes.insert(event.node);
      since[event.node] = event.time;
    }
    if (is_crash(event)) since.erase(event.node);
    if (event.kind != EventKind::fault) return;
    are_clocks_right = are_clocks_right && !event.text.starts_with("the clock of");
    for (const NodeId node : nodes) {
      if (event.text.starts_with(to_string(node) + " pauses")) since.erase(node);
      if (event.text.starts_with(to_string(node) + " resumes")) since[node] = event.time;
    }
  }
  // How long it has had for what it has owed from that time on.
  Duration time_had(NodeId node, Time from, Time now) const {
    const auto found = since.find(node);
    if (found == since.end() || !are_clocks_right) return {};
    return now - std::max(from, found->second);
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

// By how much each account changes.
inline Map<std::string, Amount> sums_of(const std::vector<Change>& changes) {
  Map<std::string, Amount> sums;
  for (const Change& change : changes) sums[change.account] += change.amount;
  return sums;
}

// The accounts that a piece needs, with its changes and all that its participant has committed.
inline Map<std::string, Amount> balances_after(const Promises& promises, const Piece& piece) {
  Map<std::string, Amount> balances = sums_of(promises.changes_of(piece));
  for (auto& [account, amount] : balances) amount += BankConfig{}.opening_balance;
  for (const Piece& other : promises.committed) {
    if (other.second != piece.second) continue;
    for (const Change& change : promises.changes_of(other)) {
      const auto found = balances.find(change.account);
      if (found != balances.end()) found->second += change.amount;
    }
  }
  return balances;
}

inline bool lacks_money(const Promises& promises, const Piece& piece) {
  const Map<std::string, Amount> balances = balances_after(promises, piece);
  return std::any_of(balances.begin(), balances.end(),
                     [](const auto& one) { return one.second < 0; });
}

}  // namespace dsys::transactions
