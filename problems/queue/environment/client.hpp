// A client: it has something to publish, and a producer that does it.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace dsys::queue {

// A client never crashes, and publishes nothing twice.
struct Client {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  std::vector<Given> given{};  // to all nodes; only the first client tells it
  NodeId producer{};
  std::uint32_t records = 0;
  Duration begins_after{};
  Duration pause = 10ms;    // between two bursts, on the average
  std::uint32_t burst = 1;  // so many at once
  std::uint32_t keys = 10;
  Number number = 1;  // of the next one
  Number stride = 1;  // to the one after it: others have the numbers between

  // --- Its memory ---
  std::uint32_t refused = 0;  // since the last one that was stored

  using Messages = Handled<Published>;
  using Timers = Handled<NextPublish>;
  void on_start(QueueContext& context, Disk disk);
  void handle(QueueContext& context, const NextPublish& timer);
  void handle(QueueContext& context, NodeId from, const Published& message);
};
DSYS_DESCRIBE(Client, given, producer, records, begins_after, pause, burst, keys, number, stride,
              refused)

}  // namespace dsys::queue
