#include "common/grading/grade.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/grading/deductions.hpp"
#include "common/os/parallel_for.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/problem/rubric.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/terminal/progress_bar.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::grading {
namespace {

properties::Efficiency measure(const problem::Problem& problem,
                               const problem::ImplementationChoice& choice) {
  problem::RunRequest request{.scenario = std::string(problem.rubric.efficiency_scenario),
                              .measures = true};
  choice.play_in(request);
  return problem.run(request).efficiency;
}

// Of all stories together, so that they cost no more than the grade itself; but a few for each.
constexpr std::uint64_t runs_of_all_stories = 120;
constexpr std::uint64_t runs_of_story_min = 10;

// Makes the runs smaller that stories are told of. Each is a piece of work of its own.
void shrink_deductions(Graded& all, unsigned jobs) {
  std::vector<const Deduction*> told;
  for (const ReportedDeduction& one : reported_deductions(all.grade)) {
    const bool has_run = one.deduction->kind == Deduction::Kind::broken ||
                         one.deduction->kind == Deduction::Kind::failed;
    const bool is_shortest = one.deduction->run == RunKind::search;
    if (has_run && !is_shortest && one.same_as.empty()) told.push_back(one.deduction);
  }
  terminal::ProgressBar bar("shrinking");
  std::mutex mutex;
  std::size_t done = 0;
  parallel_for(0, told.size(), jobs, [&](std::size_t i) {
    narration::FailingRun failing_run = failing_run_of(*told[i]);
    failing_run.runs_max = std::clamp(runs_of_all_stories / told.size(), runs_of_story_min,
                                      narration::runs_of_program_max);
    auto shrunk = narration::shrunk_run(*all.problem, all.implementation, failing_run);
    const std::scoped_lock lock(mutex);
    if (shrunk) all.shrunk.emplace(run_key(*told[i]), *std::move(shrunk));
    bar.show(++done, told.size());
    return true;
  });
}

Outcome searched(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                 const GradedRun& run) {
  problem::ExploreRequest request{
      .exploration = std::string(run.scenario),
      .properties = run.properties,
      .limits = {.transitions = transitions_of_search, .calls = calls_of_search},
      .reductions = {.names = false}};  // what a program keeps has no names
  choice.play_in(request);
  problem::Explored found = problem.explore(request);
  Outcome outcome{
      .result = {.failure = std::move(found.path.failure), .events = found.handler_calls},
      .counterexample = std::move(found.path.steps),
      .not_searched = std::move(found.failure)};
  if (found.path.broken) outcome.result.verdicts.push_back(*std::move(found.path.broken));
  return outcome;
}

Graded graded(const problem::Problem& problem, const problem::ImplementationChoice& choice,
              const GradeOptions& options) {
  Graded all{.problem = &problem,
             .implementation = choice,
             .pass = options.pass,
             .grade = {},
             .efficiency = {},
             .reference = {}};
  terminal::ProgressBar bar("grading");
  all.grade = grade(problem.rubric,
                    {.stage = options.stage,
                     .group = options.group,
                     .jobs = options.jobs,
                     .fault_durations = problem.fault_durations,
                     .stops_at_deduction = options.first_deduction,
                     .run = [&](const GradedRun& run) { return outcome_of(problem, choice, run); },
                     .progress = [&](std::size_t done, std::size_t of) { bar.show(done, of); }});
  if (options.first_deduction) return all;
  const bool has_failed = all.grade.points == 0;
  if (!has_failed) all.efficiency = measure(problem, choice);
  all.reference = measure(problem, {});
  shrink_deductions(all, options.jobs);
  return all;
}

// Other tools are told as of a program that does not start.
Graded not_built(const problem::Problem& problem, const starter_kits::BuiltProgram& program,
                 const GradeOptions& options) {
  const properties::RunFailure failure{.node = node_id('n', 1),
                                       .what = "does not build: " + *program.complaint,
                                       .given = {},
                                       .last_words = {}};
  const auto fail = [&](const GradedRun& /*run*/) {
    return Outcome{.result = {.verdicts = {}, .failure = failure}};
  };
  return {
      .problem = &problem,
      .implementation = program.implementation,
      .pass = options.pass,
      .grade = grade(problem.rubric, {.stage = options.stage, .group = options.group, .run = fail}),
      .efficiency = {},
      .reference = {}};
}

void check_group(const problem::Rubric& rubric, const GradeOptions& options) {
  if (options.stage != 0) throw UsageError("--stage and --group: each says what is run; give one");
  std::vector<std::string_view> ids;
  for (const problem::Stage& stage : rubric.stages) {
    for (const problem::Group& group : stage.groups) ids.push_back(group.id);
  }
  if (std::count(ids.begin(), ids.end(), options.group) == 0)
    refuse_choice("--group", options.group, ids);
}

}  // namespace

Outcome outcome_of(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                   const GradedRun& run) {
  if (run.kind == RunKind::search) return searched(problem, choice, run);
  problem::RunRequest request{.scenario = std::string(run.scenario),
                              .properties = run.properties,
                              .options = run.options()};
  choice.play_in(request);
  return {.result = problem.run(request).result};
}

void check_what_is_graded(const problem::Problem& problem, const GradeOptions& options) {
  if (options.stage > problem.rubric.stages.size()) {
    throw UsageError(fmt::format("--stage {}: {} has the stages 1 to {}", options.stage,
                                 problem.name, problem.rubric.stages.size()));
  }
  if (!options.group.empty()) check_group(problem.rubric, options);
}

Graded graded_program(const problem::Problem& problem, const GradeOptions& options,
                      const starter_kits::BuiltProgram& program) {
  Graded all = program.complaint ? not_built(problem, program, options)
                                 : graded(problem, program.implementation, options);
  all.hints = options.hints;
  return all;
}

const narration::ShrunkRun* find_shrunk(const Graded& graded, const Deduction& deduction) {
  const auto found = graded.shrunk.find(run_key(deduction));
  return found == graded.shrunk.end() ? nullptr : &found->second;
}

starter_kits::BuiltProgram program_to_grade(const problem::Problem& problem,
                                            const GradeOptions& options) {
  if (!options.exec.empty())
    return {.implementation = problem::played_by(problem, {.words = options.exec})};
  return starter_kits::built_program(problem, options.directory);
}

// `dsys PROBLEM node` runs the reference or a flaw, so it is not the learner's own program.
bool counts_as_progress(const Graded& all, const GradeOptions& options) {
  const bool is_ours =
      (options.exec + " ").find(fmt::format(" {} node ", all.problem->name)) != std::string::npos;
  return !is_ours && !all.grade.was_stopped && options.group.empty() &&
         options.scenario_files.empty();
}

}  // namespace dsys::grading
