// RF-S11, RF-S12, RF-S15, RF-S16 and RF-S19: who may be elected by whom, and what each message must
// say. Each looks at one server and what it was told, so a mistake shows at once, in any run, and
// not only when it has done harm.
#include "common/core/ordered.hpp"
#include "problems/raft/properties/knowledge.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

namespace dsys::raft {
namespace {

// --- RF-S11 ---

struct ElectedByAMajority {
  struct Memory {
    Map<Term, Set<NodeId>> voters;  // that it has heard in this life
    std::optional<Term> won;
  };
  const Electorate& electorate;
  const Players& players;
  Map<NodeId, Memory> memory_of;

  Reason observe(const Event& event) {
    if (is_crash(event)) memory_of.erase(event.node);
    const auto* const reply = properties::delivered<RequestVoteReply>(event);
    if (reply != nullptr && reply->granted) {
      memory_of[event.node].voters[reply->term].insert(event.peer);
    }
    if (const auto* const elected = output_of<BecameLeader>(event)) {
      return judge_elected(event.node, elected->term);
    }
    const auto* const append = properties::sent<AppendEntries>(event);
    if (append == nullptr || !players.has(event.node)) return std::nullopt;
    if (votes_for(event.node, append->term) >= electorate.quorum()) return std::nullopt;
    return fmt::format("{} sends an append in term {}, and has not won that term", event.node,
                       append->term);
  }

  std::size_t votes_for(NodeId node, Term term) { return memory_of[node].voters[term].size() + 1; }

  Reason judge_elected(NodeId node, Term term) {
    if (std::exchange(memory_of[node].won, term) == term) {
      return fmt::format("{} became leader of term {} a second time", node, term);
    }
    const std::size_t votes = votes_for(node, term);
    if (votes >= electorate.quorum()) return std::nullopt;
    return fmt::format("{} became leader of term {} with {} of {} votes, its own included", node,
                       term, votes, electorate.servers.size());
  }
};

// --- RF-S12 ---

// The latest request for a vote, by who is asked and who asks.
struct VoteRequests {
  static constexpr std::array event_filter{EventKind::deliver};
  Map<std::pair<NodeId, NodeId>, RequestVote> latest;

  void observe(const Event& event) {
    if (const auto* const request = message_of<RequestVote>(event)) {
      latest[{event.node, event.peer}] = *request;
    }
  }
  const RequestVote* answered_by(const Event& event) const {
    const auto found = latest.find({event.node, event.peer});
    return found == latest.end() ? nullptr : &found->second;
  }
};

struct BetterLogsWin {
  const ShownLogs& logs;
  const VoteRequests& requests;
  const Players& players;
  Set<std::pair<NodeId, Term>> leaderships;  // with entries that nobody may have seen

  Reason observe(const Event& event) {
    if (const auto* const elected = output_of<BecameLeader>(event)) {
      leaderships.insert({event.node, elected->term});
    }
    if (const auto* const own = properties::sent<RequestVote>(event)) {
      return judge_claim(event.node, {own->last_log_term, own->last_log_index});
    }
    if (const auto* const own = properties::sent<PreVote>(event)) {
      return judge_claim(event.node, {own->last_log_term, own->last_log_index});
    }
    const auto* const vote = properties::sent<RequestVoteReply>(event);
    return vote != nullptr && vote->granted ? judge_vote(event) : std::nullopt;
  }

  Reason judge_claim(NodeId node, const LogEnd& claim) const {
    if (!players.has(node)) return std::nullopt;
    const LogEnd own = logs.of(node).least();
    if (is_better(own, claim)) {
      return fmt::format(
          "{} says that its log ends at index {} of term {}, though it reaches index {} of term {}",
          node, claim.index, claim.term, own.index, own.term);
    }
    const bool may_have = claim == LogEnd{} || leaderships.contains({node, claim.term}) ||
                          logs.of(node).had.contains({claim.index, claim.term});
    if (may_have) return std::nullopt;
    return fmt::format("{} says that its log ends at index {} of term {}, which it never had", node,
                       claim.index, claim.term);
  }

  Reason judge_vote(const Event& event) const {
    const RequestVote* const request = requests.answered_by(event);
    if (request == nullptr) return std::nullopt;
    const LogEnd candidate{request->last_log_term, request->last_log_index};
    const LogEnd own = logs.of(event.node).least();
    if (!is_better(own, candidate)) return std::nullopt;
    return fmt::format(
        "{} votes for {}, whose log ends at index {} of term {}, though its own reaches index {} "
        "of term {}",
        event.node, event.peer, candidate.index, candidate.term, own.index, own.term);
  }
};

// --- RF-S15 ---

struct AnswersAreTrue {
  struct Memory {
    Map<Term, Set<NodeId>> votes;          // by its answers, requests and records
    Set<std::pair<Term, NodeId>> suitors;  // who has stood or led, as far as it has heard
    std::optional<Term> term_of_input;     // of the message that it handles
    Map<NodeId, Term> pre_asked_by;
    std::optional<Time> leader_heard_at;
  };
  const ShownLogs& logs;
  const VoteRequests& requests;
  const Players& players;
  Map<NodeId, Memory> memory_of;

  Reason observe(const Event& event) {
    Memory& memory = memory_of[event.node];
    if (event.kind == EventKind::timer) memory.term_of_input.reset();
    if (event.kind == EventKind::deliver) learn(memory, event);
    if (const auto* const state = record_of<HardState>(event)) note(memory, event.node, *state);
    return event.kind == EventKind::send ? judge(memory, event) : std::nullopt;
  }

  static void learn(Memory& memory, const Event& event) {
    memory.term_of_input = term_of(*event.message);
    if (const auto* const question = message_of<PreVote>(event)) {
      memory.pre_asked_by[event.peer] = question->term;
    }
    if (const auto* const request = message_of<RequestVote>(event)) {
      memory.suitors.insert({request->term, event.peer});
    }
    if (const auto* const append = message_of<AppendEntries>(event)) {
      memory.suitors.insert({append->term, event.peer});
      memory.leader_heard_at = event.time;
    }
  }

  // A vote may be written and never sent. One that is only carried into a later term is none.
  void note(Memory& memory, NodeId node, const HardState& state) const {
    if (!state.voted_for) return;
    const bool is_given = *state.voted_for == node
                              ? memory.term_of_input != state.term
                              : memory.suitors.contains({state.term, *state.voted_for});
    if (is_given || !players.has(node)) memory.votes[state.term].insert(*state.voted_for);
  }

  Reason judge(Memory& memory, const Event& event) const {
    if (const auto* const own = message_of<RequestVote>(event)) {
      memory.votes[own->term].insert(event.node);
    }
    if (const auto* const reply = message_of<RequestVoteReply>(event)) {
      return judge_vote(memory, event, *reply);
    }
    const auto* const reply = message_of<PreVoteReply>(event);
    if (reply == nullptr || !players.has(event.node)) return std::nullopt;
    const auto asked = memory.pre_asked_by.find(event.peer);
    const bool fits = asked == memory.pre_asked_by.end() || reply->asked_term == asked->second;
    if (fits) return std::nullopt;
    return fmt::format("{} was asked by {} for term {} and answers for term {}", event.node,
                       event.peer, asked->second, reply->asked_term);
  }

  Reason judge_vote(Memory& memory, const Event& event, const RequestVoteReply& reply) const {
    const RequestVote* const request = requests.answered_by(event);
    if (request == nullptr) return std::nullopt;
    if (reply.granted) memory.votes[reply.term].insert(event.peer);
    // Whoever hears a leader may refuse without a look at the request (thesis 4.2.3).
    const bool hears_leader =
        memory.leader_heard_at && event.time - *memory.leader_heard_at < beyond_any_timeout;
    if (hears_leader) return std::nullopt;
    if (reply.term < request->term) {
      return fmt::format("{} was asked by {} in term {} and answers in term {}", event.node,
                         event.peer, request->term, reply.term);
    }
    const Set<NodeId>& votes = memory.votes[request->term];
    const bool has_voted = votes.size() > votes.count(event.peer);
    const bool is_better_itself =
        is_better(logs.of(event.node).best, {request->last_log_term, request->last_log_index});
    const bool may_refuse = has_voted || is_better_itself || reply.term > request->term;
    if (reply.granted || may_refuse) return std::nullopt;
    return fmt::format(
        "{} refuses {} its vote of term {}, though it has given it to nobody else and has no "
        "better log",
        event.node, event.peer, request->term);
  }
};

// --- RF-S19 ---

struct ConfirmationsAreTrue {
  static constexpr std::array event_filter{EventKind::send};
  const Appends& appends;
  const ShownLogs& logs;

  Reason observe(const Event& event) const {
    const AppendEntries* const request = appends.answered_by(event);
    if (request == nullptr) return std::nullopt;
    const AppendEntriesReply& reply = *message_of<AppendEntriesReply>(event);
    return reply.success ? judge_success(event.node, *request, reply.match_index)
                         : judge_refusal(event.node, *request, reply.term);
  }

  Reason judge_refusal(NodeId node, const AppendEntries& request, Term term) const {
    const bool has_it = logs.of(node).confirmed.has(request.prev_log_index, request.prev_log_term);
    const bool is_needless = term == request.term && has_it;
    if (!is_needless) return std::nullopt;
    return fmt::format("{} refuses what stands behind index {} of term {}, though it has that",
                       node, request.prev_log_index, request.prev_log_term);
  }

  Reason judge_success(NodeId node, const AppendEntries& request, Index match_index) const {
    const Index index = request.prev_log_index;
    const bool lacks_it = index > 0 && !logs.of(node).had.contains({index, request.prev_log_term});
    if (lacks_it) {
      return fmt::format("{} says that it has index {} of term {}, which it never had", node, index,
                         request.prev_log_term);
    }
    if (match_index == last_index_in(request)) return std::nullopt;
    return fmt::format("{} was shown the log up to index {} and confirms index {}", node,
                       last_index_in(request), match_index);
  }
};

// --- RF-S16 ---

struct TermsNeverFall {
  Map<NodeId, ShownLog> written;
  Map<NodeId, Term> applied;

  Reason observe(const Event& event) {
    // What is back after a power loss is not known: begin anew.
    if (event.kind == EventKind::power_loss) written[event.node] = {};
    if (is_crash(event)) applied[event.node] = 0;
    if (event.record != nullptr) return judge_record(event);
    if (const auto* const one = output_of<Applied>(event)) return judge_applied(event.node, *one);
    if (event.kind != EventKind::send) return std::nullopt;
    if (const auto* const append = message_of<AppendEntries>(event)) {
      return judge_append(event.node, *append);
    }
    if (const auto* const vote = message_of<RequestVote>(event)) {
      return judge_candidate(event.node, vote->term, vote->last_log_term);
    }
    const auto* const pre_vote = message_of<PreVote>(event);
    return pre_vote == nullptr
               ? std::nullopt
               : judge_candidate(event.node, pre_vote->term, pre_vote->last_log_term);
  }

  Reason judge_record(const Event& event) {
    ShownLog& log = written[event.node];
    if (const auto* const cut = record_of<TruncateFrom>(event)) log.cut_from(cut->index);
    const auto* const appended = record_of<AppendEntry>(event);
    if (appended == nullptr) return std::nullopt;
    log.cut_from(appended->index);
    const auto before = log.entries.find(appended->index - 1);
    const bool falls = before != log.entries.end() && before->second > appended->entry.term;
    log.entries[appended->index] = appended->entry.term;
    if (!falls) return std::nullopt;
    return fmt::format("{} writes index {} of term {} behind an entry of term {}", event.node,
                       appended->index, appended->entry.term, before->second);
  }

  Reason judge_applied(NodeId node, const Applied& one) {
    const Term before = std::exchange(applied[node], one.term);
    if (one.index == 1 || before <= one.term) return std::nullopt;
    return fmt::format("{} applies index {} of term {} behind an entry of term {}", node, one.index,
                       one.term, before);
  }

  static Reason judge_append(NodeId node, const AppendEntries& append) {
    Index index = append.prev_log_index;
    Term before = append.prev_log_term;
    for (const Entry& entry : append.entries) {
      ++index;
      if (entry.term < before) {
        return fmt::format("{} sends index {} of term {} behind an entry of term {}", node, index,
                           entry.term, before);
      }
      before = entry.term;
    }
    if (before <= append.term) return std::nullopt;
    return fmt::format("{} leads in term {} and sends an entry of term {}", node, append.term,
                       before);
  }

  static Reason judge_candidate(NodeId node, Term term, Term last_log_term) {
    if (last_log_term < term) return std::nullopt;
    return fmt::format("{} would stand in term {} and has an entry of term {} already", node, term,
                       last_log_term);
  }
};

}  // namespace

std::vector<Property> election_properties() {
  return {
      properties::always<ElectedByAMajority>(
          {"RF-S11", "Votes of a majority",
           "Whoever becomes leader of a term, once, or sends appends in it has heard votes of that "
           "term from more than half of the servers, its own included.",
           "Raft paper 5.2"}),
      properties::always<BetterLogsWin>(
          {"RF-S12", "Up-to-date rule",
           "A server votes for nobody whose log is behind what it has confirmed or sent itself, "
           "and a candidate says truly where its log ends.",
           "Raft paper 5.4.1"}),
      properties::always<AnswersAreTrue>(
          {"RF-S15", "True answers",
           "The answer to a candidate carries the term that it asked for or a later one, and "
           "refuses with a reason.",
           "Raft paper 5.1, 5.2, figure 2"}),
      properties::always<ConfirmationsAreTrue>(
          {"RF-S19", "True confirmations",
           "A follower confirms exactly what an append has shown of its log, and refuses none "
           "that stands behind an entry that it has confirmed.",
           "Raft paper 5.3, figure 2"}),
      properties::always<TermsNeverFall>({"RF-S16", "Terms along a log",
                                          "Terms never fall along a log.",
                                          "Raft paper 5.3; Ongaro thesis 3.5"})};
}

}  // namespace dsys::raft
