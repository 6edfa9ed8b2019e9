// The database behind all instances of a service. It keeps each key together with its effect, so
// that whichever instance is asked, and however often, there is one.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/messages.hpp"

#include <set>
#include <span>
#include <string>

namespace dsys::service {

constexpr NodeId database = node_id('d', 1);

struct Database {
  bool knows_keys = true;
  std::set<std::string> keys;

  using Messages = Handled<Booking>;
  using Timers = Handled<>;
  void on_start(ServiceContext&, std::span<const ServiceProtocol::Record>) {}
  void handle(ServiceContext& context, NodeId from, const Booking& message);
};
DSYS_DESCRIBE(Database, knows_keys, keys)

}  // namespace dsys::service
