// A service that writes rows into its database and wants each of them published: the database keeps
// the event beside the row, in an outbox, and passes it on.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace dsys::queue {

struct Service {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  NodeId database = node_id('d', 1);
  std::uint32_t keys = 10;
  Duration pause = 200ms;  // between two rows, on the average
  Duration busy = 1500ms;  // no new ones after that

  using Messages = Handled<>;
  using Timers = Handled<NextPublish>;
  void on_start(QueueContext& context, Disk disk);
  void handle(QueueContext& context, const NextPublish& timer);
};
DSYS_DESCRIBE(Service, database, keys, pause, busy)

// With whoever reads the outbox: it publishes at least once.
struct Database {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  NodeId producer = node_id('p', 1);
  Duration retry_interval = 100ms;

  Number rows = 0;
  std::vector<LogRecord> outbox{};  // not published yet

  using Messages = Handled<Insert, Published>;
  using Timers = Handled<NextPublish>;
  void on_start(QueueContext&, Disk) {}
  void handle(QueueContext& context, NodeId from, const Insert& message);
  void handle(QueueContext& context, NodeId from, const Published& message);
  void handle(QueueContext& context, const NextPublish& timer);

  void publish(QueueContext& context) const;
};
DSYS_DESCRIBE(Database, producer, retry_interval, rows, outbox)

}  // namespace dsys::queue
