#include "problems/queue/node.hpp"

#include "common/core/assert.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

namespace dsys::queue {

void Producer::on_start(QueueContext& context, std::span<const QueueProtocol::Record> /*disk*/) {
  life = new_life(context.random());
  topic.partitions = std::max(config.partitions, 1U);
  handle(context, RetryInterval{});
}

// --- Who is it? ---

// With its name it gets an epoch, and whoever had the name before is shut out.
void Producer::handle(QueueContext& context, NodeId /*from*/, const InitProducerReply& message) {
  if (message.life != life) return;
  id = message.producer;
  epoch = message.epoch;
  for (auto& [partition, lane] : lanes) send(context, partition, lane);
}

// --- A client publishes ---

void Producer::handle(QueueContext& context, NodeId from, const Publish& message) {
  if (is_fenced || rules->room(held(), config.buffer_max) == 0) {
    context.send(from, Published{message.number, is_fenced ? Status::fenced : Status::full});
    return;
  }
  const Partition partition = rules->partition_of(message.key, topic);
  Lane& lane = lanes[partition];
  lane.pending.push_back({from, {message.key, message.number}, lane.next++});
  send(context, partition, lane);
}

std::size_t Producer::held() const {
  std::size_t count = 0;
  for (const auto& one : lanes) count += one.second.pending.size();
  return count;
}

// The first few that are not stored, as far as they are due, in their order.
void Producer::send(QueueContext& context, Partition partition, Lane& lane) const {
  const NodeId leader = partition < topic.leaders.size() ? topic.leaders[partition] : NodeId{};
  if (id == 0 || leader == NodeId{}) return;
  const std::size_t count = std::min<std::size_t>(lane.pending.size(), config.in_flight_max);
  for (std::size_t i = 0; i < count; ++i) {
    Pending& one = lane.pending[i];
    DSYS_INVARIANT(i == 0 || lane.pending[i - 1].sequence < one.sequence);  // 2
    if (context.now() < one.due) continue;
    const Origin origin{id, epoch, one.sequence};
    context.send(leader, Produce{partition, origin, one.record, Acks::all});
    one.due = context.now() + config.request_timeout;
  }
}

void Producer::handle(QueueContext& context, NodeId /*from*/, const ProduceReply& message) {
  if (message.origin.producer != id || message.origin.epoch != epoch) return;
  if (message.status == Status::fenced) return give_up(context);
  Lane& lane = lanes[message.partition];
  const auto found =
      std::find_if(lane.pending.begin(), lane.pending.end(),
                   [&](const Pending& one) { return one.sequence == message.origin.sequence; });
  if (found == lane.pending.end()) return;  // that was answered before
  if (message.status == Status::out_of_order)
    found->due = Time{};  // as soon as one before it is in
  if (message.status != Status::ok) return;
  context.send(found->client, Published{found->record.number, Status::ok});
  lane.pending.erase(found);
  send(context, message.partition, lane);
}

// Somebody else has its name. What is on its way may be stored or not: that is not known.
void Producer::give_up(QueueContext& context) {
  is_fenced = true;
  context.note("is fenced: another one has its name");
  for (const auto& one : std::exchange(lanes, {})) {
    for (const Pending& pending : one.second.pending) {
      context.send(pending.client, Published{pending.record.number, Status::fenced});
    }
  }
}

// --- Somebody is silent, or another broker leads ---

void Producer::handle(QueueContext& context, const RetryInterval& /*timer*/) {
  if (id == 0) context.send(config.controller, InitProducer{config.name, life});
  for (auto& [partition, lane] : lanes) send(context, partition, lane);
  context.set_timer(RetryInterval{}, config.request_timeout / 2);
}

void Producer::handle(QueueContext& context, NodeId /*from*/, const Metadata& message) {
  const std::vector<NodeId> before = std::exchange(topic.leaders, message.leaders);
  for (auto& [partition, lane] : lanes) {
    const bool is_same = partition < before.size() && partition < topic.leaders.size() &&
                         before[partition] == topic.leaders[partition];
    if (is_same) continue;
    for (Pending& one : lane.pending) one.due = Time{};
    send(context, partition, lane);
  }
}

}  // namespace dsys::queue
