#include "common/grading/terminal_report.hpp"

#include "common/grading/deductions.hpp"
#include "common/grading/failure_report.hpp"
#include "common/grading/grade.hpp"
#include "common/grading/scoring.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/rubric.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::grading {
namespace {

// As they stand behind `dsys PROBLEM grade`.
std::string program_words(const GradeOptions& options) {
  return options.exec.empty() ? shell_quote(options.directory)
                              : fmt::format("--exec {}", shell_quote(options.exec));
}

void print_group(const GroupResult& result, terminal::Terminal& terminal) {
  const bool is_full = result.deductions.empty();
  const unsigned of = problem::points_of(*result.group);
  std::vector<std::string> causes;
  for (const Deduction& deduction : result.deductions) {
    const std::string what =
        deduction.kind == Deduction::Kind::broken || deduction.kind == Deduction::Kind::not_seen
            ? fmt::format("{} in {}", deduction.verdict.text.id, deduction.scenario)
            : std::string(deduction.scenario);
    if (std::count(causes.begin(), causes.end(), what) == 0) causes.push_back(what);
  }
  const std::string why = fmt::format("{}", fmt::join(causes, ", "));
  terminal.labeled(
      fmt::format("  {} {:<3} ",
                  terminal.styled(is_full ? terminal::Style::good : terminal::Style::bad,
                                  fmt::format("{:>2} of {:>2}", result.points, of)),
                  result.group->id),
      fmt::format("{}{}", result.group->name, why.empty() ? "" : ": lost by " + why));
}

std::string per_operation(const properties::Efficiency& one) {
  const auto per = [&](std::uint64_t count) {
    return fmt::format("{}.{}", count / one.operations, count * 10 / one.operations % 10);
  };
  if (one.operations == 0) return "unknown, since none was completed";
  return fmt::format("{} messages, {} records, {}ms of virtual time", per(one.messages),
                     per(one.records),
                     one.waited / 1ms / static_cast<std::int64_t>(one.operations));
}

std::string_view how_often(RunKind run) {
  switch (run) {
    case RunKind::scenario:
      return "";
    case RunKind::sweep:
      return ", every fault";
    case RunKind::search:
      return ", every order";
  }
  return "";
}

// The costliest first.
void print_timing(const Graded& all, terminal::Terminal& terminal) {
  std::vector<Cost> costs = all.grade.costs;
  std::stable_sort(costs.begin(), costs.end(), [](const Cost& left, const Cost& right) {
    return left.seconds > right.seconds;
  });
  terminal.line();
  terminal.line("What the runs took, one after the other:");
  for (const Cost& one : costs) {
    terminal.line(fmt::format("  {:>7.2f} s {:>6} {:<4} {:>9} {:<6}  {}{}", one.seconds, one.runs,
                              one.runs == 1 ? "run" : "runs", one.events,
                              one.events == 1 ? "event" : "events", one.scenario,
                              how_often(one.run)));
  }
}

// With the last that the program said of it.
std::string reason_of(const properties::RunFailure& why) {
  const std::string words = why.last_words.substr(0, why.last_words.find_last_not_of('\n') + 1);
  const std::string last = words.substr(words.rfind('\n') + 1);
  return fmt::format("{} {}{}{}", why.node, why.what, last.empty() ? "" : ": ", last);
}

// Those that cannot be made, with the reason that the first of them has.
void print_not_searched(const Graded& all, terminal::Terminal& terminal) {
  const auto& left_out = all.grade.not_searched;
  if (left_out.empty()) return;
  terminal.line();
  terminal.labeled("Not searched         ",
                   fmt::format("every order of events, in {} (this costs no point): {}.",
                               left_out.size() == 1 ? left_out[0].exploration
                                                    : fmt::format("{} searches", left_out.size()),
                               reason_of(left_out[0].why)));
}

void print_next(const Graded& all, const GradeOptions& options, terminal::Terminal& terminal) {
  const Grade& grade = all.grade;
  const problem::Rubric& rubric = all.problem->rubric;
  if (!options.group.empty()) {
    terminal.paragraph("Only this group's own runs were made; without --group others count too.");
  } else if (grade.stage_reached < rubric.stages.size()) {
    const unsigned next = grade.stage_reached + 1;
    terminal.paragraph(fmt::format("Next: stage {}, {}.", next, rubric.stages[next - 1].title));
    std::string words = program_words(options);
    for (const std::string& file : options.scenario_files)
      words += " --scenario " + shell_quote(file);
    terminal.paragraph(fmt::format("dsys {} grade {} --stage {}{}", all.problem->name, words, next,
                                   all.hints == Hints::first ? "   (--hint tells more)" : ""),
                       2);
  } else {
    terminal.paragraph(fmt::format(
        "All stages are passed. Next: dsys {} quiz, which asks what an interviewer asks then.",
        all.problem->name));
    if (counts_as_progress(all, options) && all.students_kit.empty()) {
      const std::string folder = options.exec.empty() ? " " + program_words(options) : "";
      narration::print_command("How the reference does it: ",
                               fmt::format("dsys {} solution{}", all.problem->name, folder),
                               terminal);
    }
    if (all.problem->engine.empty()) return;
    narration::print_command("Now on the real one: ",
                             fmt::format("dsys {} demo {} --engine {}", all.problem->name,
                                         program_words(options), all.problem->engine),
                             terminal);
  }
}

void print_grade(const Graded& all, const GradeOptions& options, terminal::Terminal& terminal) {
  const Grade& grade = all.grade;
  const problem::Rubric& rubric = all.problem->rubric;
  terminal.line(terminal.styled(terminal::Style::strong, fmt::format("{}: {}", all.problem->title,
                                                                     all.implementation.text())));
  unsigned stage = 0;
  for (const GroupResult& one : grade.groups) {
    if (one.stage != stage) {
      stage = one.stage;
      terminal.line(fmt::format("Stage {}: {}", stage, rubric.stages[stage - 1].title));
    }
    print_group(one, terminal);
  }
  print_stories(all, terminal);
  terminal.line();
  terminal.labeled(
      "An operation costs   ",
      fmt::format("{} (scenario {}).", per_operation(all.efficiency), rubric.efficiency_scenario));
  terminal.labeled("The reference's      ", per_operation(all.reference) + ".");
  print_not_searched(all, terminal);
  if (options.timing) print_timing(all, terminal);
  terminal.line();
  const terminal::Style style =
      grade.points == grade.of ? terminal::Style::good : terminal::Style::strong;
  terminal.line(terminal.styled(style, fmt::format("{} of {} points", grade.points, grade.of)));
  print_next(all, options, terminal);
}

// Of a grade that stopped there.
void print_first_deduction(const Graded& all, terminal::Terminal& terminal) {
  if (all.grade.points == all.grade.of) {
    return terminal.line(fmt::format("{} of {} points", all.grade.points, all.grade.of));
  }
  for (const ReportedDeduction& one : reported_deductions(all.grade)) {
    if (one.deduction->kind == Deduction::Kind::not_run) continue;
    terminal.paragraph(fmt::format("Points are lost in {}: {}", one.result->group->id,
                                   deduction_sentence(*one.deduction)));
    return narration::print_command("Replay: ", replay_command(all, *one.deduction), terminal);
  }
}

}  // namespace

void print_graded(const Graded& all, const GradeOptions& options,
                  const starter_kits::BuiltProgram& program, terminal::Terminal& terminal) {
  if (program.complaint) return starter_kits::print_complaint(program, terminal);
  if (options.first_deduction) return print_first_deduction(all, terminal);
  print_grade(all, options, terminal);
}

}  // namespace dsys::grading
