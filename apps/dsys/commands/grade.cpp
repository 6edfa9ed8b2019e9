#include "apps/dsys/commands/grade.hpp"

#include "apps/dsys/folder_watcher.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/grading/class_folder.hpp"
#include "common/grading/classroom/grade_class.hpp"
#include "common/grading/failure_report.hpp"
#include "common/grading/grade.hpp"
#include "common/grading/report_formats.hpp"
#include "common/grading/scoring.hpp"
#include "common/grading/terminal_report.hpp"
#include "common/os/sandbox.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/problem/rubric.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/output_file.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

// The options of `grade` that are only for a class.
struct ClassWords {
  grading::ClassOptions options;
  std::string sandbox;
  std::string time_limit = std::to_string(grading::time_of_student / 1s);

  void add_to(CLI::App& app) {
    const std::string group = "For a class";
    app.add_option("--csv", options.csv, "write a row for each student")
        ->type_name("FILE")
        ->group(group);
    app.add_option("--reports", options.reports, "write what each student would be told")
        ->type_name("DIR")
        ->group(group);
    app.add_flag("--submission", options.is_submission,
                 "one folder is one student's, whatever is in it")
        ->group(group);
    app.add_option("--sandbox", sandbox, "namespaces, landlock or none; the best there is")
        ->type_name("KIND")
        ->group(group);
    app.add_option("--time-limit", time_limit,
                   fmt::format("for each student, {} unless given", time_limit))
        ->type_name("SECONDS")
        ->group(group);
  }

  // Whether a class is meant. Throws UsageError for options that are for one program.
  bool read(const CLI::App& app) {
    const std::vector<std::string>& folders = options.folders;
    const std::size_t own = app.count("--csv") + app.count("--reports") +
                            app.count("--submission") + app.count("--sandbox") +
                            app.count("--time-limit");
    if (folders.size() == 1 && !options.is_submission)
      grading::mind_kits_within(folders[0], own > 0);
    const bool are_many =
        folders.size() > 1 || (folders.size() == 1 && grading::is_class_folder(folders[0]));
    if (own == 0 && !are_many) return false;
    for (const char* const option : {"--exec", "--impl", "--watch", "--first-loss", "--html",
                                     "--svg", "--mermaid", "--shiviz"}) {
      if (app.count(option) == 0) continue;
      throw UsageError(
          fmt::format("{}: is for one program, not for a class; leave it out", option));
    }
    if (folders.empty()) options.folders = {"."};
    options.time_limit =
        1s * static_cast<std::int64_t>(parse_whole("--time-limit", time_limit, 1, 1'000'000));
    std::vector<std::string_view> kinds;
    for (const Walls walls : {Walls::namespaces, Walls::landlock, Walls::none}) {
      kinds.push_back(name_of_walls(walls));
      if (kinds.back() == sandbox) options.walls = walls;
    }
    if (!sandbox.empty() && !options.walls) refuse_choice("--sandbox", sandbox, kinds);
    return true;
  }
};

// What a grade tells, and where.
void add_grade_forms(CLI::App& app, grading::GradeOptions& options,
                     grading::ReportOptions& reports) {
  app.add_flag("--hint")->description("a second hint for each loss");
  app.add_flag("--no-hints")->description("no hint at all")->excludes("--hint");
  app.add_flag("--timing", options.timing, "what the runs of each scenario cost");
  app.add_flag("--first-loss", options.first_loss,
               "stop at the first lost point, with exit status 1 and no score");
  app.add_flag("--watch")->description("grade again whenever a file of the folder changes");
  app.add_flag("--json", reports.json, "one JSON document");
  app.add_option("--junit", reports.junit, "write a JUnit report")->type_name("FILE");
  app.add_option("--gradescope", reports.gradescope,
                 "write Gradescope's results.json; a class: into a folder")
      ->type_name("FILE");
}

// What a grade runs, and what it asks.
struct GradeWords {
  std::string implementation;
  std::string stage;
  std::string pass = std::to_string(grading::pass_percent);
  std::string jobs = std::to_string(cores());

  void add_to(CLI::App& app, grading::GradeOptions& options) {
    app.add_option("--exec", options.exec, "the command that runs it, instead of a folder")
        ->type_name("CMD");
    app.add_option("--impl", implementation,
                   "the same as exec:CMD; or reference or flaw:NAME, to see what that earns")
        ->type_name("IMPL");
    app.add_option("--stage", stage, "only up to this stage")->type_name("N");
    app.add_option("--group", options.group, "only the runs of this group, such as A1")
        ->type_name("ID");
    app.add_option("--scenario", options.scenario_files,
                   "runs of your own, for more points (repeatable): `dsys help scenarios`")
        ->type_name("FILE")
        ->type_size(1)
        ->allow_extra_args(false);
    app.add_option("--pass", pass,
                   fmt::format("the pass mark in percent of the points, {} unless given; below it "
                               "the exit status is 1",
                               grading::pass_percent))
        ->type_name("N");
    app.add_option("--jobs", jobs, "runs at once; the grade does not depend on it")->type_name("N");
  }

  void read(const problem::Problem& problem, grading::GradeOptions& options) const {
    if (!implementation.empty()) {
      const problem::ImplementationChoice choice =
          problem::implementation_named(problem, implementation);
      options.exec =
          choice.program ? choice.program->command.words : own_node_command(problem, choice.flaw);
    }
    if (!stage.empty()) {
      options.stage =
          static_cast<unsigned>(parse_whole("--stage", stage, 1, problem.rubric.stages.size()));
    }
    options.pass = static_cast<unsigned>(parse_whole("--pass", pass, 0, 100));
    options.jobs = jobs_of(jobs);
  }
};

void note_grade(const grading::Graded& all) {
  study::note_progress(all.problem->name, [&](study::ProblemProgress& progress) {
    const grading::Grade& grade = all.grade;
    progress.stage = std::max(progress.stage, grade.stage_reached);
    // Of the whole rubric, also where only its first stages were asked for.
    study::keep_best(progress.grade,
                     {.points = grade.points, .of = problem::points_of(all.problem->rubric)});
  });
}

int grade_once(const problem::Problem& problem, const grading::GradeOptions& options,
               const starter_kits::BuiltProgram& program, const grading::ReportOptions& reports,
               const page::Pictures& pictures, screen::Terminal& terminal) {
  const bool is_built = !program.complaint;
  grading::Graded all = grading::graded_program(problem, options, program);
  if (is_built && grading::counts_as_progress(all, options)) note_grade(all);
  if (reports.json) terminal.line(grading::grade_json(all));
  if (!reports.json)
    grading::print_graded(all, options, program, page::Report(pictures, terminal).terminal());
  terminal.finish();  // whatever becomes of the files
  if (pictures.are_wanted()) pictures.draw(grading::album_of_losses(all), terminal);
  terminal.finish();
  const int status = is_built && all.grade.passed(options.pass) ? exit_fine : exit_violation;
  if (reports.junit.empty() && reports.gradescope.empty()) return status;
  if (options.exec.empty()) all.students_kit = ".";
  const std::vector<std::string> stories = grading::group_stories(all);
  if (!reports.junit.empty()) {
    screen::write_report("--junit", reports.junit,
                         std::string(grading::xml_head) + grading::junit_suite(all, stories, {}));
  }
  if (!reports.gradescope.empty()) {
    screen::write_report("--gradescope", reports.gradescope,
                         grading::gradescope_json(all, stories));
  }
  return status;
}

[[noreturn]] void watch(const problem::Problem& problem, const grading::GradeOptions& options,
                        const grading::ReportOptions& reports, const page::Pictures& pictures) {
  if (options.exec.empty() && !std::filesystem::is_directory(options.directory)) {
    (void)starter_kits::read_kit(options.directory);  // says what is wrong
  }
  grade_on_change(options.directory, [&](const std::function<void()>& has_built) {
    // A file may be half saved: the child says what is thrown, and the watch goes on.
    const starter_kits::BuiltProgram program = grading::program_to_grade(problem, options);
    has_built();
    screen::Terminal terminal;
    (void)grade_once(problem, options, program, reports, pictures, terminal);
  });
}

int grade_program(const problem::Problem& problem, const grading::GradeOptions& options,
                  const grading::ReportOptions& reports, const page::Pictures& pictures,
                  bool is_watching, screen::Terminal& terminal) {
  grading::check_what_is_graded(problem, options);
  // Before the work, not after it.
  if (!reports.junit.empty()) (void)screen::Terminal("--junit", reports.junit);
  if (!reports.gradescope.empty()) (void)screen::Terminal("--gradescope", reports.gradescope);
  if (is_watching) watch(problem, options, reports, pictures);
  return grade_once(problem, options, grading::program_to_grade(problem, options), reports,
                    pictures, terminal);
}

}  // namespace

int grade_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{
      fmt::format("Grades a program that plays a {} of {}, out of 100; or those of a class.",
                  problem.role, problem.name)};
  grading::GradeOptions options;
  grading::ReportOptions reports;
  GradeWords grade;
  ClassWords of_class;
  std::vector<std::string>& folders = of_class.options.folders;
  app.add_option("dir", folders, "the folder with its dsys.json; a class: class/*")
      ->type_name("DIR");
  grade.add_to(app, options);
  add_grade_forms(app, options, reports);
  of_class.add_to(app);
  page::Pictures pictures;
  add_diagram_options(app, pictures);
  parse(app, fmt::format("dsys {} grade", problem.name), words);
  pictures.settle(reports.json);
  if ((folders.empty() ? 0U : 1U) + app.count("--exec") + app.count("--impl") > 1) {
    throw UsageError("a folder, --exec and --impl: each say what is graded; give one");
  }
  if (std::count(folders.begin(), folders.end(), "") > 0) {
    throw UsageError("dir: is empty; give DIR, or leave it out");
  }
  const problem::Problem graded = with_own_stage(problem, options.scenario_files);
  grade.read(graded, options);
  if (app.count("--hint") > 0) options.hints = grading::Hints::both;
  if (app.count("--no-hints") > 0) options.hints = grading::Hints::none;
  screen::Terminal terminal;
  if (of_class.read(app)) {
    return finished(terminal,
                    grading::grade_class(graded, options, reports, of_class.options, terminal));
  }
  if (!folders.empty()) options.directory = folders[0];
  return finished(terminal, grade_program(graded, options, reports, pictures,
                                          app.count("--watch") > 0, terminal));
}

}  // namespace dsys::cli
