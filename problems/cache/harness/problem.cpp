#include "problems/cache/harness/parts.hpp"

#include "problems/cache/commands/commands.hpp"
#include "problems/cache/commands/metrics.hpp"

namespace dsys::cache {
namespace {

// A user's operation is a read or a write, from its sending to the arrival of the answer.
properties::OperationMark mark_operation(const Event& event) {
  const bool is_asked =
      message_of<ReadRequest>(event) != nullptr || message_of<WriteRequest>(event) != nullptr;
  if (event.kind == EventKind::send && is_asked) return properties::OperationMark::begins;
  const bool is_answered =
      message_of<ReadReply>(event) != nullptr || message_of<WriteReply>(event) != nullptr;
  const bool ends = event.kind == EventKind::deliver && is_answered;
  return ends ? properties::OperationMark::ends : properties::OperationMark::none;
}

}  // namespace

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "cache",
       .title = "Distributed cache",
       .question = "Design a cache in front of a database: two clients update the same row, the "
                   "hottest key expires, a cache dies. What goes wrong?",
       .files = embedded_files,
       .configuration = {},  // who is who differs by scenario, so its `watch` says it
       .default_scenario = "stale-set",
       .role = "server",
       .engine = "redis",
       .fault_durations = {.long_time = 600ms},
       .alternatives_flag = "--writes",
       .protocol = node_protocol::types_of_protocol<CacheProtocol, NextRequest, NextList, Reminder,
                                                    LoadEnd, LogInterval, Given, Committed>,
       .all_types = &types_of<CacheProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .alternatives = alternatives(),
       .mark_operation = mark_operation,
       .make_metrics = make_metrics,
       .custom_subcommands = {simulate_verb(), trace_verb(), writes_verb()}});
  return whole;
}

}  // namespace dsys::cache
