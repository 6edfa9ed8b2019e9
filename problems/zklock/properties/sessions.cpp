// What a client may do with its session: ZK-S5 (not too much) and ZK-L7 (not too little).
#include "common/core/ordered.hpp"
#include "problems/zklock/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::zklock {
namespace {

// --- ZK-S5 ---

struct SuspectsDoNothing {
  const Ledger& ledger;
  const Hearings& hearings;
  const Clocks& clocks;
  Map<NodeId, Call> answered{};  // the highest, over the present connection
  Set<NodeId> told_unasked{};    // that it is closed: they may wait for an answer that says so

  void note_answers(const Event& event) {
    const bool connects =
        event.kind == EventKind::send && message_of<ConnectRequest>(event) != nullptr;
    if (connects || is_crash(event)) {
      answered.erase(event.node);
      told_unasked.erase(event.node);
    }
    if (event.kind != EventKind::deliver || !is_client(event.node)) return;
    const auto call = picked_from_answer(event, [](const auto& answer) { return answer.call; });
    if (call) answered[event.node] = std::max(answered[event.node], *call);
    const auto* const closed = message_of<ConnectionClosed>(event);
    if (closed == nullptr) return;
    if (closed->call == value_at(answered, event.node)) {
      told_unasked.insert(event.node);
    } else {
      told_unasked.erase(event.node);
    }
  }

  Reason observe(const Event& event) {
    note_answers(event);
    const bool acts = event.kind == EventKind::send && is_resource_request(event);
    if (!acts) return std::nullopt;
    const auto owned = ledger.latest.find({event.node, std::string(protecting_lock)});
    const bool session_has_ended = !ledger.has_session(event.node) ||
                                   (owned != ledger.latest.end() && owned->second.session != 0 &&
                                    !ledger.sessions.contains(owned->second.session));
    if (session_has_ended && !clocks.were_wrong) {
      return fmt::format("{} asks {} for something on the strength of a session that has ended",
                         event.node, event.peer);
    }
    return judge(event);
  }

  Reason judge(const Event& event) const {
    constexpr Duration slack = 50ms;
    const auto found = hearings.of.find(event.node);
    if (found == hearings.of.end()) return std::nullopt;
    const Hearing& hearing = found->second;
    const bool may_not_know = told_unasked.contains(event.node);
    if (!hearing.is_connected && !may_not_know) {
      return fmt::format("{} asks {} for something while it is disconnected", event.node,
                         event.peer);
    }
    if (!hearing.has_looked && !may_not_know) {
      return fmt::format(
          "{}, connected again, asks {} for something before it has looked for its "
          "znode",
          event.node, event.peer);
    }
    const Duration silence = event.time - hearing.heard_at;
    const bool is_short = silence <= hearing.timeout * 2 / 3 + slack;
    if (is_short || clocks.were_wrong) return std::nullopt;
    return fmt::format(
        "{} asks {} for something after it has heard nothing of {} for {}ms: it is "
        "disconnected",
        event.node, event.peer, hearing.server, silence / 1ms);
  }
};

// --- ZK-L7 ---

// When each client sent the latest request that was answered: it counts its session's time from
// there.
struct Contacts {
  struct Contact {
    Map<Call, Time> under_way;
    Time latest = Time::max();  // none
    Time answered_at{};
    Time before = Time::max();  // answered at an earlier moment: who was paused hears all at once
  };

  Map<NodeId, Contact> of;

  void observe(const Event& event) {
    if (is_crash(event)) of.erase(event.node);
    if (!is_client(event.node) || !is_server(event.peer)) return;
    const auto call_of = [](const auto& message) { return message.call; };
    Contact& contact = of[event.node];
    if (event.kind == EventKind::send) {
      if (message_of<ConnectRequest>(event) != nullptr) contact.under_way.clear();
      const auto call =
          picked_from<ConnectRequest, PingRequest, CreateRequest, DeleteRequest, SetDataRequest,
                      MultiRequest, SyncRequest, ExistsRequest, GetDataRequest, GetChildrenRequest>(
              event, call_of);
      if (call) contact.under_way.try_emplace(*call, event.time);
    } else if (event.kind == EventKind::deliver) {
      const auto call = picked_from_answer<ConnectResponse>(event, call_of);
      const auto sent = call ? contact.under_way.find(*call) : contact.under_way.end();
      if (sent == contact.under_way.end()) return;
      if (std::exchange(contact.answered_at, event.time) != event.time) {
        contact.before = contact.latest;
      }
      contact.latest = sent->second;
      contact.under_way.erase(sent);
    }
  }

  Time known_before(const Event& event) const {
    const Contact& contact = value_at(of, event.node);
    return contact.answered_at == event.time ? contact.before : contact.latest;
  }
};

struct OwnersKeepIt {
  const Ledger& ledger;
  const Hearings& hearings;
  const Contacts& contacts;
  const Clocks& clocks;

  Reason observe(const Event& event) {
    const auto* const lost = output_of<Lost>(event);
    if (lost == nullptr) return std::nullopt;
    const Ownership& ownership = ledger.latest.at({event.node, lost->lock});
    const bool session_lives = ledger.sessions.contains(ownership.session);
    const auto found = hearings.of.find(event.node);
    const bool is_known = session_lives && found != hearings.of.end();
    if (!is_known || clocks.were_wrong) return std::nullopt;
    // Whoever was paused for so long notices at its resumption, whatever has come by then.
    const Hearing& hearing = found->second;
    const bool hears_now = hearing.heard_at == event.time;
    const Time heard_at = hears_now ? hearing.heard_before : hearing.heard_at;
    const Duration silence = event.time - std::min(heard_at, contacts.known_before(event));
    if (silence >= found->second.timeout * 3 / 4) return std::nullopt;
    return fmt::format("{} takes the lock for lost after {}ms of silence: its session of {} lives",
                       event.node, silence / 1ms, to_string(found->second.timeout));
  }
};

}  // namespace

std::vector<Property> session_properties() {
  return {properties::always<SuspectsDoNothing, properties::Searched::yes>(
              {"ZK-S5", "Suspect discipline",
               "Between the loss of a connection and a look at its znode over the next one, and "
               "after the end of its session, a client asks the resource for nothing.",
               "Curator, error handling; ZooKeeper programmer's guide, sessions"}),
          properties::eventually<OwnersKeepIt>(
              {"ZK-L7", "Long hold",
               "An owner keeps the lock over a loss of connection, or a change of the ensemble's "
               "leader, that ends well within its session's timeout.",
               "ZooKeeper programmer's guide, sessions"})};
}

}  // namespace dsys::zklock
