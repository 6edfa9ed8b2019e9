// A problem as its tests see it, and what is asked of every problem: its flaws break what they are
// said to break, and the reference breaks nothing.
#pragma once

#include "common/problem/problem.hpp"
#include "common/problem/rubric.hpp"
#include "common/properties/run.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dsys {

// Of the reference, with what the scenario judges.
properties::RunResult run_of(const problem::Problem& problem, const simulator::Scenario& one,
                             const properties::RunOptions& options,
                             const std::vector<Observer*>& observers = {});

bool breaks(const problem::Problem& problem, const properties::Exposure& exposure,
            const Implementation& nodes);

// Every sentence of the story of a run of the reference.
std::string story_of(const problem::Problem& problem, const simulator::Scenario& one);

// The first words of the lines of a file; none if there is no file. # begins a remark.
std::set<std::string> first_words(const std::string& path);

void check_holds(const properties::RunResult& result);

void check_exposures(const problem::Problem& problem);

// What `break` shows is no accident of one seed: three of the next nine show it too.
void check_other_seeds(const problem::Problem& problem);

// No property but the witnesses is idle: under the first seed some flaw breaks it in some scenario.
// A run that could break nothing new is left out. `excepted` has those that no flaw breaks, and
// why.
void check_every_property_is_broken(const problem::Problem& problem,
                                    const std::set<std::string>& excepted);

// The problem's scenarios, stories, quiz, and interview parse and refer only to what exists.
void check_texts(const problem::Problem& problem);

// A copy of the reference with many changes would be no lesson.
void check_replacements(const problem::Problem& problem);

void check_every_property_is_judged(const problem::Problem& problem);

// Whoever breaks a property gets a hint about it, in words that no other has.
void check_every_property_has_a_hint(const problem::Problem& problem);

void check_exposures_are_judged(const problem::Problem& problem);

// Over so many seeds the reference breaks nothing; where the sanitizers watch, over a few, and as
// many more as it takes to see every witness.
void check_every_scenario(const problem::Problem& problem, std::uint64_t seeds);

// No step of a script waits for something that never happens with the reference.
void check_scripts_end(const problem::Problem& problem);

void check_node_counts(const problem::Problem& problem, const std::vector<unsigned>& counts);

}  // namespace dsys
