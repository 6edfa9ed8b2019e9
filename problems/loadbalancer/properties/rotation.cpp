// LB-S1, LB-S2, LB-S4, LB-S8 and LB-S11: what turns are worth.
#include "common/core/ordered.hpp"
#include "problems/loadbalancer/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

// The picks of one balancer since others could be picked before. Who keeps the account of its turns
// over a change, or over a retry that took one, works it off first: until then no pick counts.
struct Stretch {
  std::uint64_t changes = 0;
  std::uint64_t weight = 0;  // of all that could be picked last time
  std::uint64_t unsettled = 0;
  bool is_first = true;  // since the start of the process
  bool begins = false;
  std::int64_t open = 0;  // requests without an answer

  void note_retry(const Seen& seen) {
    unsettled = std::max(unsettled, total_of(seen.usable)) + 1;
    is_first = false;
    begins = true;
  }
  // Whether this pick counts.
  bool take(const Seen& seen) {
    if (changes != seen.changes) {
      const std::uint64_t now = total_of(seen.usable);
      is_first = changes == 0;
      unsettled += is_first ? 0 : weight + now;
      changes = seen.changes;
      weight = now;
      begins = true;
    }
    if (unsettled == 0) return true;
    --unsettled;
    return false;
  }
};

// What is the same for all four: `State` counts a pick of its balancer, with reset() and
// judge(const Event&, const Call&, const Seen&, const Stretch&).
template <typename State>
struct EachPick {
  struct Row {
    Stretch stretch;
    State state;
  };
  const Balancers& balancers;
  Map<NodeId, Row> rows;

  Reason observe(const Event& event) {
    Reason reason = judge(event);
    if (properties::is_crash(event)) rows.erase(event.node);
    if (delivered<Request>(event) != nullptr) ++rows[event.node].stretch.open;
    if (sent<Response>(event) != nullptr) --rows[event.node].stretch.open;
    return reason;
  }
  Reason judge(const Event& event) {
    const auto* const call = sent<Call>(event);
    const Seen* const seen = call == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || !seen->goes_in_turns()) return std::nullopt;
    Row& row = rows[event.node];
    if (call->attempt > 1) {
      row.stretch.note_retry(*seen);
      return std::nullopt;
    }
    if (!row.stretch.take(*seen) || !seen->is_clear) return std::nullopt;
    if (std::exchange(row.stretch.begins, false)) row.state = State{};
    return row.state.judge(event, *call, *seen, row.stretch);
  }
};

bool are_equal(const Map<NodeId, std::uint32_t>& weights) {
  return std::all_of(weights.begin(), weights.end(),
                     [&](const auto& one) { return one.second == weights.begin()->second; });
}

// --- LB-S1 ---

struct NobodyIsPassedOver {
  std::deque<std::pair<NodeId, RequestNumber>> picks;  // the latest, one fewer than backends

  Reason judge(const Event& event, const Call& call, const Seen& seen, const Stretch&) {
    const auto& usable = seen.usable;
    if (!are_equal(usable) || !usable.contains(event.peer)) return std::nullopt;
    while (picks.size() >= usable.size()) picks.pop_front();
    const auto earlier = std::find_if(picks.begin(), picks.end(),
                                      [&](const auto& one) { return one.first == event.peer; });
    if (earlier == picks.end()) {
      picks.emplace_back(event.peer, call.request);
      return std::nullopt;
    }
    const auto passed = std::find_if(usable.begin(), usable.end(), [&](const auto& one) {
      return std::none_of(earlier, picks.end(),
                          [&](const auto& pick) { return pick.first == one.first; });
    });
    return fmt::format("{} sends request {} to {}, which had request {}; since then {} had none",
                       event.node, call.request, event.peer, earlier->second, passed->first);
  }
};

// --- LB-S2 ---

struct WeightsAreExact {
  Map<NodeId, std::uint64_t> picks;
  std::uint64_t total = 0;

  Reason judge(const Event& event, const Call& /*call*/, const Seen& seen, const Stretch& stretch) {
    const auto& usable = seen.usable;
    if (!usable.contains(event.peer)) return std::nullopt;  // LB-S3 and LB-S5 see to that
    ++picks[event.peer];
    ++total;
    const std::uint64_t round = total_of(usable);
    if (!stretch.is_first || round == 0 || total % round != 0) return std::nullopt;
    for (const auto& [name, weight] : usable) {
      const std::uint64_t due = total / round * weight;
      if (picks[name] == due) continue;
      return fmt::format("{} has picked {} {} times in {}; its weight is {} of {}, so {} are due",
                         event.node, name, picks[name], total, weight, round, due);
    }
    return std::nullopt;
  }
};

// --- LB-S8 ---

struct PicksAreSpreadOut {
  Map<NodeId, std::int64_t> picks;
  std::int64_t total = 0;

  Reason judge(const Event& event, const Call& call, const Seen& seen, const Stretch&) {
    const auto& usable = seen.usable;
    const bool is_covered = are_equal(usable);  // by LB-S1
    if (is_covered || !usable.contains(event.peer)) return std::nullopt;
    ++picks[event.peer];
    ++total;
    const auto round = static_cast<std::int64_t>(total_of(usable));
    for (const auto& [name, weight] : usable) {
      const std::int64_t off = picks[name] * round - total * weight;  // in parts of a round
      if (std::abs(off) < 2 * round) continue;
      return fmt::format("with request {} {} has had {} of the latest {}, at a weight of {} of {}",
                         call.request, name, picks[name], total, weight, round);
    }
    return std::nullopt;
  }
};

// --- LB-S4 ---

struct CountsStayEven {
  Map<NodeId, std::uint64_t> picks;

  Reason judge(const Event& event, const Call& call, const Seen& seen, const Stretch& stretch) {
    const auto& usable = seen.usable;
    if (!are_equal(usable) || !usable.contains(event.peer)) return std::nullopt;
    const std::uint64_t now = ++picks[event.peer];
    if (stretch.open < 2) return std::nullopt;  // none overlaps: LB-S1
    for (const auto& one : usable) {
      if (now <= picks[one.first] + 1) continue;
      return fmt::format(
          "{} has had {} requests with request {}, and {} only {}: two took one turn", event.peer,
          now, call.request, one.first, picks[one.first]);
    }
    return std::nullopt;
  }
};

// --- LB-S11 ---

// Who has the turn of a number is the program's choice; but the same in each copy of it.
struct TurnsHaveNumbers {
  static constexpr std::array event_filter{EventKind::send};
  const Balancers& balancers;
  Map<NodeId, NodeId> first_picks;

  Reason observe(const Event& event) {
    const Seen* const seen = picked(event) == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || !seen->goes_in_turns() || !seen->config.first_turn) return std::nullopt;
    const bool is_as_given =
        seen->changes == 1 && !seen->usable.empty() && are_equal(seen->weights);
    if (!is_as_given || !first_picks.try_emplace(event.node, event.peer).second)
      return std::nullopt;
    const std::uint64_t round = seen->usable.size();
    for (const auto& [other, backend] : first_picks) {
      const std::uint64_t turn = balancers.find(other)->config.first_turn.value_or(0);
      const bool is_same_turn = turn % round == *seen->config.first_turn % round;
      if (is_same_turn == (backend == event.peer)) continue;
      return fmt::format("of {} backends, {} begins with turn {} at {}, and {} with turn {} at {}",
                         round, other, turn, backend, event.node, *seen->config.first_turn,
                         event.peer);
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> rotation_properties() {
  return {properties::always<EachPick<NobodyIsPassedOver>>(
              {"LB-S1", "Rotation",
               "While the same backends are available, n picks in a row go to n different ones.",
               "round robin"}),
          properties::always<EachPick<WeightsAreExact>>(
              {"LB-S2", "Weights",
               "After each full round every backend has had as many requests as its weight says.",
               "nginx, smooth weighted round robin"}),
          properties::always<EachPick<CountsStayEven>>(
              {"LB-S4", "Turns of their own",
               "Requests that overlap take a turn each: no two backends are ever more than one "
               "request apart.",
               "Herlihy and Shavit 2008, chapter 5"}),
          properties::always<EachPick<PicksAreSpreadOut>>(
              {"LB-S8", "Smoothness",
               "At no time a backend is two requests or more away from its share.",
               "nginx, smooth weighted round robin"}),
          properties::always<TurnsHaveNumbers>(
              {"LB-S11", "The first turn",
               "Balancers that are given the same first turn begin with the same backend, and with "
               "another turn of the round at another.",
               "exercise"})};
}

}  // namespace dsys::loadbalancer
