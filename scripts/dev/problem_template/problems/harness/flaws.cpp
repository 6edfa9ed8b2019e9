// The usual mistakes: each is the reference with one thing replaced.
#include "common/properties/flaw.hpp"
#include "problems/newproblem/harness/parts.hpp"
#include "problems/newproblem/node.hpp"

#include <vector>

namespace dsys::newproblem {
namespace {

NodeFactory server_of(NodeId /*self*/, const ServerConfig& config, const Rules& rules) {
  return factory_of<TicketProtocol>(Server{.config = config, .rules = &rules});
}

constexpr Rules last_again{.next_after_restart = [](Number last_written) { return last_written; }};

const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "newproblem.last-again",
     .story = "After a restart the server goes on with the last number on its disk.",
     .exposures = {{"NP-S1", "power", 1}},
     .rules = &last_again}};

}  // namespace

Implementation reference() {
  return properties::implementation_of(server_of, reference_rules);
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, server_of, reference_rules);
}

}  // namespace dsys::newproblem
