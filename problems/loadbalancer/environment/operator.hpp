// The operator: it tells the balancers which backends there are.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/loadbalancer/messages.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace dsys::loadbalancer {

struct NewList {
  Duration after{};  // the one before
  std::vector<Backend> backends;
  std::string note;
  std::uint32_t times = 1;  // so often, each time with a new version
};
DSYS_DESCRIBE(NewList, after, backends, note, times)

// Tells each list again and again: whoever restarts knows only the one that it began with.
struct Operator {
  using Record = BalancerProtocol::Record;

  // --- Given at the start ---
  std::vector<NodeId> balancers;
  std::vector<NewList> lists;
  Duration reminds_after = 200ms;

  // --- Its memory ---
  std::size_t told = 0;  // so many lists

  using Messages = Handled<>;
  using Timers = Handled<NextList, Reminder>;
  void on_start(BalancerContext& context, std::span<const Record> disk);
  void handle(BalancerContext& context, const NextList& timer);
  void handle(BalancerContext& context, const Reminder& timer);

  void wait_for_next(BalancerContext& context) const;
};
DSYS_DESCRIBE(Operator, balancers, lists, reminds_after, told)

}  // namespace dsys::loadbalancer
