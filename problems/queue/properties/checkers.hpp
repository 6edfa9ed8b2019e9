// What several properties of the queue share. Included by their files only.
#pragma once

#include "common/core/ordered.hpp"
#include "common/properties/checker_support.hpp"
#include "problems/queue/harness/parts.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <limits>
#include <string>
#include <utility>
#include <vector>

namespace dsys::queue {

using properties::delivered;
using properties::Reason;
using properties::sent;
using properties::value_at;

std::vector<Property> log_properties();
std::vector<Property> work_properties();
std::vector<Property> ownership_properties();
std::vector<Property> follower_properties();
std::vector<Property> asking_properties();
std::vector<Property> answer_properties();
std::vector<Property> broker_properties();
std::vector<Property> beside_properties();

// From when on nothing has hindered anybody, things get done within this time. A node's clock may
// run half as fast.
constexpr Duration done_within = 1s;

using Place = std::pair<Partition, Offset>;

inline bool is_among(NodeId node, const std::vector<NodeId>& nodes) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

// What each node was given.
struct Roles {
  Map<NodeId, QueueConfig> all;

  void observe(const Event& event) {
    if (const auto* const given = output_of<Given>(event)) all[given->node] = given->config;
  }
  // Null if it is something else.
  const QueueConfig* with(NodeId node, Role role) const {
    const auto found = all.find(node);
    return found != all.end() && found->second.role == role ? &found->second : nullptr;
  }
  // Of one that has this role; null if there is none.
  const QueueConfig* any(Role role) const {
    const auto found = std::find_if(all.begin(), all.end(),
                                    [role](const auto& one) { return one.second.role == role; });
    return found == all.end() ? nullptr : &found->second;
  }
  bool has(Role role) const { return any(role) != nullptr; }
};

// What the controller has said to a broker of the partitions, as far as it counts.
struct ToldStates {
  Map<NodeId, Life> lives{};
  Map<std::pair<NodeId, Partition>, PartitionState> latest{};

  void observe(const Event& event) {
    if (const auto* const heartbeat = sent<BrokerHeartbeat>(event)) {
      lives[event.node] = heartbeat->life;
    } else if (const auto* const told = delivered<PartitionStates>(event)) {
      if (told->life != lives[event.node]) return;
      for (const PartitionState& one : told->partitions) {
        PartitionState& known = latest[{event.node, one.partition}];
        if (one.epoch > known.epoch) known = one;
      }
    } else if (properties::is_crash(event)) {
      lives.erase(event.node);
      erase_if(latest, [&](const auto& one) { return one.first.first == event.node; });
    }
  }
  // Null if it does not know.
  const PartitionState* find(NodeId broker, Partition partition) const {
    const auto found = latest.find({broker, partition});
    return found == latest.end() ? nullptr : &found->second;
  }
};

// Whether all nodes under test are there and hear everybody.
inline bool all_are_well(const properties::Stability& stability) {
  return stability.up().size() == stability.members().size() && stability.all_connected() &&
         stability.links_are_whole();
}

// Whether nothing at all has gone wrong so far.
inline bool is_undisturbed(const properties::Stability& stability) {
  return stability.since() == Time{} && all_are_well(stability);
}

// A partition in which nobody in sync has kept its disk may have lost what was committed. Nothing
// is promised for that: it takes as many failures at once as there are copies. Nor is it when
// another broker leads, if a given producer has waited for the leader only.
struct Disaster {
  Map<Partition, PartitionState> states{};
  Map<Partition, Set<NodeId>> keepers{};  // of all that is committed
  bool is_hasty = false;
  bool has_happened = false;

  void observe(const Event& event) {
    if (event.kind == EventKind::power_loss) {
      for (auto& one : keepers) one.second.erase(event.node);
    } else if (const auto* const changed = output_of<StateChanged>(event)) {
      adopt(changed->state);
    } else if (const auto* const produce = sent<Produce>(event)) {
      is_hasty = is_hasty || (produce->acks == Acks::leader && !is_under_test(event.node));
      return;
    } else {
      return;
    }
    has_happened = has_happened || std::any_of(keepers.begin(), keepers.end(),
                                               [](const auto& one) { return one.second.empty(); });
  }

 private:
  void adopt(const PartitionState& state) {
    const PartitionState before = std::exchange(states[state.partition], state);
    has_happened = has_happened || (is_hasty && state.leader != before.leader);
    Set<NodeId>& keeping = keepers[state.partition];
    Set<NodeId> now;
    for (const NodeId member : state.isr) {
      if (!is_among(member, before.isr) || keeping.contains(member)) now.insert(member);
    }
    keeping = std::move(now);
  }
};

// How much of each partition all in-sync replicas have copied, by what they have asked for.
struct Copies {
  struct Known {
    PartitionState state;
    LeaderEpoch reign = 0;  // in which the same broker began to lead
  };
  struct Copied {
    Map<LeaderEpoch, Known> states;  // a leader may go by an earlier one for a while
    // What a broker had when somebody else led may be gone: so this is of each reign.
    Map<std::pair<LeaderEpoch, NodeId>, Offset> ends;
    Offset common = 0;  // never falls: what was committed stays so
  };
  // What the latest question of a follower has changed.
  struct Before {
    Partition partition = 0;
    std::pair<LeaderEpoch, NodeId> follower{};
    Offset end = 0;
    Offset common = 0;
  };
  const Roles& roles;
  Map<Partition, Copied> all{};
  Before latest{};

  void observe(const Event& event) {
    if (const auto* const changed = output_of<StateChanged>(event)) {
      const PartitionState& state = changed->state;
      Copied& one = all[state.partition];
      const auto before = one.states.empty() ? one.states.end() : std::prev(one.states.end());
      const bool goes_on =
          before != one.states.end() && before->second.state.leader == state.leader;
      const Known known{state, goes_on ? before->second.reign : state.epoch};
      one.states[state.epoch] = known;
      advance(one, known);
    } else if (const auto* const fetch = delivered<ReplicaFetch>(event)) {
      Copied& one = all[fetch->partition];
      const auto state = one.states.find(fetch->epoch);
      const bool counts = state != one.states.end() && state->second.state.leader == event.node;
      if (!counts) return;
      const LeaderEpoch reign = state->second.reign;
      Offset& end = one.ends[{reign, event.peer}];
      latest = {fetch->partition, {reign, event.peer}, end, one.common};
      end = std::max(end, fetch->offset);
      for (auto later = state; later != one.states.end() && later->second.reign == reign; ++later) {
        advance(one, later->second);
      }
    } else if (const auto* const reply = sent<ReplicaFetchReply>(event)) {
      // It has another log: what it asked for was behind the part that is common.
      const bool is_answer =
          reply->partition == latest.partition && event.peer == latest.follower.second;
      if (!reply->diverging || !is_answer) return;
      Copied& one = all[reply->partition];
      one.ends[latest.follower] = latest.end;
      one.common = latest.common;
    }
  }

 private:
  void advance(Copied& one, const Known& known) const {
    const PartitionState& state = known.state;
    const QueueConfig* const config = roles.with(state.leader, Role::broker);
    if (config == nullptr || state.isr.size() < config->min_isr) return;
    Offset common = std::numeric_limits<Offset>::max();  // alone, a leader needs nobody
    for (const NodeId member : state.isr) {
      if (member != state.leader) common = std::min(common, one.ends[{known.reign, member}]);
    }
    one.common = std::max(one.common, common);
  }
};

// --- The log, as it is read ---

struct Reading {
  LogRecord record;
  Time first_at{};
  Time latest_at{};
};

struct Logs {
  Map<Partition, Map<Offset, Reading>> all{};

  // Calls `visit(place, record, known reading or null)` for each record that the event lets be
  // read.
  template <typename Visit>
  void each_read(const Event& event, Visit&& visit) const {
    const auto* const reply = sent<FetchReply>(event);
    if (reply == nullptr || reply->status != Status::ok) return;
    const auto& log = value_at(all, reply->partition);
    Offset offset = reply->offset;
    for (const LogRecord& record : reply->records) {
      const auto found = log.find(offset);
      visit(Place{reply->partition, offset}, record, found == log.end() ? nullptr : &found->second);
      ++offset;
    }
  }

  void observe(const Event& event) {
    const auto* const reply = sent<FetchReply>(event);
    if (reply == nullptr || reply->status != Status::ok) return;
    auto& log = all[reply->partition];
    each_read(event, [&](const Place& place, const LogRecord& record, const Reading* known) {
      log[place.second] = {record, known == nullptr ? event.time : known->first_at, event.time};
    });
  }
};

// --- What consumers have done ---

struct Progress {
  Map<Partition, Set<Offset>> finished{};  // processed, or parked
  Map<Partition, Offset> begins{};         // what was deleted lies before
  Map<Partition, Offset> ends{};           // of the longest part without a gap
  Map<Partition, Time> latest{};

  void observe(const Event& event) {
    if (const auto* const one = output_of<Processed>(event)) {
      finish(event.time, one->partition, one->offset);
    } else if (const auto* const parked = output_of<LaidAside>(event)) {
      finish(event.time, parked->partition, parked->offset);
    } else if (const auto* const reply = sent<FetchReply>(event); reply && reply->log_start > 0) {
      begins[reply->partition] = reply->log_start;
      Offset& end = ends[reply->partition];
      end = std::max(end, reply->log_start);
    }
  }
  bool has(const Place& place) const {
    const auto found = finished.find(place.first);
    return found != finished.end() && found->second.contains(place.second);
  }
  Offset end_of(Partition partition) const {
    const auto found = ends.find(partition);
    return found == ends.end() ? 0 : found->second;
  }

 private:
  void finish(Time now, Partition partition, Offset offset) {
    const Set<Offset>& all = finished[partition];
    finished[partition].insert(offset);
    latest[partition] = now;
    Offset& end = ends[partition];
    while (all.contains(end)) ++end;
  }
};

}  // namespace dsys::queue
