// Writes a starter kit: the learner's node file, the message declarations, the language's library,
// the exercise, and the protocol description.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <set>
#include <string>

namespace dsys::starter_kits {

struct StartOptions {
  std::string directory;
  std::string language = "python";
};

// The languages that have a starter kit.
std::set<std::string> kit_languages();

// Writes a kit into a new folder and lists its files. Throws UsageError instead of overwriting.
void start_kit(const problem::Problem& problem, const StartOptions& options,
               terminal::Terminal& terminal);

}  // namespace dsys::starter_kits
