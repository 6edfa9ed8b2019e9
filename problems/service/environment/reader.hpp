// Somebody who looks for a service: it reads the list, whole or in parts, and then watches it or
// reads it again.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/messages.hpp"

#include <span>
#include <string>

namespace dsys::service {

struct Reader {
  // --- Given at the start ---
  Given registry;
  Lookup next{.service = "stock"};  // what it asks next; its revision and place move on
  Duration first_after = 100ms;
  Duration pause = 100ms;  // between two questions
  bool watches = false;

  // --- Its memory ---
  Revision watched = 0;  // 0: it reads
  std::string told;      // what it has found last

  using Messages = Handled<Changes, Compacted, Instances>;
  using Timers = Handled<NextQuestion>;
  void on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk) const;
  void handle(ServiceContext& context, const NextQuestion& timer) const;
  void handle(ServiceContext& context, NodeId from, const Changes& message);
  void handle(ServiceContext& context, NodeId from, const Compacted& message);
  void handle(ServiceContext& context, NodeId from, const Instances& message);

  void watch(ServiceContext& context, Revision revision);
  void begin_anew();
};
DSYS_DESCRIBE(Reader, registry, next, first_after, pause, watches, watched, told)

}  // namespace dsys::service
