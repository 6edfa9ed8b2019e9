// CP-L1 to CP-L4: whether there is an answer, and the sometimes-properties CP-W1 to CP-W4
// (witnesses that a run was worth judging).
#include "common/core/ordered.hpp"
#include "problems/cap/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cap {
namespace {

constexpr Duration at_once = 500ms;    // an available store: it asks nobody
constexpr Duration in_time = 1'400ms;  // a consistent one: its second, and room for a coarse timer
constexpr Duration in_slow_time = 2'500ms;  // by a clock at half speed
constexpr Duration long_way = 100ms;  // a message that takes longer may cost a request its time

// What each replica has heard from the others, and done itself: of each origin so many updates.
struct Knowledge {
  Map<NodeId, Map<NodeId, std::uint64_t>> counts;

  void observe(const Event& event) {
    if (is_crash(event)) counts.erase(event.node);  // some may be on its disk
    if (const auto* const accepted = record_of<Accepted>(event)) {
      const Update& one = accepted->update;
      if (one.origin == event.node) counts[event.node][one.origin] = one.number;
    }
    const auto* const told = properties::delivered<Updates>(event);
    if (told == nullptr) return;
    for (const Update& one : told->updates) {
      std::uint64_t& count = counts[event.node][one.origin];
      if (one.number == count + 1) ++count;
    }
  }
  bool covers(NodeId replica, const VectorClock& after) const {
    return std::all_of(after.begin(), after.end(), [&](const Known& one) {
      return value_at(value_at(counts, replica), one.origin) >= one.updates;
    });
  }
};

// Requests that have reached a replica and have no answer yet. What was there before the last fault
// is left out: it may have been held up.
struct Open {
  struct One {
    NodeId client{};
    Request request;
    Time since{};           // that it could have been done
    bool is_ready = false;  // its replica knows all that its client has seen
  };
  const Stability& stability;
  const Knowledge& knowledge;
  Map<NodeId, std::vector<One>> at;           // by replica
  Map<std::pair<NodeId, NodeId>, Call> last;  // of each replica and client
  std::optional<One> closed;                  // by the latest event
  Time oldest = Time::max();                  // none that is ready has waited longer

  void observe(const Event& event) {
    closed = close(event);
    if (is_crash(event)) at.erase(event.node);
    if (closed || is_crash(event)) find_oldest();
    const auto* const request = properties::delivered<Request>(event);
    if (request != nullptr) {
      Call& latest = last[{event.node, event.peer}];
      const bool is_new = latest < request->call;  // else it came twice
      latest = std::max(latest, request->call);
      if (is_new) begin(at[event.node], {event.peer, *request});
    }
    if (request == nullptr && message_of<Updates>(event) == nullptr) return;
    for (One& one : at[event.node]) {
      if (one.is_ready || !knowledge.covers(event.node, one.request.after)) continue;
      one.is_ready = true;
      one.since = event.time;
      oldest = std::min(oldest, one.since);
    }
  }

  // What still waits of the same client is owed no more: that client has given it up.
  static void begin(std::vector<One>& all, const One& next) {
    std::erase_if(all, [&](const One& one) { return one.client == next.client && !one.is_ready; });
    all.push_back(next);
  }
  bool is_any_ready() const { return oldest != Time::max(); }
  void find_oldest() {
    oldest = Time::max();
    for (const auto& [replica, all] : at) {
      for (const One& one : all) oldest = one.is_ready ? std::min(oldest, one.since) : oldest;
    }
  }
  // The request that this event answers; it is open no more.
  std::optional<One> close(const Event& event) {
    const auto* const reply = properties::sent<Reply>(event);
    if (reply == nullptr) return std::nullopt;
    std::vector<One>& all = at[event.node];
    const auto found = std::find_if(all.begin(), all.end(), [&](const One& one) {
      return one.client == event.peer && one.request.call == reply->call;
    });
    if (found == all.end()) return std::nullopt;
    const One one = *found;
    all.erase(found);
    return one;
  }
  // One that waits for longer than that, though nothing has happened to its replica.
  Reason find_overdue(Time now, Duration most) const {
    if (now - oldest <= most) return std::nullopt;
    for (const auto& [replica, all] : at) {
      for (const One& one : all) {
        const bool is_hindered = one.since <= stability.since() && stability.since() > Time{};
        if (!one.is_ready || is_hindered || now - one.since <= most) continue;
        return fmt::format("{} has not answered request {} of {}, and could since {}", replica,
                           one.request.call, one.client, to_string(one.since));
      }
    }
    return std::nullopt;
  }
};

// --- CP-L1 ---

struct EveryReplicaAnswers {
  const Promise& promise;
  const Open& open;

  Reason observe_before(const Event& event) const { return finish({event.time}); }

  Reason observe(const Event& event) const {
    const auto& closed = open.closed;
    if (!closed || !promise.is(Mode::available)) return std::nullopt;
    if (message_of<Reply>(event)->outcome == Outcome::done) return std::nullopt;
    return fmt::format("{} answers request {} of {} with \"{}\": an error is no answer", event.node,
                       closed->request.call, closed->client,
                       enumerator_name(message_of<Reply>(event)->outcome));
  }
  Reason finish(const properties::RunEnd& run_end) const {
    return promise.is(Mode::available) ? open.find_overdue(run_end.time, at_once) : std::nullopt;
  }
  Duration waits_for() const {
    return promise.is(Mode::available) && open.is_any_ready() ? at_once : Duration{};
  }
};

// --- CP-L4 ---

struct NobodyWaitsForEver {
  const Promise& promise;
  const Open& open;
  Duration most = in_time;

  Reason observe_before(const Event& event) const { return finish({event.time}); }
  void observe(const Event& event) {
    const bool tells_of_clock =
        event.kind == EventKind::fault && event.text.find("clock") != std::string_view::npos;
    if (tells_of_clock) most = in_slow_time;
  }
  Reason finish(const properties::RunEnd& run_end) const {
    return promise.is(Mode::consistent) ? open.find_overdue(run_end.time, most) : std::nullopt;
  }
  Duration waits_for() const {
    return promise.is(Mode::consistent) && open.is_any_ready() ? most : Duration{};
  }
};

// --- CP-L2 and CP-L3 ---

// What has gone wrong between two replicas, in either direction.
struct Links {
  static constexpr std::array event_filter{EventKind::send, EventKind::deliver, EventKind::lose};
  struct Flight {
    const AnyValue* message = nullptr;  // only to know it again
    Time sent{};
  };
  struct Link {
    std::vector<Flight> flights;   // oldest first
    std::optional<Time> failed{};  // when a message was lost last, or came after a long way
  };
  Map<std::pair<NodeId, NodeId>, Link> all;

  void observe(const Event& event) {
    if (!is_under_test(event.node) || !is_under_test(event.peer)) return;
    Link& link = all[std::minmax(event.node, event.peer)];
    if (event.kind == EventKind::send) return link.flights.push_back({event.message, event.time});
    if (event.kind == EventKind::lose) link.failed = event.time;
    const auto flight =
        std::find_if(link.flights.begin(), link.flights.end(),
                     [&](const Flight& one) { return one.message == event.message; });
    if (flight == link.flights.end()) return;  // it came twice
    if (event.time - flight->sent > long_way) link.failed = event.time;
    link.flights.erase(flight);
  }
  bool has_failed(NodeId one, NodeId other, Time from, Time now) const {
    const Link& link = value_at(all, std::minmax(one, other));
    const bool is_stuck = !link.flights.empty() && now - link.flights.front().sent > long_way;
    return is_stuck || (link.failed && *link.failed >= from);
  }
};

// Who was refused something, though a majority could be reached.
struct Refusals {
  static constexpr std::array event_filter{EventKind::send};
  const Promise& promise;
  const Open& open;
  const Links& links;
  Set<NodeId> has_refused;  // replicas, for a reason

  // Who is refused without one, and whether its replica had to refuse before.
  struct Refusal {
    Open::One request;
    bool is_after_a_cut = false;
  };
  std::optional<Refusal> in_vain;  // by the latest message

  void observe(const Event& event) {
    in_vain.reset();
    const auto& closed = open.closed;
    const bool is_refused = closed && promise.is(Mode::consistent) &&
                            message_of<Reply>(event)->outcome != Outcome::done;
    if (!is_refused) return;
    if (!reaches_majority(event.node, closed->since, event.time)) {
      has_refused.insert(event.node);
      return;
    }
    in_vain = Refusal{*closed, has_refused.contains(event.node)};
  }
  bool reaches_majority(NodeId replica, Time since, Time now) const {
    const Stability& stability = open.stability;
    if (since <= stability.since() || !promise.is_majority(stability.connected())) return false;
    std::size_t reached = promise.copies;
    // The largest group need not be this replica's. Until the network is whole, a peer that was
    // out of reach counts as such, whether or not the replica has tried it again.
    const Time from = stability.all_connected() ? since : Time{};
    for (const NodeId peer : node_ids('n', promise.copies)) {
      if (peer != replica && links.has_failed(replica, peer, from, now)) --reached;
    }
    return promise.is_majority(reached);
  }
};

// By replicas that had to refuse before, or by the others.
template <bool after_a_cut>
struct NobodyIsRefusedInVain {
  static constexpr std::array event_filter{EventKind::send};
  const Refusals& refusals;

  Reason observe(const Event& event) {
    const auto& one = refusals.in_vain;
    if (!one || one->is_after_a_cut != after_a_cut) return std::nullopt;
    return fmt::format("{} does not do request {} of {}, and reaches a majority", event.node,
                       one->request.request.call, one->request.client);
  }
};

// --- Sometimes ---

Reason answer_text(NodeId client, const Answered& one, Outcome outcome) {
  if (one.outcome != outcome) return std::nullopt;
  return fmt::format("request {} of {}", one.call, client);
}

struct ReplicasExchange {
  static constexpr std::array event_filter{EventKind::deliver};
  static Reason observe(const Event& event) {
    const auto* const updates = properties::delivered<Updates>(event);
    if (updates == nullptr || updates->updates.empty()) return std::nullopt;
    return fmt::format("{} hears from {}", event.node, event.peer);
  }
};

}  // namespace

std::vector<Property> availability_properties() {
  return {
      properties::eventually<EveryReplicaAnswers>(
          {"CP-L1", "Availability",
           "Every request that reaches a working replica of an available store is done at once, "
           "whomever that replica hears.",
           "Gilbert and Lynch 2002"}),
      properties::eventually<NobodyIsRefusedInVain<false>>(
          {"CP-L2", "Majorities serve",
           "Who asks a replica of a consistent store that reaches a majority is not refused.",
           "Attiya, Bar-Noy and Dolev 1995"}),
      properties::eventually<NobodyIsRefusedInVain<true>>(
          {"CP-L3", "Minorities come back",
           "A replica that had to refuse serves again once it reaches a majority, without "
           "anybody's "
           "help.",
           "the exercise"}),
      properties::eventually<NobodyWaitsForEver>(
          {"CP-L4", "Nobody waits for ever",
           "Every request that reaches a working replica of a consistent store has an answer in "
           "time, if only \"unavailable\" or \"unknown\".",
           "the exercise"}),
      properties::seen<Answered>("CP-W1", "requests are done", "A client is told: done.",
                                 [](NodeId client, const Answered& one) {
                                   return answer_text(client, one, Outcome::done);
                                 }),
      properties::seen<Answered>("CP-W2", "requests are refused", "A client is told: unavailable.",
                                 [](NodeId client, const Answered& one) {
                                   return answer_text(client, one, Outcome::unavailable);
                                 }),
      properties::seen<Answered>("CP-W3", "an outcome is unknown",
                                 "A client does not know whether it was done.",
                                 [](NodeId client, const Answered& one) {
                                   return answer_text(client, one, Outcome::unknown);
                                 }),
      properties::sometimes<ReplicasExchange>("CP-W4", "replicas exchange updates",
                                              "One hears from another what was done there.")};
}

std::vector<Property> properties() {
  return properties::in_order({consistency_properties(), copy_properties(),
                               availability_properties(), merging_properties()});
}

}  // namespace dsys::cap
