// What must hold, judged from outside.
#include "common/properties/checker_support.hpp"
#include "problems/newproblem/harness/parts.hpp"

#include <fmt/format.h>

#include <optional>
#include <set>
#include <vector>

namespace dsys::newproblem {
namespace {

struct NoNumberTwice {
  std::set<Number> sent{};

  properties::Reason observe(const Event& event) {
    const auto* const ticket = properties::sent<Ticket>(event);
    if (ticket == nullptr || sent.insert(ticket->number).second) return std::nullopt;
    return fmt::format("{} hands out ticket {} a second time", event.node, ticket->number);
  }
};

}  // namespace

std::vector<Property> properties() {
  return {properties::always<NoNumberTwice>({.id = "NP-S1",
                                             .name = "Unique numbers",
                                             .sentence = "No number is handed out twice.",
                                             .source = "the question"}),
          properties::seen<Served>(
              "NP-W1", "tickets are handed out", "A client gets a ticket.",
              [](NodeId client, const Served&) { return fmt::format("{} is served", client); })};
}

}  // namespace dsys::newproblem
