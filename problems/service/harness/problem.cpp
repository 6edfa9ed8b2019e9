#include "problems/service/harness/parts.hpp"

#include "common/properties/checker_support.hpp"
#include "problems/service/commands/grpc.hpp"
#include "problems/service/commands/metrics.hpp"
#include "problems/service/commands/storm.hpp"

namespace dsys::service {
namespace {

// A user's request, from its sending to the arrival of the answer.
properties::OperationMark mark_operation(const Event& event) {
  if (node_letter(event.node) != 'c') return properties::OperationMark::none;
  if (properties::sent<Call>(event) != nullptr) return properties::OperationMark::begins;
  if (properties::delivered<CallReply>(event) != nullptr) return properties::OperationMark::ends;
  return properties::OperationMark::none;
}

}  // namespace

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "service",
       .title = "Service framework",
       .question = "Design a service framework: registration, discovery, load balancing, calls, "
                   "monitoring, fault tolerance. What happens when a backend is slow and everybody "
                   "retries?",
       .files = embedded_files,
       .configuration =
           {"Users c1, ... ask callers n1, ...; these find the instances p1, ... in the "
            "registry r1, and call them. A registry that is tested alone is n1."},
       .default_scenario = "day",
       .role = "node",
       .engine = "etcd",
       .fault_durations = {.long_time = 1'500ms},
       // What only the given nodes exchange is left out.
       .protocol = node_protocol::types_of_protocol<ServiceProtocol, Booking, PhaseEnd,
                                                    RenewInterval, WorkEnd, NextQuestion, Stop,
                                                    Hang, Slow, Recover, Tally, Given, Charged>,
       .all_types = &types_of<ServiceProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = mark_operation,
       .make_metrics = make_metrics,
       .demo_is_a_run = true,
       .own_demo = storm_demo(),
       .custom_subcommands = {grpc_verb()}});
  return whole;
}

}  // namespace dsys::service
