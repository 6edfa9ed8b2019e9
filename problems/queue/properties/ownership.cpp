// QU-S6, QU-S13, QU-Q1 and QU-L8: whose a partition is, and who is there.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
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
    Map<AssignmentNumber, Map<Partition, Generation>> told{};
  };
  const Roles& roles;
  Map<NodeId, Member> members{};

  Reason observe(const Event& event) {
    if (roles.with(event.node, Role::consumer) == nullptr) return std::nullopt;
    if (properties::is_crash(event)) members.erase(event.node);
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
  static constexpr Duration moment = 300ms;
  const Roles& roles;
  const properties::Stability& stability;
  Map<NodeId, Map<Partition, Time>> read{};

  Reason observe(const Event& event) {
    const auto* const fetch = sent<Fetch>(event);
    const bool counts = fetch != nullptr && roles.with(event.node, Role::consumer) != nullptr;
    if (counts) read[event.node][fetch->partition] = event.time;
    return std::nullopt;
  }
  Duration waits_for() const { return read.empty() ? Duration{} : done_within + moment; }
  Reason finish(const properties::RunEnd& run_end) const {
    const bool is_known =
        all_are_well(stability) && run_end.time - stability.since() > done_within + moment;
    if (!is_known) return std::nullopt;
    Map<NodeId, std::size_t> counts;
    for (const auto& one : roles.all) {
      if (one.second.role == Role::consumer) counts[one.first] = 0;
    }
    for (const auto& [member, partitions] : read) {
      counts[member] = static_cast<std::size_t>(
          std::count_if(partitions.begin(), partitions.end(),
                        [&](const auto& one) { return run_end.time - one.second < moment; }));
    }
    const auto [least, greatest] = std::minmax_element(
        counts.begin(), counts.end(),
        [](const auto& one, const auto& other) { return one.second < other.second; });
    if (counts.empty() || greatest->second <= least->second + 1) return std::nullopt;
    return fmt::format("{} reads {} partitions, and {} reads {}", greatest->first, greatest->second,
                       least->first, least->second);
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
  Map<NodeId, Set<Life>> latest{};  // since the latest start
  Map<NodeId, Set<Life>> earlier{};
  Map<std::pair<ProducerId, ProducerEpoch>, Life> named{};  // by the controller

  Reason judge_origin(NodeId node, const Origin& origin) const {
    const auto life = named.find({origin.producer, origin.epoch});
    if (life == named.end() || !value_at(earlier, node).contains(life->second)) return std::nullopt;
    return fmt::format("{} sends a record with epoch {}, which was given to its life before", node,
                       origin.epoch);
  }
  Reason observe(const Event& event) {
    if (properties::is_boot(event))
      earlier[event.node].insert_all(std::exchange(latest[event.node], {}));
    if (const auto* const reply = sent<InitProducerReply>(event)) {
      named[{reply->producer, reply->epoch}] = reply->life;
    } else if (const auto* const produce = sent<Produce>(event)) {
      return judge_origin(event.node, produce->origin);
    }
    const auto life = life_in(event);
    if (!life || !roles.all.contains(event.node)) return std::nullopt;
    latest[event.node].insert(*life);
    if (!earlier[event.node].contains(*life)) return std::nullopt;
    return fmt::format("{} has started anew, and says that its life is {}, as before", event.node,
                       *life);
  }
};

// --- QU-L8 ---

// Consumers that have to give a partition up, and have not said yet that they know.
struct Handovers {
  struct Member {
    Life life = 0;
    AssignmentNumber assignment = 0;
    Set<Partition> partitions{};
    AssignmentNumber owed = 0;  // 0: none
    Time owed_since{};
  };
  Map<NodeId, Member> members{};

  void observe(const Event& event) {
    if (const auto* const heartbeat = sent<Heartbeat>(event)) {
      Member& member = members[event.node];
      member.life = heartbeat->life;
      if (heartbeat->assignment >= member.owed) member.owed = 0;
    } else if (const auto* const told = delivered<HeartbeatReply>(event)) {
      Member& member = members[event.node];
      if (told->life != member.life || told->assignment <= member.assignment) return;
      member.assignment = told->assignment;
      Set<Partition> gone = std::exchange(member.partitions, {});
      for (const Ownership& one : told->partitions) {
        member.partitions.insert(one.partition);
        gone.erase(one.partition);
      }
      if (gone.empty() || member.owed != 0) return;
      member.owed = told->assignment;
      member.owed_since = event.time;
    }
  }
};

// Three times its interval: a clock may run half as fast.
struct EverybodyShowsSigns {
  const Roles& roles;
  const properties::Stability& stability;
  const ToldStates& states;
  const Handovers& handovers;
  Map<NodeId, Time> latest{};
  Map<std::pair<NodeId, Partition>, Time> asked{};  // a leader by a follower

  Reason observe(const Event& event) {
    Reason reason;
    if (event.kind == EventKind::timer &&
        stability.all_connected()) {  // else somebody may be paused
      reason = judge(event.time);
      if (!reason) reason = judge_followers(event.time);
      if (!reason && is_undisturbed(stability)) reason = judge_handovers(event.time);
    }
    if (const auto* const fetch = sent<ReplicaFetch>(event)) {
      asked[{event.node, fetch->partition}] = event.time;
    }
    if (properties::is_crash(event)) latest.erase(event.node);
    const bool is_sign =
        sent<Heartbeat>(event) != nullptr || sent<BrokerHeartbeat>(event) != nullptr;
    if (is_sign && is_under_test(event.node)) latest[event.node] = event.time;
    return reason;
  }
  Reason judge(Time now) const {
    for (const auto& [node, last] : latest) {
      const auto config = roles.all.find(node);
      const bool is_late = config != roles.all.end() && now - std::max(last, stability.since()) >
                                                            3 * config->second.heartbeat_interval;
      if (!is_late) continue;
      return fmt::format("{} has sent no heartbeat since {}, and has one to send every {}", node,
                         to_string(last), to_string(config->second.heartbeat_interval));
    }
    return std::nullopt;
  }
  // It may wait for a last answer first, as long as none is lost.
  Reason judge_handovers(Time now) const {
    for (const auto& [node, member] : handovers.members) {
      const QueueConfig* const config = roles.with(node, Role::consumer);
      const bool is_late = config != nullptr && member.owed != 0 &&
                           now - member.owed_since > config->request_timeout;
      if (!is_late) continue;
      return fmt::format(
          "{} was told at {} to give a partition up, and has not said that it knows: the next "
          "owner waits for that heartbeat",
          node, to_string(member.owed_since));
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
      const Time since = std::max(last == asked.end() ? Time{} : last->second, stability.since());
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
      properties::always<OnlyTheOwnerWorks, properties::Searched::yes>(
          {"QU-S6", "One owner",
           "A consumer works on partitions that are its own, and stops when it has said that it "
           "knows of the next assignment.",
           "KIP-848"}),
      properties::always<EachStartIsANewLife>(
          {"QU-S13", "A new life", "Whoever starts anew says so by a number that it has never had.",
           "KIP-631"}),
      properties::eventually<SharesAreEven>(
          {"QU-Q1", "Balance", "No consumer reads two partitions more than another one.",
           "KIP-54"}),
      properties::always<EverybodyShowsSigns>(
          {"QU-L8", "Signs of life",
           "Whoever is there says so as often as agreed, since others are waiting to take its "
           "place; a consumer says at once that it gives a partition up; and followers ask their "
           "leader again and again.",
           "KIP-631"})};
}

}  // namespace dsys::queue
