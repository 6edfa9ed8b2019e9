// `demo --replay`: replays a saved counterexample and prints or draws it.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/recording.hpp"

#include <string>

namespace dsys::cli {

struct ReplayOptions {
  std::string file;
  std::string implementation;  // empty: the one of the file
  bool json = false;
};

// Throws UsageError that names the file, also if the flaw that it names cannot go its way.
int replay(const problem::Problem& problem, const ReplayOptions& options,
           terminal::Terminal& terminal);

visualizer::RunView view_of_replay(const problem::Problem& problem, const ReplayOptions& options);

}  // namespace dsys::cli
