#include "problems/cap/harness/parts.hpp"

#include "problems/cap/commands/sides.hpp"

namespace dsys::cap {

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "cap",
       .title = "CAP: consistency or availability",
       .question =
           "State the CAP theorem precisely, and show what a client sees on both sides of a "
           "split network.",
       .files = embedded_files,
       .configuration = {"The replicas are n1, n2, ...; a client asks one of them at a time."},
       .default_scenario = "proof",
       .role = "replica",
       .fault_durations = {.long_time = 1'200ms},
       // A replica's: what clients set and emit is left out.
       .protocol = node_protocol::types_of_protocol<StoreProtocol, NextRequest, GiveUp, Connected,
                                                    Requested, Answered>,
       .all_types = &types_of<StoreProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = properties::between<Requested, Answered>,
       .own_demo = sides_demo()});
  return whole;
}

}  // namespace dsys::cap
