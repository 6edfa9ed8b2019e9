#include "apps/dsys/commands/grade.hpp"

#include "common/grading/classroom/grade_class.hpp"
#include "common/visualizer/diagrams.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

// The options of `grade` that are only for a class.
struct ClassWords {
  ClassOptions options;
  std::string sandbox;
  std::string time_limit = std::to_string(time_of_student / 1s);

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
    if (folders.size() == 1 && !options.is_submission) mind_kits_within(folders[0], own > 0);
    const bool are_many =
        folders.size() > 1 || (folders.size() == 1 && is_class_folder(folders[0]));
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
void add_grade_forms(CLI::App& app, GradeOptions& options) {
  app.add_flag("--hint", options.hint, "a second hint for each loss");
  app.add_flag("--no-hints")->description("no hint at all")->excludes("--hint");
  app.add_flag("--timing", options.timing, "what the runs of each scenario cost");
  app.add_flag("--first-loss", options.first_loss,
               "stop at the first lost point, with exit status 1 and no score");
  app.add_flag("--watch", options.watch, "grade again whenever a file of the folder changes");
  app.add_flag("--json", options.json, "one JSON document");
  app.add_option("--junit", options.junit, "write a JUnit report")->type_name("FILE");
  app.add_option("--gradescope", options.gradescope,
                 "write Gradescope's results.json; a class: into a folder")
      ->type_name("FILE");
}

// What a grade runs, and what it asks.
struct GradeWords {
  std::string implementation;
  std::string stage;
  std::string pass = std::to_string(study::pass_percent);
  std::string jobs = std::to_string(cores());

  void add_to(CLI::App& app, GradeOptions& options) {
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
                               study::pass_percent))
        ->type_name("N");
    app.add_option("--jobs", jobs, "runs at once; the grade does not depend on it")->type_name("N");
  }

  void read(const Problem& problem, GradeOptions& options) const {
    if (!implementation.empty()) {
      const Cast cast = implementation_named(problem, implementation);
      options.exec =
          cast.program ? cast.program->command.words : own_node_command(problem, cast.flaw);
    }
    if (!stage.empty()) {
      options.stage =
          static_cast<unsigned>(parse_whole("--stage", stage, 1, problem.rubric.stages.size()));
    }
    options.pass = static_cast<unsigned>(parse_whole("--pass", pass, 0, 100));
    options.jobs = jobs_of(jobs);
  }
};

}  // namespace

int grade_command(const Problem& problem, const Words& words) {
  CLI::App app{
      fmt::format("Grades a program that plays a {} of {}, out of 100; or those of a class.",
                  problem.role, problem.name)};
  GradeOptions options;
  GradeWords grade;
  ClassWords of_class;
  std::vector<std::string>& folders = of_class.options.folders;
  app.add_option("dir", folders, "the folder with its dsys.json; a class: class/*")
      ->type_name("DIR");
  grade.add_to(app, options);
  add_grade_forms(app, options);
  of_class.add_to(app);
  Pictures pictures;
  pictures.add_to(app);
  parse(app, fmt::format("dsys {} grade", problem.name), words);
  pictures.settle(options.json);
  if ((folders.empty() ? 0U : 1U) + app.count("--exec") + app.count("--impl") > 1) {
    throw UsageError("a folder, --exec and --impl: each say what is graded; give one");
  }
  if (std::count(folders.begin(), folders.end(), "") > 0) {
    throw UsageError("dir: is empty; give DIR, or leave it out");
  }
  const Problem graded = with_own_stage(problem, options.scenario_files);
  grade.read(graded, options);
  Hints hints = options.hint ? Hints::both : Hints::first;
  if (app.count("--no-hints") > 0) hints = Hints::none;
  Terminal terminal;
  if (of_class.read(app)) {
    return finished(terminal, grade_class(graded, options, hints, of_class.options, terminal));
  }
  if (!folders.empty()) options.directory = folders[0];
  return finished(terminal, grade_program(graded, options, hints, pictures, terminal));
}

}  // namespace dsys::cli
