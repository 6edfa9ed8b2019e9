// A reader beside the group: it reads each partition from the beginning, again and again, and so
// sees whether anything is missing or has changed.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace dsys::queue {

struct Reader {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  Duration pause = 100ms;  // then it begins again
  std::uint32_t records_max = 200;

  // --- Its memory ---
  std::vector<NodeId> leaders{};
  std::map<Partition, Offset> positions{};

  using Messages = Handled<Metadata, FetchReply>;
  using Timers = Handled<ReadInterval>;
  void on_start(QueueContext& context, Disk disk);
  void handle(QueueContext& context, const ReadInterval& timer);
  void handle(QueueContext& context, NodeId from, const Metadata& message);
  void handle(QueueContext& context, NodeId from, const FetchReply& message);

  void read(QueueContext& context, Partition partition, Offset offset);
};
DSYS_DESCRIBE(Reader, pause, records_max, leaders, positions)

}  // namespace dsys::queue
