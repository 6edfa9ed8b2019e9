// Runs a quiz: asks one question at a time, or scores a list of answers, and records the result.
#pragma once

#include "apps/dsys/planned_problem.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace dsys::cli {

struct QuizOptions {
  std::optional<std::string> answers;  // 1=B,2=3 or a JSON file; none: each question is asked
  std::optional<std::uint64_t> seed;   // of the order; none: today's, and what was wrong first
  std::string count;                   // how many to ask, as given; empty: all
  bool list = false;
  bool json = false;
};

// Both return the exit status. The mixed quiz covers all problems in this build.
int quiz(const problem::Problem& problem, const QuizOptions& options, terminal::Terminal& terminal);
int mixed_quiz(std::span<const PlannedProblem> problems, const QuizOptions& options,
               terminal::Terminal& terminal);

}  // namespace dsys::cli
