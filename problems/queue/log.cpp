#include "problems/queue/log.hpp"

#include "common/core/assert.hpp"

#include <algorithm>
#include <iterator>

namespace dsys::queue {

LeaderEpoch epoch_before(const Log& log, Offset offset) {
  return offset == 0 ? 0 : log[offset - 1].epoch;
}

EpochEnd end_of_epoch(const Log& log, LeaderEpoch epoch) {
  const auto later =
      std::upper_bound(log.begin(), log.end(), epoch,
                       [](LeaderEpoch one, const Entry& entry) { return one < entry.epoch; });
  const auto end = static_cast<Offset>(later - log.begin());
  return {epoch_before(log, end), end};
}

std::optional<Origin> latest_of(const Log& log, ProducerId producer) {
  const auto found = std::find_if(log.rbegin(), log.rend(), [producer](const Entry& entry) {
    return entry.origin.producer == producer;
  });
  if (found == log.rend()) return std::nullopt;
  return found->origin;
}

Offset offset_of(const Log& log, const Origin& origin) {
  const auto found = std::find_if(log.rbegin(), log.rend(),
                                  [&](const Entry& entry) { return entry.origin == origin; });
  DSYS_INVARIANT(found != log.rend());
  return static_cast<Offset>(log.rend() - found) - 1;
}

}  // namespace dsys::queue
