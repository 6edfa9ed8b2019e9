// A queue in the way of SQS, and a worker. A message is hidden while somebody works on it, and gone
// when that one deletes it; if nobody does, the next one gets it.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace dsys::queue {

struct Task {
  Duration work{};  // how long it takes
  std::uint32_t times = 0;
  Receipt receipt = 0;  // of the latest of them
  Time free_at{};       // then it can be handed out, for the first time or again
  bool is_deleted = false;
};
DSYS_DESCRIBE(Task, work, times, receipt, free_at, is_deleted)

struct WorkQueue {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  Duration hidden = 30s;      // the visibility time-out
  std::vector<Task> tasks{};  // message 1, 2, ...

  Receipt receipts = 0;

  using Messages = Handled<Extend, Delete, Receive>;
  using Timers = Handled<>;
  void on_start(QueueContext&, Disk) {}
  void handle(QueueContext& context, NodeId from, const Extend& message);
  void handle(QueueContext& context, NodeId from, const Delete& message);
  void handle(QueueContext& context, NodeId from, const Receive& message);

  Task* held_with(Receipt receipt);
};
DSYS_DESCRIBE(WorkQueue, hidden, tasks, receipts)

struct Worker {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  NodeId queue = node_id('q', 1);
  Duration poll_interval = 1s;

  std::optional<Handed> task{};

  using Messages = Handled<Handed>;
  using Timers = Handled<PollInterval, ExtendInterval, TaskEnd>;
  void on_start(QueueContext& context, Disk disk);
  void handle(QueueContext& context, const PollInterval& timer);
  void handle(QueueContext& context, const ExtendInterval& timer);
  void handle(QueueContext& context, const TaskEnd& timer);
  void handle(QueueContext& context, NodeId from, const Handed& message);
};
DSYS_DESCRIBE(Worker, queue, poll_interval, task)

}  // namespace dsys::queue
