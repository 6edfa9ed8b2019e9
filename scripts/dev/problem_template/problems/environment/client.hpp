// A client that draws a ticket now and then.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/newproblem/messages.hpp"

#include <span>

namespace dsys::newproblem {

struct Client {
  unsigned draws = 4;  // that are still to come
  Duration pause = 100ms;

  using Messages = Handled<Ticket>;
  using Timers = Handled<NextDraw>;
  void on_start(TicketContext& context, std::span<const TicketProtocol::Record> /*disk*/) const {
    context.set_timer(NextDraw{}, pause);
  }
  void handle(TicketContext& context, const NextDraw& timer) {
    context.emit(Requested{});
    context.send(node_id('n', 1), Draw{});
    if (--draws > 0) context.set_timer(timer, pause);
  }
  static void handle(TicketContext& context, NodeId /*from*/, const Ticket& message) {
    context.note("gets ticket {}", message.number);
    context.emit(Served{});
  }
};
DSYS_DESCRIBE(Client, draws, pause)

}  // namespace dsys::newproblem
