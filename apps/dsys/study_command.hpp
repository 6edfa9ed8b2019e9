// The command lines of `quiz`, `interview`, `plan` and `read interview`.
#pragma once

#include "apps/dsys/parsing.hpp"
#include "apps/dsys/verbs.hpp"

#include <functional>
#include <span>
#include <string>

namespace dsys::cli {

int quiz_command(const Problem& problem, const Words& words);
int mixed_quiz_command(std::span<const PlannedProblem> problems, const Words& words);

int interview_command(const Problem& problem, const Words& words);

// About the problem whose last interview is longest ago.
int drawn_interview_command(std::span<const PlannedProblem> problems, const Words& words);

// `named` gives the problem that a word names, or throws UsageError.
int plan_command(std::span<const PlannedProblem> problems, const Words& words,
                 const std::function<const Problem&(const std::string& word)>& named);

int read_interview_command(const Words& words);

}  // namespace dsys::cli
