// The learner as the network: a game with its choices in sentences, and advice.
#pragma once

#include "common/visualizer/play/divergence.hpp"
#include "common/visualizer/record_run.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace dsys::visualizer {

struct Choice {
  problem::Move move;
  std::string sentence;
};

class PlaySession {
 public:
  // `shortest` are the steps of a shortest way to a violation, if one is to be found. Like all
  // others here, it throws NodeFailure for nodes that cannot be played.
  PlaySession(const problem::Problem& problem, const problem::ExploreRequest& players,
              std::string name, std::vector<std::string> shortest);

  // Numbered from 1, in an order that follows from the state alone. None: the game is over.
  const std::vector<Choice>& choices() const { return choices_; }
  const Recording& recording() const { return recording_; }
  const std::vector<std::size_t>& chosen() const { return chosen_; }
  std::vector<std::string> steps() const;  // as JSON
  std::size_t par() const { return shortest_.size(); }

  void choose(std::size_t number);
  void take_back();

  // What is at stake, and at which choices the reference and a wrong node part.
  std::vector<std::string> fears();

  // Of a flaw that has been broken: where it first did otherwise than the reference.
  const std::optional<Remark>& mistake() const { return mistake_; }

  // The next choice on a way to the violation, or how many to take back first.
  std::string hint();

 private:
  void look();
  bool is_within_bounds(const problem::Moves& schedule);
  std::string sentence_for(const problem::Move& move);
  void find_mistake();
  problem::Moves way_in(RecordedGame& other) const;
  std::string where_reference_left(const Recording& reference, std::size_t taken) const;
  std::vector<std::string> divergences_from(const properties::Flaw* flaw);
  std::optional<std::string> way_on_from(problem::Moves schedule);

  const problem::Problem& problem_;
  problem::ExploreRequest players_;
  std::string name_;
  std::vector<std::string> shortest_;
  RecordedGame recorded_;
  problem::Moves schedule_;
  std::vector<std::size_t> chosen_;
  std::vector<Choice> choices_;
  Recording recording_{};
  std::optional<Remark> mistake_{};
};

}  // namespace dsys::visualizer
