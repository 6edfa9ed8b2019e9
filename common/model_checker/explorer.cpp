#include "common/model_checker/explorer.hpp"

#include "common/core/assert.hpp"

#include <algorithm>
#include <utility>

namespace dsys::model_checker {

Explorer::Explorer(const Exploration& exploration, const Implementation& implementation,
                   const std::vector<properties::Property>& properties, const Reductions& reduces)
    : exploration_(exploration), reduces_(reduces) {
  for (auto& one : exploration.topology(implementation, exploration.nodes)) {
    slots_.push_back({one.id, std::move(one.factory)});
  }
  DSYS_ASSERT(slots_.size() <= slots_max && exploration.timers.size() <= timers_most);
  Checkers checkers;
  for (const properties::Property& one : properties) {
    DSYS_ASSERT(one.text.kind == properties::PropertyKind::always);
    checkers.push_back(std::make_unique<properties::Checker>(one));
    DSYS_ASSERT(checkers.back()->clone() != nullptr);  // it must say properties::Searched::yes
  }
  if (reduces_.names) take_symmetric(checkers);
  observation_of({});  // number 0: nothing was seen
  Monitor states;
  for (std::uint32_t i = 0; i < checkers.size(); ++i) {
    states.push_back(checker_states_.intern(i, std::move(checkers[i])));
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
