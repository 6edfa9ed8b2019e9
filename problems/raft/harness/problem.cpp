#include "problems/raft/harness/parts.hpp"

namespace dsys::raft {

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "raft",
       .title = "Raft consensus",
       .question = "Explain Raft and implement it: leader election, log replication, commitment, "
                   "persistence, and a client.",
       .files = embedded_files,
       .configuration = {"Election timeout 150ms to 300ms, drawn anew each time; a heartbeat every "
                         "50ms."},
       .default_scenario = "tour",
       .role = "server",
       .fault_durations = {.long_time = 500ms},
       // A server's: timers and outputs of clients are left out.
       .protocol = node_protocol::types_of_protocol<RaftProtocol, NextOperation, RequestTimeout,
                                                    Invoked, Completed>,
       .all_types = &types_of<RaftProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = properties::between<Invoked, Completed>});
  return whole;
}

}  // namespace dsys::raft
