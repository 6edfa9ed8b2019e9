#include "problems/queue/environment/coordinator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

namespace dsys::queue {

void Coordinator::on_start(QueueContext& context, Disk /*disk*/) {
  shares.resize(partitions);
  context.set_timer(ReviewInterval{}, review_interval);
}

void Coordinator::handle(QueueContext& context, const ReviewInterval& /*timer*/) {
  bool has_changed = false;
  for (auto one = members.begin(); one != members.end();) {
    if (context.now() - one->second.heard_at < session_timeout) {
      ++one;
      continue;
    }
    context.note("{} is silent: others get its partitions", one->first.first);
    one = members.erase(one);
    has_changed = true;
  }
  if (has_changed) share_out(context);
  context.set_timer(ReviewInterval{}, review_interval);
}

// --- Members ---

void Coordinator::handle(QueueContext& context, NodeId from, const Heartbeat& message) {
  const MemberId id{from, message.life};
  Member& member = members[id];
  member.heard_at = context.now();
  if (member.is_new) {
    context.note("{} joins the group", from);
    return share_out(context);
  }
  const bool gives_up = message.assignment == member.assignment && !member.giving_up.empty();
  if (!gives_up) return assign(context, id);
  member.giving_up.clear();
  for (const auto& one : members) assign(context, one.first);
}

// As even as possible, and whoever has a partition keeps it as far as that allows.
void Coordinator::share_out(QueueContext& context) {
  std::map<MemberId, std::vector<Partition>> planned;
  for (const auto& one : members) planned[one.first];
  const std::size_t most = planned.empty() ? 0 : (partitions + planned.size() - 1) / planned.size();
  std::vector<Partition> open;
  for (Partition partition = 0; partition < partitions; ++partition) {
    const auto owner = planned.find(targets[partition]);
    const bool stays = !is_eager && owner != planned.end() && owner->second.size() < most;
    stays ? owner->second.push_back(partition) : open.push_back(partition);
  }
  const auto has_less = [](const auto& one, const auto& other) {
    return one.second.size() < other.second.size();
  };
  for (const Partition partition : open) {
    if (planned.empty()) break;
    std::min_element(planned.begin(), planned.end(), has_less)->second.push_back(partition);
  }
  // Some may have one more than others now, or two.
  while (!planned.empty()) {
    const auto [least, greatest] = std::minmax_element(planned.begin(), planned.end(), has_less);
    if (greatest->second.size() < least->second.size() + 2) break;
    least->second.push_back(greatest->second.back());
    greatest->second.pop_back();
  }
  targets.clear();
  for (const auto& [id, all] : planned) {
    for (const Partition partition : all) targets[partition] = id;
  }
  is_clearing = is_eager;
  for (const auto& one : members) assign(context, one.first);
}

bool Coordinator::is_free(Partition partition) const {
  return std::none_of(members.begin(), members.end(), [partition](const auto& one) {
    return one.second.partitions.contains(partition) || one.second.giving_up.contains(partition);
  });
}

// What it has and may keep, and what is free and to be its own.
void Coordinator::assign(QueueContext& context, const MemberId& id) {
  Member& member = members.at(id);
  if (is_clearing) {
    is_clearing = std::any_of(members.begin(), members.end(), [](const auto& one) {
      return !one.second.partitions.empty() || !one.second.giving_up.empty();
    });
  }
  std::set<Partition> next;
  for (const auto& [partition, owner] : targets) {
    const bool has_it = member.partitions.contains(partition);
    if (owner != id || is_clearing || (!has_it && !is_free(partition))) continue;
    next.insert(partition);
    if (!has_it) ++shares[partition].generation;
  }
  const bool is_new = std::exchange(member.is_new, false);
  if (is_new || next != member.partitions) {
    for (const Partition partition : member.partitions) {
      if (!next.contains(partition)) member.giving_up.insert(partition);
    }
    member.partitions = next;
    member.assignment = ++assignments;
    context.note("{} has {} of {} partitions", id.first, next.size(), partitions);
  }
  HeartbeatReply reply{id.second, member.assignment, {}};
  for (const Partition partition : next) {
    reply.partitions.push_back(
        {partition, shares[partition].generation, shares[partition].committed});
  }
  context.send(id.first, reply);
}

// --- Offsets ---

// A lower one than before comes late. It is no mistake, and changes nothing.
void Coordinator::handle(QueueContext& context, NodeId from, const OffsetCommit& message) {
  Share& share = shares.at(message.partition);
  const bool is_owner = std::any_of(members.begin(), members.end(), [&](const auto& one) {
    return one.first.first == from && (one.second.partitions.contains(message.partition) ||
                                       one.second.giving_up.contains(message.partition));
  });
  const bool is_current = is_owner && message.generation == share.generation;
  if (is_current && message.offset > share.committed.value_or(0)) {
    share.committed = message.offset;
    context.emit(OffsetCommitted{message.partition, message.offset});
  }
  if (!is_current) {
    context.note("refuses offset {} of partition {} from {}: not the owner any more",
                 message.offset, message.partition, from);
  }
  context.send(from, OffsetCommitReply{message.partition, message.generation, message.offset,
                                       is_current ? Status::ok : Status::fenced});
}

}  // namespace dsys::queue
