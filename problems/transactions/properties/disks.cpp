// TX-S5, TX-S7, TX-S10 and TX-S15: what must be on a disk before a message leaves, and what not.
#include "common/core/ordered.hpp"
#include "problems/transactions/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

namespace dsys::transactions {
namespace {

// --- TX-S5 ---

struct PromisesAreOnTheDisk {
  const Disks& disks;
  const Promises& promises;

  Reason observe(const Event& event) {
    const Disks::Disk& disk = disks.all.at(event.node);
    const auto* const vote = properties::sent<VoteReply>(event);
    if (vote == nullptr || vote->vote == Vote::no) return std::nullopt;
    const auto found = disk.prepared.find(vote->transaction);
    if (found == disk.prepared.end()) {
      return fmt::format("{} votes yes on transaction {} before its disk has the promise",
                         event.node, vote->transaction);
    }
    const std::vector<Change>& asked = promises.changes_of({vote->transaction, event.node});
    if (sums_of(found->second) == sums_of(asked)) return std::nullopt;
    return fmt::format("{} votes yes on transaction {}, and its disk does not say what to do then",
                       event.node, vote->transaction);
  }
};

// --- TX-S7 ---

struct CommitsAreOnTheDisk {
  const Disks& disks;
  Set<TransactionId> stepwise;

  Reason observe(const Event& event) {
    const Disks::Disk& disk = disks.all.at(event.node);
    if (event.kind != EventKind::send) return std::nullopt;
    if (const auto* const step = message_of<StepRequest>(event)) stepwise.insert(step->transaction);
    const auto* const decision = message_of<Decision>(event);
    const auto* const reply = message_of<TransferReply>(event);
    const bool is_decision = decision != nullptr && decision->verdict == Verdict::commit;
    const bool is_reply = reply != nullptr && reply->verdict == Verdict::commit;
    if (!is_decision && !is_reply) return std::nullopt;
    const TransactionId transaction = is_decision ? decision->transaction : reply->transaction;
    if (stepwise.contains(transaction)) return std::nullopt;  // a saga has other records
    const auto found = disk.committing.find(transaction);
    if (found == disk.committing.end()) {
      return fmt::format("{} tells {} that transaction {} is committed before its disk has that",
                         event.node, event.peer, transaction);
    }
    const auto& known = found->second;
    const bool is_named = std::find(known.begin(), known.end(), event.peer) != known.end();
    if (is_reply || is_named) return std::nullopt;
    return fmt::format("{} commits transaction {}, and its disk does not say that {} must know",
                       event.node, transaction, event.peer);
  }
};

// --- TX-S10 ---

// An abort that the coordinator has told is none that anybody must remember.
struct EndsAreOnTheDisk {
  const Disks& disks;
  const Endings& endings;

  Reason observe(const Event& event) {
    const Disks::Disk& disk = disks.all.at(event.node);
    if (event.kind != EventKind::send) return std::nullopt;
    if (const auto* const told = message_of<Acknowledgement>(event)) {
      if (disk.has_end(told->transaction, Verdict::commit)) return std::nullopt;
      return fmt::format("{} acknowledges transaction {} before its disk has the commit",
                         event.node, told->transaction);
    }
    const auto* const reply = message_of<StandingReply>(event);
    const bool is_abort = reply != nullptr && reply->standing == Standing::aborted;
    if (!is_abort || disk.has_end(reply->transaction, Verdict::abort)) return std::nullopt;
    if (endings.told.contains({reply->transaction, event.node})) return std::nullopt;
    return fmt::format("{} tells {} that it has aborted transaction {} before its disk has that",
                       event.node, event.peer, reply->transaction);
  }
};

// --- TX-S15 ---

struct NothingBeginsTwice {
  static constexpr std::array event_filter{EventKind::write};
  const Disks& disks;

  Reason observe(const Event& event) {
    const auto* const promise = record_of<Prepared>(event);
    if (promise == nullptr || !disks.has_outcome({promise->transaction, event.node})) {
      return std::nullopt;
    }
    return fmt::format("{} prepares transaction {}, though its own disk says that it has ended",
                       event.node, promise->transaction);
  }
};

}  // namespace

std::vector<Property> disk_properties() {
  return {
      properties::always<PromisesAreOnTheDisk>(
          {"TX-S5", "Durable promise",
           "A yes leaves only when the disk has what it promises: the transaction and its "
           "changes.",
           "Mohan, Lindsay and Obermarck 1986"}),
      properties::always<CommitsAreOnTheDisk>(
          {"TX-S7", "Commit point",
           "Nobody is told of a commit before the coordinator's disk has it, and who must hear "
           "of it.",
           "Mohan, Lindsay and Obermarck 1986"}),
      properties::always<EndsAreOnTheDisk>(
          {"TX-S10", "Durable end",
           "A participant acknowledges a commit, and tells another that it has aborted by itself, "
           "only when its disk has it: both rely on it.",
           "Mohan, Lindsay and Obermarck 1986"}),
      properties::always<NothingBeginsTwice>(
          {"TX-S15", "No second beginning",
           "A Prepare begins nothing when the disk has the end of its transaction, also after a "
           "restart.",
           "the exercise"})};
}

}  // namespace dsys::transactions
