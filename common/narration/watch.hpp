// What a scenario tells beside the notes of its nodes: the events that its `tell` lines name, in
// sentences, and the answer to what it says to watch. Its `hide` lines name what it leaves out.
#pragma once

#include "common/narration/answer.hpp"
#include "common/narration/phrases.hpp"
#include "common/problem/problem.hpp"

#include <optional>
#include <string>
#include <vector>

namespace dsys::narration {

class Watch {
 public:
  // Throws UsageError that names a wrong line of the scenario.
  Watch(const problem::Problem& problem, const simulator::Scenario& scenario);

  // The line that the story has for this event, if any.
  std::optional<trace::Entry> see(const Event& event);

  // Empty if the scenario has none. For a comparison the run is made again, by that flaw.
  std::string answer(const problem::RunRequest& request);

 private:
  const problem::Problem& problem_;
  std::vector<Pattern> told_;
  std::vector<Pattern> hidden_;
  std::optional<Phrases> phrases_;  // read only if something is told
  std::optional<Answer> answer_;
};

}  // namespace dsys::narration
