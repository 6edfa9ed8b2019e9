#include "problems/loadbalancer/environment/server.hpp"

#include <algorithm>

namespace dsys::loadbalancer {

void Server::on_start(BalancerContext& context, std::span<const Record> /*disk*/) {
  busy_until.assign(workers, Time{});
  if (tallies_after > context.now()) context.set_timer(Tally{}, tallies_after - context.now());
}

void Server::handle(BalancerContext& context, NodeId from, const Probe& message) {
  context.send(from, ProbeReply{message.probe, waiting});
}

void Server::handle(BalancerContext& context, const Tally& /*timer*/) {
  context.note("has served {} requests, and had {} at once at most", served, most);
}

void Server::handle(BalancerContext& context, const ServiceEnd& timer) {
  --waiting;
  ++served;
  context.send(timer.balancer, CallReply{timer.call.request, timer.call.attempt, Status::ok});
}

void Server::handle(BalancerContext& context, NodeId balancer, const Call& call) {
  const Time now = context.now();
  const Spell spell = spell_at(now);
  if (spell.fails) {
    context.send(balancer, CallReply{call.request, call.attempt, Status::failed});
    return;
  }
  if (tells) context.note("serves request {}", call.request);
  Time& free_at = *std::min_element(busy_until.begin(), busy_until.end());
  const Duration takes =
      spell.slowness * (is_random ? context.random().exponential(service) : service);
  free_at = std::max(free_at, now) + takes;
  most = std::max(most, ++waiting);
  context.set_timer(ServiceEnd{balancer, call}, free_at - now);
}

Spell Server::spell_at(Time now) const {
  const auto found = std::find_if(spells.begin(), spells.end(), [now](const Spell& one) {
    return one.from <= now && now < one.until;
  });
  return found == spells.end() ? Spell{} : *found;
}

}  // namespace dsys::loadbalancer
