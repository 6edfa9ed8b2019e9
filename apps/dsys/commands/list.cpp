#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/suggestion.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/problem.hpp"
#include "common/study/interview/course.hpp"
#include "common/study/interview/rules.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstddef>
#include <cstdio>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

std::string problem_json(const problem::Problem& problem) {
  std::vector<std::string> scenarios;
  for (const sim::Scenario& one : problem.scenarios) {
    scenarios.push_back(fmt::format(R"({{"id":{},"name":{},"title":{},"nodes":{}}})",
                                    json_quoted(one.id), json_quoted(one.name),
                                    json_quoted(one.title), one.nodes));
  }
  std::vector<std::string> properties;
  for (const check::Property& property : problem.properties) {
    const check::PropertyText& one = property.text;
    properties.push_back(fmt::format(R"({{"id":{},"name":{},"kind":{},"sentence":{},"source":{}}})",
                                     json_quoted(one.id), json_quoted(one.name),
                                     json_quoted(check::to_string(one.kind)),
                                     json_quoted(one.sentence), json_quoted(one.source)));
  }
  std::vector<std::string> flaws;
  for (const check::Flaw& one : problem.flaws) flaws.push_back(json_quoted(one.id));
  return fmt::format(
      R"({{"problem":{},"title":{},"question":{},"scenarios":{},"properties":{},"flaws":{}}})",
      json_quoted(problem.name), json_quoted(problem.title), json_quoted(problem.question),
      story::json_array(scenarios), story::json_array(properties), story::json_array(flaws));
}

// Each with what has been done of it, where the screen has room for that.
void print_problems(std::span<const PlannedProblem> problems, screen::Terminal& terminal) {
  constexpr std::size_t bare_lines = 24;
  const study::Progress progress = study::known_progress();
  const bool has_room =
      !terminal.height() || *terminal.height() >= bare_lines + 2 * progress.size();
  for (const PlannedProblem& one : problems) {
    const std::string names =
        one.alias.empty() ? std::string(one.name) : fmt::format("{}, {}", one.name, one.alias);
    const auto known = progress.find(one.name);
    const bool is_begun = one.problem != nullptr && known != progress.end();
    terminal.line(fmt::format(
        "  {} {:<{}} {} h{}", terminal.styled(screen::Style::strong, fmt::format("{:<17}", names)),
        one.title, terminal.width() < 80 ? 0 : 42, interview::hours_to_build(one.name),
        is_begun && !has_room ? terminal.styled(screen::Style::good, " (begun)") : ""));
    if (!is_begun || !has_room) continue;
    terminal.labelled(
        std::string(20, ' '),
        terminal.styled(screen::Style::good, study::progress_text(one.problem(), known->second)));
  }
}

}  // namespace

int list_problem(const problem::Problem& problem, bool json, screen::Terminal& terminal) {
  if (json) {
    terminal.line(problem_json(problem));
    return exit_fine;
  }
  const auto head = [&](std::string_view text) {
    terminal.line();
    terminal.line(terminal.styled(screen::Style::strong, text));
  };
  terminal.line(terminal.styled(screen::Style::strong, problem.title));
  terminal.paragraph(problem.question);
  head("Scenarios (dsys " + std::string(problem.name) + " demo --scenario NAME)");
  for (const sim::Scenario& one : problem.scenarios) {
    terminal.labelled(fmt::format("  {:<9} {:<16} ", one.id, one.name), one.title);
  }
  head("Properties");
  for (const check::Property& property : problem.properties) {
    const check::PropertyText& one = property.text;
    terminal.labelled(fmt::format("  {:<8} ", one.id),
                      fmt::format("{}: {}", one.name, one.sentence));
  }
  if (!problem.alternatives.empty()) {
    head(fmt::format("Alternatives (dsys {} demo {} NAME)", problem.name,
                     problem.alternatives_flag));
    for (const problem::Alternative& one : problem.alternatives) {
      terminal.labelled(fmt::format("  {:<8} ", one.name), one.title);
    }
  }
  head(fmt::format("Flaws (dsys {} break NAME)", problem.name));
  terminal.paragraph(fmt::format("{}", fmt::join(names_of(problem.flaws, &check::Flaw::id), ", ")),
                     2);
  return exit_fine;
}

int list_problems(std::span<const PlannedProblem> problems, bool json, screen::Terminal& terminal) {
  if (json) {
    std::vector<std::string> rows;
    for (const PlannedProblem& one : problems) {
      rows.push_back(fmt::format(R"({{"name":{},"title":{},"available":true}})",
                                 json_quoted(one.name), json_quoted(one.title)));
    }
    terminal.line(fmt::format(R"({{"problems":{}}})", story::json_array(rows)));
    return exit_fine;
  }
  terminal.line(
      terminal.styled(screen::Style::strong,
                      "dsys: ten distributed-systems interview problems that run and break"));
  terminal.line();
  print_problems(problems, terminal);
  terminal.paragraph(
      fmt::format("About so many hours to build; {} minutes to read, {} for an interview.",
                  interview::reading_minutes, interview::interview_minutes),
      2);
  terminal.line();
  terminal.labelled("dsys PROBLEM VERB   ",
                    "demo (the default), break, check, play, read, quiz, interview, start, grade, "
                    "solution, protocol, node, list. Each has --help.");
  terminal.labelled("Verbs of their own  ",
                    "queue delivery|retention, cache simulate|trace|writes, transactions "
                    "compare|history, service grpc");
  terminal.labelled("Without a problem   ",
                    "plan DAYS, interview, quiz, progress, history (judges your own "
                    "system), doctor (finds real systems)");
  terminal.paragraph(
      "Begin with `dsys hashring`, the smallest. `dsys plan 3` fills three evenings.");
  return exit_fine;
}

}  // namespace dsys::cli
