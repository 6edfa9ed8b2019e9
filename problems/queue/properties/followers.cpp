// QU-S12, QU-L5 and QU-L9: what followers have, and who counts as in sync.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// --- QU-L5 ---

// Who has not asked its leader for anything for so long is behind, and so is who asks for the same
// entries again and again; and the leader must have said so.
struct LaggardsLeave {
  struct Latest {
    LeaderEpoch epoch = 0;
    Time at{};
  };
  const Roles& roles;
  const properties::Stability& stability;
  const ToldStates& told;
  Map<Partition, PartitionState> states{};
  Map<std::pair<Partition, NodeId>, Time> heard{};   // by the leader; and when it was told
  Map<std::pair<Partition, NodeId>, Offset> ends{};  // of logs
  // When it had all that its leader has, as that has heard; and the latest wish of a leader.
  Map<std::pair<Partition, NodeId>, Latest> complete{};
  Map<Partition, Latest> wishes{};
  // From which offset on it was sent entries last, and since when.
  Map<std::pair<Partition, NodeId>, std::pair<Offset, Time>> missing{};
  Map<std::pair<Partition, NodeId>, Latest> leads_since{};  // as it was told

  Reason observe(const Event& event) {
    if (const auto* const changed = output_of<StateChanged>(event)) {
      states[changed->state.partition] = changed->state;
      for (const NodeId member : changed->state.isr) {
        heard[{changed->state.partition, member}] = event.time;
        missing.erase({changed->state.partition, member});
      }
    } else if (const auto* const news = delivered<PartitionStates>(event)) {
      for (const PartitionState& one : news->partitions) note_leader(event, one.partition);
    } else if (const auto* const appended = record_of<Appended>(event)) {
      ends[{appended->partition, event.node}] = appended->offset + 1;
    } else if (const auto* const fetch = delivered<ReplicaFetch>(event)) {
      const std::pair follower{fetch->partition, event.peer};
      heard[follower] = event.time;
      if (value_at(missing, follower).first != fetch->offset) missing.erase(follower);
    } else if (const auto* const reply = sent<ReplicaFetchReply>(event)) {
      note_reply(event, *reply);
    } else if (const auto* const wish = sent<AlterIsr>(event); wish && leads(event.node, *wish)) {
      const Latest before = std::exchange(wishes[wish->partition], {wish->epoch, event.time});
      const bool is_new = before.epoch != wish->epoch;  // else it was decided a while ago
      return is_new ? judge_wish(event, *wish) : std::nullopt;
    }
    return event.kind == EventKind::timer ? judge(event) : std::nullopt;
  }
  void note_leader(const Event& event, Partition partition) {
    const PartitionState* const state = told.find(event.node, partition);
    if (state != nullptr && state->leader == event.node) {
      leads_since.try_emplace({partition, event.node}, Latest{state->epoch, event.time});
    } else {
      leads_since.erase({partition, event.node});
    }
  }
  void note_reply(const Event& event, const ReplicaFetchReply& reply) {
    const std::pair follower{reply.partition, event.peer};
    const bool has_all = !reply.diverging && reply.offset >= ends[{reply.partition, event.node}];
    if (has_all) complete[follower] = {reply.epoch, event.time};
    if (reply.entries.empty()) missing.erase(follower);
    if (!reply.entries.empty()) missing.try_emplace(follower, reply.offset, event.time);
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
    const Set<NodeId> wanted(wish.isr.begin(), wish.isr.end());
    if (wanted == Set<NodeId>(state.isr.begin(), state.isr.end())) {
      return fmt::format("{} asks the controller for those in sync who are in sync already",
                         event.node);
    }
    if (!wanted.contains(event.node)) {
      return fmt::format("{} leads, and leaves itself out of those in sync", event.node);
    }
    const Latest begin = value_at(leads_since, {wish.partition, event.node});
    const Duration led_for = event.time - begin.at;
    for (const NodeId member : state.isr) {
      if (wanted.contains(member)) continue;
      if (begin.epoch == wish.epoch && led_for < config->replica_lag_max / 3) {
        return fmt::format("{} has led for {}, and wants {} out of sync already", event.node,
                           to_string(led_for), member);
      }
      const auto latest = complete.find({wish.partition, member});
      if (latest == complete.end() || latest->second.epoch != wish.epoch) continue;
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
          event.time - std::max(stability.since(), wish->second.at) < 4 * config->request_timeout;
      if (state.leader != event.node || is_said) continue;
      for (const NodeId member : state.isr) {
        const auto stuck = missing.find({partition, member});
        const Time copied_at = std::min(heard.at({partition, member}),
                                        stuck == missing.end() ? event.time : stuck->second.second);
        const Time since = std::max(stability.since(), copied_at);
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
  struct Known {
    PartitionState state{};
    Offset committed = 0;
    Map<NodeId, Offset> complete{};                 // so far each has had it, since its start
    Map<NodeId, LeaderEpoch> begun{};               // the epoch at its start
    Map<NodeId, Map<LeaderEpoch, Offset>> asked{};  // from where, as leaders have heard
    Map<std::pair<NodeId, LeaderEpoch>, Set<NodeId>> joining{};  // as a leader wishes
  };
  const Disaster& disaster;
  const ToldStates& told;
  Map<Partition, Known> all{};

  Reason observe(const Event& event) {
    if (properties::is_boot(event)) {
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
      return judge_committed(event.node, read->partition, read->high_watermark);
    } else if (const auto* const reply = sent<ReplicaFetchReply>(event)) {
      Known& copies = all[reply->partition];
      Offset& complete = copies.complete[event.peer];
      const Offset committed = std::max(copies.committed, reply->high_watermark);
      complete = std::max(complete, reply->diverging ? 0 : std::min(reply->offset, committed));
      return judge_committed(event.node, reply->partition, reply->high_watermark);
    } else if (disaster.has_happened) {
      return std::nullopt;
    } else if (const auto* const fetch = sent<ReplicaFetch>(event)) {
      return judge_copy(event.node, *fetch);
    } else if (const auto* const wish = sent<AlterIsr>(event)) {
      note_wish(event.node, *wish);
      return judge_wish(event.node, *wish);
    }
    return std::nullopt;
  }
  void note_wish(NodeId leader, const AlterIsr& wish) {
    const PartitionState* const state = told.find(leader, wish.partition);
    if (state == nullptr || state->leader != leader || state->epoch != wish.epoch) return;
    for (const NodeId member : wish.isr) {
      if (is_among(member, state->isr)) continue;
      all[wish.partition].joining[{leader, wish.epoch}].insert(member);
    }
  }
  // Until it hears of another epoch, any of its wishes may have been granted.
  Reason judge_committed(NodeId leader, Partition partition, Offset high_watermark) {
    Known& copies = all[partition];
    copies.committed = std::max(copies.committed, high_watermark);
    const PartitionState* const state = told.find(leader, partition);
    if (state == nullptr || disaster.has_happened) return std::nullopt;
    for (const NodeId member : value_at(copies.joining, {leader, state->epoch})) {
      Offset end = 0;
      for (const auto& one : copies.asked[member]) end = std::max(end, one.second);
      if (end >= high_watermark) continue;
      return fmt::format(
          "{} commits record {} of partition {} without {}: it has asked to have that one in sync, "
          "and has no answer yet",
          leader, end, partition, member);
    }
    return std::nullopt;
  }
  Reason judge_copy(NodeId node, const ReplicaFetch& fetch) {
    const Known& copies = all[fetch.partition];
    const auto complete = copies.complete.find(node);
    const bool has_lost = complete != copies.complete.end() && fetch.offset < complete->second;
    if (!has_lost || !is_among(node, copies.state.isr)) return std::nullopt;
    return fmt::format(
        "{} is in sync and has dropped record {} of partition {}, which is committed", node,
        fetch.offset, fetch.partition);
  }
  // Whoever has started anew may have less than it had: what it asked for before counts no more.
  Reason judge_wish(NodeId leader, const AlterIsr& wish) {
    Known& copies = all[wish.partition];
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

// --- QU-L9 ---

// Who gets entries, or is told that the logs differ, has something else to ask next.
struct FollowersCatchUp {
  struct Question {
    Offset offset = 0;
    LeaderEpoch last_epoch = 0;
    Time since{};
    unsigned answers = 0;
  };
  static constexpr Duration patience = done_within / 2;
  static constexpr unsigned answers_max = 3;  // some may be copies
  const properties::Stability& stability;
  Map<std::pair<NodeId, Partition>, Question> open{};

  Reason observe(const Event& event) {
    const auto* const reply = delivered<ReplicaFetchReply>(event);
    if (reply == nullptr) return std::nullopt;
    Question& one = open[{event.node, reply->partition}];
    const bool has_news = reply->diverging || !reply->entries.empty();
    const bool is_same = one.answers > 0 && one.offset == reply->offset &&
                         one.last_epoch == reply->last_epoch && one.since >= stability.since();
    if (!has_news || !is_same) one = {reply->offset, reply->last_epoch, event.time, 0};
    if (has_news) ++one.answers;
    const bool is_stuck = one.answers > answers_max && event.time - one.since > patience;
    if (!is_stuck || !all_are_well(stability)) return std::nullopt;
    return fmt::format(
        "{} has asked {} for the same {} times, offset {} of partition {} behind epoch {}: {}",
        event.node, event.peer, one.answers, one.offset, reply->partition, one.last_epoch,
        reply->diverging ? "their logs differ, and it does not drop enough"
                         : "it gets entries, and does not take them");
  }
  Duration waits_for() const {
    const bool is_owed = std::any_of(
        open.begin(), open.end(), [](const auto& one) { return one.second.answers > answers_max; });
    return is_owed ? patience : Duration{};
  }
};

}  // namespace

std::vector<Property> follower_properties() {
  return {
      properties::always<CopiesAreComplete>(
          {"QU-S12", "Complete copies",
           "Whoever is in sync has all that is committed: it joins "
           "with that, and drops none of it.",
           "KIP-101"}),
      properties::always<LaggardsLeave>(
          {"QU-L5", "In sync",
           "A leader wants a follower out of the ISR when that has been behind for too long, and "
           "not before.",
           "KIP-497"}),
      properties::eventually<FollowersCatchUp>(
          {"QU-L9", "Catching up",
           "A follower that hears its leader gets the same log, whatever it had before.",
           "KIP-101"})};
}

}  // namespace dsys::queue
