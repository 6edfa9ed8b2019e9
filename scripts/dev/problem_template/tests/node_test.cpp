#include "problems/newproblem/node.hpp"

#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

namespace dsys::newproblem {

TEST_CASE("after a restart the next number is on the disk before it is sent") {
  Bench<TicketProtocol, Server> bench;
  bench.start({Issued{7}});
  bench.deliver(c1, Draw{});
  CHECK(bench.sent<Ticket>(c1) == Ticket{8});
  CHECK(bench.place_of<Sync>() < bench.place_of<Send>());
}

}  // namespace dsys::newproblem
