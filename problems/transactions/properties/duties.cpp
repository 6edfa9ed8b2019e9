// TX-L5 to TX-L7: what the coordinator owes without being asked. It is judged by what it sends, so
// also while the network loses all of that.
#include "common/core/ordered.hpp"
#include "problems/transactions/properties/checkers.hpp"
#include "problems/transactions/properties/rounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace dsys::transactions {
namespace {

// A program may look for late votes only once in each time for votes.
constexpr Duration decided_within = 420ms;

// --- TX-L5 ---

struct TheCoordinatorDecides {
  const Uptime& uptime;
  const Rounds& rounds;

  Reason observe_before(const Event& event) const { return judge(event.time); }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const {
    const bool is_owed = std::any_of(rounds.rows.begin(), rounds.rows.end(),
                                     [](const auto& one) { return !one.second.verdict; });
    return is_owed ? decided_within : Duration{};
  }

  Reason judge(Time now) const {
    const NodeId node = rounds.coordinator;
    for (const auto& [transaction, row] : rounds.rows) {
      if (row.verdict) continue;
      if (row.refused_at && uptime.time_had(node, *row.refused_at, now) > reacted_within) {
        return fmt::format("{} has heard a no on transaction {} at {}, and has not decided yet",
                           node, transaction, to_string(*row.refused_at));
      }
      if (uptime.time_had(node, row.asked_at, now) <= decided_within) continue;
      return fmt::format(
          "{} has asked for votes on transaction {} at {}; their time is long over, and it has "
          "not decided",
          node, transaction, to_string(row.asked_at));
    }
    return std::nullopt;
  }
};

// --- TX-L6 ---

struct AllAreTold {
  const Uptime& uptime;
  const Rounds& rounds;

  Reason observe_before(const Event& event) const { return judge(event.time); }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const {
    const bool is_owed = std::any_of(rounds.rows.begin(), rounds.rows.end(),
                                     [](const auto& one) { return !owed_in(one.second).empty(); });
    return is_owed ? sent_within : Duration{};
  }

  // To whom, and since when. The client may have to wait until all have acknowledged a commit.
  static Map<NodeId, Time> owed_in(const Rounds::Row& row) {
    Map<NodeId, Time> owed;
    if (!row.verdict) return owed;
    for (const auto& [participant, time] : row.yes_at) {
      if (!row.acknowledged_at.contains(participant)) {
        owed[participant] = std::max(time, row.decided_at);
      }
    }
    if (row.verdict == Verdict::abort || row.acknowledged_at.size() == row.participants.size()) {
      Time& since = owed[row.client] = row.decided_at;
      for (const auto& [participant, time] : row.acknowledged_at) since = std::max(since, time);
    }
    erase_if(owed, [&](const auto& one) { return row.told.contains(one.first); });
    return owed;
  }

  Reason judge(Time now) const {
    for (const auto& [transaction, row] : rounds.rows) {
      for (const auto& [whom, since] : owed_in(row)) {
        if (uptime.time_had(rounds.coordinator, since, now) <= sent_within) continue;
        return fmt::format("{} has decided transaction {} at {}, and has not told {}",
                           rounds.coordinator, transaction, to_string(row.decided_at), whom);
      }
    }
    return std::nullopt;
  }
};

// --- TX-L7 ---

struct CommitsAreToldAgain {
  const Uptime& uptime;
  const Disks& disks;
  NodeId coordinator{};
  Set<Piece> known;       // owed, or acknowledged
  Map<Piece, Time> owed;  // and when it was told last

  Reason observe_before(const Event& event) const { return judge(event.time); }
  void observe(const Event& event) {
    if (const auto* const one = properties::delivered<Acknowledgement>(event)) {
      known.insert({one->transaction, event.peer});
      owed.erase({one->transaction, event.peer});
    } else if (const auto* const decision = properties::sent<Decision>(event)) {
      const auto found = owed.find({decision->transaction, event.peer});
      if (found != owed.end()) found->second = event.time;
    } else if (event.kind == EventKind::sync) {
      for (const auto& [transaction, participants] : disks.all.at(event.node).committing) {
        coordinator = event.node;
        for (const NodeId participant : participants) {
          const Piece piece{transaction, participant};
          if (known.insert(piece).second) owed[piece] = event.time;
        }
      }
    }
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const { return owed.empty() ? Duration{} : sent_within; }

  Reason judge(Time now) const {
    for (const auto& [piece, since] : owed) {
      if (uptime.time_had(coordinator, since, now) <= sent_within) continue;
      return fmt::format(
          "{} has no acknowledgement of {} for transaction {}, and has not told it the commit "
          "since {}",
          coordinator, piece.second, piece.first, to_string(since));
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> duty_properties() {
  return {properties::eventually<TheCoordinatorDecides>(
              {"TX-L5", "A decision",
               "The coordinator decides at the first no, and at the latest when the time for votes "
               "is over.",
               "Bernstein, Hadzilacos and Goodman 1987, 7.4"}),
          properties::eventually<AllAreTold>(
              {"TX-L6", "The word",
               "The client, and who has voted yes, are told the verdict without having to ask.",
               "Bernstein, Hadzilacos and Goodman 1987, 7.4"}),
          properties::eventually<CommitsAreToldAgain>(
              {"TX-L7", "Persistence",
               "A commit is told again and again until it is acknowledged, also after a restart.",
               "Mohan, Lindsay and Obermarck 1986"})};
}

}  // namespace dsys::transactions
