#include "problems/service/environment/scripted_peer.hpp"

#include "problems/service/environment/provider.hpp"

namespace dsys::service {

void Puppet::on_start(ServiceContext& context,
                      std::span<const ServiceProtocol::Record> /*disk*/) const {
  if (lease == 0ns) return;
  context.send(registry, registration);
  context.set_timer(RenewInterval{}, lease / renewals_in_a_lease);
}

void Puppet::handle(ServiceContext& context, const RenewInterval& /*timer*/) const {
  on_start(context, {});
}

void Puppet::handle(ServiceContext& context, NodeId from, const Call& message) const {
  if (moods.empty()) return;
  const Status mood = moods[context.random().below(moods.size())];
  if (mood == Status::ok) return serve(context, {from, message});
  if (mood != Status::timed_out) reply(context, {from, message}, mood);
}

void Puppet::handle(ServiceContext& context, NodeId /*from*/, const Booking& message) const {
  reply(context, message, Status::ok);
}

}  // namespace dsys::service
