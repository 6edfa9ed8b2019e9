// The trace of a wrong system, as the candidate gets it: numbered steps, none of them marked.
#pragma once

#include "common/study/interview/guide.hpp"
#include "common/study/interview/voice.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace dsys::interview {

struct PuzzleStep {
  std::string label;  // its time, if the run has a clock, and its node
  std::string text;
};

struct Puzzle {
  std::string before;  // what the steps do not show; may be empty
  std::vector<PuzzleStep> steps{};
  std::size_t mistake = 0;  // the number of its step, from 1
  std::string wrong;        // what is wrong there
  std::string command;      // that tells the whole story
};

// From the story that `break` tells. Throws UsageError if there is no such flaw, or no story of it.
Puzzle puzzle_of(const Guide& guide, const Question& question, const Problem& problem);

void show_puzzle(const Puzzle& puzzle, const Voice& voice);

}  // namespace dsys::interview
