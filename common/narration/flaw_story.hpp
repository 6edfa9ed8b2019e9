// A flaw at work, in the few steps that matter: its run, the moment of its mistake, and what the
// reference does there.
#pragma once

#include "common/problem/problem.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::narration {

struct StoryStep {
  trace::Entry note;        // or a fault; with the number, time and node of its event
  std::size_t repeats = 0;  // so often the same follows at once
  bool is_bare = false;     // no phrase fits: it has a type and fields for a sentence

  std::string text() const;
};

struct FlawStory {
  // Where it plays: one of the two.
  std::optional<simulator::Scenario> scenario;
  const model_checker::Exploration* search = nullptr;  // the time of an entry is its step, in ms
  std::uint64_t seed = 1;
  problem::Explored explored;  // what the search has found

  // Whole runs; `reference` under the same schedule, or as far as it can go the same way.
  std::vector<trace::Entry> entries;
  std::vector<trace::Entry> reference_entries;
  properties::Verdict verdict;
  bool reference_holds = false;

  std::string before;  // may be empty, as may `after`
  std::vector<StoryStep> steps;
  std::size_t mistake = 0;  // among the steps
  std::string wrong;        // what is wrong there
  std::string after;
  std::string reference;  // what that does instead
};

// None if stories.txt does not tell of the flaw. Throws UsageError if what it tells does not
// happen.
std::optional<FlawStory> story_of(const problem::Problem& problem, const properties::Flaw& flaw,
                                  unsigned jobs = 1);

// Throws UsageError that names a wrong line of stories.txt, or a wrong `tell` or `answer`.
void check_stories(const problem::Problem& problem);

}  // namespace dsys::narration
