// Records the learner's progress for the subcommands.
#pragma once

#include "common/problem/problem.hpp"
#include "common/study/progress.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::study {

// Notes something about a problem. Nothing that goes wrong here makes a subcommand fail: it is told
// on standard error.
void note_progress(std::string_view problem,
                   const std::function<void(study::ProblemProgress&)>& change);

// Since 1970.
std::int64_t today();

// What is known so far.
study::Progress known_progress();

// "2 demos, broke 1 of 26 flaws, read 3 of 15 sections, quiz 12 of 15, grade 76 of 100, stage 3,
// interview 61 of 79, weakest: Numbers"; "" for nothing.
std::string progress_text(const problem::Problem& problem, const study::ProblemProgress& progress);

// The heads of a problem's study reading.
std::vector<std::string> heads_of(const problem::Problem& problem);

// How many quiz questions were answered correctly the last time. Without recorded answers, returns
// the score that an earlier release stored, if any.
std::optional<Score> quiz_score(const problem::Problem& problem, const ProblemProgress& progress);

// The command for the first step that is not done yet; empty if all are done.
std::string next_step(const problem::Problem& problem, const ProblemProgress& progress);

}  // namespace dsys::study
