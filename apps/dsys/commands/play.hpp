// `dsys PROBLEM play`: the learner is the network.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"

#include <string>

namespace dsys::cli {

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
  page::Pictures pictures;
};

int play(const problem::Problem& problem, const PlayOptions& options, screen::Terminal& terminal);

}  // namespace dsys::cli
