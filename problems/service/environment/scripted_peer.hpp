// An instance that plays a game: it ends calls in ways that are drawn from a list, and its
// heartbeat goes on whatever becomes of them. With another node's address it is that node's
// sidecar, which only keeps it registered.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/messages.hpp"

#include <span>
#include <vector>

namespace dsys::service {

struct Puppet {
  NodeId registry{};
  Registration registration;
  Duration lease{};           // 0: others register it
  std::vector<Status> moods;  // ok: it serves the call; timed_out: it says nothing

  using Messages = Handled<Call, Booking>;
  using Timers = Handled<RenewInterval>;
  void on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk) const;
  void handle(ServiceContext& context, const RenewInterval& timer) const;
  void handle(ServiceContext& context, NodeId from, const Call& message) const;
  void handle(ServiceContext& context, NodeId from, const Booking& message) const;
};
DSYS_DESCRIBE(Puppet, registry, registration, lease, moods)

}  // namespace dsys::service
