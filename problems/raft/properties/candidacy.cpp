// RF-L10 and RF-L11: the two ways to an election that disturbs nobody. A majority grants pre-votes,
// or the leader hands over.
#include "common/core/ordered.hpp"
#include "problems/raft/properties/knowledge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace dsys::raft {
namespace {

// --- RF-L10 ---

struct PreVotesComeFirst {
  struct Memory {
    Term asked_for = 0;  // since it last stood or heard its leader
    Set<NodeId> granted_by;
    Term stood_in = 0;
    Term highest = 0;  // it can be in no later term
    Time voted_at{};
    Map<NodeId, PreVote> questions;  // the latest of each peer
  };
  const Electorate& electorate;
  const Players& players;
  const Standings& standings;
  const ShownLogs& logs;
  Map<NodeId, Memory> memory_of;

  Reason observe(const Event& event) {
    Memory& memory = memory_of[event.node];
    if (event.kind == EventKind::deliver) learn(memory, event);
    const auto* const state = record_of<HardState>(event);
    const bool stands = state != nullptr && state->voted_for == event.node;
    if (stands) memory.highest = std::max(memory.highest, state->term);
    const auto* const vote = properties::sent<RequestVoteReply>(event);
    if (vote != nullptr && vote->granted) memory.voted_at = event.time;
    const auto* const request = properties::sent<RequestVote>(event);
    if (!players.has(event.node)) {
      if (request != nullptr) memory.stood_in = request->term;
      return std::nullopt;
    }
    if (const auto* const question = properties::sent<PreVote>(event)) {
      return judge_question(memory, event.node, question->term);
    }
    if (request != nullptr) return judge_candidacy(memory, event.node, request->term);
    const auto* const reply = properties::sent<PreVoteReply>(event);
    return reply == nullptr ? std::nullopt : judge_answer(memory, event, *reply);
  }

  void learn(Memory& memory, const Event& event) const {
    memory.highest = std::max(memory.highest, term_of(*event.message).value_or(0));
    if (standings.is_from_leader(event)) begin_anew(memory, 0);
    if (const auto* const question = message_of<PreVote>(event)) {
      memory.questions[event.peer] = *question;
    }
    const auto* const reply = message_of<PreVoteReply>(event);
    const bool counts = reply != nullptr && reply->granted && reply->asked_term == memory.asked_for;
    if (counts) memory.granted_by.insert(event.peer);
  }
  static void begin_anew(Memory& memory, Term asked_for) {
    memory.asked_for = asked_for;
    memory.granted_by.clear();
  }

  Reason judge_question(Memory& memory, NodeId node, Term term) const {
    if (term != memory.asked_for) begin_anew(memory, term);
    const Term own = standings.of(node).term;
    if (term > own) return std::nullopt;
    return fmt::format("{} is in term {}, and asks whether it could win term {}", node, own, term);
  }

  Reason judge_candidacy(Memory& memory, NodeId node, Term term) const {
    if (term <= memory.stood_in) return std::nullopt;
    const bool is_told = standings.is_told(node, memory.stood_in);
    const bool has_asked = memory.asked_for > 0;
    const std::size_t grants = memory.granted_by.size() + 1;
    memory.stood_in = term;
    memory.highest = std::max(memory.highest, term);
    begin_anew(memory, 0);
    if (is_told || grants >= electorate.quorum()) return std::nullopt;
    if (has_asked) {
      return fmt::format("{} stands in term {} with {} of {} pre-votes for it, its own included",
                         node, term, grants, electorate.servers.size());
    }
    return fmt::format(
        "{} stands in term {}, and has not asked with PreVote since it last stood or heard its "
        "leader; nor has the leader of its term told it to",
        node, term);
  }

  Reason judge_answer(const Memory& memory, const Event& event, const PreVoteReply& reply) const {
    const auto found = memory.questions.find(event.peer);
    if (found == memory.questions.end()) return std::nullopt;
    const PreVote& question = found->second;
    if (reply.term > memory.highest) {
      return fmt::format("{} answers a pre-vote in term {}, which it has only been asked about",
                         event.node, reply.term);
    }
    if (!reply.granted) return judge_refusal(memory, event, question, reply.term);
    const std::string_view objection = objection_to(event, question, reply.term);
    if (objection.empty()) return std::nullopt;
    return fmt::format("{} grants {} a pre-vote for term {}, though {}", event.node, event.peer,
                       question.term, objection);
  }

  std::string_view objection_to(const Event& event, const PreVote& question, Term own_term) const {
    if (question.term < own_term) return "it is in a later term";
    if (is_better(logs.of(event.node).least(), {question.last_log_term, question.last_log_index})) {
      return "its own log is better";
    }
    const std::optional<NodeId>& leader = standings.of(event.node).leader;
    const bool follows_another = leader && leader != event.node && leader != event.peer;
    const bool hears_it = players.keep_time && standings.was_led_within(below_any_timeout, event);
    return follows_another && hears_it ? "it has just heard its leader" : "";
  }

  Reason judge_refusal(const Memory& memory, const Event& event, const PreVote& question,
                       Term own_term) const {
    const bool may_hear_leader = !players.keep_time ||
                                 standings.was_led_within(beyond_any_timeout, event) ||
                                 event.time - memory.voted_at < beyond_any_timeout;
    const bool may_lose =
        question.term <= own_term ||
        is_better(logs.of(event.node).best, {question.last_log_term, question.last_log_index});
    if (may_hear_leader || may_lose) return std::nullopt;
    return fmt::format(
        "{} refuses {} a pre-vote for term {}, though it hears no leader and has no better log",
        event.node, event.peer, question.term);
  }
};

// --- RF-L11 ---

// Only a TimeoutNow is judged: who sends none has ignored the operator, as it may.
struct SuccessorsAreReady {
  using Serials = Map<NodeId, std::uint64_t>;  // of each client the highest
  struct Leadership {
    Set<NodeId> chosen;
    Serials asked_before;  // the operator's last request
    std::optional<Command> taken_since;
    Index sent_to = 0;
    Map<NodeId, Index> confirmed_by;
  };
  const Players& players;
  const Standings& standings;
  Map<NodeId, Serials> asked_of;
  Map<NodeId, Leadership> leadership_of;

  Reason observe(const Event& event) {
    if (output_of<BecameLeader>(event) != nullptr) leadership_of[event.node] = {};
    if (const auto* const request = properties::delivered<ClientRequest>(event)) {
      std::uint64_t& serial = asked_of[event.node][request->command.client];
      serial = std::max(serial, request->command.serial);
    }
    if (standings.leads(event.node)) follow(leadership_of[event.node], event);
    const bool hands_over =
        properties::sent<TimeoutNow>(event) != nullptr && event.peer != event.node;
    return hands_over && players.has(event.node) ? judge(event.node, event.peer) : std::nullopt;
  }

  void follow(Leadership& leadership, const Event& event) {
    const Term term = standings.of(event.node).term;
    if (const auto* const order = properties::delivered<TransferLeadership>(event)) {
      leadership.chosen.insert(order->to);
      leadership.asked_before = asked_of[event.node];
      leadership.taken_since.reset();
    }
    const auto* const reply = properties::delivered<AppendEntriesReply>(event);
    if (reply != nullptr && reply->success && reply->term == term) {
      Index& confirmed = leadership.confirmed_by[event.peer];
      confirmed = std::max(confirmed, reply->match_index);
    }
    const auto* const append = properties::sent<AppendEntries>(event);
    if (append == nullptr) return;
    leadership.sent_to = std::max(leadership.sent_to, last_index_in(*append));
    for (const Entry& entry : append->entries) {
      const bool is_new = entry.command.serial > leadership.asked_before[entry.command.client];
      if (is_new && entry.term == term) leadership.taken_since = entry.command;
    }
  }

  Reason judge(NodeId node, NodeId successor) {
    Leadership& leadership = leadership_of[node];
    if (!standings.leads(node) || !leadership.chosen.contains(successor)) {
      return fmt::format(
          "{} tells {} to stand, and no operator has asked that of it as the leader of this term",
          node, successor);
    }
    if (leadership.taken_since) {
      return fmt::format("{} tells {} to stand, and has taken command {} of {} while it hands over",
                         node, successor, leadership.taken_since->serial,
                         leadership.taken_since->client);
    }
    const Index confirmed = leadership.confirmed_by[successor];
    if (confirmed >= leadership.sent_to) return std::nullopt;
    return fmt::format("{} tells {} to stand, which has confirmed only {} of its {} entries", node,
                       successor, confirmed, leadership.sent_to);
  }
};

}  // namespace

std::vector<Property> candidacy_properties() {
  return {properties::eventually<PreVotesComeFirst>(
              {"RF-L10", "Pre-votes",
               "A server raises its term when a majority has granted it a pre-vote, or its leader "
               "tells it to. A pre-vote changes no term, and is granted to who could win, unless a "
               "leader is heard.",
               "Ongaro thesis 4.2.3, 9.6"}),
          properties::eventually<SuccessorsAreReady>(
              {"RF-L11", "Handing over",
               "A leader sends TimeoutNow to the server that an operator has named to it, once "
               "that has its whole log, and takes no new commands meanwhile.",
               "Ongaro thesis 3.10"})};
}

}  // namespace dsys::raft
