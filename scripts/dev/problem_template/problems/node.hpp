// A server that hands out tickets. A number is on its disk before anybody hears of it.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/newproblem/rules.hpp"

#include <span>

namespace dsys::newproblem {

struct Server {
  // --- Given at the start ---
  ServerConfig config;
  const Rules* rules = &reference_rules;

  // --- Rebuilt from the disk ---
  Number next = 0;  // only grows

  // --- What wakes it ---
  using Messages = Handled<Draw>;
  using Timers = Handled<>;
  void on_start(TicketContext& context, std::span<const TicketProtocol::Record> disk);
  void handle(TicketContext& context, NodeId from, const Draw& message);
};
DSYS_DESCRIBE(Server, config, rules, next)

}  // namespace dsys::newproblem
