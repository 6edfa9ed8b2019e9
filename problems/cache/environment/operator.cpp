#include "problems/cache/environment/operator.hpp"

namespace dsys::cache {

void Operator::on_start(CacheContext& context, std::span<const Record> /*disk*/) {
  wait_for_next(context);
}

void Operator::handle(CacheContext& context, const NextList& /*timer*/) {
  context.note("{}", lists[told].note);
  ++told;
  wait_for_next(context);
  handle(context, Reminder{});
}

void Operator::handle(CacheContext& context, const Reminder& /*timer*/) {
  for (const NodeId application : applications) {
    context.send(application, SetCaches{told, lists[told - 1].caches});
  }
  context.set_timer(Reminder{}, reminds_after);
}

void Operator::wait_for_next(CacheContext& context) const {
  if (told < lists.size()) context.set_timer(NextList{}, lists[told].after);
}

}  // namespace dsys::cache
