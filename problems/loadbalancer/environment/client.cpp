#include "problems/loadbalancer/environment/client.hpp"

#include <utility>

namespace dsys::loadbalancer {

void Client::on_start(BalancerContext& context, std::span<const Record> /*disk*/) {
  for (const Given& one : given) context.emit(one);
  context.set_timer(NextRequest{}, first_after);
}

void Client::handle(BalancerContext& context, const NextRequest& /*timer*/) {
  if (moments == 0) return;
  for (const Given& one : given) {
    for (std::uint32_t i = 0; i < requests_each; ++i) {
      if (tells) context.note("sends request {}", number);
      context.send(one.balancer, Request{number});
      number += stride;
    }
  }
  if (--moments == 0) return;
  context.set_timer(NextRequest{}, is_random ? context.random().exponential(pause) : pause);
}

void Client::handle(BalancerContext& context, NodeId /*from*/, const Response& message) {
  if (message.status == Status::ok) {
    const std::uint32_t before = std::exchange(errors, 0);
    if (before > 0) {
      context.note("has an answer again, after {} error{}", before, before == 1 ? "" : "s");
    }
  } else if (++errors == 1) {
    context.note("has an error: request {} {}", message.request,
                 message.status == Status::failed ? "failed" : "finds no backend");
  }
}

}  // namespace dsys::loadbalancer
