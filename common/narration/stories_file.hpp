// A problem's stories.txt: its phrases, how each flaw is told, and scenarios that are made for
// that. problems/README.md has the form. A wrong line is a UsageError that names it.
#pragma once

#include "common/narration/phrases.hpp"
#include "common/problem/problem.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace dsys::narration {

// One of the events that a pattern means.
struct EventSelector {
  std::vector<Pattern> events;
  std::size_t count = 1;  // from the first; 0: the last
};

// How a flaw is told.
struct StorySpec {
  Statement head;
  const properties::Flaw* flaw = nullptr;
  std::string_view scenario{};  // empty: its search, or the scenario that first exposes it
  std::uint64_t seed = 1;
  std::string_view property{};  // empty: the first that it is said to break
  std::optional<EventSelector> from{};
  std::optional<EventSelector> until{};  // none: the event that breaks the property
  std::vector<Pattern> shown{};          // empty: all that has a sentence
  std::vector<Pattern> hidden{};
  std::vector<std::string_view> about{};  // words, of which each step must have one
  EventSelector mistake{};
  // Sentences, with the holes of an answer.
  std::string_view before{};
  std::string_view wrong{};
  std::string_view after{};
  std::string_view reference{};
};

struct StoriesFile {
  Phrases phrases;
  std::vector<StorySpec> specs;
  std::vector<simulator::Scenario> scenarios;
};

Phrases phrases_of(const problem::Problem& problem);
StoriesFile stories_of(const problem::Problem& problem);

}  // namespace dsys::narration
