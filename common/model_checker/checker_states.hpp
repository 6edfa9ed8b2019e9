// The states of the property checkers during a search, each stored once under a number. Most events
// leave most checkers unchanged, so each checker has few distinct states. Caching the transitions
// per checker, and not only per combination of checkers, keeps checker code out of the hot loop.
#pragma once

#include "common/model_checker/flat_table.hpp"
#include "common/properties/property.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

namespace dsys::model_checker {

class CheckerStates {
 public:
  struct Transition {
    std::uint32_t next = 0;
    std::uint32_t accepted = 0;  // the events before the first violation; all, if there is none
  };

  // The number of this state of the checker for the property at that index.
  std::uint32_t intern(std::uint32_t property, std::unique_ptr<properties::Checker> checker);

  // Feeds the events to a checker, up to and including the first one that violates its property.
  Transition observe(std::uint32_t state, std::span<const Event> events);

  // The same, cached. `key` must identify the sequence of events.
  Transition observe(std::uint32_t state, std::span<const Event> events, std::uint32_t key);

  // The state with the nodes renamed. `key` must identify the renaming.
  std::uint32_t rename(std::uint32_t state, const Renaming& renaming, std::uint32_t key);

 private:
  struct State {
    std::uint32_t property = 0;
    std::unique_ptr<properties::Checker> checker;
  };

  std::vector<State> states_;
  std::unordered_map<std::string, std::uint32_t> numbers_;  // by property and encoded state
  FlatTable<Transition> transitions_;
  FlatTable<std::uint32_t> renamed_;
};

}  // namespace dsys::model_checker
