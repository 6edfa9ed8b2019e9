#include "problems/queue/environment/client.hpp"

#include <fmt/format.h>

#include <utility>

namespace dsys::queue {

void Client::on_start(QueueContext& context, Disk /*disk*/) {
  for (const Given& one : given) context.emit(one);
  if (records > 0) context.set_timer(NextPublish{}, begins_after);
}

void Client::handle(QueueContext& context, const NextPublish& /*timer*/) {
  for (std::uint32_t i = 0; i < burst && records > 0; ++i, --records) {
    context.send(producer, Publish{number, fmt::format("k{}", 1 + context.random().below(keys))});
    number += stride;
  }
  if (records > 0) context.set_timer(NextPublish{}, context.random().exponential(pause));
}

void Client::handle(QueueContext& context, NodeId /*from*/, const Published& message) {
  if (message.status == Status::ok) {
    const std::uint32_t before = std::exchange(refused, 0);
    if (before > 0)
      context.note("can publish again, after {} refusal{}", before, before == 1 ? "" : "s");
  } else if (++refused == 1) {
    context.note("is refused by {}: {}", producer,
                 message.status == Status::full ? "it has too much to do" : "it was replaced");
  }
}

}  // namespace dsys::queue
