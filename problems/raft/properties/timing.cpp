// RF-L7 to RF-L9: when a server stands for election, and whom it owes an answer. A cluster hides
// these mistakes, since somebody asks again; each only costs time. Times are judged until a server
// crashes, pauses or has its clock changed.
#include "common/core/ordered.hpp"
#include "problems/raft/properties/knowledge.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::raft {
namespace {

// --- RF-L7 ---

struct ElectionTimersAreKept {
  static constexpr Duration longest_timeout = ServerConfig{}.election_timeout_max + 10ms;
  // A candidate that becomes a follower may begin its wait once more.
  static constexpr Duration stands_within = 800ms;
  static constexpr unsigned equal_waits_max = 10;
  struct Memory {
    Time restarted_at{};     // the last reason to restart its timer
    std::string_view quiet;  // why it must not stand now: it "heard its leader" ...
    Time quiet_since{};      // ... at this time
    Time input_at{};
    Duration idle{};  // before the input that it handles: a timer has run for so long at least
    Term voted_in = 0;
    Term asked_for = 0;  // by a pre-vote
    Term stood_in = 0;
    Time stood_at{};
    Duration last_wait{};  // between two elections
    unsigned equal_waits = 0;
  };
  const Players& players;
  const Standings& standings;
  Map<NodeId, Memory> memory_of;

  Reason observe(const Event& event) {
    if (!players.keep_time) return std::nullopt;
    if (auto reason = overdue(event.time)) return reason;
    Memory& memory = memory_of[event.node];
    follow_timer(memory, event);
    note_restart(memory, event);
    if (!players.has(event.node)) return std::nullopt;
    if (const auto* const question = properties::sent<PreVote>(event)) {
      memory.asked_for = question->term;
      return judge_start(memory, event);
    }
    const auto* const request = properties::sent<RequestVote>(event);
    if (request == nullptr || request->term <= memory.stood_in) return std::nullopt;
    if (auto reason = judge_start(memory, event)) return reason;
    memory.stood_in = request->term;
    return judge_draw(memory, event);
  }
  Reason finish(const properties::RunEnd& run_end) const { return overdue(run_end.time); }

  static void follow_timer(Memory& memory, const Event& event) {
    if (event.kind != EventKind::timer && event.kind != EventKind::deliver) return;
    const Time before = std::exchange(memory.input_at, event.time);
    memory.idle = event.kind == EventKind::timer ? event.time - before : Duration{};
  }

  void note_restart(Memory& memory, const Event& event) const {
    const auto keep_quiet = [&](std::string_view why) {
      memory.quiet = why;
      memory.quiet_since = memory.restarted_at = event.time;
    };
    if (properties::sent<AppendEntries>(event) != nullptr) memory.restarted_at = event.time;
    if (standings.is_from_leader(event)) keep_quiet("heard its leader");
    const auto* const vote = properties::sent<RequestVoteReply>(event);
    if (vote == nullptr || !vote->granted) return;
    memory.restarted_at = event.time;
    // Who has asked for a later term already may go on with that.
    const bool is_new = std::exchange(memory.voted_in, vote->term) != vote->term;
    if (is_new && memory.asked_for <= vote->term) keep_quiet("gave its vote");
  }

  Reason judge_start(Memory& memory, const Event& event) const {
    memory.restarted_at = event.time;
    if (memory.idle > longest_timeout) {
      return fmt::format("{} has drawn an election timeout of {}ms, more than the longest",
                         event.node, memory.idle / 1ms);
    }
    const Duration waited = event.time - memory.quiet_since;
    const bool is_early = !memory.quiet.empty() && waited < below_any_timeout;
    if (!is_early || standings.is_told(event.node, memory.stood_in)) return std::nullopt;
    return fmt::format("{} asks to be elected only {}ms after it {}", event.node, waited / 1ms,
                       memory.quiet);
  }

  static Reason judge_draw(Memory& memory, const Event& event) {
    const Duration wait = event.time - std::exchange(memory.stood_at, event.time);
    const bool is_equal = std::chrono::abs(wait - std::exchange(memory.last_wait, wait)) < 1ms;
    memory.equal_waits = is_equal ? memory.equal_waits + 1 : 1;
    if (memory.equal_waits < equal_waits_max) return std::nullopt;
    return fmt::format("{} has waited {}ms for its next election, {} times in a row", event.node,
                       wait / 1ms, memory.equal_waits);
  }

  Reason overdue(Time now) const {
    if (!players.keep_time) return std::nullopt;
    for (const auto& [server, memory] : memory_of) {
      if (!players.has(server) || now - memory.restarted_at <= stands_within) continue;
      return fmt::format(
          "since {}ms {} has neither heard its leader nor given a vote, and does not ask to be "
          "elected",
          memory.restarted_at / 1ms, server);
    }
    return std::nullopt;
  }
  Duration waits_for() const { return players.keep_time ? stands_within : Duration{}; }
};

// --- RF-L8 and RF-L9 ---

// Answers that are owed, each with what is said if it does not come.
template <typename Key>
struct Debts {
  static constexpr Duration patience = 500ms;
  struct Debt {
    Time since{};
    std::string complaint;
  };
  Map<Key, Debt> open;

  // An open debt with the same key is kept.
  void owe(const Key& key, Time now, std::string complaint) {
    open.try_emplace(key, Debt{now, std::move(complaint)});
  }
  Reason overdue(Time now) const {
    for (const auto& [key, debt] : open) {
      if (now - debt.since > patience) return debt.complaint;
    }
    return std::nullopt;
  }
  Duration waits_for() const { return open.empty() ? Duration{} : patience; }
};

struct RequestsAreAnswered {
  const Players& players;
  const Standings& standings;
  Debts<std::pair<NodeId, NodeId>> debts;  // by who is asked and who asks

  Reason observe(const Event& event) {
    if (!players.keep_time) debts.open.clear();
    if (!players.keep_time || !players.has(event.node)) return std::nullopt;
    const bool answers = properties::sent<RequestVoteReply>(event) != nullptr ||
                         properties::sent<AppendEntriesReply>(event) != nullptr;
    if (answers) debts.open.erase({event.node, event.peer});
    // Whoever hears a leader may ignore a candidate (thesis 4.2.3).
    const auto* const request = properties::delivered<RequestVote>(event);
    if (request != nullptr && !standings.was_led_within(beyond_any_timeout, event)) {
      owe(event, "RequestVote", request->term);
    }
    const auto* const append = properties::delivered<AppendEntries>(event);
    if (append != nullptr && !standings.is_from_leader(event)) {
      owe(event, "AppendEntries", append->term);
    }
    return debts.overdue(event.time);
  }
  Reason finish(const properties::RunEnd& run_end) const { return debts.overdue(run_end.time); }
  Duration waits_for() const { return debts.waits_for(); }

  void owe(const Event& event, std::string_view type, Term term) {
    debts.owe({event.node, event.peer}, event.time,
              fmt::format("{} does not answer the {} of term {} that came from {} at {}ms",
                          event.node, type, term, event.peer, event.time / 1ms));
  }
};

struct ClientsAreTold {
  using Asked = std::pair<NodeId, std::uint64_t>;  // client and serial
  const Players& players;
  const Standings& standings;
  Debts<Asked> debts;
  Map<NodeId, std::uint64_t> waits_with;  // the serial for which nobody has said "ok"
  Map<NodeId, NodeId> handles;            // the client whose request a server has in hand
  bool has_operator = false;              // then a successor may be named

  Reason observe(const Event& event) {
    if (const auto* const invoked = output_of<Invoked>(event)) {
      waits_with[event.node] = invoked->command.serial;
    }
    if (message_of<TransferLeadership>(event) != nullptr) has_operator = true;
    if (players.has(event.node)) note_debts(event);
    if (!players.keep_time) debts.open.clear();
    const auto* const reply = properties::sent<ClientReply>(event);
    if (reply == nullptr) return debts.overdue(event.time);
    debts.open.erase({event.peer, reply->serial});
    if (reply->status == Status::not_leader) return judge_hint(event, reply->leader);
    if (waits_with[event.peer] == reply->serial) waits_with.erase(event.peer);
    return std::nullopt;
  }
  Reason finish(const properties::RunEnd& run_end) const { return debts.overdue(run_end.time); }
  Duration waits_for() const { return debts.waits_for(); }

  void note_debts(const Event& event) {
    const bool is_input = event.kind == EventKind::timer || event.kind == EventKind::deliver;
    if (is_input) handles.erase(event.node);
    const bool leads = standings.leads(event.node);
    if (const auto* const request = properties::delivered<ClientRequest>(event)) {
      handles[event.node] = event.peer;
      const bool follows = !leads && standings.of(event.node).leader;
      if (follows) owe(event, request->command, "is a follower and got");
    }
    if (const auto* const passed_on = properties::sent<ClientRequest>(event)) {
      debts.open.erase({passed_on->command.client, passed_on->command.serial});
    }
    const auto* const applied = output_of<Applied>(event);
    const bool is_own = applied != nullptr && applied->term == standings.of(event.node).term;
    if (is_own && leads) owe(event, applied->command, "leads and applied");
  }

  void owe(const Event& event, const Command& command, std::string_view what) {
    const auto waiting = waits_with.find(command.client);
    const bool is_awaited = waiting != waits_with.end() && waiting->second == command.serial;
    if (!is_awaited || command.operation == Operation::noop) return;
    debts.owe({command.client, command.serial}, event.time,
              fmt::format("{} {} command {} of {} at {}ms, and tells it nothing", event.node, what,
                          command.serial, command.client, event.time / 1ms));
  }

  Reason judge_hint(const Event& event, const std::optional<NodeId>& named) const {
    const std::optional<NodeId>& leader = standings.of(event.node).leader;
    const bool answers_request = properties::value_at(handles, event.node) == event.peer;
    if (!named || named == leader || !answers_request || has_operator) return std::nullopt;
    if (named == event.node) {
      return fmt::format("{} does not lead, and names itself to {}", event.node, event.peer);
    }
    if (!leader || leader == event.node) return std::nullopt;  // it knows no better
    return fmt::format("{} follows {}, and tells {} that {} leads", event.node, *leader, event.peer,
                       *named);
  }
};

}  // namespace

std::vector<Property> timing_properties() {
  return {properties::eventually<ElectionTimersAreKept>(
              {"RF-L7", "The election timer",
               "A server asks to be elected an election timeout, drawn anew, after it last heard "
               "its leader, gave its vote or asked: neither much sooner nor much later.",
               "Raft paper 5.2, figure 2"}),
          properties::eventually<RequestsAreAnswered>(
              {"RF-L8", "Refusals are said",
               "A candidate, and a leader of an earlier term, get an answer, also if it is no.",
               "Raft paper 5.1, figure 2"}),
          properties::eventually<ClientsAreTold>(
              {"RF-L9", "Clients are told",
               "A follower tells a client who leads, or nobody; a leader tells every client that "
               "waits for an entry of its own term which it applies.",
               "Raft paper 8; Ongaro thesis 6.2"})};
}

}  // namespace dsys::raft
