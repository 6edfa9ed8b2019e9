// TX-L1 to TX-L3, and the sometimes-properties TX-W1 to TX-W4 (witnesses that a run was worth
// judging).
#include "common/core/ordered.hpp"
#include "problems/transactions/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::transactions {
namespace {

constexpr Duration answered_within = 4s;   // some waits for locks, some votes that do not come
constexpr Duration helped_within = 500ms;  // two inquiries, and time for the answers

// Who has voted yes and has not finished, and since when.
struct Doubts {
  const Promises& promises;
  Map<Piece, Time> since;

  void observe(const Event& event) {
    for (const Piece& piece : promises.open) since.try_emplace(piece, event.time);
    erase_if(since, [&](const auto& one) { return !promises.open.contains(one.first); });
  }
};

// --- TX-L1 ---

struct EveryTransactionEnds {
  const properties::Stability& stability;
  const Doubts& doubts;
  Map<NodeId, std::pair<Call, Time>> requests;  // of clients

  Reason observe_before(const Event& event) {
    Reason reason = judge(event.time);
    if (const auto* const one = output_of<Requested>(event)) {
      requests[event.node] = {one->call, event.time};
    }
    if (output_of<Answered>(event) != nullptr) requests.erase(event.node);
    return reason;
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const {
    return requests.empty() && doubts.since.empty() ? Duration{} : answered_within;
  }

  Reason judge(Time now) const {
    const bool all_up = stability.up().size() == stability.members().size();
    if (!all_up || !stability.all_connected() || !stability.links_are_whole()) return std::nullopt;
    const auto is_overdue = [&](Time since) {
      return now - std::max(since, stability.since()) > answered_within;
    };
    for (const auto& [client, request] : requests) {
      if (!is_overdue(request.second)) continue;
      return fmt::format("{} has no answer to its request {}, and waits since {}", client,
                         request.first, to_string(request.second));
    }
    for (const auto& [piece, since] : doubts.since) {
      if (!is_overdue(since)) continue;
      return fmt::format("{} is in doubt about transaction {} since {}, and nothing hinders it",
                         piece.second, piece.first, to_string(since));
    }
    return std::nullopt;
  }
};

// --- TX-L2 ---

struct WhatIsOverIsForgotten {
  Set<Piece> acknowledged;
  Map<Piece, int> unanswered;  // how often it was told to commit

  Reason observe(const Event& event) {
    if (is_crash(event)) {
      acknowledged.clear();  // a coordinator may have forgotten that
      unanswered.clear();
    }
    if (event.kind == EventKind::deliver) hear(event);
    if (auto reason = judge_answers(event)) return reason;
    const auto* const decision = properties::sent<Decision>(event);
    if (decision == nullptr) return std::nullopt;
    const bool is_needless = acknowledged.contains({decision->transaction, event.peer});
    if (!is_needless) return std::nullopt;
    return fmt::format("{} tells {} the verdict on transaction {}, which it has acknowledged",
                       event.node, event.peer, decision->transaction);
  }
  Reason judge_answers(const Event& event) {
    constexpr int patience = 3;
    if (event.kind == EventKind::send) {
      const auto* const answer = message_of<Acknowledgement>(event);
      if (answer != nullptr) unanswered.erase({answer->transaction, event.node});
    }
    const auto* const told = properties::delivered<Decision>(event);
    if (told == nullptr || told->verdict == Verdict::abort) return std::nullopt;
    if (++unanswered[{told->transaction, event.node}] <= patience) return std::nullopt;
    return fmt::format("{} was told {} times to commit transaction {}, and has not acknowledged it",
                       event.node, patience, told->transaction);
  }
  void hear(const Event& event) {
    if (const auto* const one = message_of<Acknowledgement>(event)) {
      acknowledged.insert({one->transaction, event.peer});
    } else if (const auto* const vote = message_of<VoteReply>(event)) {
      acknowledged.erase({vote->transaction, event.peer});  // it may be answered
    } else if (const auto* const inquiry = message_of<Inquiry>(event)) {
      acknowledged.erase({inquiry->transaction, event.peer});
    }
  }
};

// --- TX-L3 ---

struct WhoKnowsHelps {
  const properties::Stability& stability;
  const Doubts& doubts;
  const Disks& disks;
  Map<Piece, Time> known;

  Reason observe_before(const Event& event) const { return judge(event.time); }
  void observe(const Event& event) {
    if (is_crash(event)) {
      erase_if(known, [&](const auto& one) {
        return one.first.second == event.node && !disks.has_outcome(one.first);
      });
    }
    if (const auto* const finished = output_of<Finished>(event)) {
      known.try_emplace({finished->transaction, event.node}, event.time);
    }
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }
  Duration waits_for() const {
    for (const auto& [piece, since] : doubts.since) {
      const auto other = known.lower_bound({piece.first, NodeId{}});
      if (other != known.end() && other->first.first == piece.first) return helped_within;
    }
    return {};
  }

  Reason judge(Time now) const {
    if (doubts.since.empty() || !stability.all_connected() ||
        now - stability.since() <= helped_within) {
      return std::nullopt;
    }
    for (const auto& [piece, since] : doubts.since) {
      if (!stability.up().contains(piece.second) || now - since <= helped_within) continue;
      for (const auto& [other, from] : known) {
        const bool could_help = other.first == piece.first && now - from > helped_within &&
                                stability.up().contains(other.second);
        if (!could_help) continue;
        return fmt::format("{} is still in doubt about transaction {}, and {} knows the verdict",
                           piece.second, piece.first, other.second);
      }
    }
    return std::nullopt;
  }
};

// --- Sometimes ---

struct DoubtIsEndedByAPeer {
  const Promises& promises;

  Reason observe(const Event& event) {
    const auto* const reply = message_of<StandingReply>(event);
    const bool is_told = reply != nullptr && event.kind == EventKind::deliver &&
                         verdict_in(event) &&
                         promises.open.contains({reply->transaction, event.node});
    if (!is_told) return std::nullopt;
    return fmt::format("{} tells {} about transaction {}", event.peer, event.node,
                       reply->transaction);
  }
};

struct SomebodyIsInDoubt {
  static Reason observe(const Event& event) {
    const auto* const inquiry = properties::sent<Inquiry>(event);
    if (inquiry == nullptr) return std::nullopt;
    return fmt::format("{} asks about transaction {}", event.node, inquiry->transaction);
  }
};

Reason answer_text(NodeId client, const Answered& one, Verdict verdict) {
  if (one.verdict != verdict) return std::nullopt;
  return fmt::format("request {} of {}", one.call, client);
}

}  // namespace

std::vector<Property> liveness_properties() {
  return {
      properties::eventually<EveryTransactionEnds>(
          {"TX-L1", "Termination",
           "While all servers work and are connected, each request is answered and each doubt "
           "ends.",
           "Bernstein, Hadzilacos and Goodman 1987, 7.3 (AC5)"}),
      properties::eventually<WhatIsOverIsForgotten>(
          {"TX-L2", "An end",
           "Who is told to commit acknowledges it, and then is not told it again, unless it asks.",
           "Mohan, Lindsay and Obermarck 1986"}),
      properties::eventually<WhoKnowsHelps>(
          {"TX-L3", "Cooperative termination",
           "A participant in doubt that reaches another which knows the verdict hears of it, also "
           "while the coordinator is down.",
           "Bernstein, Hadzilacos and Goodman 1987, 7.4"}),
      properties::seen<Answered>("TX-W1", "transfers are made", "A client is told: committed.",
                                 [](NodeId client, const Answered& one) {
                                   return answer_text(client, one, Verdict::commit);
                                 }),
      properties::seen<Answered>("TX-W2", "transfers are aborted", "A client is told: aborted.",
                                 [](NodeId client, const Answered& one) {
                                   return answer_text(client, one, Verdict::abort);
                                 }),
      properties::sometimes<SomebodyIsInDoubt>("TX-W3", "somebody is in doubt",
                                               "A participant asks for a verdict."),
      properties::sometimes<DoubtIsEndedByAPeer>("TX-W4", "participants help each other",
                                                 "One in doubt hears the verdict from another.")};
}

std::vector<Property> properties() {
  std::vector<Property> all =
      properties::in_order({decision_properties(), reason_properties(), disk_properties(),
                            account_properties(), liveness_properties(), duty_properties()});
  for (const Property& one : properties::in_order({saga_properties()})) all.push_back(one);
  return all;
}

}  // namespace dsys::transactions
