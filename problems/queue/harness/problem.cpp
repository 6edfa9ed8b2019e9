#include "problems/queue/harness/parts.hpp"

#include "problems/queue/commands/commands.hpp"

namespace dsys::queue {
namespace {

// A client's operation is a record that it publishes, from its sending to the arrival of the
// answer.
properties::OperationMark mark_operation(const Event& event) {
  if (event.kind == EventKind::send && message_of<Publish>(event) != nullptr) {
    return properties::OperationMark::begins;
  }
  const bool ends = event.kind == EventKind::deliver && message_of<Published>(event) != nullptr;
  return ends ? properties::OperationMark::ends : properties::OperationMark::none;
}

}  // namespace

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "queue",
       .title = "Distributed queue",
       .question = "Several workers share a queue, and no message may be lost: what happens when a "
                   "worker dies after the work, and before it says so?",
       .files = embedded_files,
       .configuration = {},  // who is who differs by scenario, so its `watch` says it
       .default_scenario = "worker-dies",
       .role = "server",
       .engine = "kafka",
       .fault_durations = {.long_time = 600ms},
       .alternatives_flag = "--delivery",
       .protocol = node_protocol::types_of_protocol<
           QueueProtocol, NextPublish, WorkEnd, ReviewInterval, ReadInterval, TaskEnd,
           ExtendInterval, Receive, Handed, Extend, Delete, Insert, Inserted, InitTransactions,
           Initialised, ReadNext, Next, WriteResult, ResultWritten, EndTransaction,
           TransactionEnded, ReadResults, Results, Given, StateChanged, OffsetCommitted, Processed,
           LaidAside, Done, RowWritten, ResultSeen>,
       .all_types = &types_of<QueueProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .alternatives = alternatives(),
       .mark_operation = mark_operation,
       .custom_subcommands = {delivery_verb(), retention_verb()}});
  return whole;
}

}  // namespace dsys::queue
