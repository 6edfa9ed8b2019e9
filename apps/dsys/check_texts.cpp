// Run by the build: names the first wrong line in each problem's scenarios, stories, grading and
// interview.
#include "apps/dsys/problems.hpp"
#include "common/narration/flaw_story.hpp"
#include "common/problem/scenario_text.hpp"
#include "common/study/interview/guide.hpp"

#include <cstdio>
#include <exception>

int main() {
  int status = 0;
  for (const dsys::cli::PlannedProblem& planned : dsys::all_problems()) {
    if (planned.problem == nullptr) continue;
    try {
      const dsys::problem::Problem& problem = planned.problem();
      for (const auto& one : problem.scenarios) check_written(problem, one);
      for (const auto& one : problem.explorations) check_written(problem, one);
      dsys::story::check_stories(problem);
      if (dsys::interview::has_guide(problem))
        check_guide(dsys::interview::guide_of(problem), problem);
    } catch (const std::exception& error) {
      (void)std::fprintf(stderr, "error: %s\n", error.what());
      status = 1;
    }
  }
  return status;
}
