#include "common/grading/grade.hpp"

#include "apps/dsys/folder_watcher.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/core/error.hpp"
#include "common/os/parallel_for.hpp"
#include "common/core/suggestion.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <utility>

namespace dsys::cli {
namespace {

// --- The program ---

// As they stand behind `dsys PROBLEM grade`.
std::string program_words(const GradeOptions& options) {
  return options.exec.empty() ? shell_word(options.directory)
                              : fmt::format("--exec {}", shell_word(options.exec));
}

BuiltProgram built(const Problem& problem, const GradeOptions& options) {
  if (!options.exec.empty()) return {.cast = played_by(problem, {.words = options.exec})};
  return built_program(problem, options.directory);
}

// --- Grading ---

check::Efficiency measure(const Problem& problem, const Cast& cast) {
  RunRequest request{.scenario = std::string(problem.rubric.efficiency_scenario), .measures = true};
  cast.play_in(request);
  return problem.run(request).efficiency;
}

// Of all stories together, so that they cost no more than the grade itself; but a few for each.
constexpr std::uint64_t runs_of_all_stories = 120;
constexpr std::uint64_t runs_of_story_min = 10;

// Makes the runs smaller that stories are told of. Each is a piece of work of its own.
void shrink_losses(Graded& all, unsigned jobs) {
  std::vector<const study::Loss*> told;
  for (const ToldLoss& one : told_losses(all.grade)) {
    const bool has_run =
        one.loss->kind == study::Loss::Kind::broken || one.loss->kind == study::Loss::Kind::failed;
    const bool is_shortest = one.loss->run == study::RunKind::search;
    if (has_run && !is_shortest && one.same_as.empty()) told.push_back(one.loss);
  }
  ProgressBar bar("shrinking");
  std::mutex mutex;
  std::size_t done = 0;
  share_out(0, told.size(), jobs, [&](std::size_t i) {
    Breakage breakage = breakage_of(*told[i]);
    breakage.runs_max =
        std::clamp(runs_of_all_stories / told.size(), runs_of_story_min, runs_of_program_max);
    auto shrunk = shrunk_run(*all.problem, all.cast, breakage);
    const std::scoped_lock lock(mutex);
    if (shrunk) all.shrunk.emplace(run_key(*told[i]), *std::move(shrunk));
    bar.show(++done, told.size());
    return true;
  });
}

study::Outcome searched(const Problem& problem, const Cast& cast, const study::GradedRun& run) {
  ExploreRequest request{
      .exploration = std::string(run.scenario),
      .properties = run.properties,
      .limits = {.transitions = study::transitions_of_search, .calls = study::calls_of_search},
      .reductions = {.names = false}};  // what a program keeps has no names
  cast.play_in(request);
  Explored found = problem.explore(request);
  study::Outcome outcome{
      .result = {.failure = std::move(found.path.failure), .events = found.handler_calls},
      .way = std::move(found.path.steps),
      .not_searched = std::move(found.failure)};
  if (found.path.broken) outcome.result.verdicts.push_back(*std::move(found.path.broken));
  return outcome;
}

Graded graded(const Problem& problem, const Cast& cast, const GradeOptions& options) {
  Graded all{.problem = &problem,
             .cast = cast,
             .pass = options.pass,
             .grade = {},
             .efficiency = {},
             .reference = {}};
  ProgressBar bar("grading");
  all.grade = study::grade(
      problem.rubric,
      {.stage = options.stage,
       .group = options.group,
       .jobs = options.jobs,
       .patience = problem.patience,
       .stops_at_loss = options.first_loss,
       .run = [&](const study::GradedRun& run) { return outcome_of(problem, cast, run); },
       .progress = [&](std::size_t done, std::size_t of) { bar.show(done, of); }});
  if (options.first_loss) return all;
  const bool has_failed = all.grade.points == 0;
  if (!has_failed) all.efficiency = measure(problem, cast);
  all.reference = measure(problem, {});
  shrink_losses(all, options.jobs);
  return all;
}

// Other tools are told as of a program that does not start.
Graded not_built(const Problem& problem, const BuiltProgram& program, const GradeOptions& options) {
  const check::RunFailure failure{.node = node_id('n', 1),
                                  .what = "does not build: " + *program.complaint,
                                  .given = {},
                                  .last_words = {}};
  const auto fail = [&](const study::GradedRun& /*run*/) {
    return study::Outcome{.result = {.verdicts = {}, .failure = failure}};
  };
  return {.problem = &problem,
          .cast = program.cast,
          .pass = options.pass,
          .grade = study::grade(problem.rubric,
                                {.stage = options.stage, .group = options.group, .run = fail}),
          .efficiency = {},
          .reference = {}};
}

// --- On the screen ---

void print_group(const study::GroupResult& result, Terminal& terminal) {
  const bool is_full = result.losses.empty();
  const unsigned of = study::points_of(*result.group);
  std::vector<std::string> causes;
  for (const study::Loss& loss : result.losses) {
    const std::string what =
        loss.kind == study::Loss::Kind::broken || loss.kind == study::Loss::Kind::not_seen
            ? fmt::format("{} in {}", loss.verdict.text.id, loss.scenario)
            : std::string(loss.scenario);
    if (std::count(causes.begin(), causes.end(), what) == 0) causes.push_back(what);
  }
  const std::string why = fmt::format("{}", fmt::join(causes, ", "));
  terminal.labelled(fmt::format("  {} {:<3} ",
                                terminal.styled(is_full ? Style::good : Style::bad,
                                                fmt::format("{:>2} of {:>2}", result.points, of)),
                                result.group->id),
                    fmt::format("{}{}", result.group->name, why.empty() ? "" : ": lost by " + why));
}

std::string per_operation(const check::Efficiency& one) {
  const auto per = [&](std::uint64_t count) {
    return fmt::format("{}.{}", count / one.operations, count * 10 / one.operations % 10);
  };
  if (one.operations == 0) return "unknown, since none was completed";
  return fmt::format("{} messages, {} records, {}ms of virtual time", per(one.messages),
                     per(one.records),
                     one.waited / 1ms / static_cast<std::int64_t>(one.operations));
}

std::string_view how_often(study::RunKind run) {
  switch (run) {
    case study::RunKind::scenario:
      return "";
    case study::RunKind::drill:
      return ", every fault";
    case study::RunKind::search:
      return ", every order";
  }
  return "";
}

// The costliest first.
void print_timing(const Graded& all, Terminal& terminal) {
  std::vector<study::Cost> costs = all.grade.costs;
  std::stable_sort(costs.begin(), costs.end(),
                   [](const study::Cost& left, const study::Cost& right) {
                     return left.seconds > right.seconds;
                   });
  terminal.line();
  terminal.line("What the runs took, one after the other:");
  for (const study::Cost& one : costs) {
    terminal.line(fmt::format("  {:>7.2f} s {:>6} {:<4} {:>9} {:<6}  {}{}", one.seconds, one.runs,
                              one.runs == 1 ? "run" : "runs", one.events,
                              one.events == 1 ? "event" : "events", one.scenario,
                              how_often(one.run)));
  }
}

// With the last that the program said of it.
std::string reason_of(const check::RunFailure& why) {
  const std::string words = why.last_words.substr(0, why.last_words.find_last_not_of('\n') + 1);
  const std::string last = words.substr(words.rfind('\n') + 1);
  return fmt::format("{} {}{}{}", why.node, why.what, last.empty() ? "" : ": ", last);
}

// Those that cannot be made, with the reason that the first of them has.
void print_not_searched(const Graded& all, Terminal& terminal) {
  const auto& left_out = all.grade.not_searched;
  if (left_out.empty()) return;
  terminal.line();
  terminal.labelled("Not searched         ",
                    fmt::format("every order of events, in {} (this costs no point): {}.",
                                left_out.size() == 1 ? left_out[0].exploration
                                                     : fmt::format("{} searches", left_out.size()),
                                reason_of(left_out[0].why)));
}

// Progress is out of 100, and the learner's own: `dsys PROBLEM node` is the reference, or a flaw.
bool counts_as_progress(const Graded& all, const GradeOptions& options) {
  const bool is_ours =
      (options.exec + " ").find(fmt::format(" {} node ", all.problem->name)) != std::string::npos;
  return !is_ours && !all.grade.was_stopped && options.group.empty() &&
         options.scenario_files.empty();
}

void print_next(const Graded& all, const GradeOptions& options, Terminal& terminal) {
  const study::Grade& grade = all.grade;
  const study::Rubric& rubric = all.problem->rubric;
  if (!options.group.empty()) {
    terminal.paragraph("Only this group's own runs were made; without --group others count too.");
  } else if (grade.stage_reached < rubric.stages.size()) {
    const unsigned next = grade.stage_reached + 1;
    terminal.paragraph(fmt::format("Next: stage {}, {}.", next, rubric.stages[next - 1].title));
    std::string words = program_words(options);
    for (const std::string& file : options.scenario_files)
      words += " --scenario " + shell_word(file);
    terminal.paragraph(fmt::format("dsys {} grade {} --stage {}{}", all.problem->name, words, next,
                                   all.hints == Hints::first ? "   (--hint tells more)" : ""),
                       2);
  } else {
    terminal.paragraph(fmt::format(
        "All stages are passed. Next: dsys {} quiz, which asks what an interviewer asks then.",
        all.problem->name));
    if (counts_as_progress(all, options) && all.students_kit.empty()) {
      const std::string folder = options.exec.empty() ? " " + program_words(options) : "";
      print_command("How the reference does it: ",
                    fmt::format("dsys {} solution{}", all.problem->name, folder), terminal);
    }
    if (all.problem->engine.empty()) return;
    print_command("Now on the real one: ",
                  fmt::format("dsys {} demo {} --engine {}", all.problem->name,
                              program_words(options), all.problem->engine),
                  terminal);
  }
}

void print_grade(const Graded& all, const GradeOptions& options, Terminal& terminal) {
  const study::Grade& grade = all.grade;
  const study::Rubric& rubric = all.problem->rubric;
  terminal.line(
      terminal.styled(Style::strong, fmt::format("{}: {}", all.problem->title, all.cast.text())));
  unsigned stage = 0;
  for (const study::GroupResult& one : grade.groups) {
    if (one.stage != stage) {
      stage = one.stage;
      terminal.line(fmt::format("Stage {}: {}", stage, rubric.stages[stage - 1].title));
    }
    print_group(one, terminal);
  }
  print_stories(all, terminal);
  terminal.line();
  terminal.labelled(
      "An operation costs   ",
      fmt::format("{} (scenario {}).", per_operation(all.efficiency), rubric.efficiency_scenario));
  terminal.labelled("The reference's      ", per_operation(all.reference) + ".");
  print_not_searched(all, terminal);
  if (options.timing) print_timing(all, terminal);
  terminal.line();
  const Style style = grade.points == grade.of ? Style::good : Style::strong;
  terminal.line(terminal.styled(style, fmt::format("{} of {} points", grade.points, grade.of)));
  print_next(all, options, terminal);
}

// Of a grade that stopped there.
void print_first_loss(const Graded& all, Terminal& terminal) {
  if (all.grade.points == all.grade.of) {
    return terminal.line(fmt::format("{} of {} points", all.grade.points, all.grade.of));
  }
  for (const ToldLoss& one : told_losses(all.grade)) {
    if (one.loss->kind == study::Loss::Kind::not_run) continue;
    terminal.paragraph(
        fmt::format("Points are lost in {}: {}", one.result->group->id, loss_sentence(*one.loss)));
    return print_command("Replay: ", replay_command(all, *one.loss), terminal);
  }
}

void note_grade(const Graded& all) {
  note_progress(all.problem->name, [&](study::ProblemProgress& progress) {
    const study::Grade& grade = all.grade;
    progress.stage = std::max(progress.stage, grade.stage_reached);
    // Of the whole rubric, also where only its first stages were asked for.
    study::keep_best(progress.grade,
                     {.points = grade.points, .of = study::points_of(all.problem->rubric)});
  });
}

int grade_once(const Problem& problem, const GradeOptions& options, const BuiltProgram& program,
               Hints hints, const Pictures& pictures, Terminal& terminal) {
  const bool is_built = !program.complaint;
  Graded all = graded_program(problem, options, program, hints);
  if (is_built && counts_as_progress(all, options)) note_grade(all);
  if (options.json) terminal.line(grade_json(all));
  if (!options.json) print_graded(all, options, program, Report(pictures, terminal).terminal());
  terminal.finish();  // whatever becomes of the files
  if (pictures.are_wanted()) pictures.draw(album_of_losses(all), terminal);
  terminal.finish();
  const int status = is_built && all.grade.passed(options.pass) ? exit_fine : exit_violation;
  if (options.junit.empty() && options.gradescope.empty()) return status;
  if (options.exec.empty()) all.students_kit = ".";
  const std::vector<std::string> stories = group_stories(all);
  if (!options.junit.empty()) {
    write_report("--junit", options.junit, std::string(xml_head) + junit_suite(all, stories, {}));
  }
  if (!options.gradescope.empty()) {
    write_report("--gradescope", options.gradescope, gradescope_json(all, stories));
  }
  return status;
}

void check_group(const study::Rubric& rubric, const GradeOptions& options) {
  if (options.stage != 0) throw UsageError("--stage and --group: each says what is run; give one");
  std::vector<std::string_view> ids;
  for (const study::Stage& stage : rubric.stages) {
    for (const study::Group& group : stage.groups) ids.push_back(group.id);
  }
  if (std::count(ids.begin(), ids.end(), options.group) == 0)
    refuse_choice("--group", options.group, ids);
}

[[noreturn]] void watch(const Problem& problem, const GradeOptions& options, Hints hints,
                        const Pictures& pictures) {
  if (options.exec.empty() && !std::filesystem::is_directory(options.directory)) {
    (void)read_kit(options.directory);  // says what is wrong
  }
  grade_on_change(options.directory, [&](const std::function<void()>& has_built) {
    // A file may be half saved: the child says what is thrown, and the watch goes on.
    const BuiltProgram program = built(problem, options);
    has_built();
    Terminal terminal;
    (void)grade_once(problem, options, program, hints, pictures, terminal);
  });
}

}  // namespace

study::Outcome outcome_of(const Problem& problem, const Cast& cast, const study::GradedRun& run) {
  if (run.kind == study::RunKind::search) return searched(problem, cast, run);
  RunRequest request{.scenario = std::string(run.scenario),
                     .properties = run.properties,
                     .options = run.options()};
  cast.play_in(request);
  return {.result = problem.run(request).result};
}

void check_what_is_graded(const Problem& problem, const GradeOptions& options) {
  if (options.stage > problem.rubric.stages.size()) {
    throw UsageError(fmt::format("--stage {}: {} has the stages 1 to {}", options.stage,
                                 problem.name, problem.rubric.stages.size()));
  }
  if (!options.group.empty()) check_group(problem.rubric, options);
}

Graded graded_program(const Problem& problem, const GradeOptions& options,
                      const BuiltProgram& program, Hints hints) {
  Graded all = program.complaint ? not_built(problem, program, options)
                                 : graded(problem, program.cast, options);
  all.hints = hints;
  return all;
}

void print_graded(const Graded& all, const GradeOptions& options, const BuiltProgram& program,
                  Terminal& terminal) {
  if (program.complaint) return print_complaint(program, terminal);
  if (options.first_loss) return print_first_loss(all, terminal);
  print_grade(all, options, terminal);
}

int grade_program(const Problem& problem, const GradeOptions& options, Hints hints,
                  const Pictures& pictures, Terminal& terminal) {
  check_what_is_graded(problem, options);
  // Before the work, not after it.
  if (!options.junit.empty()) (void)Terminal("--junit", options.junit);
  if (!options.gradescope.empty()) (void)Terminal("--gradescope", options.gradescope);
  if (options.watch) watch(problem, options, hints, pictures);
  return grade_once(problem, options, built(problem, options), hints, pictures, terminal);
}

}  // namespace dsys::cli
