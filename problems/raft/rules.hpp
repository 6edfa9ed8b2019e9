// The decisions of Raft by name. A flaw is the reference with one of them swapped; this is also
// the list to recite when an interviewer asks what exactly must be checked.
#pragma once

#include "common/core/assert.hpp"
#include "common/core/rule.hpp"
#include "problems/raft/messages.hpp"
#include "problems/raft/state_machine.hpp"

#include <boost/describe.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::raft {

// The last entry of a log.
struct LogEnd {
  Term term = 0;
  Index index = 0;

  bool operator==(const LogEnd&) const = default;
};

using Log = std::vector<Entry>;  // log[i] is the entry of index i + 1

Term term_at(const Log& log, Index index);  // 0 before the first entry
LogEnd end_of(const Log& log);

// Where a follower's log parts from its leader's.
struct Conflict {
  Index index = 0;  // where the follower's term there begins, or the end of its log
  Term term = 0;    // 0: the follower has no entry there at all
};
// Over a whole term at once, so that the leader need not step back entry by entry (5.3).
Conflict conflict_at(const Log& log, Index prev_log_index);
// What the leader sends next to a follower that has refused: no more than it sent before.
Index next_after_refusal(const Log& log, const Conflict& conflict, Index next_index);

// The highest index that so many servers have, the leader's own log among the matches.
Index held_by(std::size_t servers, std::vector<Index> matches);

struct Rules {
  // An append of an earlier term is refused (5.1).
  DSYS_RULE(bool, append_is_stale, (Term term, Term current_term)) { return term < current_term; }

  // A reply of a later term deposes whoever receives it (5.1).
  DSYS_RULE(bool, deposes, (Term term, Term current_term)) { return term > current_term; }

  // One vote a term: for nobody yet, or for the same candidate again (5.2).
  DSYS_RULE(bool, may_vote, (const std::optional<NodeId>& voted_for, NodeId candidate)) {
    return !voted_for || *voted_for == candidate;
  }

  // The later last term wins, then the longer log; equal is good enough (5.4.1).
  DSYS_RULE(bool, is_up_to_date, (const LogEnd& candidate, const LogEnd& own)) {
    if (candidate.term != own.term) return candidate.term > own.term;
    return candidate.index >= own.index;
  }

  // A grant counts once for each voter.
  DSYS_RULE(bool, counts_vote, (const std::vector<NodeId>& votes, NodeId voter)) {
    return std::find(votes.begin(), votes.end(), voter) == votes.end();
  }

  // Each wait is drawn anew, so that candidates do not tie for ever (5.2).
  DSYS_RULE(Duration, election_timeout, (Random & random, const ServerConfig& config)) {
    return random.between(config.election_timeout_min, config.election_timeout_max);
  }

  // A new leader needs an entry of its own term, to commit what came before (thesis 6.4).
  DSYS_RULE(bool, lacks_own_entry, (const LogEnd& own, Term current_term)) {
    return own.term < current_term;
  }

  // The follower has the entry before the new ones (5.3).
  DSYS_RULE(bool, log_agrees, (const Log& log, Index prev_log_index, Term prev_log_term)) {
    if (prev_log_index == 0) return true;
    return prev_log_index <= log.size() && log[prev_log_index - 1].term == prev_log_term;
  }

  // What an AppendEntries adds: its entries that are not there yet, and nothing for a heartbeat.
  DSYS_RULE(std::vector<Entry>, entries_to_store, (const AppendEntries& message, const Log& log)) {
    DSYS_INVARIANT(message.prev_log_index <= log.size());
    const std::size_t present =
        std::min(log.size() - message.prev_log_index, message.entries.size());
    return {message.entries.begin() + static_cast<std::ptrdiff_t>(present), message.entries.end()};
  }

  // The first entry to delete: where terms conflict, else none (5.3).
  DSYS_RULE(std::optional<Index>, truncate_from, (const AppendEntries& message, const Log& log)) {
    Index index = message.prev_log_index;
    for (const Entry& entry : message.entries) {
      if (++index > log.size()) return std::nullopt;
      if (term_at(log, index) != entry.term) return index;
    }
    return std::nullopt;
  }

  // No further than the leader committed, and no further than this message has verified.
  DSYS_RULE(Index, follower_commit, (const AppendEntries& message, const Log& log)) {
    const Index verified = message.prev_log_index + message.entries.size();
    DSYS_INVARIANT(verified <= log.size());
    return std::min(message.leader_commit, verified);
  }

  // What a follower's success vouches for: so much of the leader's log, or nothing.
  DSYS_RULE(Index, matched, (const AppendEntriesReply& message, const Log& log)) {
    return message.match_index <= log.size() ? message.match_index : 0;
  }

  // By counting copies a leader commits only entries of its own term (5.4.2, figure 8).
  DSYS_RULE(bool, may_commit, (Term entry_term, Term current_term)) {
    return entry_term == current_term;
  }

  // A read waits for a majority to confirm the leader after it came (thesis 6.4).
  DSYS_RULE(bool, read_is_confirmed, (std::size_t confirmations, std::size_t quorum)) {
    return confirmations >= quorum;
  }

  // A command that its client has an answer to is not executed again (thesis 6.3).
  DSYS_RULE(bool, is_repeated, (std::uint64_t serial, const Session& last)) {
    return serial <= last.serial;
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (append_is_stale, deposes, may_vote, is_up_to_date, counts_vote,
                       election_timeout, lacks_own_entry, log_agrees, entries_to_store,
                       truncate_from, follower_commit, matched, may_commit, read_is_confirmed,
                       is_repeated))

inline constexpr Rules reference_rules{};

}  // namespace dsys::raft
