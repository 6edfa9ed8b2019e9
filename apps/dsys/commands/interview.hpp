// The verbs that prepare for the interview itself: `interview`, `plan`, and the cards of `quiz`.
#pragma once

#include "common/problem/problem.hpp"
#include "common/study/interview/plan.hpp"
#include "common/study/interview/rules.hpp"
#include "common/terminal/terminal.hpp"

#include <optional>
#include <string>
#include <vector>

namespace dsys::cli {

struct InterviewOptions {
  std::optional<interview::Level> level{};    // none: senior, and on the sheet all
  const interview::PartForm* step = nullptr;  // null: all parts
  std::string answers;                        // a script; "-": standard input
  std::string save;                           // a file for the notes
  bool sheet = false;
  bool json = false;
};
// Without a script, a pipe on either side gets the sheet.
int interview_about(const problem::Problem& problem, const InterviewOptions& options,
                    screen::Terminal& terminal);

int show_plan(const std::vector<const problem::Problem*>& problems, interview::TimeLeft time,
              bool json, screen::Terminal& terminal);

// The file "-" is standard output.
int write_cards(const std::vector<const problem::Problem*>& problems, const std::string& file,
                screen::Terminal& terminal);

}  // namespace dsys::cli
