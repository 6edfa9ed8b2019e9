// The command lines of `quiz`, `interview`, `plan` and `read interview`.
#pragma once

#include "apps/dsys/parsing.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/problem/problem.hpp"

#include <functional>
#include <span>
#include <string>

namespace dsys::cli {

int quiz_command(const problem::Problem& problem, const Words& words);
int mixed_quiz_command(std::span<const PlannedProblem> problems, const Words& words);

int interview_command(const problem::Problem& problem, const Words& words);

// About the problem whose last interview is longest ago.
int drawn_interview_command(std::span<const PlannedProblem> problems, const Words& words);

// `named` gives the problem that a word names, or throws UsageError.
int plan_command(std::span<const PlannedProblem> problems, const Words& words,
                 const std::function<const problem::Problem&(const std::string& word)>& named);

int read_interview_command(const Words& words);

}  // namespace dsys::cli
