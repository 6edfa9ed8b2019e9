// The decisions of both stores by name. A flaw is the reference with one of them swapped; this is
// also the list to recite when an interviewer asks what exactly must be checked.
#pragma once

#include "common/core/rule.hpp"
#include "problems/cap/messages.hpp"
#include "problems/cap/updates.hpp"

#include <boost/describe.hpp>

#include <algorithm>
#include <cstddef>
#include <vector>

namespace dsys::cap {

// How many replicas a round needs.
struct Quorums {
  std::size_t read = 0;
  std::size_t write = 0;
};

struct Rules {
  // --- A consistent store's ---

  // Only who is named keeps copies; others ask them, and do not count themselves.
  DSYS_RULE(bool, keeps_copies, (const std::vector<NodeId>& replicas, NodeId node)) {
    return std::find(replicas.begin(), replicas.end(), node) != replicas.end();
  }

  // Any two that read and write meet in one replica: more than half, also of two.
  DSYS_RULE(Quorums, quorums, (std::size_t replicas)) {
    return {.read = replicas / 2 + 1, .write = replicas / 2 + 1};
  }

  // Whether all who were asked have the same copy, so that no later read can miss it. Else it is
  // written back first.
  DSYS_RULE(bool, is_settled, (const std::vector<Stamp>& copies)) {
    return std::adjacent_find(copies.begin(), copies.end(), std::not_equal_to<>{}) == copies.end();
  }

  // What is known of a request when its time is over. Nobody can take back what was sent out.
  DSYS_RULE(Outcome, outcome_in_time, (Action action, bool has_sent_it)) {
    return action != Action::get && has_sent_it ? Outcome::unknown : Outcome::unavailable;
  }

  // --- An available store's ---

  // Whether an update makes another one of its key void: only what its origin knew.
  DSYS_RULE(bool, replaces, (const Update& update, const Update& other)) {
    if (count_in(update.seen, other.origin) < other.number) return false;
    if (update.action == Action::remove) {
      return other.action == Action::add && other.value == update.value;
    }
    return update.action == Action::put && other.action == Action::put;
  }

  // A client never goes back behind what it has seen, wherever it asks.
  DSYS_RULE(bool, may_answer, (const VectorClock& known, const VectorClock& after)) {
    return std::all_of(after.begin(), after.end(), [&](const Known& one) {
      return count_in(known, one.origin) >= one.updates;
    });
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (keeps_copies, quorums, is_settled, outcome_in_time, replaces, may_answer))

inline constexpr Rules reference_rules{};

}  // namespace dsys::cap
