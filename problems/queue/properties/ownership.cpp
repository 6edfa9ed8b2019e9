// QU-S6, QU-S12, QU-S13, QU-Q1, QU-L5 and QU-L8: whose a partition is, and who counts as in sync.
#include "problems/queue/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// --- QU-S6 ---

// With each heartbeat a consumer says by which assignment it goes. From then on it may work by that
// one, and by those that have come since.
struct OnlyTheOwnerWorks {
  struct Member {
    Life life = 0;
    AssignmentNumber confirmed = 0;
    std::map<AssignmentNumber, std::map<Partition, Generation>> told{};
  };
  const Roles& roles;
  std::map<NodeId, Member> members{};

  Reason observe(const Event& event) {
    if (roles.with(event.node, Role::consumer) == nullptr) return std::nullopt;
    if (check::is_crash(event)) members.erase(event.node);
    Member& member = members[event.node];
    if (const auto* const told = delivered<HeartbeatReply>(event)) {
      note_assignment(member, *told);
    } else if (const auto* const heartbeat = sent<Heartbeat>(event)) {
      member.life = heartbeat->life;
      member.confirmed = std::max(member.confirmed, heartbeat->assignment);
      member.told.erase(member.told.begin(), member.told.lower_bound(member.confirmed));
    } else if (const auto* const work = sent<Apply>(event)) {
      return judge(event, member, work->partition, work->generation, "works on");
    } else if (const auto* const park = sent<Park>(event)) {
      return judge(event, member, park->partition, park->generation, "parks a record of");
    } else if (const auto* const commit = sent<OffsetCommit>(event)) {
      return judge(event, member, commit->partition, commit->generation, "commits an offset of");
    } else if (const auto* const fetch = sent<Fetch>(event)) {
      return judge(event, member, fetch->partition, std::nullopt, "reads");
    }
    return std::nullopt;
  }
  static void note_assignment(Member& member, const HeartbeatReply& told) {
    const bool is_own = member.life == 0 || told.life == member.life;
    if (!is_own || told.assignment < member.confirmed) return;
    auto& partitions = member.told[told.assignment];
    for (const Ownership& one : told.partitions) partitions[one.partition] = one.generation;
  }
  static Reason judge(const Event& event, const Member& member, Partition partition,
                      std::optional<Generation> generation, std::string_view what) {
    const bool is_owner =
        std::any_of(member.told.begin(), member.told.end(), [&](const auto& assignment) {
          const auto found = assignment.second.find(partition);
          return found != assignment.second.end() && (!generation || found->second == *generation);
        });
    if (is_owner) return std::nullopt;
    return fmt::format("{} {} partition {}, which is not its own{}", event.node, what, partition,
                       generation ? fmt::format(" with generation {}", *generation) : "");
  }
};

// --- QU-Q1 ---

// Whoever owns a partition asks for its next records again and again.
struct SharesAreEven {
  const Roles& roles;
  const check::Calm& calm;
  std::map<NodeId, std::map<Partition, Time>> read{};

  Reason observe(const Event& event) {
    const auto* const fetch = sent<Fetch>(event);
    const bool counts = fetch != nullptr && roles.with(event.node, Role::consumer) != nullptr;
    if (counts) read[event.node][fetch->partition] = event.time;
    return std::nullopt;
  }
  Reason finish(const check::Ending& ending) const {
    constexpr Duration moment = 300ms;
    const bool is_known = all_are_well(calm) && ending.time - calm.since() > done_within + moment;
    if (!is_known) return std::nullopt;
    std::map<NodeId, std::size_t> counts;
    for (const auto& one : roles.all) {
      if (one.second.role == Role::consumer) counts[one.first] = 0;
    }
    for (const auto& [member, partitions] : read) {
      counts[member] = static_cast<std::size_t>(
          std::count_if(partitions.begin(), partitions.end(),
                        [&](const auto& one) { return ending.time - one.second < moment; }));
    }
    const auto [least, greatest] = std::minmax_element(
        counts.begin(), counts.end(),
        [](const auto& one, const auto& other) { return one.second < other.second; });
    if (counts.empty() || greatest->second <= least->second + 1) return std::nullopt;
    return fmt::format("{} reads {} partitions, and {} reads {}", greatest->first, greatest->second,
                       least->first, least->second);
  }
};

// --- QU-L5 ---

// Who has not asked its leader for anything for so long is behind; and the leader must have said
// so.
struct LaggardsLeave {
  struct Latest {
    LeaderEpoch epoch = 0;
    Time at{};
  };
  const Roles& roles;
  const check::Calm& calm;
  std::map<Partition, PartitionState> states{};
  std::map<std::pair<Partition, NodeId>, Time> heard{};   // by the leader; and when it was told
  std::map<std::pair<Partition, NodeId>, Offset> ends{};  // of logs
  // When it had all that its leader has, as that has heard; and the latest wish of a leader.
  std::map<std::pair<Partition, NodeId>, Latest> complete{};
  std::map<Partition, Latest> wishes{};

  Reason observe(const Event& event) {
    if (const auto* const changed = output_of<StateChanged>(event)) {
      states[changed->state.partition] = changed->state;
      for (const NodeId member : changed->state.isr) {
        heard[{changed->state.partition, member}] = event.time;
      }
    } else if (const auto* const appended = record_of<Appended>(event)) {
      ends[{appended->partition, event.node}] = appended->offset + 1;
    } else if (const auto* const fetch = delivered<ReplicaFetch>(event)) {
      heard[{fetch->partition, event.peer}] = event.time;
    } else if (const auto* const reply = sent<ReplicaFetchReply>(event)) {
      const bool has_all =
          !reply->diverging && reply->offset >= ends[{reply->partition, event.node}];
      if (has_all) complete[{reply->partition, event.peer}] = {reply->epoch, event.time};
    } else if (const auto* const wish = sent<AlterIsr>(event); wish && leads(event.node, *wish)) {
      const Latest before = std::exchange(wishes[wish->partition], {wish->epoch, event.time});
      const bool is_new = before.epoch != wish->epoch;  // else it was decided a while ago
      return is_new ? judge_wish(event, *wish) : std::nullopt;
    }
    return event.kind == EventKind::timer ? judge(event) : std::nullopt;
  }
  // What others wish is nobody's concern.
  bool leads(NodeId node, const AlterIsr& wish) const {
    const auto state = states.find(wish.partition);
    return state != states.end() && state->second.leader == node;
  }
  // The leader's clock may run twice as fast.
  Reason judge_wish(const Event& event, const AlterIsr& wish) const {
    const PartitionState& state = states.at(wish.partition);
    const QueueConfig* const config = roles.with(event.node, Role::broker);
    if (config == nullptr || state.epoch != wish.epoch) return std::nullopt;
    // Each change gets an epoch, and everybody has to ask anew: also if it changes nothing.
    const std::set<NodeId> wanted(wish.isr.begin(), wish.isr.end());
    if (wanted == std::set<NodeId>(state.isr.begin(), state.isr.end())) {
      return fmt::format("{} asks the controller for those in sync who are in sync already",
                         event.node);
    }
    for (const NodeId member : state.isr) {
      const auto latest = complete.find({wish.partition, member});
      const bool has_heard = latest != complete.end() && latest->second.epoch == wish.epoch;
      if (member == event.node || !has_heard || is_among(member, wish.isr)) continue;
      const Duration behind_for = event.time - latest->second.at;
      if (behind_for >= config->replica_lag_max / 3) continue;
      return fmt::format("{} wants {} out of sync, which had everything {} ago", event.node, member,
                         to_string(behind_for));
    }
    return std::nullopt;
  }
  Reason judge(const Event& event) const {
    const QueueConfig* const config = roles.with(event.node, Role::broker);
    if (config == nullptr) return std::nullopt;
    for (const auto& [partition, state] : states) {
      const auto wish = wishes.find(partition);
      const bool is_said =  // and again, if there was no answer
          wish != wishes.end() && wish->second.epoch == state.epoch &&
          event.time - std::max(calm.since(), wish->second.at) < 4 * config->request_timeout;
      if (state.leader != event.node || is_said) continue;
      for (const NodeId member : state.isr) {
        const Time since = std::max(calm.since(), heard.at({partition, member}));
        const bool is_away = event.time - since > 3 * config->replica_lag_max;
        if (member == event.node || !is_away) continue;
        return fmt::format("{} counts {} as in sync, which has copied nothing for {}", event.node,
                           member, to_string(event.time - since));
      }
    }
    return std::nullopt;
  }
};

// --- QU-S12 ---

// What is committed is told by leaders: up to their high watermark.
struct CopiesAreComplete {
  struct Copies {
    PartitionState state{};
    Offset committed = 0;
    std::map<NodeId, Offset> complete{};    // so far each has had it, since its start
    std::map<NodeId, LeaderEpoch> begun{};  // the epoch at its start
    std::map<NodeId, std::map<LeaderEpoch, Offset>> asked{};  // from where, as leaders have heard
  };
  const Disaster& disaster;
  std::map<Partition, Copies> all{};

  Reason observe(const Event& event) {
    if (check::is_boot(event)) {
      for (auto& [partition, copies] : all) {
        copies.complete.erase(event.node);
        copies.begun[event.node] = copies.state.epoch;
      }
    } else if (const auto* const changed = output_of<StateChanged>(event)) {
      all[changed->state.partition].state = changed->state;
    } else if (const auto* const heard = delivered<ReplicaFetch>(event)) {
      Offset& offset = all[heard->partition].asked[event.peer][heard->epoch];
      offset = std::max(offset, heard->offset);
    } else if (const auto* const read = sent<FetchReply>(event)) {
      note_committed(all[read->partition], read->high_watermark);
    } else if (const auto* const reply = sent<ReplicaFetchReply>(event)) {
      Copies& copies = all[reply->partition];
      note_committed(copies, reply->high_watermark);
      Offset& complete = copies.complete[event.peer];
      const Offset shared = reply->diverging ? 0 : std::min(reply->offset, copies.committed);
      complete = std::max(complete, shared);
    } else if (disaster.has_happened) {
      return std::nullopt;
    } else if (const auto* const fetch = sent<ReplicaFetch>(event)) {
      return judge_copy(event.node, *fetch);
    } else if (const auto* const wish = sent<AlterIsr>(event)) {
      return judge_wish(event.node, *wish);
    }
    return std::nullopt;
  }
  static void note_committed(Copies& copies, Offset end) {
    copies.committed = std::max(copies.committed, end);
  }
  Reason judge_copy(NodeId node, const ReplicaFetch& fetch) {
    const Copies& copies = all[fetch.partition];
    const auto complete = copies.complete.find(node);
    const bool has_lost = complete != copies.complete.end() && fetch.offset < complete->second;
    if (!has_lost || !is_among(node, copies.state.isr)) return std::nullopt;
    return fmt::format(
        "{} is in sync and has dropped record {} of partition {}, which is committed", node,
        fetch.offset, fetch.partition);
  }
  // Whoever has started anew may have less than it had: what it asked for before counts no more.
  Reason judge_wish(NodeId leader, const AlterIsr& wish) {
    Copies& copies = all[wish.partition];
    if (copies.state.leader != leader || copies.state.epoch != wish.epoch) return std::nullopt;
    for (const NodeId member : wish.isr) {
      if (is_among(member, copies.state.isr)) continue;
      Offset end = 0;
      for (const auto& [epoch, offset] : copies.asked[member]) {
        const bool counts = epoch == wish.epoch || epoch > copies.begun[member];
        if (counts) end = std::max(end, offset);
      }
      if (end >= copies.committed) continue;
      return fmt::format(
          "{} wants {} in sync, which has {} of {} committed records of partition {}", leader,
          member, end, copies.committed, wish.partition);
    }
    return std::nullopt;
  }
};

// --- QU-S13 ---

std::optional<Life> life_in(const Event& event) {
  if (const auto* const consumer = sent<Heartbeat>(event)) return consumer->life;
  if (const auto* const producer = sent<InitProducer>(event)) return producer->life;
  if (const auto* const broker = sent<BrokerHeartbeat>(event)) return broker->life;
  return std::nullopt;
}

// Others know by this number alone that they speak with one that has forgotten everything.
struct EachStartIsANewLife {
  const Roles& roles;
  std::map<NodeId, std::set<Life>> latest{};  // since the latest start
  std::map<NodeId, std::set<Life>> earlier{};

  Reason observe(const Event& event) {
    if (check::is_boot(event)) earlier[event.node].merge(std::exchange(latest[event.node], {}));
    const auto life = life_in(event);
    if (!life || !roles.all.contains(event.node)) return std::nullopt;
    latest[event.node].insert(*life);
    if (!earlier[event.node].contains(*life)) return std::nullopt;
    return fmt::format("{} has started anew, and says that its life is {}, as before", event.node,
                       *life);
  }
};

// --- QU-L8 ---

// Three times its interval: a clock may run half as fast.
struct EverybodyShowsSigns {
  const Roles& roles;
  const check::Calm& calm;
  const ToldStates& states;
  std::map<NodeId, Time> latest{};
  std::map<std::pair<NodeId, Partition>, Time> asked{};  // a leader by a follower

  Reason observe(const Event& event) {
    Reason reason;
    if (event.kind == EventKind::timer && calm.all_connected()) {  // else somebody may be paused
      reason = judge(event.time);
      if (!reason) reason = judge_followers(event.time);
    }
    if (const auto* const fetch = sent<ReplicaFetch>(event)) {
      asked[{event.node, fetch->partition}] = event.time;
    }
    if (check::is_crash(event)) latest.erase(event.node);
    const bool is_sign =
        sent<Heartbeat>(event) != nullptr || sent<BrokerHeartbeat>(event) != nullptr;
    if (is_sign && is_under_test(event.node)) latest[event.node] = event.time;
    return reason;
  }
  Reason judge(Time now) const {
    for (const auto& [node, last] : latest) {
      const auto config = roles.all.find(node);
      const bool is_late = config != roles.all.end() && now - std::max(last, calm.since()) >
                                                            3 * config->second.heartbeat_interval;
      if (!is_late) continue;
      return fmt::format("{} has sent no heartbeat since {}, and has one to send every {}", node,
                         to_string(last), to_string(config->second.heartbeat_interval));
    }
    return std::nullopt;
  }
  // An answer may have been lost before, and its clock may run half as fast.
  Reason judge_followers(Time now) const {
    for (const auto& [place, state] : states.latest) {
      const auto& [node, partition] = place;
      const QueueConfig* const config = roles.with(node, Role::broker);
      const bool follows = config != nullptr && state.leader != node && state.leader != NodeId{};
      if (!follows || !is_under_test(node)) continue;
      const auto last = asked.find(place);
      const Time since = std::max(last == asked.end() ? Time{} : last->second, calm.since());
      if (now - since <= 2 * (config->request_timeout + config->fetch_interval)) continue;
      return fmt::format("{} has asked {} for nothing of partition {} since {}", node, state.leader,
                         partition, to_string(since));
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> ownership_properties() {
  return {
      check::always<OnlyTheOwnerWorks, check::Searched::yes>(
          {"QU-S6", "One owner",
           "A consumer works on partitions that are its own, and stops when it has said that it "
           "knows of the next assignment.",
           "KIP-848"}),
      check::always<CopiesAreComplete>({"QU-S12", "Complete copies",
                                        "Whoever is in sync has all that is committed: it joins "
                                        "with that, and drops none of it.",
                                        "KIP-101"}),
      check::always<EachStartIsANewLife>(
          {"QU-S13", "A new life", "Whoever starts anew says so by a number that it has never had.",
           "KIP-631"}),
      check::eventually<SharesAreEven>({"QU-Q1", "Balance",
                                        "No consumer reads two partitions more than another one.",
                                        "KIP-54"}),
      check::always<LaggardsLeave>(
          {"QU-L5", "In sync",
           "A leader wants a follower out of the ISR when that has been behind for too long, and "
           "not before.",
           "KIP-497"}),
      check::always<EverybodyShowsSigns>(
          {"QU-L8", "Signs of life",
           "Whoever is there says so as often as agreed, since others are waiting to take its "
           "place; and followers ask their leader again and again.",
           "KIP-631"})};
}

}  // namespace dsys::queue
