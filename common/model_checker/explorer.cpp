#include "common/model_checker/explorer.hpp"

#include "common/core/assert.hpp"

#include <algorithm>
#include <utility>

namespace dsys::model_checker {

Explorer::Explorer(const Exploration& exploration, const Implementation& implementation,
                   const std::vector<properties::Property>& properties, const Reductions& reduces)
    : exploration_(exploration), reduces_(reduces) {
  for (auto& one : exploration.cast(implementation, exploration.nodes)) {
    seats_.push_back({one.id, std::move(one.factory)});
  }
  DSYS_ASSERT(seats_.size() <= seats_most && exploration.timers.size() <= timers_most);
  Judges judges;
  for (const properties::Property& one : properties) {
    DSYS_ASSERT(one.text.kind == properties::PropertyKind::always);
    judges.push_back(std::make_unique<properties::Judge>(one));
    DSYS_ASSERT(judges.back()->clone() != nullptr);  // it must say properties::Searched::yes
  }
  if (reduces_.names) take_symmetric(judges);
  observation_of({});  // number 0: nothing was seen
  Monitor states;
  for (std::uint32_t i = 0; i < judges.size(); ++i) {
    states.push_back(checker_states_.intern(i, std::move(judges[i])));
  }
  try {
    monitor_of(std::move(states), no_violation);
    root_ = open();
  } catch (const Asymmetry& found) {
    tell_apart(found);
    root_ = open();
  }
}

SearchOutcome Explorer::run(const SearchLimits& limits,
                            const std::function<void(const SearchCounts&)>& progress) {
  SearchLimits bounded = limits;
  bounded.depth = std::min(limits.depth, exploration_.depth);
  try {
    return search(bounded, progress);
  } catch (const Asymmetry& found) {
    tell_apart(found);
  }
  return search(bounded, progress);
}

}  // namespace dsys::model_checker
