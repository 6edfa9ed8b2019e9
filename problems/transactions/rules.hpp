// The decisions of the commit protocols by name. A flaw is the reference with one of them swapped;
// this is also the list to recite when an interviewer asks what exactly must be checked.
#pragma once

#include "common/core/rule.hpp"
#include "problems/transactions/messages.hpp"

#include <boost/describe.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace dsys::transactions {

using Locks = std::map<std::string, TransactionId>;  // accounts, and for whom they are locked
using Verdicts = std::map<TransactionId, Verdict>;
using Answers = std::map<Action, StepReply>;  // that a service has given about one step

struct Rules {
  // --- The coordinator's ---

  // Everybody has a veto: a majority is not enough.
  DSYS_RULE(bool, may_commit, (std::size_t yes_votes, std::size_t participants)) {
    return yes_votes == participants;
  }

  // A commit is remembered until all have acknowledged it: without a record the answer is "abort".
  DSYS_RULE(bool, may_forget, (std::size_t unacknowledged)) { return unacknowledged == 0; }

  // --- A participant's ---

  // No balance falls below 0.
  DSYS_RULE(bool, can_pay, (Amount balance, Amount change)) {
    return change >= 0 || balance + change >= 0;
  }

  // What has ended is not begun again by a message that comes late.
  DSYS_RULE(bool, is_over, (const Verdicts& finished, TransactionId transaction)) {
    return finished.contains(transaction);
  }

  // What was promised before a crash is locked after it.
  DSYS_RULE(Locks, locks_after_restart, (const std::map<TransactionId, Prepared>& in_doubt)) {
    Locks locks;
    for (const auto& [transaction, prepared] : in_doubt) {
      for (const Change& change : prepared.changes) locks[change.account] = transaction;
    }
    return locks;
  }

  // Ends the doubt if one of the others knows; who has voted yes may not decide alone.
  DSYS_RULE(std::optional<Verdict>, outcome_among, (const std::vector<Standing>& told)) {
    for (const Standing standing : told) {
      if (standing == Standing::committed) return Verdict::commit;
      if (standing == Standing::aborted) return Verdict::abort;
    }
    return std::nullopt;
  }

  // --- A saga's ---

  // The changes in the order in which they are made: first what can be refused. Behind that there
  // is no way back, and none is needed. What cannot be undone is last.
  DSYS_RULE(std::vector<Change>, steps_of, (const std::vector<Change>& changes)) {
    std::vector<Change> steps = changes;
    std::stable_sort(steps.begin(), steps.end(), [](const Change& left, const Change& right) {
      const auto place = [](const Change& one) {
        if (one.account == letters) return 2;
        return one.amount < 0 ? 0 : 1;
      };
      return place(left) < place(right);
    });
    return steps;
  }

  // --- A service's ---

  // Whoever asks again gets the same answer, and nothing happens twice.
  DSYS_RULE(bool, is_repeated, (const Answers& answers, Action action)) {
    return answers.contains(action);
  }

  // What was called off before it came is not begun.
  DSYS_RULE(bool, may_begin, (const Answers& answers)) {
    return !answers.contains(Action::compensate) && !answers.contains(Action::cancel);
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (may_commit, may_forget, can_pay, is_over, locks_after_restart, outcome_among,
                       steps_of, is_repeated, may_begin))

inline constexpr Rules reference_rules{};

}  // namespace dsys::transactions
