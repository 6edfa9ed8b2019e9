#include "problems/newproblem/harness/parts.hpp"

namespace dsys::newproblem {

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "newproblem",
       .title = "Ticket server",
       .question = "Hand out numbers, and none twice: what if the power fails?",
       .files = embedded_files,
       .configuration = {"Clients draw their tickets at n1."},
       .default_scenario = "power",
       .role = "server",
       .fault_durations = {.long_time = 200ms},
       // A server's: what clients set and emit is left out.
       .protocol = node_protocol::types_of_protocol<TicketProtocol, NextDraw, Requested, Served>,
       .all_types = &types_of<TicketProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = properties::between<Requested, Served>});
  return whole;
}

}  // namespace dsys::newproblem
