#include "problems/cap/available.hpp"

#include "common/core/assert.hpp"

#include <cstddef>

namespace dsys::cap {

void AvailableReplica::on_start(StoreContext& context,
                                std::span<const StoreProtocol::Record> disk) {
  for (const auto& record : disk) {
    const auto* const accepted = record.as<Accepted>();
    if (accepted == nullptr) continue;
    const bool is_next = take(log, accepted->update);
    DSYS_INVARIANT(is_next);  // 2
  }
  if (!disk.empty()) context.sync();  // 1: after a crash records come back that no sync has covered
  context.set_timer(GossipInterval{}, config.gossip_interval);
}

void AvailableReplica::handle(StoreContext& context, const GossipInterval& /*timer*/) {
  const Digest digest{clock_of(log)};
  for (const NodeId replica : config.replicas) {
    if (replica != context.self()) context.send(replica, digest);
  }
  context.set_timer(GossipInterval{}, config.gossip_interval);
}

// --- A client asks ---

void AvailableReplica::handle(StoreContext& context, NodeId from, const Request& message) {
  Call& last = last_calls[from];
  if (message.call <= last) return;  // it came twice
  last = message.call;
  waiting[from] = message;
  answer_waiting(context);
  if (waiting.contains(from)) {
    context.note("lets {} wait: it has seen elsewhere what is not here yet", from);
  }
}

void AvailableReplica::answer_waiting(StoreContext& context) {
  std::erase_if(waiting, [&](const auto& one) {
    const bool knows_enough = rules->may_answer(clock_of(log), one.second.after);
    if (knows_enough) answer(context, one.first, one.second);
    return knows_enough;
  });
}

void AvailableReplica::answer(StoreContext& context, NodeId client, const Request& request) {
  Reply reply{.call = request.call, .outcome = Outcome::done};
  if (request.action == Action::get) {
    reply.values = values_of(log, request.key, rules->replaces);
  } else {
    accept(context, request);
  }
  reply.seen = clock_of(log);
  context.send(client, reply);
}

void AvailableReplica::accept(StoreContext& context, const Request& request) {
  const Update update{.origin = context.self(),
                      .number = log[context.self()].size() + 1,
                      .action = request.action,
                      .key = request.key,
                      .value = request.value,
                      .seen = clock_of(log),
                      .date = context.wall_clock().time_since_epoch()};
  take(log, update);
  context.write(Accepted{update});
  context.sync();  // 1
}

// --- Replicas exchange what they know ---

void AvailableReplica::handle(StoreContext& context, NodeId from, const Digest& message) {
  const Updates lacking{missing_in(message.seen, log)};
  if (!lacking.updates.empty()) context.send(from, lacking);
}

void AvailableReplica::handle(StoreContext& context, NodeId from, const Updates& message) {
  std::size_t taken = 0;
  for (const Update& update : message.updates) {
    if (!take(log, update)) continue;  // it is here already, or comes again with those before it
    context.write(Accepted{update});
    ++taken;
  }
  if (taken == 0) return;
  context.sync();  // 1
  context.note("learns {} {} from {}", taken, taken == 1 ? "update" : "updates", from);
  answer_waiting(context);
}

}  // namespace dsys::cap
