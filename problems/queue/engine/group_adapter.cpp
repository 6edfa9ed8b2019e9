#include "problems/queue/engine/group_adapter.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <string>
#include <vector>

namespace dsys::queue {
namespace {

std::string share_in_words(const std::vector<Ownership>& share) {
  if (share.empty()) return "no partition";
  if (share.size() == 1 && share[0].committed) {
    return fmt::format("partition {}, whose committed offset is {}", share[0].partition,
                       *share[0].committed);
  }
  std::set<Partition> numbers;
  for (const Ownership& one : share) numbers.insert(one.partition);
  return fmt::format("partition{} {}", share.size() == 1 ? "" : "s", fmt::join(numbers, ", "));
}

}  // namespace

void GroupAdapter::serve(QueueContext& /*context*/, NodeId from, const Message& message) {
  if (const auto* const one = message.as<Heartbeat>()) heartbeat(from, *one);
  if (const auto* const one = message.as<OffsetCommit>()) commit(from, *one);
}

// --- Who has which partition ---

void GroupAdapter::heartbeat(NodeId from, const Heartbeat& message) {
  const Client newcomer{.node = from,
                        .membership = {fmt::format("{}-{}", from, message.life)},
                        .told = {.life = message.life}};
  Client& client = memory_.clients.try_emplace({from, message.life}, newcomer).first->second;
  const bool knows_all = !client.has_news && message.assignment == client.told.assignment;
  std::erase_if(client.held.partitions,
                [&](Partition one) { return knows_all && !client.assigned.contains(one); });
  ask(from, wire::group_heartbeat(kafka_topic, client.membership, client.held),
      [this, &client](QueueContext& context, const wire::Standing& standing) {
        hear(context, client, standing);
      });
}

void GroupAdapter::hear(QueueContext& context, Client& client, const wire::Standing& standing) {
  if (standing.error != wire::Error::none) {
    context.note("{} is no member any more: it must join anew", client.node);
    client = {.node = client.node, .membership = {client.membership.id}, .told = client.told};
    return announce(context, client, {});
  }
  client.membership.epoch = standing.epoch;
  if (standing.assignment) adopt(context, client, *standing.assignment);
  if (!client.has_news) return context.send(client.node, client.told);
  ask(client.node, wire::offset_fetch(kafka_topic),
      [this, &client](QueueContext& later, const wire::Committed& committed) {
        if (committed.error == wire::Error::none) announce(later, client, committed);
      });
}

void GroupAdapter::adopt(QueueContext& context, Client& client,
                         const wire::Assignment& assignment) {
  const auto is_taken = [&](const auto& one) { return !assignment.partitions.contains(one.first); };
  if (std::erase_if(client.assigned, is_taken) > 0) client.has_news = true;
  std::set<NodeId> expelled;  // Kafka takes a partition from nobody else who still holds it
  for (const Partition partition : assignment.partitions) {
    if (client.assigned.contains(partition)) continue;
    auto& grants = memory_.grants[partition];
    const Client& before = grants.empty() ? client : *grants.rbegin()->second.to;
    if (&before != &client && before.held.partitions.contains(partition)) {
      expelled.insert(before.node);
    }
    const Generation generation = grants.size() + 1;
    grants[generation] = {&client, client.membership};
    client.assigned[partition] = generation;
    client.held.topic_id = assignment.topic_id;
    client.held.partitions.insert(partition);
    client.has_news = true;
  }
  for (const NodeId one : expelled) {
    context.note("Kafka has given up waiting for {}: {} takes over", one, client.node);
  }
}

void GroupAdapter::announce(QueueContext& context, Client& client,
                            const wire::Committed& committed) {
  client.has_news = false;
  client.told = {.life = client.told.life, .assignment = ++memory_.assignments};
  for (const auto& [partition, generation] : client.assigned) {
    Ownership& one = client.told.partitions.emplace_back(Ownership{partition, generation, {}});
    if (committed.offsets.contains(partition)) one.committed = committed.offsets.at(partition);
  }
  context.note("{} has {}", client.node, share_in_words(client.told.partitions));
  context.send(client.node, client.told);
}

// --- Offsets ---

void GroupAdapter::commit(NodeId from, const OffsetCommit& message) {
  const auto answer = [this, from, message](QueueContext& context, const wire::Outcome& outcome) {
    const bool is_taken = outcome.error == wire::Error::none;
    Offset& highest = memory_.highest_commits[message.partition];
    if (!is_taken) {
      context.note("refuses offset {} of partition {} from {}: it is not its own", message.offset,
                   message.partition, from);
    } else if (message.offset > highest) {
      highest = message.offset;
      if (memory_.tells_commits) context.note("{} has committed offset {}", from, highest);
      context.emit(OffsetCommitted{message.partition, message.offset});
    }
    context.send(from, OffsetCommitReply{message.partition, message.generation, message.offset,
                                         is_taken ? Status::ok : Status::fenced});
  };
  ask(from, wire::offset_commit(kafka_topic, membership_for(from, message), message), answer);
}

// A generation that still lasts stands for the member's present epoch, one that is over for the
// epoch in which it began, and one that the node never had for a member that never joined.
wire::Membership GroupAdapter::membership_for(NodeId from, const OffsetCommit& message) {
  const auto& grants = memory_.grants[message.partition];
  const auto grant = grants.find(message.generation);
  if (grant == grants.end() || grant->second.to->node != from) return {to_string(from)};
  const Client& client = *grant->second.to;
  const bool lasts =
      message.generation == grants.size() && client.held.partitions.contains(message.partition);
  return lasts ? client.membership : grant->second.membership;
}

}  // namespace dsys::queue
