// What the outside can know of a server: its log, by what it was sent, confirmed, sent and wrote
// itself; its term, and whom it follows. Included by the files of properties only.
#pragma once

#include "common/core/ordered.hpp"
#include "problems/raft/properties/checkers.hpp"

#include "problems/raft/rules.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

namespace dsys::raft {

inline bool is_better(const LogEnd& left, const LogEnd& right) {
  return std::pair(left.term, left.index) > std::pair(right.term, right.index);
}

// All servers of the cluster, dead or alive.
struct Electorate {
  Set<NodeId> servers;

  void observe(const Event& event) {
    if (event.kind == EventKind::start && node_letter(event.node) == 'n') {
      servers.insert(event.node);
    }
  }
  std::size_t quorum() const { return servers.size() / 2 + 1; }
};

// The servers that a program plays: n1, and whoever has a server's timer expire. Puppets and peers
// have other timers, and need not earn what they say.
struct Players {
  static constexpr std::array event_filter{EventKind::timer, EventKind::fault};
  Set<NodeId> servers{node_id('n', 1)};
  bool keep_time = true;  // none has crashed, paused or had its clock changed

  void observe(const Event& event) {
    if (event.kind == EventKind::fault) {
      const bool is_of_network =
          event.text.starts_with("the network") || event.text.starts_with("this message");
      keep_time = keep_time && is_of_network;
    } else if (event.timer->as<ElectionTimeout>() != nullptr ||
               event.timer->as<HeartbeatInterval>() != nullptr ||
               event.timer->as<QuorumCheck>() != nullptr) {
      servers.insert(event.node);
    } else {
      servers.erase(event.node);
    }
  }
  bool has(NodeId node) const { return servers.contains(node); }
};

// Waits that are surely shorter, and longer, than any election timeout, also for a server that
// counts time in heartbeats.
constexpr Duration below_any_timeout = 90ms;
constexpr Duration beyond_any_timeout = 600ms;

// Where each server stands, by what it has sent and was told in this life.
struct Standings {
  struct Standing {
    Term term = 0;                 // it is in this one at least
    std::optional<NodeId> leader;  // of that term, until it asks for pre-votes; may be itself
    std::optional<Time> led_at;    // when a leader's append last came or left, in whichever term
    Term told_in = 0;              // the last term whose leader has sent it TimeoutNow
  };
  Map<NodeId, Standing> standing_of;

  void observe(const Event& event) {
    if (is_crash(event)) standing_of.erase(event.node);
    if (const auto* const elected = output_of<BecameLeader>(event)) {
      reach(standing_of[event.node], elected->term);
      standing_of[event.node].leader = event.node;
    }
    const bool leaves = event.kind == EventKind::send;
    if (!leaves && event.kind != EventKind::deliver) return;
    Standing& standing = standing_of[event.node];
    if (const auto* const question = properties::sent<PreVote>(event)) {
      reach(standing, std::max<Term>(question->term, 1) - 1);
      standing.leader.reset();
    }
    const auto term = term_of(*event.message);
    if (!term || *term < standing.term) return;
    const bool is_told = properties::delivered<TimeoutNow>(event) != nullptr;
    if (is_told) standing.told_in = *term;
    const bool may_be_ignored = is_told || properties::delivered<RequestVote>(event) != nullptr;
    if (!may_be_ignored) reach(standing, *term);
    if (message_of<AppendEntries>(event) == nullptr) return;
    standing.leader = leaves ? event.node : event.peer;
    standing.led_at = event.time;
  }
  static void reach(Standing& standing, Term term) {
    if (term <= standing.term) return;
    standing.term = term;
    standing.leader.reset();
  }

  const Standing& of(NodeId node) const { return properties::value_at(standing_of, node); }
  bool leads(NodeId node) const { return of(node).leader == node; }
  // Whether the event brings an append of the leader of the receiver's term.
  bool is_from_leader(const Event& event) const {
    const auto* const append = properties::delivered<AppendEntries>(event);
    return append != nullptr && append->term == of(event.node).term;
  }
  bool was_led_within(Duration time, const Event& event) const {
    const std::optional<Time>& led_at = of(event.node).led_at;
    return led_at && event.time - *led_at < time;
  }
  // Whether a leader has told it to stand since it last did.
  bool is_told(NodeId node, Term stood_in) const {
    return of(node).told_in > 0 && of(node).told_in >= stood_in;
  }
};

inline Index last_index_in(const AppendEntries& append) {
  return append.prev_log_index + append.entries.size();
}

// Which append an answer is for: the latest of that peer, unless the server has let some wait, as
// one does that syncs for many at once.
struct Appends {
  static constexpr std::array event_filter{EventKind::deliver, EventKind::send, EventKind::crash,
                                           EventKind::power_loss};
  static constexpr std::size_t open_max = 16;
  struct Link {
    std::vector<AppendEntries> open;  // oldest first
    std::optional<AppendEntries> answered;
  };
  Map<NodeId, Map<NodeId, Link>> links_of;  // by receiver and sender

  void observe(const Event& event) {
    if (is_crash(event)) links_of.erase(event.node);
    if (const auto* const append = properties::delivered<AppendEntries>(event)) {
      std::vector<AppendEntries>& open = links_of[event.node][event.peer].open;
      if (open.size() == open_max) open.erase(open.begin());
      open.push_back(*append);
    }
    const auto* const reply = properties::sent<AppendEntriesReply>(event);
    if (reply == nullptr) return;
    Link& link = links_of[event.node][event.peer];
    if (link.open.empty()) return;
    const auto fits = [&](const AppendEntries& one) {
      if (!reply->success) return reply->round > 0 && one.round == reply->round;
      return one.term == reply->term && last_index_in(one) == reply->match_index;
    };
    const auto fitting = std::find_if(link.open.rbegin(), link.open.rend(), fits);
    const auto chosen = (fitting == link.open.rend() ? link.open.end() : fitting.base()) - 1;
    link.answered = std::move(*chosen);
    link.open.erase(chosen);
  }

  // Null unless the event is such an answer.
  const AppendEntries* answered_by(const Event& event) const {
    if (properties::sent<AppendEntriesReply>(event) == nullptr) return nullptr;
    const Link& link = properties::value_at(properties::value_at(links_of, event.node), event.peer);
    return link.answered ? &*link.answered : nullptr;
  }
};

// Entries that a log has, as far as they show: index and term.
struct ShownLog {
  Map<Index, Term> entries;

  // One log that agrees up to `prev_log_index` and goes on with these: what conflicts is gone.
  void take(const AppendEntries& append) {
    if (append.prev_log_index > 0) set(append.prev_log_index, append.prev_log_term);
    Index index = append.prev_log_index;
    for (const Entry& entry : append.entries) set(++index, entry.term);
  }
  void set(Index index, Term term) {
    const auto [known, is_first] = entries.try_emplace(index, term);
    if (is_first || known->second == term) return;
    cut_from(index);
    entries[index] = term;
  }
  void cut_from(Index index) { entries.erase(entries.lower_bound(index), entries.end()); }
  bool has(Index index, Term term) const {
    if (index == 0) return true;
    const auto found = entries.find(index);
    return found != entries.end() && found->second == term;
  }
  // The first index at which the append has an entry of another term.
  std::optional<Index> conflict_with(const AppendEntries& append) const {
    Index index = append.prev_log_index;
    for (const Entry& entry : append.entries) {
      ++index;
      if (entries.contains(index) && !has(index, entry.term)) return index;
    }
    return std::nullopt;
  }
  LogEnd end() const {
    if (entries.empty()) return {};
    return {.term = entries.rbegin()->second, .index = entries.rbegin()->first};
  }
};

// What a server confirmed or, as a leader, sent is in its log until a later leader replaces it;
// what it sent may be lost in a crash, for a leader may write and send at once.
struct ShownLogs {
  struct Shown {
    ShownLog confirmed;
    ShownLog led;
    Set<std::pair<Index, Term>> had;  // it has had these entries, or may have
    LogEnd best;                      // of those

    LogEnd least() const {
      return is_better(led.end(), confirmed.end()) ? led.end() : confirmed.end();
    }
    void note(Index index, Term term) {
      had.insert({index, term});
      if (is_better({term, index}, best)) best = {term, index};
    }
    void make_room_for(const AppendEntries& append) {
      for (const auto cut : {confirmed.conflict_with(append), led.conflict_with(append)}) {
        if (!cut) continue;
        confirmed.cut_from(*cut);
        led.cut_from(*cut);
      }
    }
  };
  const Appends& appends;
  Map<NodeId, Shown> shown_by;

  // A crash may come between the deletion that an append asks for and its answer.
  void observe_before(const Event& event) {
    if (!is_crash(event)) return;
    Shown& shown = shown_by[event.node];
    for (const auto& [peer, link] : properties::value_at(appends.links_of, event.node)) {
      for (const AppendEntries& append : link.open) shown.make_room_for(append);
    }
    shown.led = {};
  }

  void observe(const Event& event) {
    if (const auto* const appended = record_of<AppendEntry>(event)) {
      shown_by[event.node].note(appended->index, appended->entry.term);
    }
    const auto* const append = message_of<AppendEntries>(event);
    if (append != nullptr && event.kind != EventKind::lose) {
      Shown& shown = shown_by[event.node];
      Index index = append->prev_log_index;
      for (const Entry& entry : append->entries) shown.note(++index, entry.term);
      if (event.kind == EventKind::send) shown.led.take(*append);
    }
    const AppendEntries* const answered = appends.answered_by(event);
    if (answered == nullptr || !message_of<AppendEntriesReply>(event)->success) return;
    shown_by[event.node].make_room_for(*answered);
    shown_by[event.node].confirmed.take(*answered);
  }

  const Shown& of(NodeId node) const { return properties::value_at(shown_by, node); }
};

}  // namespace dsys::raft
