// What the interviewer has in hand: a problem's interview.txt. problems/README.md has its form.
#pragma once

#include "common/problem/problem.hpp"
#include "common/study/interview_rules.hpp"
#include "common/study/interview_texts.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::interview {

using problem::Problem;

struct Point {
  std::size_t line = 0;
  Level level = Level::junior;
  std::string question;  // the line to tick, and the follow-up if it was left out
  std::string answer;
};

// What somebody in the team says.
struct Opinion {
  std::size_t line = 0;
  bool is_right = false;
  std::string claim;
  std::string reply;
};

struct Question {
  std::size_t line = 0;
  std::string text;
  std::vector<Point> points{};
  std::vector<Opinion> opinions{};
  std::string trace{};         // the flaw whose steps are shown; empty: none
  std::size_t other_step = 0;  // of the trace, as right an answer as its mistake; 0: none
};

struct Part {
  std::size_t line = 0;
  const PartForm* form = nullptr;
  std::vector<Question> questions{};
};

struct Guide {
  std::string file;           // for what is said of it
  std::string subject{};      // "design a distributed cache"
  std::vector<Part> parts{};  // those of `part_forms`, in their order

  // Throws UsageError that begins with file and line.
  [[noreturn]] void refuse(std::size_t line, std::string_view complaint) const;
};

// Throws UsageError that names the first line that has no such form.
Guide read_guide(std::string file, std::string_view text);

// Throws UsageError if the problem has no interview.
Guide guide_of(const Problem& problem);

// For the build: are the texts short enough, the opinions fair, and do the commands and traces
// exist? Throws UsageError that names the line.
void check_guide(const Guide& guide, const Problem& problem);

// By its name or one of its words, in any case: "hard". Throws UsageError that names the argument.
const PartForm& part_named(std::string_view argument, std::string_view words);

// What stands in backticks and begins with `dsys`.
std::vector<std::string_view> commands_in(std::string_view text);

}  // namespace dsys::interview
