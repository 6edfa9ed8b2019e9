// RF-S13, RF-S14, RF-S17, RF-S18 and RF-S20: what a leader may count, what must be on a disk before
// a message leaves, and what a client may be told.
#include "common/core/ordered.hpp"
#include "problems/raft/properties/knowledge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::raft {
namespace {

// What a server says to be committed by this event, if it leads.
std::optional<Index> committed_by(const Event& event) {
  if (const auto* const applied = output_of<Applied>(event)) return applied->index;
  const auto* const append = message_of<AppendEntries>(event);
  const bool is_sent = append != nullptr && event.kind == EventKind::send;
  return is_sent ? std::optional(append->leader_commit) : std::nullopt;
}

// What one server was told while it leads a term, and what it may call committed. Each judge keeps
// its own, since it adds what it has found to be rightly committed.
struct Counting {
  Index known_committed = 0;  // told by leaders that had verified its log, or counted before
  bool leads = false;
  Term term = 0;     // in which it leads
  Term sent_in = 0;  // its first append may leave before it says that it leads
  Map<Index, Term> sent;
  Map<NodeId, Index> confirmed_by;

  void observe(const Event& event) {
    if (is_crash(event)) *this = {};
    if (const auto* const elected = output_of<BecameLeader>(event)) {
      leads = true;
      term = elected->term;
      confirmed_by.clear();
    }
    if (const auto* const append = message_of<AppendEntries>(event)) {
      if (event.kind == EventKind::deliver) hear(*append);
      if (event.kind == EventKind::send) show(*append);
    }
    const auto* const reply = message_of<AppendEntriesReply>(event);
    const bool counts = reply != nullptr && event.kind == EventKind::deliver && reply->success &&
                        leads && reply->term == term;
    if (!counts) return;
    Index& confirmed = confirmed_by[event.peer];
    confirmed = std::max(confirmed, reply->match_index);
  }
  void hear(const AppendEntries& append) {
    const Index verified = append.prev_log_index + append.entries.size();
    known_committed = std::max(known_committed, std::min(append.leader_commit, verified));
    if (append.term > term) leads = false;
  }
  void show(const AppendEntries& append) {
    if (std::exchange(sent_in, append.term) != append.term) sent.clear();
    if (append.prev_log_index > 0) sent[append.prev_log_index] = append.prev_log_term;
    Index index = append.prev_log_index;
    for (const Entry& entry : append.entries) sent[++index] = entry.term;
  }

  // What it takes for committed by this event, if it leads and that is new.
  std::optional<Index> newly_committed(const Event& event) const {
    const auto committed = leads ? committed_by(event) : std::nullopt;
    return committed > known_committed ? committed : std::nullopt;
  }

  // Up to here so many others have confirmed its log in this term.
  Index confirmed_to(std::size_t others) const {
    if (others == 0) return std::numeric_limits<Index>::max();
    std::vector<Index> matches;
    for (const auto& [peer, index] : confirmed_by) matches.push_back(index);
    if (matches.size() < others) return 0;
    std::sort(matches.begin(), matches.end(), std::greater<>{});
    return matches[others - 1];
  }
  // The same, if the entry there is of its own term.
  Index counted(std::size_t others) const {
    const Index index = confirmed_to(others);
    const auto shown = sent.find(index);
    const bool is_own = others == 0 || (shown != sent.end() && shown->second == term);
    return is_own ? index : 0;
  }
  // What was confirmed, whatever the term of the entry there.
  Index may_count(std::size_t quorum) const {
    return std::max(known_committed, confirmed_to(quorum - 1));
  }
  Index may_commit(std::size_t quorum) const {
    return std::max(known_committed, counted(quorum - 1));
  }
};

// --- RF-S13 ---

struct LeadersCountCopies {
  const Electorate& electorate;
  Map<NodeId, Counting> counting_of;

  Reason observe(const Event& event) {
    Counting& counting = counting_of[event.node];
    counting.observe(event);
    const auto committed = counting.newly_committed(event);
    if (!committed) return std::nullopt;
    const Index allowed = counting.may_count(electorate.quorum());
    if (*committed > allowed) return complaint(event.node, counting.term, *committed, allowed);
    counting.known_committed = *committed;
    return std::nullopt;
  }
  static Reason complaint(NodeId leader, Term term, Index committed, Index allowed) {
    return fmt::format(
        "{}, leader of term {}, takes index {} for committed: a majority has confirmed its log "
        "only up to index {}",
        leader, term, committed, allowed);
  }
};

// --- RF-S20 ---

struct LeadersCommitTheirOwn {
  const Electorate& electorate;
  Map<NodeId, Counting> counting_of;

  Reason observe(const Event& event) {
    Counting& counting = counting_of[event.node];
    counting.observe(event);
    const auto committed = counting.newly_committed(event);
    if (!committed) return std::nullopt;
    const std::size_t quorum = electorate.quorum();
    const bool is_confirmed = *committed <= counting.may_count(quorum);
    const bool is_fine = *committed <= counting.may_commit(quorum);
    if (is_confirmed && !is_fine) return complaint(event.node, counting.term, *committed);
    counting.known_committed = *committed;
    return std::nullopt;
  }
  static Reason complaint(NodeId leader, Term term, Index committed) {
    return fmt::format(
        "{}, leader of term {}, takes index {} for committed, though a majority has confirmed no "
        "entry of that term yet",
        leader, term, committed);
  }
};

// --- RF-S14 ---

// Only the content of records that a sync has covered counts. It is enough that a record was
// written once: how a log is kept in records is the server's business.
struct DiskComesFirst {
  struct Disk {
    std::vector<RaftProtocol::Record> pending;
    Set<std::pair<Term, NodeId>> votes;
    Term term = 0;
    Set<std::pair<Index, Term>> entries;

    void sync() {
      for (const auto& record : pending) {
        if (const auto* const state = record.as<HardState>()) {
          term = std::max(term, state->term);
          if (state->voted_for) votes.insert({state->term, *state->voted_for});
        } else if (const auto* const appended = record.as<AppendEntry>()) {
          term = std::max(term, appended->entry.term);
          entries.insert({appended->index, appended->entry.term});
        }
      }
      pending.clear();
    }
    bool cuts_its_log() const {
      return std::any_of(pending.begin(), pending.end(), [](const RaftProtocol::Record& record) {
        return record.is<TruncateFrom>();
      });
    }
    bool has_entry_from(Index index, Term of_term) const {
      return std::any_of(entries.lower_bound({index, 0}), entries.end(),
                         [&](const auto& one) { return one.second == of_term; });
    }
  };
  struct Memory {
    Disk disk;
    Counting counting;
  };
  const Electorate& electorate;
  const Appends& appends;
  Map<NodeId, Memory> memory_of;

  Reason observe(const Event& event) {
    Memory& memory = memory_of[event.node];
    memory.counting.observe(event);
    if (event.record != nullptr) memory.disk.pending.emplace_back(SharedValue(event.record));
    if (event.kind == EventKind::sync) memory.disk.sync();
    if (event.kind == EventKind::power_loss) memory.disk.pending.clear();
    if (auto reason = judge_own_copy(memory, event)) return reason;
    return event.kind == EventKind::send ? judge_message(memory, event) : std::nullopt;
  }

  Reason judge_own_copy(Memory& memory, const Event& event) const {
    Counting& counting = memory.counting;
    const auto committed = counting.newly_committed(event);
    if (!committed) return std::nullopt;
    if (*committed > counting.may_commit(electorate.quorum())) return std::nullopt;  // RF-S13, S20
    const bool others_suffice = *committed <= counting.counted(electorate.quorum());
    if (others_suffice || memory.disk.has_entry_from(*committed, counting.term)) {
      counting.known_committed = *committed;
      return std::nullopt;
    }
    return fmt::format("{} counts its own copy of index {} before its disk has it", event.node,
                       *committed);
  }

  Reason judge_message(const Memory& memory, const Event& event) const {
    if (const auto* const vote = message_of<RequestVote>(event)) {
      if (memory.disk.votes.contains({vote->term, event.node})) return std::nullopt;
      return fmt::format("{} stands in term {} before its disk has its vote for itself", event.node,
                         vote->term);
    }
    if (const auto* const reply = message_of<RequestVoteReply>(event)) {
      const bool has_vote = memory.disk.votes.contains({reply->term, event.peer});
      if (!reply->granted || has_vote) return judge_term(memory, event.node, reply->term);
      return fmt::format("{} votes for {} in term {} before its disk has that", event.node,
                         event.peer, reply->term);
    }
    const auto* const reply = message_of<AppendEntriesReply>(event);
    if (reply == nullptr) return std::nullopt;
    if (auto reason = judge_term(memory, event.node, reply->term)) return reason;
    const AppendEntries* const request = appends.answered_by(event);
    const bool confirms = reply->success && request != nullptr;
    return confirms ? judge_entries(memory, event.node, *request) : std::nullopt;
  }

  static Reason judge_term(const Memory& memory, NodeId node, Term term) {
    if (memory.disk.term >= term) return std::nullopt;
    return fmt::format("{} answers in term {} before its disk has that term", node, term);
  }

  static Reason judge_entries(const Memory& memory, NodeId node, const AppendEntries& append) {
    const auto judge_entry = [&](Index at, Term term) -> Reason {
      if (at == 0 || memory.disk.entries.contains({at, term})) return std::nullopt;
      return fmt::format("{} confirms index {} of term {} before its disk has it", node, at, term);
    };
    Index index = append.prev_log_index;
    if (auto reason = judge_entry(index, append.prev_log_term)) return reason;
    for (const Entry& entry : append.entries) {
      if (auto reason = judge_entry(++index, entry.term)) return reason;
    }
    if (!memory.disk.cuts_its_log()) return std::nullopt;
    return fmt::format("{} confirms index {} before its disk knows what was deleted", node, index);
  }
};

// --- RF-S17 and RF-S18 ---

// What a server applied for each client: the last serial and what came of it.
struct AppliedFor {
  Map<std::pair<NodeId, NodeId>, Applied> last;  // server and client

  void observe(const Event& event) {
    const auto* const applied = output_of<Applied>(event);
    if (applied == nullptr || applied->command.operation == Operation::noop) return;
    Applied& known = last[{event.node, applied->command.client}];
    if (applied->command.serial >= known.command.serial) known = *applied;
  }
  const Applied* of(NodeId server, NodeId client) const {
    const auto found = last.find({server, client});
    return found == last.end() ? nullptr : &found->second;
  }
};

std::string result_text(const Result& value) {
  return value ? std::to_string(*value) : "nothing";
}

struct ReadsAreConfirmed {
  struct Heard {
    std::int64_t sent_at = 0;  // the moment at which the answer left
    Term term = 0;
  };
  struct Read {
    std::int64_t asked_at = 0;
    Command command;
    Set<Result> values;  // that its key has had since, as far as a leader knew all before
  };
  struct Memory {
    StateMachine machine;
    Map<NodeId, Heard> latest;  // answers of followers
    Map<NodeId, Read> reads;    // of clients
    std::optional<Term> led;    // the latest term in which it leads
    Term applied_term = 0;      // of the latest entry that it applied
  };
  const Electorate& electorate;
  const AppliedFor& applied_for;
  Map<NodeId, Memory> memory_of;
  Map<const AnyValue*, std::int64_t> left_at;  // a message arrives at the address it left with
  std::int64_t moments = 0;

  Reason observe(const Event& event) {
    ++moments;
    Memory& memory = memory_of[event.node];
    if (is_crash(event)) memory = {};
    if (const auto* const applied = output_of<Applied>(event)) apply(memory, *applied);
    if (const auto* const elected = output_of<BecameLeader>(event)) memory.led = elected->term;
    if (event.kind == EventKind::deliver) learn(memory, event);
    if (event.kind != EventKind::send) return std::nullopt;
    if (message_of<AppendEntriesReply>(event) != nullptr) left_at[event.message] = moments;
    const auto* const answer = message_of<ClientReply>(event);
    const bool is_ok = answer != nullptr && answer->status == Status::ok;
    return is_ok ? judge(memory, event, *answer) : std::nullopt;
  }

  static void apply(Memory& memory, const Applied& applied) {
    memory.applied_term = applied.term;
    note_values(memory);
    const Command& command = applied.command;
    const bool is_new = command.serial > memory.machine.session_of(command.client).serial;
    if (is_new) memory.machine.apply(command);
    note_values(memory);
  }
  static void note_values(Memory& memory) {
    if (!memory.led || memory.applied_term < *memory.led) return;
    for (auto& [client, read] : memory.reads) {
      read.values.insert(memory.machine.value_of(read.command.key));
    }
  }

  void learn(Memory& memory, const Event& event) {
    if (const auto* const reply = message_of<AppendEntriesReply>(event)) {
      const auto left = left_at.find(event.message);
      if (left == left_at.end()) return;
      Heard& heard = memory.latest[event.peer];
      if (left->second > heard.sent_at) heard = {left->second, reply->term};
    }
    const auto* const request = message_of<ClientRequest>(event);
    if (request == nullptr || request->command.operation != Operation::get) return;
    Read& read = memory.reads[event.peer];
    const bool is_known = read.asked_at > 0 && read.command.serial >= request->command.serial;
    if (!is_known) read = {moments, request->command, {}};
    note_values(memory);
  }

  Reason judge(const Memory& memory, const Event& event, const ClientReply& answer) const {
    const auto found = memory.reads.find(event.peer);
    const bool is_read =
        found != memory.reads.end() && found->second.command.serial == answer.serial;
    const Applied* const applied = applied_for.of(event.node, event.peer);
    const bool went_through_log = applied != nullptr && applied->command.serial >= answer.serial;
    if (!is_read || went_through_log) return std::nullopt;
    if (!memory.led) return fmt::format("{} answers a read and never led", event.node);
    std::size_t confirmations = 1;
    for (const auto& [peer, heard] : memory.latest) {
      const bool is_fresh = heard.sent_at > found->second.asked_at && heard.term == *memory.led;
      confirmations += is_fresh ? 1 : 0;
    }
    if (confirmations < electorate.quorum()) {
      return fmt::format(
          "{} answers a read of {}, and only {} of {} servers took it for the leader since that "
          "came",
          event.node, event.peer, confirmations, electorate.servers.size());
    }
    const bool knows_all = memory.applied_term >= *memory.led;
    if (knows_all) return judge_value(found->second, event, answer.value);
    return fmt::format(
        "{} answers a read of {} before it has committed an entry of its own term {}", event.node,
        event.peer, *memory.led);
  }

  static Reason judge_value(const Read& read, const Event& event, const Result& value) {
    if (read.values.contains(value)) return std::nullopt;
    return fmt::format(
        "{} tells {} that {} is {}, which is not what the entries give that were committed when "
        "the read came, or since",
        event.node, event.peer, read.command.key, result_text(value));
  }
};

struct AnswersWereApplied {
  const AppliedFor& applied_for;
  Map<std::pair<NodeId, NodeId>, Set<std::uint64_t>> reads;  // server and client

  Reason observe(const Event& event) {
    const auto* const request = message_of<ClientRequest>(event);
    const bool is_read = event.kind == EventKind::deliver && request != nullptr &&
                         request->command.operation == Operation::get;
    if (is_read) reads[{event.node, event.peer}].insert(request->command.serial);
    const auto* const answer = message_of<ClientReply>(event);
    const bool is_ok =
        answer != nullptr && event.kind == EventKind::send && answer->status == Status::ok;
    return is_ok ? judge(event, *answer) : std::nullopt;
  }

  Reason judge(const Event& event, const ClientReply& answer) const {
    const Applied* const applied = applied_for.of(event.node, event.peer);
    const bool is_applied = applied != nullptr && applied->command.serial >= answer.serial;
    if (is_applied) {
      const bool is_other =
          applied->command.serial == answer.serial && applied->result != answer.value;
      if (!is_other) return std::nullopt;
      return fmt::format("{} tells {} that command {} gave {}, but it gave {}", event.node,
                         event.peer, answer.serial, result_text(answer.value),
                         result_text(applied->result));
    }
    const auto asked = reads.find({event.node, event.peer});
    const bool is_read = asked != reads.end() && asked->second.contains(answer.serial);
    if (is_read) return std::nullopt;  // RF-S17 and RF-S8 judge that
    return fmt::format("{} tells {} that command {} is done, and has not applied it", event.node,
                       event.peer, answer.serial);
  }
};

}  // namespace

std::vector<Property> promise_properties() {
  return {
      properties::always<LeadersCountCopies>(
          {"RF-S13", "Counted copies",
           "A leader takes for committed only what a majority has confirmed to it in its term, "
           "or what was committed before.",
           "Raft paper 5.3"}),
      properties::always<LeadersCommitTheirOwn>(
          {"RF-S20", "Own-term rule",
           "By counting copies a leader commits only entries of its own term, and what stands "
           "before them.",
           "Raft paper 5.4.2, figure 8"}),
      properties::always<DiskComesFirst>(
          {"RF-S14", "The disk comes first",
           "Term, vote and entries are on the disk before a message leaves that rests on them, "
           "and a leader counts its own copy only then.",
           "Raft paper figure 2; Ongaro thesis 3.8, 10.2.1"}),
      properties::always<ReadsAreConfirmed>(
          {"RF-S17", "Confirmed reads",
           "A read that does not go through the log is answered by a leader that a majority has "
           "obeyed since it came, and that has committed an entry of its own term.",
           "Ongaro thesis 6.4"}),
      properties::always<AnswersWereApplied>(
          {"RF-S18", "Answers are applied",
           "A client is told that a command is done only by a server that has applied it, with "
           "the result that it gave.",
           "Raft paper 5.3, 8"})};
}

}  // namespace dsys::raft
