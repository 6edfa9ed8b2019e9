#include "problems/zklock/engine/allowances.hpp"

#include "problems/zklock/engine/wire.hpp"
#include "problems/zklock/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

namespace dsys::zklock {
namespace {

constexpr std::string_view own_znode_only = "ZK-S4";
constexpr std::string_view suspect_discipline = "ZK-S5";
constexpr std::string_view no_lost_wake_up = "ZK-L5";
constexpr std::string_view timed_acquisition = "ZK-L6";
constexpr std::string_view leader_changes = "ZK-W8";

// Time that the clients have for themselves. It stands still while one waits for a server, and of a
// long silence little counts: the whole machine may have stood still.
struct ClientsTime {
  static constexpr Duration silence_max = 400ms;

  Duration passed{};
  Time last_event_at{};
  std::map<NodeId, Call> awaited;

  void observe(const Event& event) {
    const Duration silence = event.time - std::exchange(last_event_at, event.time);
    if (awaited.empty()) passed += std::min(silence, silence_max);
    if (is_crash(event)) awaited.erase(event.node);
    if (event.message == nullptr || !is_client(event.node) || !is_server(event.peer)) return;
    const Call call = call_of(*event.message);
    if (event.kind == EventKind::send) awaited[event.node] = call;
    const bool is_answer =
        event.kind == EventKind::deliver && message_of<ConnectionClosed>(event) == nullptr;
    const auto found = awaited.find(event.node);
    if (is_answer && found != awaited.end() && found->second == call) awaited.erase(found);
  }
};

// For a property with a limit of time in it. What is only overdue, and so would be said at the end
// of the run as well, counts when it has stayed so for a while of the clients' own time.
struct Patient {
  static constexpr Duration grace = 3 * ClientsTime::silence_max;

  ClientsTime time;
  Reason overdue;
  Duration overdue_since{};

  Reason operator()(const Event& event, properties::Checker& strict) {
    time.observe(event);
    Reason reason = strict.observe(event);
    if (reason && reason != strict.finish({event.time})) return reason;
    if (std::exchange(overdue, reason) != reason) overdue_since = time.passed;
    return time.passed - overdue_since >= grace ? reason : std::nullopt;
  }
};

// A real follower answers pings while its leader stands still, and the leader then ends sessions
// whose clients had no cause for doubt. So an expiry counts from the client's next connection on;
// until then the client is judged by what it hears, and by how long it has heard nothing.
struct ExpiryIsLearned {
  std::map<SessionId, NodeId> clients;
  std::map<NodeId, std::vector<LockProtocol::Output>> withheld;

  Reason operator()(const Event& event, properties::Checker& strict) {
    if (const auto* const opened = output_of<SessionOpened>(event)) {
      clients[opened->session] = opened->client;
    }
    const auto* const ended = output_of<SessionEnded>(event);
    if (ended != nullptr && ended->cause == Cause::expired) {
      withheld[clients[ended->session]].emplace_back(*ended);
      return std::nullopt;
    }
    const auto* const welcome = message_of<ConnectResponse>(event);
    if (event.kind == EventKind::deliver && welcome != nullptr) {
      std::erase_if(withheld[event.node], [&](const LockProtocol::Output& expiry) {
        if (expiry.as<SessionEnded>()->session == welcome->session) return false;  // sent before
        strict.observe(
            {.kind = EventKind::emit, .node = event.peer, .output = expiry.shared().get()});
        return true;
      });
    }
    return strict.observe(event);
  }
};

// Here every seat tells of changes, and not the leader alone. But each election begins an epoch,
// which a real zxid has in its upper half.
struct EpochChanges {
  std::optional<Epoch> first;

  Reason operator()(const Event& event, properties::Checker& /*strict*/) {
    constexpr Zxid zxids_in_epoch = Zxid{1} << 32U;
    const auto* const created = output_of<ZnodeCreated>(event);
    const auto* const removed = output_of<ZnodeRemoved>(event);
    if (created == nullptr && removed == nullptr) return std::nullopt;
    const Epoch epoch = (created != nullptr ? created->czxid : removed->zxid) / zxids_in_epoch;
    if (!first) first = epoch;
    if (epoch <= *first) return std::nullopt;
    return fmt::format("from that of epoch {} to that of epoch {}", *first, epoch);
  }
};

}  // namespace

std::vector<properties::Property> properties_with_allowances() {
  std::vector<properties::Property> all = problem().properties;
  for (const std::string_view id : {own_znode_only, no_lost_wake_up, timed_acquisition}) {
    properties::allow(all, id, Patient{});
  }
  properties::allow(all, suspect_discipline, ExpiryIsLearned{});
  properties::allow(all, leader_changes, EpochChanges{});
  return all;
}

}  // namespace dsys::zklock
