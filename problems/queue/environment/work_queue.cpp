#include "problems/queue/environment/work_queue.hpp"

#include <algorithm>

namespace dsys::queue {

// --- The queue ---

void WorkQueue::handle(QueueContext& context, NodeId /*from*/, const Extend& message) {
  Task* const task = held_with(message.receipt);
  if (task != nullptr) task->free_at = context.now() + hidden;
}

void WorkQueue::handle(QueueContext& /*context*/, NodeId /*from*/, const Delete& message) {
  Task* const task = held_with(message.receipt);
  if (task != nullptr) task->is_deleted = true;
}

void WorkQueue::handle(QueueContext& context, NodeId from, const Receive& /*message*/) {
  const auto next = std::find_if(tasks.begin(), tasks.end(), [&](const Task& task) {
    return !task.is_deleted && task.free_at <= context.now();
  });
  if (next == tasks.end()) return;
  next->receipt = ++receipts;
  next->free_at = context.now() + hidden;
  ++next->times;
  const Number number = 1 + static_cast<Number>(next - tasks.begin());
  if (next->times > 1) {
    context.note("message {} was not deleted within {}: {} gets it now", number, to_string(hidden),
                 from);
  }
  context.send(from, Handed{next->receipt, number, next->times, next->work, hidden});
}

// Null if somebody else has it by now, or nobody.
Task* WorkQueue::held_with(Receipt receipt) {
  const auto found = std::find_if(tasks.begin(), tasks.end(), [&](const Task& task) {
    return task.receipt == receipt && !task.is_deleted;
  });
  return found == tasks.end() ? nullptr : &*found;
}

// --- A worker ---

void Worker::on_start(QueueContext& context, Disk /*disk*/) {
  handle(context, PollInterval{});
}

void Worker::handle(QueueContext& context, const PollInterval& timer) {
  if (!task) context.send(queue, Receive{});
  context.set_timer(timer, poll_interval);
}

void Worker::handle(QueueContext& context, const ExtendInterval& timer) {
  if (!task) return;
  context.note("asks for more time for message {}", task->number);
  context.send(queue, Extend{task->receipt});
  context.set_timer(timer, task->hidden / 3);
}

void Worker::handle(QueueContext& context, const TaskEnd& /*timer*/) {
  context.note("has done message {}, and deletes it", task->number);
  context.emit(Done{task->number});
  context.send(queue, Delete{task->receipt});
  task.reset();
  context.send(queue, Receive{});
}

void Worker::handle(QueueContext& context, NodeId /*from*/, const Handed& message) {
  if (task) return;
  task = message;
  context.note("works on message {} for {}", message.number, to_string(message.work));
  context.set_timer(TaskEnd{}, message.work);
  context.set_timer(ExtendInterval{}, message.hidden / 3);
}

}  // namespace dsys::queue
