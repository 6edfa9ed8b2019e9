// Says to a registry whatever may be said, by chance: it registers and deregisters instances of two
// services, and asks for lists, parts and changes of revisions that it has heard of. Several
// visitors speak of the same ids, so each order of their messages comes about.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/messages.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace dsys::service {

struct Visitor {
  // --- Given at the start ---
  Given registry;
  bool knows_revisions = true;  // else it asks for whole lists as they are now, and nothing else
  Duration pause = 16ms;        // the mean
  std::uint32_t addresses = 3;  // p1, p2, ... of the stock, m1, m2, ... of another service
  std::uint32_t said_in_a_life = 25;  // then it speaks of younger ids
  int question_percent = 55;          // of all that it says
  int goodbye_percent = 13;           // of the rest
  std::string service = "stock";

  // --- Its memory ---
  std::uint32_t said = 0;
  std::vector<Watch> heard;  // services and revisions, the latest last

  using Messages = Handled<Instances, Changes>;
  using Timers = Handled<NextQuestion>;
  void on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk) const;
  void handle(ServiceContext& context, const NextQuestion& timer);
  void handle(ServiceContext& context, NodeId from, const Instances& message);
  void handle(ServiceContext& context, NodeId from, const Changes& message);

  Registration somebody(Random& random) const;
  ServiceProtocol::Message question(Random& random, const Registration& about) const;
};
DSYS_DESCRIBE(Visitor, registry, knows_revisions, pause, addresses, said_in_a_life,
              question_percent, goodbye_percent, service, said, heard)

}  // namespace dsys::service
