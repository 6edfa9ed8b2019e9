// `dsys PROBLEM grade` and `dsys grade DIR`: grade one program or a class. common/grading makes the
// runs and scores them; this file records progress, writes the requested outputs, and sets the exit
// status.
#include "common/grading/grade.hpp"
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/commands/node.hpp"
#include "apps/dsys/folder_watcher.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/problem_lookup.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/grading/class_folder.hpp"
#include "common/grading/classroom/grade_class.hpp"
#include "common/grading/failure_report.hpp"
#include "common/grading/report_formats.hpp"
#include "common/grading/scoring.hpp"
#include "common/grading/terminal_report.hpp"
#include "common/os/sandbox.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/output_file.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

namespace dsys::cli {
namespace {

// The options of `grade` that are only for a class.
struct ClassArgs {
  grading::ClassOptions options;
  std::string sandbox;
  std::string time_limit = std::to_string(grading::time_of_student / 1s);

  void add_to(OptionParser& parser) {
    constexpr std::string_view group = "For a class";
    parser.add_option("--csv", "FILE", options.csv, "write a row for each student").in_group(group);
    parser.add_option("--reports", "DIR", options.reports, "write what each student would be told")
        .in_group(group);
    parser
        .add_flag("--submission", options.is_submission,
                  "one folder is one student's, whatever is in it")
        .in_group(group);
    parser
        .add_option("--sandbox", "KIND", sandbox, "namespaces, landlock or none; the best there is")
        .in_group(group);
    parser
        .add_option("--time-limit", "SECONDS", time_limit,
                    fmt::format("for each student, {} unless given", time_limit))
        .in_group(group);
  }

  // Whether a class is meant. Throws UsageError for options that are for one program.
  bool read(const OptionParser& parser) {
    const std::vector<std::string>& folders = options.folders;
    const std::size_t own = parser.count("--csv") + parser.count("--reports") +
                            parser.count("--submission") + parser.count("--sandbox") +
                            parser.count("--time-limit");
    if (folders.size() == 1 && !options.is_submission)
      grading::mind_kits_within(folders[0], own > 0);
    const bool are_many =
        folders.size() > 1 || (folders.size() == 1 && grading::is_class_folder(folders[0]));
    if (own == 0 && !are_many) return false;
    for (const char* const option : {"--exec", "--impl", "--watch", "--first-loss", "--html",
                                     "--svg", "--mermaid", "--shiviz"}) {
      if (parser.count(option) == 0) continue;
      throw UsageError(
          fmt::format("{}: is for one program, not for a class; leave it out", option));
    }
    if (folders.empty()) options.folders = {"."};
    options.time_limit =
        1s * static_cast<std::int64_t>(parse_integer("--time-limit", time_limit, 1, 1'000'000));
    std::vector<std::string_view> kinds;
    for (const SandboxKind sandbox_kind :
         {SandboxKind::namespaces, SandboxKind::landlock, SandboxKind::none}) {
      kinds.push_back(sandbox_name(sandbox_kind));
      if (kinds.back() == sandbox) options.sandbox_kind = sandbox_kind;
    }
    if (!sandbox.empty() && !options.sandbox_kind) refuse_choice("--sandbox", sandbox, kinds);
    return true;
  }
};

// What a grade runs, and what it asks.
struct GradeArgs {
  std::string implementation;
  std::string stage;
  std::string pass = std::to_string(grading::pass_percent);
  std::string jobs = std::to_string(cores());
  bool hint = false;
  bool watch = false;

  void add_to(OptionParser& parser, grading::GradeOptions& options) {
    parser.add_option("--exec", "CMD", options.exec,
                      "the command that runs it, instead of a folder");
    parser.add_option("--impl", "IMPL", implementation,
                      "the same as exec:CMD; or reference or flaw:NAME, to see what that earns");
    parser.add_option("--stage", "N", stage, "only up to this stage");
    parser.add_option("--group", "ID", options.group, "only the runs of this group, such as A1");
    parser.add_option("--scenario", "FILE", options.scenario_files,
                      "runs of your own, for more points (repeatable): `dsys help scenarios`");
    parser.add_option(
        "--pass", "N", pass,
        fmt::format("the pass mark in percent of the points, {} unless given; below it "
                    "the exit status is 1",
                    grading::pass_percent));
    parser.add_option("--jobs", "N", jobs, "runs at once; the grade does not depend on it");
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
          static_cast<unsigned>(parse_integer("--stage", stage, 1, problem.rubric.stages.size()));
    }
    options.pass = static_cast<unsigned>(parse_integer("--pass", pass, 0, 100));
    options.jobs = jobs_of(jobs);
  }
};

// What a grade tells, and where.
void add_grade_forms(OptionParser& parser, GradeArgs& grade, grading::GradeOptions& options,
                     grading::ReportOptions& reports) {
  parser.add_flag("--hint", grade.hint, "a second hint for each loss");
  parser.add_flag("--no-hints", "no hint at all").excludes("--hint");
  parser.add_flag("--timing", options.timing, "what the runs of each scenario cost");
  parser.add_flag("--first-loss", options.first_deduction,
                  "stop at the first lost point, with exit status 1 and no score");
  parser.add_flag("--watch", grade.watch, "grade again whenever a file of the folder changes");
  parser.add_flag("--json", reports.json, "one JSON document");
  parser.add_option("--junit", "FILE", reports.junit, "write a JUnit report");
  parser.add_option("--gradescope", "FILE", reports.gradescope,
                    "write Gradescope's results.json; a class: into a folder");
}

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
               const visualizer::DiagramOptions& diagrams, terminal::Terminal& terminal) {
  const bool is_built = !program.complaint;
  grading::Graded all = grading::graded_program(problem, options, program);
  if (is_built && grading::counts_as_progress(all, options)) note_grade(all);
  if (reports.json) terminal.line(grading::grade_json(all).dump());
  if (!reports.json) {
    grading::print_graded(all, options, program,
                          visualizer::ReportOutput(diagrams, terminal).terminal());
  }
  terminal.finish();  // whatever becomes of the files
  if (diagrams.are_wanted()) diagrams.draw(grading::page_of_deductions(all), terminal);
  terminal.finish();
  const int status = is_built && all.grade.passed(options.pass) ? exit_fine : exit_violation;
  if (reports.junit.empty() && reports.gradescope.empty()) return status;
  if (options.exec.empty()) all.students_kit = ".";
  const std::vector<std::string> stories = grading::group_stories(all);
  if (!reports.junit.empty()) {
    terminal::write_report("--junit", reports.junit,
                           std::string(grading::xml_head) + grading::junit_suite(all, stories, {}));
  }
  if (!reports.gradescope.empty()) {
    terminal::write_report("--gradescope", reports.gradescope,
                           grading::gradescope_json(all, stories).dump());
  }
  return status;
}

[[noreturn]] void watch(const problem::Problem& problem, const grading::GradeOptions& options,
                        const grading::ReportOptions& reports,
                        const visualizer::DiagramOptions& diagrams) {
  if (options.exec.empty() && !std::filesystem::is_directory(options.directory)) {
    (void)starter_kits::read_kit(options.directory);  // says what is wrong
  }
  grade_on_change(options.directory, [&](const std::function<void()>& has_built) {
    // A file may be half saved: the child says what is thrown, and the watch goes on.
    const starter_kits::BuiltProgram program = grading::program_to_grade(problem, options);
    has_built();
    terminal::Terminal terminal;
    (void)grade_once(problem, options, program, reports, diagrams, terminal);
  });
}

int grade_program(const problem::Problem& problem, const grading::GradeOptions& options,
                  const grading::ReportOptions& reports, const visualizer::DiagramOptions& diagrams,
                  bool is_watching, terminal::Terminal& terminal) {
  grading::check_what_is_graded(problem, options);
  // Before the work, not after it.
  if (!reports.junit.empty()) (void)terminal::Terminal("--junit", reports.junit);
  if (!reports.gradescope.empty()) (void)terminal::Terminal("--gradescope", reports.gradescope);
  if (is_watching) watch(problem, options, reports, diagrams);
  return grade_once(problem, options, grading::program_to_grade(problem, options), reports,
                    diagrams, terminal);
}

}  // namespace

int grade_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser(
      fmt::format("Grades a program that plays a {} of {}, out of 100; or those of a class.",
                  problem.role, problem.name));
  grading::GradeOptions options;
  grading::ReportOptions reports;
  GradeArgs grade;
  ClassArgs of_class;
  std::vector<std::string>& folders = of_class.options.folders;
  parser.add_option("dir", "DIR", folders, "the folder with its dsys.json; a class: class/*")
      .variadic();
  grade.add_to(parser, options);
  add_grade_forms(parser, grade, options, reports);
  of_class.add_to(parser);
  visualizer::DiagramOptions diagrams;
  add_diagram_options(parser, diagrams);
  parser.parse(fmt::format("dsys {} grade", problem.name), args);
  diagrams.settle(reports.json);
  if ((folders.empty() ? 0U : 1U) + parser.count("--exec") + parser.count("--impl") > 1) {
    throw UsageError("a folder, --exec and --impl: each say what is graded; give one");
  }
  if (std::count(folders.begin(), folders.end(), "") > 0) {
    throw UsageError("dir: is empty; give DIR, or leave it out");
  }
  const problem::Problem graded = with_own_stage(problem, options.scenario_files);
  grade.read(graded, options);
  if (grade.hint) options.hints = grading::Hints::both;
  if (parser.count("--no-hints") > 0) options.hints = grading::Hints::none;
  terminal::Terminal terminal;
  if (of_class.read(parser)) {
    return finished(terminal,
                    grading::grade_class(graded, options, reports, of_class.options, terminal));
  }
  if (!folders.empty()) options.directory = folders[0];
  return finished(terminal,
                  grade_program(graded, options, reports, diagrams, grade.watch, terminal));
}

// `dsys grade DIR`: the folder says which problem it answers; of a class, most folders do.
int grade_folder_command(std::span<const PlannedProblem> problems, const Args& args) {
  const bool asks = std::any_of(args.begin(), args.end(), [](const std::string& word) {
    return word == "--help" || word == "-h";
  });
  if (asks) return general_help_command(problems, {"grade"});
  const bool names_program = std::any_of(
      args.begin(), args.end(), [](const std::string& word) { return word.starts_with("--exec"); });
  if (names_program) throw UsageError("grade --exec: say of which problem: dsys PROBLEM grade");
  Args folders = args;
  std::erase_if(folders, [](const std::string& word) {
    std::error_code ignored;
    return !std::filesystem::is_directory(word, ignored);
  });
  if (const auto problem = grading::commonest_problem(folders)) {
    return grade_command(problem_named(problems, *problem).problem(), args);
  }
  const auto first = [&](const auto& is_it) {
    const auto found = std::find_if(args.begin(), args.end(), is_it);
    return found == args.end() ? std::string() : *found;
  };
  std::string folder =
      first([](const std::string& word) { return std::filesystem::exists(word + "/dsys.json"); });
  if (folder.empty() && !std::filesystem::exists("dsys.json")) {
    folder = first([](const std::string& word) {  // no option, nor the number of one
      return word.find_first_not_of("0123456789") != std::string::npos && !word.starts_with('-');
    });
  }
  const starter_kits::Kit kit = starter_kits::read_kit(folder.empty() ? "." : folder);
  return grade_command(problem_named(problems, kit.problem).problem(), args);
}

}  // namespace dsys::cli
