// Finds the problem that a word on the command line names.
#pragma once

#include "apps/dsys/planned_problem.hpp"
#include "common/problem/problem.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

// By name or alias, ignoring case. Null if the word names no problem.
const PlannedProblem* find_problem(std::span<const PlannedProblem> problems, std::string_view word);

// Throws UsageError if the word names no problem, or one that this build left out.
const PlannedProblem& problem_named(std::span<const PlannedProblem> problems,
                                    const std::string& word);

// The problems in this build, in the recommended order of study.
std::vector<const problem::Problem*> course_of(std::span<const PlannedProblem> problems);

// Throws UsageError that suggests what the word may have meant.
[[noreturn]] void refuse_problem(std::span<const PlannedProblem> problems, const std::string& word);

}  // namespace dsys::cli
