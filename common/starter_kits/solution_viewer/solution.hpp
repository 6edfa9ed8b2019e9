// `solution`: a program with 100 points beside the learner's own, handler by handler.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <string>

namespace dsys::starter_kits {

struct SolutionOptions {
  std::string directory;  // empty: here, if a kit is here
  std::string language;   // empty: the kit's
  std::string handler;    // empty: all
  bool whole = false;     // the reference's file as it is
  bool anyway = false;    // also before 100 points
};
void show_solution(const problem::Problem& problem, const SolutionOptions& options,
                   terminal::Terminal& terminal);

}  // namespace dsys::starter_kits
