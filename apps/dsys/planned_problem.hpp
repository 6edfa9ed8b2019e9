// One row of the table of problems that the build generates.
#pragma once

#include "common/problem/problem.hpp"

#include <string_view>

namespace dsys::cli {

class EngineSubcommands;

struct PlannedProblem {
  std::string_view name;
  std::string_view alias;
  std::string_view title;
  // Null: not in this program. The first call describes it, which takes a demo's time.
  const problem::Problem& (*problem)() = nullptr;
  const EngineSubcommands* live = nullptr;  // null: it has no engine, or not in this program
};

}  // namespace dsys::cli
