// SG-S1 to SG-S5: what a saga promises, judged by what services do. Try-confirm-cancel is judged by
// the same: it reserves before it changes anything.
#include "problems/transactions/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::transactions {
namespace {

constexpr Duration ended_within = 4s;

bool is_made(Action action) {
  return action == Action::execute || action == Action::confirm;
}

// --- SG-S1 ---

struct AllOrNothingInTheEnd {
  struct Row {
    std::size_t steps = 0;
    std::set<std::uint32_t> made;
    std::set<std::uint32_t> undone;
    std::optional<Verdict> told;
    Time since{};
  };
  const check::Calm& calm;
  std::map<TransactionId, Row> rows;

  Reason observe_before(const Event& event) {
    Reason reason = judge(event.time);
    const auto* const request = message_of<TransferRequest>(event);
    if (request != nullptr && event.kind == EventKind::deliver) {
      rows[request->transaction].steps = request->changes.size();
    }
    const auto* const changed = output_of<Changed>(event);
    if (changed != nullptr && is_made(changed->action)) {
      rows[changed->transaction].made.insert(changed->step);
      rows[changed->transaction].undone.erase(changed->step);
    }
    const auto* const reply = check::sent<StepReply>(event);
    if (reply != nullptr && reply->result == Result::done) {
      Row& row = rows[reply->transaction];
      row.since = event.time;
      // An old answer may come again, but not after what was made is undone.
      if (is_made(reply->action) && !row.undone.contains(reply->step)) row.made.insert(reply->step);
      if (reply->action == Action::compensate) {
        row.made.erase(reply->step);
        row.undone.insert(reply->step);
      }
    }
    if (const auto* const answered = output_of<Answered>(event)) {
      const auto found = rows.find(answered->transaction);
      if (found != rows.end()) found->second.told = answered->verdict;
    }
    return reason;
  }
  Reason finish(const check::Ending& ending) const { return judge(ending.time); }

  Reason judge(Time now) const {
    const bool all_up = calm.up().size() == calm.members().size();
    if (!all_up || !calm.all_connected() || !calm.links_are_whole()) return std::nullopt;
    for (const auto& [transaction, row] : rows) {
      const bool is_overdue = now - std::max(row.since, calm.since()) > ended_within;
      if (!is_overdue || row.since == Time{}) continue;
      const bool is_whole = row.made.empty() || row.made.size() == row.steps;
      if (!is_whole) {
        return fmt::format("of transaction {} {} of {} steps are made, and that stays so",
                           transaction, row.made.size(), row.steps);
      }
      const bool is_right = !row.told || (*row.told == Verdict::commit) == !row.made.empty();
      if (is_right) continue;
      return fmt::format(
          "the client was told that transaction {} is {}, and {} of its steps is made", transaction,
          done(*row.told), row.made.empty() ? "none" : "each");
    }
    return std::nullopt;
  }
};

// --- SG-S2 ---

struct EachChangeIsMadeOnce {
  using Key = std::tuple<TransactionId, std::uint32_t, Action>;
  std::map<TransactionId, std::vector<Change>> wanted;  // and not made yet
  std::map<std::pair<TransactionId, std::uint32_t>, Change> asked;
  std::set<Key> seen;

  Reason observe(const Event& event) {
    if (const auto* const request = message_of<TransferRequest>(event)) {
      if (event.kind == EventKind::deliver)
        wanted.try_emplace(request->transaction, request->changes);
    }
    const auto* const step = message_of<StepRequest>(event);
    if (step != nullptr && event.kind == EventKind::deliver) {
      asked.try_emplace({step->transaction, step->step}, step->change);
    }
    const auto* const changed = output_of<Changed>(event);
    if (changed == nullptr) return std::nullopt;
    if (!seen.insert({changed->transaction, changed->step, changed->action}).second) {
      return fmt::format("{} does step {} of transaction {} twice: {}", event.node,
                         changed->step + 1, changed->transaction, enumerator_name(changed->action));
    }
    if (!is_made(changed->action)) return std::nullopt;
    std::vector<Change>& left = wanted[changed->transaction];
    const auto found =
        std::find(left.begin(), left.end(), asked[{changed->transaction, changed->step}]);
    if (found == left.end()) {
      return fmt::format(
          "{} makes a change for transaction {} that nobody has asked for, or one "
          "that is made already: {}",
          event.node, changed->transaction, changed->balance.account);
    }
    left.erase(found);
    return std::nullopt;
  }
};

// --- SG-S3 ---

struct StepsAreUndoneInReverse {
  std::map<TransactionId, std::vector<std::uint32_t>> made;  // in this order
  std::set<std::pair<TransactionId, std::uint32_t>> called_off;

  Reason observe(const Event& event) {
    const auto* const reply = check::sent<StepReply>(event);
    if (reply != nullptr && reply->action == Action::compensate) {
      called_off.insert({reply->transaction, reply->step});
    }
    const auto* const changed = output_of<Changed>(event);
    if (changed == nullptr) return std::nullopt;
    std::vector<std::uint32_t>& steps = made[changed->transaction];
    if (changed->action == Action::execute) {
      steps.push_back(changed->step);
      if (!called_off.contains({changed->transaction, changed->step})) return std::nullopt;
      return fmt::format("{} makes step {} of transaction {}, which was called off before",
                         event.node, changed->step + 1, changed->transaction);
    }
    if (changed->action != Action::compensate) return std::nullopt;
    // A service that lost power as it made a step may not have said so.
    const auto undone = std::find(steps.begin(), steps.end(), changed->step);
    const bool is_last = undone == steps.end() || undone + 1 == steps.end();
    std::erase(steps, changed->step);
    if (is_last) return std::nullopt;
    return fmt::format("step {} of transaction {} is undone, and a later one is still made",
                       changed->step + 1, changed->transaction);
  }
};

// --- SG-S4 ---

struct SagasAreOnTheDisk {
  const Disks& disks;

  Reason observe(const Event& event) {
    const Disks::Disk& disk = disks.all.at(event.node);
    const auto* const request = check::sent<StepRequest>(event);
    if (request == nullptr || request->action != Action::execute) return std::nullopt;
    const std::vector<Change>& steps = value_at(disk.sagas, request->transaction);
    if (std::find(steps.begin(), steps.end(), request->change) != steps.end()) return std::nullopt;
    return fmt::format("{} asks {} for a step of transaction {} before its disk has that step",
                       event.node, event.peer, request->transaction);
  }
};

// --- SG-S5 ---

struct NoAccountFallsBelowZero {
  static Reason observe(const Event& event) {
    const auto* const changed = output_of<Changed>(event);
    if (changed == nullptr || changed->balance.amount >= 0) return std::nullopt;
    return fmt::format(
        "{} of {} has {} after transaction {}: what it was given was spent, and then "
        "taken back",
        changed->balance.account, event.node, changed->balance.amount, changed->transaction);
  }
};

}  // namespace

std::vector<Property> saga_properties() {
  using check::Searched;
  return {
      check::eventually<AllOrNothingInTheEnd>(
          {"SG-S1", "Semantic atomicity",
           "In the end all steps of a transaction are made, or none is left; and the client was "
           "told which.",
           "Garcia-Molina and Salem 1987"}),
      check::always<EachChangeIsMadeOnce>(
          {"SG-S2", "Idempotence",
           "Each change is made once, and undone once, however often it is asked for.",
           "Richardson 2018, chapter 4"}),
      check::always<StepsAreUndoneInReverse>(
          {"SG-S3", "Order",
           "Steps are undone in reverse order, and a step that was called off is not made later.",
           "Garcia-Molina and Salem 1987"}),
      check::always<SagasAreOnTheDisk>(
          {"SG-S4", "Durable progress",
           "A step is asked for only when the disk has the saga with all its steps.",
           "Richardson 2018, chapter 4"}),
      check::always<NoAccountFallsBelowZero, Searched::yes>(
          {"SG-S5", "Countermeasure",
           "No account falls below 0, whatever other sagas do between two steps.",
           "Richardson 2018, chapter 4"})};
}

}  // namespace dsys::transactions
