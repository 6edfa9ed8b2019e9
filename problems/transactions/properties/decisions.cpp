// TX-S1 to TX-S3 and TX-S6: what is decided, and by whom.
#include "common/core/ordered.hpp"
#include "problems/transactions/properties/checkers.hpp"

#include <fmt/format.h>

#include <optional>
#include <vector>

namespace dsys::transactions {
namespace {

// --- TX-S1 ---

struct AllEndAlike {
  const Endings& endings;

  Reason observe(const Event& event) {
    const auto* const finished = output_of<Finished>(event);
    if (finished == nullptr) return std::nullopt;
    for (const auto& [piece, verdict] : endings.verdicts) {
      const bool differs = piece.first == finished->transaction && verdict != finished->verdict;
      if (!differs) continue;
      return fmt::format("{} has {} transaction {}, and {} has {} it", event.node,
                         done(finished->verdict), finished->transaction, piece.second,
                         done(verdict));
    }
    return std::nullopt;
  }
};

// --- TX-S2 ---

struct NothingIsReversed {
  const Endings& endings;
  const Decisions& decisions;
  Set<Piece> told;          // to commit ...
  Set<Piece> acknowledged;  // ... and has said that it has
  Set<Piece> aborted;       // a crash forgets it, unless others rely on it

  Reason observe_before(const Event& event) {
    if (is_crash(event)) {
      erase_if(aborted, [&](const Piece& piece) {
        return piece.second == event.node && !endings.relied_on.contains(piece);
      });
    }
    if (auto reason = judge_end(event)) return reason;
    if (event.kind == EventKind::send) return judge_message(event);
    const auto* const decision = message_of<Decision>(event);
    const bool is_told_to_abort = decision != nullptr && event.kind == EventKind::deliver &&
                                  decision->verdict == Verdict::abort;
    if (is_told_to_abort) aborted.insert({decision->transaction, event.node});
    const auto* const one = message_of<Acknowledgement>(event);
    const bool is_heard = one != nullptr && event.kind == EventKind::deliver;
    if (is_heard) acknowledged.insert({one->transaction, event.peer});
    return std::nullopt;
  }

  Reason judge_end(const Event& event) {
    if (const auto* const one = output_of<Decided>(event)) {
      const auto known = decisions.verdicts.find(one->transaction);
      if (known == decisions.verdicts.end() || known->second == one->verdict) return std::nullopt;
      return fmt::format("{} had decided that transaction {} is {}, and now decides otherwise",
                         event.node, one->transaction, done(known->second));
    }
    const auto* const finished = output_of<Finished>(event);
    if (finished == nullptr) return std::nullopt;
    const bool is_abort = finished->verdict == Verdict::abort;
    if (is_abort) aborted.insert({finished->transaction, event.node});
    const auto known = endings.verdicts.find({finished->transaction, event.node});
    const bool is_same = known == endings.verdicts.end() || known->second == finished->verdict;
    if (is_same) return std::nullopt;
    return fmt::format("{} had {} transaction {}, and now has {} it", event.node,
                       done(known->second), finished->transaction, done(finished->verdict));
  }

  Reason judge_message(const Event& event) {
    if (const auto* const vote = message_of<VoteReply>(event)) {
      const Piece piece{vote->transaction, event.node};
      if (vote->vote == Vote::no) aborted.insert(piece);
      if (vote->vote == Vote::no || !aborted.contains(piece)) return std::nullopt;
      return fmt::format("{} votes yes on transaction {}, which it has aborted", event.node,
                         vote->transaction);
    }
    const auto* const decision = message_of<Decision>(event);
    if (decision == nullptr) return std::nullopt;
    if (decision->verdict == Verdict::commit) {
      told.insert({decision->transaction, event.peer});
      return std::nullopt;
    }
    for (const Piece& piece : told) {
      if (piece.first != decision->transaction || acknowledged.contains(piece)) continue;
      return fmt::format(
          "{} tells {} to abort transaction {}; it has told {} to commit it, and has no "
          "acknowledgement of that",
          event.node, event.peer, decision->transaction, piece.second);
    }
    return std::nullopt;
  }
};

// --- TX-S3 ---

struct EverybodyHasAVeto {
  Map<TransactionId, Set<NodeId>> asked;     // by the client's request
  Map<TransactionId, Set<NodeId>> said_yes;  // as the coordinator has heard

  Reason observe(const Event& event) {
    if (event.kind == EventKind::deliver) hear(event);
    const auto* const decided = output_of<Decided>(event);
    const auto* const told = properties::sent<Decision>(event);
    if (decided != nullptr && decided->verdict == Verdict::commit) {
      return judge(event.node, decided->transaction);
    }
    if (told != nullptr && told->verdict == Verdict::commit) {
      return judge(event.node, told->transaction);
    }
    return std::nullopt;
  }

  void hear(const Event& event) {
    if (const auto* const request = message_of<TransferRequest>(event)) {
      for (const Change& one : request->changes)
        asked[request->transaction].insert(one.participant);
    }
    const auto* const vote = message_of<VoteReply>(event);
    if (vote != nullptr && vote->vote == Vote::yes) said_yes[vote->transaction].insert(event.peer);
  }

  Reason judge(NodeId coordinator, TransactionId transaction) {
    for (const NodeId participant : asked[transaction]) {
      const bool votes = is_under_test(participant);  // the services of a saga do not
      if (!votes || said_yes[transaction].contains(participant)) continue;
      return fmt::format("{} commits transaction {}, and {} has not told it yes", coordinator,
                         transaction, participant);
    }
    return std::nullopt;
  }
};

// --- TX-S6 ---

struct NobodyDecidesAlone {
  const Promises& promises;
  Map<Piece, Set<Verdict>> heard;

  Reason observe_before(const Event& event) {
    const auto* const finished = output_of<Finished>(event);
    Reason reason = finished == nullptr ? std::nullopt : judge(event.node, *finished);
    const auto verdict = verdict_in(event);
    if (verdict && event.kind == EventKind::deliver) {
      heard[{verdict->first, event.node}].insert(verdict->second);
    }
    return reason;
  }

  Reason judge(NodeId node, const Finished& finished) {
    const Piece piece{finished.transaction, node};
    const bool may_abort = !promises.open.contains(piece) && finished.verdict == Verdict::abort;
    if (may_abort || heard[piece].contains(finished.verdict)) return std::nullopt;
    return fmt::format("{} has {} transaction {}, and nobody has told it that this is the verdict",
                       node, done(finished.verdict), finished.transaction);
  }
};

}  // namespace

std::vector<Property> decision_properties() {
  using properties::Searched;
  return {
      properties::always<AllEndAlike, Searched::yes>(
          {"TX-S1", "Agreement", "No two participants end one transaction differently.",
           "Bernstein, Hadzilacos and Goodman 1987, 7.3 (AC1)"}),
      properties::always<NothingIsReversed, Searched::yes>(
          {"TX-S2", "Stability",
           "A decision is never reversed: who has aborted a transaction does not vote yes on it, "
           "and until all have acknowledged a commit nobody is told to abort.",
           "Bernstein, Hadzilacos and Goodman 1987, 7.3 (AC2)"}),
      properties::always<EverybodyHasAVeto, Searched::yes>(
          {"TX-S3", "Validity", "A transaction is committed only if all have voted yes.",
           "Bernstein, Hadzilacos and Goodman 1987, 7.3 (AC3)"}),
      properties::always<NobodyDecidesAlone, Searched::yes>(
          {"TX-S6", "In doubt",
           "Who has voted yes ends the transaction only as another tells it: the coordinator, or a "
           "participant that knows.",
           "Bernstein, Hadzilacos and Goodman 1987, 7.4"})};
}

}  // namespace dsys::transactions
