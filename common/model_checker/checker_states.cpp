#include "common/model_checker/checker_states.hpp"

#include "common/core/encode.hpp"

#include <utility>

namespace dsys::model_checker {
namespace {

std::uint64_t cache_key(std::uint32_t state, std::uint32_t key) {
  return (std::uint64_t{state} << 32U) | key;
}

}  // namespace

std::uint32_t CheckerStates::intern(std::uint32_t property,
                                    std::unique_ptr<properties::Checker> checker) {
  std::string bytes = encoded(property);
  checker->encode_to(bytes);
  const auto [found, is_new] =
      numbers_.try_emplace(std::move(bytes), static_cast<std::uint32_t>(states_.size()));
  if (is_new) states_.push_back({property, std::move(checker)});
  return found->second;
}

CheckerStates::Transition CheckerStates::observe(std::uint32_t state,
                                                 std::span<const Event> events) {
  std::unique_ptr<properties::Checker> checker = states_[state].checker->clone();
  std::uint32_t accepted = 0;
  while (accepted < events.size() && !checker->observe(events[accepted])) ++accepted;
  return {.next = intern(states_[state].property, std::move(checker)), .accepted = accepted};
}

CheckerStates::Transition CheckerStates::observe(std::uint32_t state, std::span<const Event> events,
                                                 std::uint32_t key) {
  if (const Transition* const known = transitions_.find(cache_key(state, key))) return *known;
  const Transition transition = observe(state, events);
  transitions_.put(cache_key(state, key), transition);
  return transition;
}

std::uint32_t CheckerStates::rename(std::uint32_t state, const Renaming& renaming,
                                    std::uint32_t key) {
  if (const std::uint32_t* const known = renamed_.find(cache_key(state, key))) return *known;
  const std::uint32_t renamed =
      intern(states_[state].property, states_[state].checker->renamed(renaming));
  renamed_.put(cache_key(state, key), renamed);
  return renamed;
}

}  // namespace dsys::model_checker
