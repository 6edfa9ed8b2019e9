#include "problems/loadbalancer/environment/operator.hpp"

namespace dsys::loadbalancer {

void Operator::on_start(BalancerContext& context, std::span<const Record> /*disk*/) {
  wait_for_next(context);
}

void Operator::handle(BalancerContext& context, const NextList& /*timer*/) {
  context.note("{}", lists[told].note);
  ++told;
  wait_for_next(context);
  handle(context, Reminder{});
}

void Operator::handle(BalancerContext& context, const Reminder& /*timer*/) {
  for (const NodeId balancer : balancers) {
    context.send(balancer, SetBackends{told, lists[told - 1].backends});
  }
  context.set_timer(Reminder{}, reminds_after);
}

void Operator::wait_for_next(BalancerContext& context) const {
  if (told < lists.size()) context.set_timer(NextList{}, lists[told].after);
}

}  // namespace dsys::loadbalancer
