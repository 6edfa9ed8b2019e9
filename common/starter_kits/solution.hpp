// `solution`: a program with 100 points beside the learner's own, handler by handler.
#pragma once

#include "apps/dsys/names.hpp"

#include <string>

namespace dsys::cli {

struct SolutionOptions {
  std::string directory;  // empty: here, if a kit is here
  std::string language;   // empty: the kit's
  std::string handler;    // empty: all
  bool whole = false;     // the reference's file as it is
  bool anyway = false;    // also before 100 points
};
int show_solution(const Problem& problem, const SolutionOptions& options, Terminal& terminal);

}  // namespace dsys::cli
