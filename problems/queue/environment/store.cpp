#include "problems/queue/environment/store.hpp"

#include <algorithm>

namespace dsys::queue {
namespace {

// No record from `next` on has had an effect, and a new owner begins further on.
void note_gap(QueueContext& context, NodeId member, const Apply& work, Offset next) {
  if (work.offset == next + 1) {
    context.note("record {} of partition {} is skipped: no effect so far, and {} goes on at {}",
                 next, work.partition, member, work.offset);
  } else {
    context.note(
        "records {} to {} of partition {} are skipped: no effect so far, and {} goes on at {}",
        next, work.offset - 1, work.partition, member, work.offset);
  }
}

}  // namespace

void Store::handle(QueueContext& context, NodeId from, const Apply& message) {
  context.set_timer(WorkEnd{from, message}, work_time);
}

void Store::handle(QueueContext& context, NodeId from, const Park& message) {
  const bool is_refused = is_fenced(message.partition, message.generation);
  if (!is_refused) {
    Offset& next = positions[message.partition];
    next = std::max(next, message.offset + 1);
    context.emit(LaidAside{message.partition, message.offset, message.record});
  }
  context.send(from, Parked{message.partition, message.offset, message.generation,
                            is_refused ? Status::fenced : Status::ok});
}

void Store::handle(QueueContext& context, const WorkEnd& timer) {
  const Apply& work = timer.work;
  context.send(timer.member, Applied{work.partition, work.offset, work.generation,
                                     apply(context, timer.member, work)});
}

bool Store::is_fenced(Partition partition, Generation generation) {
  Generation& latest = generations[partition];
  latest = std::max(latest, generation);
  return generation < latest;
}

// Its effect, and that the id is known from now on, are one step.
Status Store::apply(QueueContext& context, NodeId member, const Apply& work) {
  const bool is_new_owner = work.generation > generations[work.partition];
  if (is_fenced(work.partition, work.generation)) {
    context.note("refuses record {} of partition {} from {}: another one owns it now", work.offset,
                 work.partition, member);
    return Status::fenced;
  }
  Offset& next = positions[work.partition];
  const bool is_done = work.id == no_id ? work.offset < next : applied.contains(work.id);
  if (is_done) {
    context.note("knows record {} of partition {} already: no second effect", work.offset,
                 work.partition);
    return Status::ok;
  }
  if (is_new_owner && next > 0 && work.offset > next) note_gap(context, member, work, next);
  const bool is_first = tried.insert(work.record.number).second;
  const bool fails =
      poison.contains(work.record.number) || (is_first && context.random().below(100) < hiccups);
  if (fails) return Status::failed;
  applied.insert(work.id);
  next = std::max(next, work.offset + 1);
  context.emit(Processed{work.partition, work.offset, work.record, member});
  if (tells) {
    context.note(R"({} has processed record {} (key "{}"))", member, work.offset, work.record.key);
  }
  // With hiccups, the attempt before may have failed.
  if (!is_first && hiccups == 0) {
    context.note("record {} of partition {} is done twice", work.offset, work.partition);
  }
  return Status::ok;
}

}  // namespace dsys::queue
