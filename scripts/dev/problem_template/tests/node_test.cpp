#include "problems/newproblem/node.hpp"

#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

namespace dsys::newproblem {

TEST_CASE("after a restart the next number is on the disk before it is sent") {
  NodeFixture<TicketProtocol, Server> fixture;
  fixture.start({Issued{7}});
  fixture.deliver(c1, Draw{});
  CHECK(fixture.sent<Ticket>(c1) == Ticket{8});
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
}

}  // namespace dsys::newproblem
