// The operator: it tells the applications which caches there are.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cache/messages.hpp"

#include <cstddef>
#include <span>
#include <string>
#include <vector>

namespace dsys::cache {

struct NewList {
  Duration after{};  // the one before
  std::vector<Listed> caches;
  std::string note;
};
DSYS_DESCRIBE(NewList, after, caches, note)

// Tells each list again and again: whoever restarts knows only the one that it began with.
struct Operator {
  using Record = CacheProtocol::Record;

  // --- Given at the start ---
  std::vector<NodeId> applications{};
  std::vector<NewList> lists{};
  Duration reminds_after = 200ms;

  // --- Its memory ---
  std::size_t told = 0;  // so many lists

  using Messages = Handled<>;
  using Timers = Handled<NextList, Reminder>;
  void on_start(CacheContext& context, std::span<const Record> disk);
  void handle(CacheContext& context, const NextList& timer);
  void handle(CacheContext& context, const Reminder& timer);

  void wait_for_next(CacheContext& context) const;
};
DSYS_DESCRIBE(Operator, applications, lists, reminds_after, told)

}  // namespace dsys::cache
