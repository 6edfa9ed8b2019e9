// TX-S4 and TX-L4: a no, an abort and a silence each need a reason.
#include "common/core/ordered.hpp"
#include "problems/transactions/properties/checkers.hpp"
#include "problems/transactions/properties/rounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::transactions {
namespace {

// Which transactions may hold accounts of a participant, or wait for them.
struct Claims {
  const Promises& promises;
  const Disks& disks;
  Map<Piece, std::uint64_t> waiting;  // asked at this event, and neither voted nor finished
  Set<Piece> held;
  Set<Piece> promised;  // ever: if a crash takes its end, it is held again
  Set<Piece> settled;   // voted or finished: a copy of its Prepare waits for nothing

  void observe(const Event& event) {
    if (const auto* const prepare = properties::delivered<Prepare>(event)) {
      const Piece piece{prepare->transaction, event.node};
      if (!settled.contains(piece)) waiting.try_emplace(piece, event.number);
    } else if (const auto* const promise = record_of<Prepared>(event)) {
      hold({promise->transaction, event.node});
    } else if (const auto* const vote = properties::sent<VoteReply>(event)) {
      const Piece piece{vote->transaction, event.node};
      settle(piece);
      if (promises.open.contains(piece)) hold(piece);
    } else if (const auto* const finished = output_of<Finished>(event)) {
      settle({finished->transaction, event.node});
      held.erase({finished->transaction, event.node});
    } else if (is_crash(event)) {
      keep_what_the_disk_has(event.node);
    }
  }
  void hold(const Piece& piece) {
    promised.insert(piece);
    held.insert(piece);
  }
  void settle(const Piece& piece) {
    waiting.erase(piece);
    settled.insert(piece);
  }
  void keep_what_the_disk_has(NodeId node) {
    erase_if(waiting, [&](const auto& one) { return one.first.second == node; });
    erase_if(settled,
             [&](const Piece& one) { return one.second == node && !disks.has_outcome(one); });
    erase_if(held, [&](const Piece& one) { return one.second == node; });
    for (const Piece& one : promised) {
      if (one.second == node && !disks.has_outcome(one)) held.insert(one);
    }
  }

  bool is_locked(const Piece& piece) const {
    const auto is_in_the_way = [&](const Piece& other) {
      return other.second == piece.second && other.first != piece.first &&
             share_account(promises.changes_of(piece), promises.changes_of(other));
    };
    return std::any_of(held.begin(), held.end(), is_in_the_way) ||
           std::any_of(waiting.begin(), waiting.end(),
                       [&](const auto& one) { return is_in_the_way(one.first); });
  }
  // Who waits may be served in the order of coming, whatever it needs.
  bool is_behind_another(const Piece& piece) const {
    const std::uint64_t place = value_at(waiting, piece);
    return std::any_of(waiting.begin(), waiting.end(), [&](const auto& one) {
      return one.first.second == piece.second && one.second < place;
    });
  }
};

// What gives the coordinator a reason to abort.
struct Grounds {
  struct Asking {
    Time since{};
    Set<NodeId> missing{};             // votes
    Map<std::uint32_t, Time> steps{};  // without an answer, and since when
    bool is_saga = false;
    bool has_reason = false;
  };
  const properties::Stability& stability;
  const Uptime& uptime;
  NodeId coordinator{};
  Map<TransactionId, Asking> asking;
  Set<TransactionId> numbers;  // that it has given ...
  Set<TransactionId> old;      // ... before a crash

  void observe(const Event& event) {
    if (event.kind == EventKind::deliver) return hear(event);
    if (const auto* const begun = properties::sent<BeginReply>(event)) {
      coordinator = event.node;
      numbers.insert(begun->transaction);
    }
    if (is_crash(event) && event.node == coordinator) old = numbers;
    const auto* const step = properties::sent<StepRequest>(event);
    if (step != nullptr && step->action == Action::execute) {
      asking[step->transaction].is_saga = true;
      asking[step->transaction].steps.try_emplace(step->step, event.time);
    }
  }

  void hear(const Event& event) {
    const BankConfig config;
    if (const auto* const request = message_of<TransferRequest>(event)) {
      const auto [one, is_new] =
          asking.try_emplace(request->transaction, Asking{.since = event.time});
      if (!is_new) return;
      for (const Change& change : request->changes) one->second.missing.insert(change.participant);
    } else if (const auto* const step = message_of<StepReply>(event)) {
      Asking& one = asking[step->transaction];
      one.has_reason |= step->result == Result::refused || is_late(one, event.time);
      if (step->action == Action::execute) one.steps.erase(step->step);
    } else if (const auto* const vote = message_of<VoteReply>(event)) {
      Asking& one = asking[vote->transaction];
      one.has_reason |= vote->vote == Vote::no || is_late(one, event.time);
      one.missing.erase(event.peer);
    } else if (const auto* const inquiry = message_of<Inquiry>(event)) {
      if (event.node != coordinator) return;
      Asking& one = asking[inquiry->transaction];
      one.has_reason |=
          !one.missing.empty() && has_passed(config.inquiry_interval, one.since, event.time);
    }
  }

  bool has_passed(Duration time, Time since, Time now) const {
    const int percent = uptime.are_clocks_right ? 90 : 40;
    return now - since >= time * percent / 100;
  }
  bool is_late(const Asking& one, Time now) const {
    const Duration limit = BankConfig{}.vote_timeout;
    if (!one.is_saga) return !one.missing.empty() && has_passed(limit, one.since, now);
    return std::any_of(one.steps.begin(), one.steps.end(),
                       [&](const auto& step) { return has_passed(limit, step.second, now); });
  }

  Reason judge_abort(TransactionId transaction, Time now) const {
    const Asking& one = value_at(asking, transaction);
    if (one.has_reason || is_late(one, now)) return std::nullopt;
    if (one.is_saga) {
      return fmt::format(
          "{} turns back with transaction {}: no step was refused, and each still had time",
          coordinator, transaction);
    }
    if (old.contains(transaction) || stability.since() >= one.since) return std::nullopt;
    return fmt::format("{} aborts transaction {}: nobody has voted no, and there was still time",
                       coordinator, transaction);
  }
};

// --- TX-S4 ---

struct NobodyAbortsForNothing {
  const Claims& claims;
  const Grounds& grounds;
  Set<Piece> given_up;  // it has voted no, has heard of the abort, or was asked by another
  Set<TransactionId> aborted;

  Reason observe_before(const Event& event) {
    if (const auto* const vote = properties::sent<VoteReply>(event)) {
      return vote->vote == Vote::no ? judge_no({vote->transaction, event.node}) : std::nullopt;
    }
    if (const auto* const decided = output_of<Decided>(event)) {
      return judge(decided->transaction, decided->verdict, event.time);
    }
    if (const auto* const answered = output_of<Answered>(event)) {
      return judge(answered->transaction, answered->verdict, event.time);
    }
    if (event.kind != EventKind::deliver) return std::nullopt;
    if (const auto* const inquiry = message_of<Inquiry>(event)) {
      given_up.insert({inquiry->transaction, event.node});
    }
    const auto told = verdict_in(event);
    if (told && told->second == Verdict::abort) {
      const Piece piece{told->first, event.node};
      if (!claims.promises.committed.contains(piece)) given_up.insert(piece);
    }
    return std::nullopt;
  }

  Reason judge(TransactionId transaction, Verdict verdict, Time now) {
    const bool is_new = verdict == Verdict::abort && aborted.insert(transaction).second;
    return is_new ? grounds.judge_abort(transaction, now) : std::nullopt;
  }

  Reason judge_no(const Piece& piece) {
    if (claims.promises.open.contains(piece) && !given_up.contains(piece)) {
      return fmt::format("{} votes no on transaction {}, on which it has voted yes", piece.second,
                         piece.first);
    }
    const bool is_new = given_up.insert(piece).second;
    if (!is_new || claims.is_locked(piece) || lacks_money(claims.promises, piece)) {
      return std::nullopt;
    }
    return fmt::format("{} votes no on transaction {}, though it has the money and no lock is held",
                       piece.second, piece.first);
  }
};

// --- TX-L4 ---

// One way to wait for a lock is to wait for the next copy of the Prepare: so the time counts only
// while nothing at all goes wrong.
struct WhoIsAskedVotes {
  const properties::Stability& stability;
  const Uptime& uptime;
  const Claims& claims;
  const Rounds& rounds;
  Set<Piece> heard_of;
  Map<Piece, std::optional<Time>> owed;  // and since when nothing is in its way

  Reason observe_before(const Event& event) const { return judge(event.time); }
  void observe(const Event& event) {
    if (const auto* const prepare = properties::delivered<Prepare>(event)) {
      const Piece piece{prepare->transaction, event.node};
      if (heard_of.insert(piece).second) owed.try_emplace(piece);
    } else if (const auto* const vote = properties::sent<VoteReply>(event)) {
      owed.erase({vote->transaction, event.node});
    } else if (const auto* const inquiry = properties::delivered<Inquiry>(event)) {
      heard_of.insert({inquiry->transaction, event.node});  // it may abort, and say no more
      owed.erase({inquiry->transaction, event.node});
    } else if (is_crash(event)) {
      owed.clear();
    }
    erase_if(owed, [&](const auto& one) { return !rounds.is_undecided(one.first.first); });
    const bool is_disturbed = event.kind == EventKind::lose || event.kind == EventKind::fault;
    for (auto& [piece, since] : owed) {
      if (claims.is_locked(piece) || claims.is_behind_another(piece)) {
        since.reset();
      } else if (!since || is_disturbed) {
        since = event.time;
      }
    }
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const { return owed.empty() ? Duration{} : reacted_within; }

  Reason judge(Time now) const {
    if (!stability.all_connected()) return std::nullopt;
    for (const auto& [piece, since] : owed) {
      if (!since || uptime.time_had(piece.second, *since, now) <= reacted_within) continue;
      return fmt::format(
          "{} does not vote on transaction {}, though its accounts are free since {}", piece.second,
          piece.first, to_string(*since));
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> reason_properties() {
  return {properties::always<NobodyAbortsForNothing>(
              {"TX-S4", "No veto without a reason",
               "Who can commit votes yes; if all do so in time, the transaction is committed.",
               "Bernstein, Hadzilacos and Goodman 1987, 7.3 (AC4)"}),
          properties::eventually<WhoIsAskedVotes>(
              {"TX-L4", "A vote", "Who is asked to prepare votes as soon as its accounts are free.",
               "the exercise"})};
}

}  // namespace dsys::transactions
