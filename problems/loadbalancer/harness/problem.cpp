#include "problems/loadbalancer/harness/parts.hpp"

#include "problems/loadbalancer/commands/commands.hpp"

namespace dsys::loadbalancer {

namespace {

// A client's operation is a request, from its sending to the arrival of the answer.
properties::OperationMark mark_operation(const Event& event) {
  if (event.kind == EventKind::send && message_of<Request>(event) != nullptr) {
    return properties::OperationMark::begins;
  }
  const bool ends = event.kind == EventKind::deliver && message_of<Response>(event) != nullptr;
  return ends ? properties::OperationMark::ends : properties::OperationMark::none;
}

}  // namespace

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "loadbalancer",
       .title = "Load balancing",
       .question = "Implement a load balancer: callers overlap, a backend dies, and another is "
                   "five times as large. What can go wrong with least connections?",
       .files = embedded_files,
       .configuration = {"A balancer (n1) passes the requests of clients (c1) on to backends (b1), "
                         "and probes whether they live. An operator (o1) may change the list."},
       .default_scenario = "tour",
       .role = "balancer",
       .fault_durations = {.long_time = 500ms},
       // A balancer's: timers and outputs of those around it are left out.
       .protocol = node_protocol::types_of_protocol<BalancerProtocol, NextRequest, ServiceEnd,
                                                    NextList, Reminder, Tally, Given>,
       .all_types = &types_of<BalancerProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = mark_operation,
       .own_demo = exhibit_demo()});
  return whole;
}

}  // namespace dsys::loadbalancer
