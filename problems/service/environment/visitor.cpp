#include "problems/service/environment/visitor.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace dsys::service {

void Visitor::on_start(ServiceContext& context,
                       std::span<const ServiceProtocol::Record> /*disk*/) const {
  context.emit(registry);
  context.set_timer(NextQuestion{}, pause);
}

void Visitor::handle(ServiceContext& context, const NextQuestion& /*timer*/) {
  Random& random = context.random();
  ++said;
  context.set_timer(NextQuestion{}, random.exponential(pause));
  const Registration one = somebody(random);
  if (random.chance(question_percent)) return context.send(registry.node, question(random, one));
  if (!random.chance(goodbye_percent)) return context.send(registry.node, one);
  context.note("deregisters {}", one.instance.id);
  context.send(registry.node, Deregistration{one.instance.id});
}

void Visitor::handle(ServiceContext& /*context*/, NodeId /*from*/, const Instances& message) {
  if (message.revision != 0) heard.push_back({message.service, message.revision});
}

void Visitor::handle(ServiceContext& /*context*/, NodeId /*from*/, const Changes& message) {
  if (message.revision != 0) heard.push_back({message.service, message.revision});
}

// One name of a service begins with the other, and so do ids: p1.1 and p1.10. Both services are
// offered at each address. Now and then somebody of long ago is heard of again.
Registration Visitor::somebody(Random& random) const {
  const NodeId address = node_id(service == "stock" ? 'p' : 'm',
                                 1 + static_cast<std::uint32_t>(random.below(addresses)));
  const std::uint64_t eldest = 1 + said / said_in_a_life;
  const std::uint64_t life =
      random.chance(10) ? 1 + random.below(eldest) : eldest + random.below(3);
  return {life % 3 == 0 ? service + "-eu" : service,
          {fmt::format("{}.{}", address, life), address}};
}

ServiceProtocol::Message Visitor::question(Random& random, const Registration& about) const {
  constexpr Revision far_ahead = 1'000'000'000'000'007;
  if (!knows_revisions || heard.empty() || random.chance(25)) {
    return Lookup{.service = random.chance(10) ? "nothing" : about.service};
  }
  const std::uint64_t reach = random.chance(60) ? 2 : 12;
  Watch old = heard[heard.size() - 1 - random.below(std::min<std::uint64_t>(reach, heard.size()))];
  if (random.chance(4)) old.revision += far_ahead;
  if (random.chance(50)) return old;
  return Lookup{.service = old.service,
                .revision = random.chance(25) ? 0 : old.revision,
                .after = random.chance(50) ? about.instance.id : "",
                .limit = static_cast<std::uint32_t>(random.below(4))};
}

}  // namespace dsys::service
