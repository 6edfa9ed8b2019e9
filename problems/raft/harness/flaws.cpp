#include "problems/raft/harness/parts.hpp"

#include "common/properties/flaw.hpp"
#include "problems/raft/node.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::raft {
namespace {

NodeFactory server_of(NodeId /*self*/, const ServerConfig& config, const Rules& rules) {
  return factory_of<RaftProtocol>(Server{.config = config, .rules = &rules});
}

// --- Swapped rules ---

constexpr Rules self_compare{.is_up_to_date = [](const LogEnd& /*candidate*/, const LogEnd& own) {
  return own.index == 0;  // as in: len(log) == 0 or len(log) < len(log)
}};

constexpr Rules no_voted_for{.may_vote = [](const std::optional<NodeId>&, NodeId) { return true; }};

constexpr Rules votes_not_counted{
    .counts_vote = [](const std::vector<NodeId>&, NodeId) { return false; }};

constexpr Rules fixed_timeout{.election_timeout = [](Random&, const ServerConfig& config) {
  return config.election_timeout_max;
}};

constexpr Rules accept_stale_term{.append_is_stale = [](Term, Term) { return false; }};

// It takes for verified whatever it has appended.
constexpr Rules no_prev_check{
    .log_agrees = [](const Log&, Index, Term) { return true; },
    .entries_to_store =
        [](const AppendEntries& message, const Log& log) {
          const bool has_gap = message.prev_log_index > log.size();
          return has_gap ? message.entries : reference_rules.entries_to_store(message, log);
        },
    .follower_commit =
        [](const AppendEntries& message, const Log& log) {
          const Index verified = message.prev_log_index + message.entries.size();
          return std::min<Index>({message.leader_commit, verified, log.size()});
        }};

AppendEntries with_an_entry(AppendEntries heartbeat) {
  heartbeat.entries = {{heartbeat.term, Command{}}};
  return heartbeat;
}

constexpr Rules heartbeat_appends{
    .entries_to_store =
        [](const AppendEntries& message, const Log& log) {
          return reference_rules.entries_to_store(
              message.entries.empty() ? with_an_entry(message) : message, log);
        },
    .truncate_from =
        [](const AppendEntries& message, const Log& log) {
          return reference_rules.truncate_from(
              message.entries.empty() ? with_an_entry(message) : message, log);
        }};

constexpr Rules commit_old_term{.may_commit = [](Term, Term) { return true; }};

constexpr Rules truncate_always{
    .truncate_from = [](const AppendEntries& message, const Log& log) -> std::optional<Index> {
      if (message.prev_log_index >= log.size()) return std::nullopt;
      return message.prev_log_index + 1;
    }};

constexpr Rules commit_last_index{
    .follower_commit = [](const AppendEntries& message, const Log& log) {
      return std::min<Index>(message.leader_commit, log.size());
    }};

constexpr Rules length_only{.is_up_to_date = [](const LogEnd& candidate, const LogEnd& own) {
  return candidate.index >= own.index;
}};

constexpr Rules count_duplicate_votes{
    .counts_vote = [](const std::vector<NodeId>&, NodeId) { return true; }};

constexpr Rules match_from_now{
    .matched = [](const AppendEntriesReply&, const Log& log) { return Index{log.size()}; }};

constexpr Rules local_read{.read_is_confirmed = [](std::size_t, std::size_t) { return true; }};

constexpr Rules no_noop{.lacks_own_entry = [](const LogEnd&, Term) { return false; }};

constexpr Rules no_session{.is_repeated = [](std::uint64_t, const Session&) { return false; }};

constexpr Rules step_down_missing{.deposes = [](Term, Term) { return false; }};

// --- Crooked contexts ---

// Answers a client before anything is replicated, let alone committed.
void acknowledge_first(const Input& input, Effects& effects) {
  const auto* const request = input.message_as<ClientRequest>();
  const bool accepted = std::any_of(effects.begin(), effects.end(), [](const Effect& effect) {
    return std::holds_alternative<Write>(effect);
  });
  if (request == nullptr || !accepted) return;
  const Command& command = request->command;
  const ClientReply reply{.serial = command.serial, .value = command.value};
  effects.insert(effects.begin(), Send{input.from, RaftProtocol::Message(reply).shared()});
}

// Whoever accepts an append sends heartbeats of its own, in the leader's term.
void impersonate_leader(const Input& input, Effects& effects) {
  const auto* const append = input.message_as<AppendEntries>();
  if (append == nullptr) return;
  AppendEntries heartbeat = *append;
  heartbeat.entries.clear();
  for (std::uint32_t number = 1; number <= 3; ++number) {  // those that every cluster has
    const NodeId peer = node_id('n', number);
    if (peer == input.self) continue;
    effects.push_back(Send{peer, RaftProtocol::Message(heartbeat).shared()});
  }
}

void strip_entries(const Input& /*input*/, Effects& effects) {
  properties::change_sent<AppendEntries>(effects,
                                         [](AppendEntries& append) { append.entries.clear(); });
}

// The vote goes to the current leader, whom the voter has just forgotten.
void lose_votes(const Input& /*input*/, Effects& effects) {
  properties::drop_sent<RequestVoteReply>(effects);
}

void write_nothing(const Input& /*input*/, Effects& effects) {
  std::erase_if(effects, [](const Effect& effect) {
    return std::holds_alternative<Write>(effect) || std::holds_alternative<Sync>(effect);
  });
}

void forget_vote(const Input& /*input*/, Effects& effects) {
  properties::change_written<HardState>(effects, [](HardState& state) { state.voted_for.reset(); });
}

// --- Detours ---

// Goes back to an earlier term to grant a vote there.
struct VotesInOldTerms {
  bool on_receive(RaftContext& /*context*/, NodeId from, RaftProtocol::Message& message) {
    const auto* const request = message.as<RequestVote>();
    if (request != nullptr) asked = {from, request->term};
    return true;
  }

  void on_effects(Effects& effects) {
    properties::change_sent<RequestVoteReply>(effects, [&](RequestVoteReply& reply) {
      if (asked && asked->second < reply.term) reply = {asked->second, true};
    });
    asked.reset();
  }

  std::optional<std::pair<NodeId, Term>> asked;
};

// Starts the election timer again for every request for a vote, also for one that it refuses.
struct QuietedByAnyRequest {
  bool leads = false;  // a leader has no election timer
  std::optional<Duration> quiet;

  bool on_receive(RaftContext& context, NodeId /*from*/, RaftProtocol::Message& message) {
    const bool is_request = message.is<PreVote>() || message.is<RequestVote>();
    if (is_request) quiet = reference_rules.election_timeout(context.random(), ServerConfig{});
    return true;
  }

  void on_effects(Effects& effects) {
    for (const Effect& effect : effects) {
      if (!std::holds_alternative<SetTimer>(effect)) continue;
      leads = properties::timer_set<HeartbeatInterval>(effect) != nullptr ||
              properties::timer_set<QuorumCheck>(effect) != nullptr;
    }
    if (quiet && !leads) {
      effects.push_back(SetTimer{RaftProtocol::Timer(ElectionTimeout{}).shared(), *quiet});
    }
    quiet.reset();
  }
};

// In the order in which an answer grows: election, replication, commitment, disk, clients.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "raft.self-compare",
     .story =
         "The voter compares its log with itself instead of with the candidate's, so a server with "
         "any entry refuses every vote.",
     .exposures = {{"RF-L1", "election", 1}},
     .rules = &self_compare},
    {.id = "raft.no-voted-for",
     .story =
         "A voter does not remember that it has voted: two candidates of one term can both win.",
     .exposures = {{"RF-S1", "double-vote", 1}, {"RF-S6", "double-vote", 1}},
     .exploration = "elections",
     .rules = &no_voted_for},
    {.id = "raft.term-goes-back",
     .story = "A vote request of an earlier term is granted, and the term is set back to it.",
     .exposures = {{"RF-S6", "old-request", 1}, {"RF-S1", "old-request", 1}},
     .exploration = "elections",
     .interceptor = with_interceptor<RaftProtocol, VotesInOldTerms>},
    {.id = "raft.votes-not-counted",
     .story = "Granted votes are never added up, so nobody ever has a majority.",
     .exposures = {{"RF-L1", "election", 1}},
     .rules = &votes_not_counted},
    {.id = "raft.fixed-timeout",
     .story = "All servers wait equally long: they stand for election together, split the vote, "
              "and do so again.",
     .exposures = {{"RF-L1", "same-moment", 1}},
     .rules = &fixed_timeout},
    {.id = "raft.reply-to-leader",
     .story =
         "The voter sends its answer to its leader instead of to the candidate. A new term has no "
         "leader yet, so nobody gets it.",
     .exposures = {{"RF-L1", "election", 1}},
     .mutator = lose_votes},
    {.id = "raft.broadcast-storm",
     .story = "Every follower that accepts an append sends heartbeats of its own to everybody.",
     .exposures = {{"RF-L1", "election", 1}},
     .mutator = impersonate_leader},
    {.id = "raft.length-only",
     .story =
         "The voter compares only the lengths of the logs: many old entries beat one of a later "
         "term.",
     .exposures = {{"RF-S4", "longer-log", 1}, {"RF-S12", "better-logs", 1}},
     .exploration = "longer-log",
     .rules = &length_only},
    {.id = "raft.timer-any-rpc",
     .story = "Refusing a vote restarts the election timer, so a candidate that cannot win keeps "
              "those that can from standing for election.",
     .exposures = {{"RF-L1", "stale-candidate", 1}},
     .interceptor = with_interceptor<RaftProtocol, QuietedByAnyRequest>},
    {.id = "raft.count-duplicate-votes",
     .story = "A vote that the network delivers twice is counted twice.",
     .exposures = {{"RF-S1", "duplicate-votes", 1}},
     .rules = &count_duplicate_votes},
    {.id = "raft.step-down-missing",
     .story = "A server ignores a later term in an answer: it goes on, and leads, in its own.",
     .exposures = {{"RF-S6", "later-term", 1}, {"RF-L3", "later-term", 1}},
     .exploration = "two-leaders",
     .rules = &step_down_missing},
    {.id = "raft.accept-stale-term",
     .story = "An append of an earlier term is accepted like any other.",
     .exposures = {{"RF-S4", "late-append", 1},
                   {"RF-S5", "late-append", 1},
                   {"RF-S6", "late-append", 1}},
     .exploration = "two-leaders",
     .rules = &accept_stale_term},
    {.id = "raft.no-prev-check",
     .story = "A follower appends whatever arrives, without looking at the entry before it.",
     .exposures = {{"RF-S3", "partition", 1},
                   {"RF-S5", "partition", 1},
                   {"RF-S19", "follower-log", 1}},
     .exploration = "late-entries",
     .rules = &no_prev_check,
     .decisions = 3},
    {.id = "raft.heartbeat-appends",
     .story = "A heartbeat is stored as an entry of its own.",
     .exposures = {{"RF-S3", "partition", 1}},
     .exploration = "two-leaders",
     .rules = &heartbeat_appends,
     .decisions = 2},
    {.id = "raft.no-replication",
     .story = "An append carries only type and term, never the entries.",
     .exposures = {{"RF-L2", "replication", 1}},
     .mutator = strip_entries},
    {.id = "raft.truncate-always",
     .story = "A follower cuts its log behind every append, even an old one that conflicts with "
              "nothing.",
     .exposures = {{"RF-S4", "late-duplicate", 1}},
     .exploration = "late-entries",
     .rules = &truncate_always},
    {.id = "raft.commit-last-index",
     .story =
         "A follower takes the leader's commit index up to the end of its own log, not up to what "
         "the message verified.",
     .exposures = {{"RF-S10", "stale-tail", 1}, {"RF-S5", "stale-tail", 1}},
     .exploration = "two-leaders",
     .rules = &commit_last_index},
    {.id = "raft.match-from-now",
     .story = "The leader takes an answer as proof that the follower has the leader's log as it is "
              "now, not as it was when the message was sent.",
     .exposures = {{"RF-S4", "slow-answers", 1}},
     .exploration = "late-entries",
     .rules = &match_from_now},
    {.id = "raft.commit-old-term",
     .story = "A leader commits an entry of an earlier term because a majority has it. A server "
              "whose last entry has a later term can still be elected without it, and overwrites "
              "it (figure 8).",
     .exposures = {{"RF-S5", "figure-8", 1}, {"RF-S4", "figure-8", 1}, {"RF-S20", "old-entry", 1}},
     .exploration = "figure-8",
     .rules = &commit_old_term},
    {.id = "raft.ack-first",
     .story = "The client is told that its command is done before any other server has it.",
     .exposures = {{"RF-S8", "partition", 1}},
     .exploration = "early-answer",
     .mutator = acknowledge_first},
    {.id = "raft.no-persist",
     .story = "Nothing is written to the disk: a restart forgets term, vote and log.",
     .exposures = {{"RF-S1", "double-vote", 1},
                   {"RF-S6", "double-vote", 1},
                   {"RF-S4", "lost-entry", 1}},
     .exploration = "elections",
     .mutator = write_nothing},
    {.id = "raft.vote-not-durable",
     .story =
         "The vote is not on the disk: a restarted voter votes a second time in the same term.",
     .exposures = {{"RF-S6", "double-vote", 1}, {"RF-S1", "double-vote", 1}},
     .exploration = "elections",
     .mutator = forget_vote},
    {.id = "raft.ack-before-fsync",
     .story = "A follower confirms an entry first and syncs it to its disk afterwards.",
     .exposures = {{"RF-S7", "lost-entry", 1}, {"RF-S4", "lost-entry", 1}},
     .exploration = "lost-power",
     .mutator = properties::sync_last},
    {.id = "raft.local-read",
     .story = "A leader answers reads from its own state without asking whether it still leads.",
     .exposures = {{"RF-S8", "stale-read", 1}, {"RF-S17", "stale-read", 1}},
     .exploration = "old-leader-reads",
     .rules = &local_read},
    {.id = "raft.no-noop",
     .story = "A new leader appends nothing of its own term, and entries of earlier terms it may "
              "not count: it never learns what is committed, and reads, which wait for that, hang "
              "until somebody writes.",
     .exposures = {{"RF-L2", "quiet-leader", 1}},
     .rules = &no_noop},
    {.id = "raft.no-session",
     .story = "A retried command is executed again.",
     .exposures = {{"RF-S9", "retries", 1}},
     .exploration = "lost-answer",
     .rules = &no_session}};

}  // namespace

Implementation reference() {
  return properties::implementation_of(server_of, reference_rules);
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, server_of, reference_rules);
}

}  // namespace dsys::raft
