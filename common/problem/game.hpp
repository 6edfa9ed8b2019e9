// A search whose steps are chosen by hand. The same steps always lead to the same state.
#pragma once

#include "common/model_checker/steps.hpp"
#include "common/problem/problem.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace dsys::problem {

class ModelCheck;

struct Move {
  std::uint32_t label = 0;       // of this game only
  model_checker::PathStep step;  // points into the game
  std::string json;              // as in a Path: the same in every game
};
using Moves = std::vector<Move>;

// All its functions throw Unsearchable for a program that cannot be put back into a state.
class Game {
 public:
  // Throws NodeFailure if the nodes cannot take the opening.
  Game(const Problem& problem, const ExploreRequest& request);
  Game(const Game&) = delete;
  Game& operator=(const Game&) = delete;
  ~Game();

  // The steps behind `way`, at whose end no node may have failed: of the kinds that the search has,
  // however many of them the way has taken.
  Moves moves_behind(const Moves& schedule);

  // Adds the step, given as JSON. False if it cannot be taken there.
  bool extend(Moves& schedule, const std::string& step);

  // The opening and the way, judged. The observer sees each event as it happens.
  Path told(const Moves& schedule, Observer* observer = nullptr);

 private:
  ExploreRequest request_;  // the expedition points into its opening
  std::unique_ptr<ModelCheck> model_check_;
};

}  // namespace dsys::problem
