#include "problems/newproblem/node.hpp"

namespace dsys::newproblem {

void Server::on_start(TicketContext& /*context*/, std::span<const TicketProtocol::Record> disk) {
  next = disk.empty() ? config.first : rules->next_after_restart(disk.back().as<Issued>()->number);
}

void Server::handle(TicketContext& context, NodeId from, const Draw& /*message*/) {
  const Number number = next++;
  context.write(Issued{number});
  context.sync();
  context.send(from, Ticket{number});
}

}  // namespace dsys::newproblem
