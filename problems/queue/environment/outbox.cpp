#include "problems/queue/environment/outbox.hpp"

#include <fmt/format.h>

namespace dsys::queue {

// --- The service ---

void Service::on_start(QueueContext& context, Disk /*disk*/) {
  context.set_timer(NextPublish{}, pause);
}

void Service::handle(QueueContext& context, const NextPublish& timer) {
  if (context.now() >= busy) return;
  context.send(database, Insert{fmt::format("k{}", 1 + context.random().below(keys)), true});
  context.set_timer(timer, context.random().exponential(pause));
}

// --- The database ---

void Database::handle(QueueContext& context, NodeId from, const Insert& message) {
  context.emit(RowWritten{++rows});
  context.note("writes row {}{}", rows, message.has_event ? ", and its event into the outbox" : "");
  context.send(from, Inserted{rows, message.key});
  if (!message.has_event) return;
  outbox.push_back({message.key, rows});
  if (outbox.size() == 1) publish(context);
}

void Database::handle(QueueContext& context, NodeId /*from*/, const Published& message) {
  const bool is_stored =
      message.status == Status::ok && !outbox.empty() && message.number == outbox.front().number;
  if (!is_stored) return;  // it is tried again
  context.note("has published the event of row {}", message.number);
  outbox.erase(outbox.begin());
  publish(context);
}

void Database::handle(QueueContext& context, const NextPublish& /*timer*/) {
  publish(context);
}

// The first one, until it is stored.
void Database::publish(QueueContext& context) const {
  if (outbox.empty()) return;
  context.send(producer, Publish{outbox.front().number, outbox.front().key});
  context.set_timer(NextPublish{}, retry_interval);
}

}  // namespace dsys::queue
