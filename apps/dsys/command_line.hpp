// Reads the command line and calls the verb.
#pragma once

#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/terminal/terminal.hpp"

#include <span>
#include <string_view>

namespace dsys::cli {

// Takes the words after its own. Throws UsageError, or Answered.
using Command = int (*)(Words words);

// The commands that a build may leave out; they are null then. And which build it is.
struct Extras {
  Command history = nullptr;
  int (*doctor)(bool json, screen::Terminal& terminal) = nullptr;
  std::string_view version{};  // 0.1.0 (commit f74ef2f)
};

// The words after the program's name. Gives the exit status; complaints go to standard error, one
// line each.
int run_command_line(std::span<const PlannedProblem> problems, const Extras& extras, Words words);

}  // namespace dsys::cli
