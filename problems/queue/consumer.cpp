#include "problems/queue/node.hpp"

#include "common/core/assert.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <utility>

namespace dsys::queue {

void Consumer::on_start(QueueContext& context, std::span<const QueueProtocol::Record> /*disk*/) {
  life = new_life(context.random());
  handle(context, HeartbeatInterval{});
  context.set_timer(PollInterval{}, config.poll_interval);
  context.set_timer(CommitInterval{}, config.commit_interval);
}

// --- Which partitions are its own ---

void Consumer::handle(QueueContext& context, const HeartbeatInterval& timer) {
  heartbeat(context);
  context.set_timer(timer, config.heartbeat_interval);
}

void Consumer::heartbeat(QueueContext& context) const {
  context.send(config.coordinator, Heartbeat{life, assignment});
}

// What is taken from it goes to another one as soon as a heartbeat says that this one knows.
void Consumer::handle(QueueContext& context, NodeId /*from*/, const HeartbeatReply& message) {
  const bool is_new = message.life == life && message.assignment > assignment;
  if (!is_new) return;
  assignment = message.assignment;
  std::map<Partition, const Ownership*> assigned;
  for (const Ownership& one : message.partitions) assigned[one.partition] = &one;
  std::erase_if(works, [&](const auto& one) {
    const auto found = assigned.find(one.first);
    const bool stays =
        rules->is_still_own(one.second, found == assigned.end() ? nullptr : found->second);
    if (!stays) commit(context, one.first, one.second);
    return !stays;
  });
  for (const auto& [partition, one] : assigned) {
    works.try_emplace(partition, Work{.generation = one->generation,
                                      .position = one->committed,
                                      .committed = one->committed.value_or(0)});
  }
  heartbeat(context);
}

void Consumer::handle(QueueContext& /*context*/, NodeId /*from*/, const Metadata& message) {
  leaders = message.leaders;
}

// --- Read, work ---

void Consumer::handle(QueueContext& context, const PollInterval& timer) {
  for (auto& [partition, work] : works) {
    fetch(context, partition, work);
    hand_over(context, partition, work);
  }
  context.set_timer(timer, config.poll_interval);
}

void Consumer::fetch(QueueContext& context, Partition partition, Work& work) const {
  const bool has_leader = partition < leaders.size() && leaders[partition] != NodeId{};
  const std::size_t room = rules->room(work.items.size(), config.buffer_max);
  if (!has_leader || room == 0 || context.now() < work.fetch_due) return;
  const auto wanted = static_cast<std::uint32_t>(work.position ? room : 0);
  context.send(leaders[partition], Fetch{partition, work.position.value_or(0), wanted});
  work.fetch_due = context.now() + config.request_timeout;
}

void Consumer::handle(QueueContext& context, NodeId /*from*/, const FetchReply& message) {
  const auto found = works.find(message.partition);
  if (found == works.end()) return;
  Work& work = found->second;
  work.fetch_due = context.now();  // with the next poll
  if (message.status == Status::not_leader) return;
  const bool is_lost = !work.position || message.status == Status::out_of_range;
  if (is_lost) work.position = rules->begins_at(message);
  const bool is_next = !is_lost && message.offset == work.position && !message.records.empty();
  if (!is_next) return;  // nothing new, or it was here before
  for (const LogRecord& record : message.records) work.items[(*work.position)++].record = record;
  hand_over(context, message.partition, work);
  fetch(context, message.partition, work);
}

// Everything that is due, for the first time or again.
void Consumer::hand_over(QueueContext& context, Partition partition, Work& work) const {
  for (auto& [offset, item] : work.items) {
    const bool is_due = !item.is_finished && item.due <= context.now();
    if (!is_due || !rules->may_begin(work.items, offset)) continue;
    if (rules->is_hopeless(item.failures, config.attempts_max)) {
      context.send(config.store, Park{partition, offset, work.generation, item.record});
    } else {
      // The same for whoever works on this record: the store knows it again.
      const std::uint64_t id = (std::uint64_t{partition} << 40U) | offset;
      context.send(config.store, Apply{id, partition, offset, work.generation, item.record});
    }
    item.due = context.now() + config.request_timeout;
  }
}

void Consumer::handle(QueueContext& context, NodeId /*from*/, const Applied& message) {
  Item* const item = item_of(message.partition, message.generation, message.offset);
  if (item == nullptr || item->is_finished) return;
  if (message.status == Status::ok) return finish(context, message.partition, *item);
  if (message.status != Status::failed) return;  // fenced: the coordinator will say so, too
  ++item->failures;
  item->due = context.now() + config.retry_pause;
}

void Consumer::handle(QueueContext& context, NodeId /*from*/, const Parked& message) {
  Item* const item = item_of(message.partition, message.generation, message.offset);
  if (item == nullptr || item->is_finished || message.status != Status::ok) return;
  context.note("gives up on record {} of partition {}", message.offset, message.partition);
  finish(context, message.partition, *item);
}

// Null if it is done, or was handed over by somebody else.
Item* Consumer::item_of(Partition partition, Generation generation, Offset offset) {
  const auto work = works.find(partition);
  if (work == works.end() || work->second.generation != generation) return nullptr;
  const auto item = work->second.items.find(offset);
  return item == work->second.items.end() ? nullptr : &item->second;
}

void Consumer::finish(QueueContext& context, Partition partition, Item& item) {
  item.is_finished = true;
  Work& work = works.at(partition);
  while (!work.items.empty() && work.items.begin()->second.is_finished) {
    work.items.erase(work.items.begin());
  }
  hand_over(context, partition, work);
  fetch(context, partition, work);
}

// --- Write down how far it has come ---

void Consumer::handle(QueueContext& context, const CommitInterval& timer) {
  for (const auto& [partition, work] : works) commit(context, partition, work);
  context.set_timer(timer, config.commit_interval);
}

void Consumer::commit(QueueContext& context, Partition partition, const Work& work) const {
  DSYS_INVARIANT(work.items.empty() || !work.items.begin()->second.is_finished);  // 1
  const Offset offset = rules->resumes_at(work);
  if (offset <= work.committed) return;
  context.send(config.coordinator, OffsetCommit{partition, work.generation, offset});
}

void Consumer::handle(QueueContext& /*context*/, NodeId /*from*/,
                      const OffsetCommitReply& message) {
  const auto work = works.find(message.partition);
  const bool is_own = work != works.end() && work->second.generation == message.generation;
  if (!is_own || message.status != Status::ok) return;
  work->second.committed = std::max(work->second.committed, message.offset);
}

}  // namespace dsys::queue
