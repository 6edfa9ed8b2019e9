// Repeats runs with a RunRecorder attached and selects the events of their stories.
#pragma once

#include "common/narration/flaw_story.hpp"
#include "common/problem/game.hpp"
#include "common/problem/problem.hpp"
#include "common/visualizer/recorder.hpp"
#include "common/visualizer/recording.hpp"

#include <string>
#include <vector>

namespace dsys::visualizer {

// The run that is asked for, by `name`; and the reference's under the same schedule, unless that is
// it.
std::vector<Recording> recordings_of_run(const problem::Problem& problem,
                                         const problem::RunRequest& request,
                                         const std::string& name);

// The same of a way through a search; the reference leaves out the steps that it cannot take.
std::vector<Recording> recordings_of_path(const problem::Problem& problem,
                                          const problem::ExploreRequest& request,
                                          const std::vector<std::string>& steps,
                                          const std::string& name);

// A flaw as its story tells it, with its mistake marked.
RunView view_of_flaw(const problem::Problem& problem, const properties::Flaw& flaw,
                     const narration::FlawStory& told);

// A game that is recorded.
class RecordedGame {
 public:
  // Throws what a Game throws.
  RecordedGame(const problem::Problem& problem, const problem::ExploreRequest& request);

  problem::Game& game() { return game_; }
  const narration::Phrases& phrases() const { return recorder_.phrases(); }
  Recording recording_of(const problem::Moves& schedule, const std::string& name);

 private:
  RunRecorder recorder_;
  problem::Game game_;
};

}  // namespace dsys::visualizer
