#include "apps/dsys/problem_lookup.hpp"

#include "apps/dsys/left_out.hpp"
#include "apps/dsys/problem_aliases.hpp"
#include "apps/dsys/problem_command.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/study/course.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

const PlannedProblem* find_problem(std::span<const PlannedProblem> problems,
                                   std::string_view word) {
  const std::string small = to_lower(word);
  const auto found = std::find_if(problems.begin(), problems.end(), [&](const PlannedProblem& one) {
    return one.name == small || (!one.alias.empty() && one.alias == small);
  });
  return found == problems.end() ? nullptr : &*found;
}

const PlannedProblem& problem_named(std::span<const PlannedProblem> problems,
                                    const std::string& word) {
  const PlannedProblem* const found = find_problem(problems, word);
  if (found == nullptr) refuse_problem(problems, word);
  if (found->problem == nullptr) require_left_out(found->name);
  return *found;
}

std::vector<const problem::Problem*> course_of(std::span<const PlannedProblem> problems) {
  std::vector<const problem::Problem*> course;
  for (const PlannedProblem& one : problems) {
    if (one.problem != nullptr) course.push_back(&one.problem());
  }
  std::stable_sort(course.begin(), course.end(),
                   [](const problem::Problem* left, const problem::Problem* right) {
                     return interview::place_in_course(left->name) <
                            interview::place_in_course(right->name);
                   });
  return course;
}

void refuse_problem(std::span<const PlannedProblem> problems, const std::string& word) {
  if (is_subcommand(word)) {
    throw UsageError(fmt::format(
        "{0}: say of which problem, as in `dsys raft {0}` (`dsys list` shows all)", word));
  }
  const bool means_interview = word == "mock" || word.starts_with("practi");
  const std::string_view command =
      means_interview ? "interview"
                      : nearest_name(word, {"interview", "progress", "history", "doctor"});
  if (!command.empty()) {
    throw UsageError(fmt::format("{}: there is no such problem; did you mean `dsys {}`?",
                                 in_quotes(word), command));
  }
  if (const PlannedProblem* const near = find_problem(problems, problem_near(word))) {
    throw UsageError(fmt::format("{}: there is no such problem; the nearest is `dsys {}`: {}",
                                 in_quotes(word), near->name, near->title));
  }
  throw UsageError(fmt::format("{}: there is no such problem; {} (`dsys list` shows all)",
                               in_quotes(word),
                               right_name(word, names_of(problems, &PlannedProblem::name))));
}

}  // namespace dsys::cli
