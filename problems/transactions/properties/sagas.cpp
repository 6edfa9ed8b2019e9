// SG-S1 to SG-S6 and SG-L1: what a saga promises, judged by what services are asked and do.
// Try-confirm-cancel is judged by some of them: it reserves before it changes anything.
#include "common/core/ordered.hpp"
#include "problems/transactions/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::transactions {
namespace {

constexpr Duration ended_within = 4s;

using StepAt = std::pair<NodeId, std::uint32_t>;  // a service, and the number of a step

bool is_made(Action action) {
  return action == Action::execute || action == Action::confirm;
}

// --- SG-S1 ---

struct AllOrNothingInTheEnd {
  struct Row {
    std::size_t steps = 0;
    Set<std::uint32_t> made;
    Set<std::uint32_t> undone;
    std::optional<Verdict> told;
    Time since{};

    bool is_whole() const { return made.empty() || made.size() == steps; }
    bool is_as_told() const { return !told || (*told == Verdict::commit) == !made.empty(); }
  };
  const properties::Stability& stability;
  Map<TransactionId, Row> rows;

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
    const auto* const reply = properties::sent<StepReply>(event);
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
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const {
    const bool is_owed = std::any_of(rows.begin(), rows.end(), [](const auto& one) {
      return !one.second.is_whole() || !one.second.is_as_told();
    });
    return is_owed ? ended_within : Duration{};
  }

  Reason judge(Time now) const {
    const bool all_up = stability.up().size() == stability.members().size();
    if (!all_up || !stability.all_connected() || !stability.links_are_whole()) return std::nullopt;
    for (const auto& [transaction, row] : rows) {
      const bool is_overdue = now - std::max(row.since, stability.since()) > ended_within;
      if (!is_overdue || row.since == Time{}) continue;
      if (!row.is_whole()) {
        return fmt::format("of transaction {} {} of {} steps are made, and that stays so",
                           transaction, row.made.size(), row.steps);
      }
      if (row.is_as_told()) continue;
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
  Map<TransactionId, std::vector<Change>> wanted;  // and not made yet
  Map<std::pair<TransactionId, std::uint32_t>, Change> asked;
  Set<Key> seen;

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
  Map<TransactionId, std::vector<std::uint32_t>> made;  // in this order
  Set<std::pair<TransactionId, std::uint32_t>> called_off;
  Map<TransactionId, Map<StepAt, bool>> answered;  // of all that were asked for

  Reason observe(const Event& event) {
    if (Reason reason = judge_request(event)) return reason;
    const auto* const reply = properties::sent<StepReply>(event);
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

  Reason judge_request(const Event& event) {
    const auto* const reply = properties::delivered<StepReply>(event);
    if (reply != nullptr && reply->action == Action::execute) {
      answered[reply->transaction][{event.peer, reply->step}] = true;
    }
    const auto* const request = properties::sent<StepRequest>(event);
    if (request == nullptr || request->action != Action::execute) return std::nullopt;
    Map<StepAt, bool>& steps = answered[request->transaction];
    const auto open =
        std::find_if(steps.begin(), steps.end(), [](const auto& one) { return !one.second; });
    const bool is_early = open != steps.end();
    const bool is_new = steps.try_emplace({event.peer, request->step}, false).second;
    if (!is_new || !is_early) return std::nullopt;
    return fmt::format("{} asks {} for another step of transaction {} before {} has answered",
                       event.node, event.peer, request->transaction, open->first.first);
  }
};

// --- SG-S4 ---

struct SagasAreOnTheDisk {
  const Disks& disks;

  Reason observe(const Event& event) {
    const Disks::Disk& disk = disks.all.at(event.node);
    const auto* const request = properties::sent<StepRequest>(event);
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

// --- SG-S6 ---

struct NothingPaidInIsTakenBack {
  struct Row {
    std::ptrdiff_t refusable = 0;  // so many changes are below 0 ...
    Set<StepAt> asked;             // ... these of them were asked for ...
    Set<StepAt> made;              // ... and the orchestrator has heard that these are made
    bool has_paid_in = false;
  };
  Map<TransactionId, Row> rows;

  Reason observe(const Event& event) {
    if (const auto* const transfer = properties::delivered<TransferRequest>(event)) {
      rows[transfer->transaction].refusable = std::ranges::count_if(
          transfer->changes, [](const Change& one) { return one.amount < 0; });
    } else if (const auto* const reply = properties::delivered<StepReply>(event)) {
      Row& row = rows[reply->transaction];
      const StepAt step{event.peer, reply->step};
      const bool is_done = reply->action == Action::execute && reply->result == Result::done;
      if (is_done && row.asked.contains(step)) row.made.insert(step);
    } else if (const auto* const request = properties::sent<StepRequest>(event)) {
      return judge(event, *request, rows[request->transaction]);
    }
    return std::nullopt;
  }

  static Reason judge(const Event& event, const StepRequest& request, Row& row) {
    if (request.action == Action::compensate && row.has_paid_in) {
      return fmt::format("{} turns back with transaction {}, though it has begun to pay in",
                         event.node, request.transaction);
    }
    if (request.action != Action::execute) return std::nullopt;
    if (request.change.amount < 0) row.asked.insert({event.peer, request.step});
    if (request.change.amount <= 0) return std::nullopt;
    row.has_paid_in = true;
    if (std::ssize(row.made) >= row.refusable) return std::nullopt;
    return fmt::format(
        "{} asks {} to add to {} while a step of transaction {} can still be refused", event.node,
        event.peer, request.change.account, request.transaction);
  }
};

// --- SG-L1 ---

struct SagasKeepGoing {
  using Key = std::tuple<TransactionId, std::uint32_t, Action>;
  struct Asked {
    Key key{};
    NodeId service{};
    Time since{};  // it was asked for the last time, or closed
    bool is_repeated = false;
    bool is_closed = false;  // answered or given up: the next step is due, or the client's answer
  };
  const Uptime& uptime;
  NodeId orchestrator{};
  Map<TransactionId, Asked> latest;
  Set<Key> answered;
  Set<TransactionId> requested;
  Set<TransactionId> untold;  // to the client; after a crash it may wait until that asks again

  Reason observe_before(const Event& event) {
    if (Reason reason = judge(event.time)) return reason;
    if (const auto* const transfer = properties::delivered<TransferRequest>(event)) {
      orchestrator = event.node;
      if (requested.insert(transfer->transaction).second) untold.insert(transfer->transaction);
    } else if (const auto* const told = properties::sent<TransferReply>(event)) {
      untold.erase(told->transaction);
    } else if (const auto* const request = properties::sent<StepRequest>(event)) {
      return see_request(event, *request);
    } else if (const auto* const reply = properties::delivered<StepReply>(event)) {
      see_reply({reply->transaction, reply->step, reply->action}, event.time);
    } else if (const auto* const decided = output_of<Decided>(event)) {
      if (decided->verdict == Verdict::abort) return give_up(decided->transaction, event.time);
    } else if (is_crash(event) && event.node == orchestrator) {
      latest.clear();
      untold.clear();
    }
    erase_if(latest, [&](const auto& one) { return !is_owed(one.first, one.second); });
    return std::nullopt;
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const { return latest.empty() ? Duration{} : sent_within; }

  bool is_owed(TransactionId transaction, const Asked& one) const {
    return !one.is_closed || untold.contains(transaction);
  }

  Reason see_request(const Event& event, const StepRequest& request) {
    const Key key{request.transaction, request.step, request.action};
    if (answered.contains(key)) return std::nullopt;
    const bool turns = request.action == Action::compensate;
    Reason reason = turns ? give_up(request.transaction, event.time) : std::nullopt;
    Asked& one = latest[request.transaction];
    one = {.key = key, .service = event.peer, .since = event.time, .is_repeated = one.key == key};
    return reason;
  }

  void see_reply(const Key& key, Time now) {
    answered.insert(key);
    const auto found = latest.find(std::get<TransactionId>(key));
    if (found == latest.end() || found->second.key != key) return;
    found->second.is_closed = true;
    found->second.since = now;
  }

  Reason give_up(TransactionId transaction, Time now) {
    const auto found = latest.find(transaction);
    if (found == latest.end()) return std::nullopt;
    Asked& one = found->second;
    if (one.is_closed || std::get<Action>(one.key) != Action::execute) return std::nullopt;
    const Duration waited = uptime.time_had(orchestrator, std::exchange(one.since, now), now);
    one.is_closed = true;
    if (one.is_repeated || waited <= reacted_within) return std::nullopt;
    return fmt::format("{} gives a step of transaction {} up, and has asked {} only once for it",
                       orchestrator, transaction, one.service);
  }

  Reason judge(Time now) const {
    for (const auto& [transaction, one] : latest) {
      const bool is_overdue = uptime.time_had(orchestrator, one.since, now) > sent_within;
      if (!is_overdue || !is_owed(transaction, one)) continue;
      if (one.is_closed) {
        return fmt::format("since {} {} neither goes on with transaction {} nor answers the client",
                           to_string(one.since), orchestrator, transaction);
      }
      return fmt::format("{} has no answer of {} in transaction {}, and has not asked since {}",
                         orchestrator, one.service, transaction, to_string(one.since));
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> saga_properties() {
  using properties::Searched;
  return {
      properties::eventually<AllOrNothingInTheEnd>(
          {"SG-S1", "Semantic atomicity",
           "In the end all steps of a transaction are made, or none is left; and the client was "
           "told which.",
           "Garcia-Molina and Salem 1987"}),
      properties::always<EachChangeIsMadeOnce>(
          {"SG-S2", "Idempotence",
           "Each change is made once, and undone once, however often it is asked for.",
           "Richardson 2018, chapter 4"}),
      properties::always<StepsAreUndoneInReverse>(
          {"SG-S3", "Order",
           "Steps are made one after the other and undone in reverse order, and one that was "
           "called off is not made later.",
           "Garcia-Molina and Salem 1987"}),
      properties::always<SagasAreOnTheDisk>(
          {"SG-S4", "Durable progress",
           "A step is asked for only when the disk has the saga with all its steps.",
           "Richardson 2018, chapter 4"}),
      properties::always<NoAccountFallsBelowZero, Searched::yes>(
          {"SG-S5", "Countermeasure",
           "No account falls below 0, whatever other sagas do between two steps.",
           "Richardson 2018, chapter 4"}),
      properties::always<NothingPaidInIsTakenBack>(
          {"SG-S6", "Pivot",
           "Nothing is paid in, and no letter sent, while a step can be refused; from then on the "
           "saga does not turn back.",
           "Richardson 2018, chapter 4"}),
      properties::eventually<SagasKeepGoing>(
          {"SG-L1", "Retries",
           "A step without an answer is asked for again; behind an answer comes the next step, or "
           "the word to the client.",
           "the exercise"})};
}

}  // namespace dsys::transactions
