#include "problems/queue/environment/reader.hpp"

#include <cstddef>

namespace dsys::queue {

void Reader::on_start(QueueContext& context, Disk /*disk*/) {
  context.set_timer(ReadInterval{}, pause);
}

void Reader::handle(QueueContext& context, const ReadInterval& /*timer*/) {
  for (Partition partition = 0; partition < leaders.size(); ++partition) {
    read(context, partition, 0);
  }
  context.set_timer(ReadInterval{}, pause);
}

void Reader::read(QueueContext& context, Partition partition, Offset offset) {
  if (leaders[partition] == NodeId{}) return;
  positions[partition] = offset;
  context.send(leaders[partition], Fetch{partition, offset, records_max});
}

void Reader::handle(QueueContext& /*context*/, NodeId /*from*/, const Metadata& message) {
  leaders = message.leaders;
}

void Reader::handle(QueueContext& context, NodeId /*from*/, const FetchReply& message) {
  const bool is_next = !message.records.empty() && message.offset == positions[message.partition];
  if (is_next) read(context, message.partition, message.offset + message.records.size());
  const bool is_deleted = message.offset < message.log_start;
  if (is_deleted) read(context, message.partition, message.log_start);
}

}  // namespace dsys::queue
