// What goes over the wire and onto the disk: a server hands out tickets, and no number twice.
#pragma once

#include "common/core/context.hpp"
#include "common/core/describe.hpp"
#include "common/core/one_of.hpp"

#include <cstdint>

namespace dsys::newproblem {

using Number = std::uint64_t;

// --- Messages ---

DSYS_EMPTY(Draw)

struct Ticket {
  Number number = 0;
};
DSYS_DESCRIBE(Ticket, number)

// --- Timers, records, outputs ---

DSYS_EMPTY(NextDraw)

struct Issued {
  Number number = 0;
};
DSYS_DESCRIBE(Issued, number)

DSYS_EMPTY(Requested)
DSYS_EMPTY(Served)

// --- The protocol ---

// What the task must say.
struct ServerConfig {
  Number first = 1;
};
DSYS_DESCRIBE(ServerConfig, first)

struct TicketProtocol {
  using Message = OneOf<Draw, Ticket>;
  using Timer = OneOf<NextDraw>;
  using Record = OneOf<Issued>;
  using Output = OneOf<Requested, Served>;
  using Config = ServerConfig;
};

using TicketContext = Context<TicketProtocol>;

}  // namespace dsys::newproblem
