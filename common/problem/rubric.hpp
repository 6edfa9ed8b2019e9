// What a program can earn: groups of checks, each with points for properties that hold in
// scenarios.
#pragma once

#include "common/fault_injection/fault_sweep.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

namespace dsys::problem {

constexpr std::uint64_t seeds_of_grading = 5;  // a scenario runs with seeds 1 through this
constexpr std::size_t runs_of_fault_type = 60;

// A scenario that is run once as it is, and again with each of these faults at each moment.
struct FaultSweep {
  std::string_view scenario;
  std::vector<fault_injection::FaultType> fault_types = fault_injection::all_fault_types();
  Duration time{};                        // that a fault lasts; 0: longer than anybody waits
  std::size_t most = runs_of_fault_type;  // runs with each
  std::size_t pairs = 0;                  // runs with two of them

  bool operator==(const FaultSweep&) const = default;
};

struct Check {
  unsigned points = 0;
  // Each must hold in every run of every scenario and drill of the check. One that must always hold
  // is judged in all other runs too: see grading/run_plan.hpp for who pays there.
  std::vector<std::string_view> properties;
  std::vector<std::string_view> scenarios;
  // Each must be seen in every scenario, in some run: whoever does nothing earns nothing. In drills
  // only if there are no scenarios.
  std::vector<std::string_view> witnesses;
  std::vector<FaultSweep> sweeps{};
  // Explorations that are searched, for programs that can be put back into a state.
  std::vector<std::string_view> searches{};
};

struct Group {
  std::string_view id;    // A1
  std::string_view name;  // One leader per term
  std::vector<Check> checks;
  std::string_view hint;         // what it asks
  std::string_view second_hint;  // what to do
  std::string_view section;      // of the study reading: the start of its head
  bool has_own_words = false;    // its hint is given in place of the broken property's
};

// From easy to hard; a ladder for the learner.
struct Stage {
  std::string_view title;  // what it is about
  std::vector<Group> groups;
};

// Where to look when a property is broken: in its own words, not the group's.
struct Hint {
  std::string_view property;
  std::string_view text;
};

struct Rubric {
  std::vector<Stage> stages;
  std::vector<Hint> hints;                     // for each property that can be broken
  std::string_view efficiency_scenario;        // where messages and time an operation are counted
  std::vector<std::string_view> everywhere{};  // count in all runs, as if they must always hold
  std::map<std::string_view, std::uint64_t> seeds{};  // of scenarios in which chance matters less
};

unsigned points_of(const Group& group);
unsigned points_of(const Rubric& rubric);

}  // namespace dsys::problem
