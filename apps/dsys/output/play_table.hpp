// A game of `play` and the words by which it is played, in a terminal or from a page.
#pragma once

#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/visualizer/diagrams.hpp"
#include "common/visualizer/play/play.hpp"
#include "common/visualizer/recording.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

constexpr std::string_view how_it_is_judged =
    "A guarantee counts as broken once messages or reports show it, which may be some moves after "
    "the harm is done.";

struct PlayOptions {
  std::string search;  // empty: the flaw's, or the first
  std::string flaw;    // that is to be broken; empty: `implementation` plays
  std::string implementation = "reference";
  std::string choices;     // that are made first: 3,1,2
  bool any_fault = false;  // beyond the bounds of the search
  std::string save;        // a file for the way
  bool list = false;
  bool web = false;
  bool json = false;
  visualizer::DiagramOptions diagrams;
};

// Where a game is played, and by whom.
struct PlaySettings {
  problem::Problem problem;  // with the bounds of the game
  std::string search;
  problem::ImplementationChoice implementation;
  std::vector<std::string> shortest{};  // the steps of a shortest way, if a flaw is to be broken
  std::string words{};                  // behind `dsys PROBLEM play`, that say all this
};

// Throws UsageError that says what can be played instead.
PlaySettings setting_of(const problem::Problem& problem, const PlayOptions& options);

// Throws UsageError if the problem has no search.
void check_playable(const problem::Problem& problem);

class PlayTable {
 public:
  // Throws NodeFailure, as `hear` does, for a program that cannot be played.
  explicit PlayTable(PlaySettings setting);

  const PlaySettings& setting() const { return setting_; }
  const model_checker::Exploration& search() const {
    return *find_exploration(setting_.problem, setting_.search);
  }
  const visualizer::PlaySession& game() const { return game_; }
  bool has_ended() const { return has_ended_; }

  // A number, u, s, ?, h or q. Gives what is answered; nothing if a move was made or taken back.
  std::vector<std::string> hear(const std::string& word);

  // Throws UsageError that names the one that is no choice.
  void choose_all(const std::string& numbers);

  std::string task() const;     // what the game is about
  std::string outcome() const;  // how it stands, in a sentence
  std::string command() const;  // that plays up to here again
  visualizer::Page page() const;

 private:
  bool choose(const std::string& word);

  PlaySettings setting_;
  visualizer::PlaySession game_;
  bool has_ended_ = false;
};

}  // namespace dsys::cli
