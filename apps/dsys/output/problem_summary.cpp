#include "apps/dsys/output/problem_summary.hpp"

#include "common/core/exit_status.hpp"
#include "common/core/suggestion.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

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

}  // namespace dsys::cli
