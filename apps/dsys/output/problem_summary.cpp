#include "apps/dsys/output/problem_summary.hpp"

#include "common/core/exit_status.hpp"
#include "common/core/suggestion.hpp"
#include "common/formats/json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <string_view>

namespace dsys::cli {
namespace {

Json problem_json(const problem::Problem& problem) {
  Json scenarios = Json::array();
  for (const simulator::Scenario& one : problem.scenarios) {
    scenarios.push_back(
        {{"id", one.id}, {"name", one.name}, {"title", one.title}, {"nodes", one.nodes}});
  }
  Json properties = Json::array();
  for (const properties::Property& property : problem.properties) {
    const properties::PropertyText& one = property.text;
    properties.push_back({{"id", one.id},
                          {"name", one.name},
                          {"kind", properties::to_string(one.kind)},
                          {"sentence", one.sentence},
                          {"source", one.source}});
  }
  return {
      {"problem", problem.name},      {"title", problem.title},
      {"question", problem.question}, {"scenarios", scenarios},
      {"properties", properties},     {"flaws", names_of(problem.flaws, &properties::Flaw::id)}};
}

}  // namespace

int list_problem(const problem::Problem& problem, bool json, terminal::Terminal& terminal) {
  if (json) {
    terminal.line(problem_json(problem).dump());
    return exit_fine;
  }
  const auto head = [&](std::string_view text) {
    terminal.line();
    terminal.line(terminal.styled(terminal::Style::strong, text));
  };
  terminal.line(terminal.styled(terminal::Style::strong, problem.title));
  terminal.paragraph(problem.question);
  head("Scenarios (dsys " + std::string(problem.name) + " demo --scenario NAME)");
  for (const simulator::Scenario& one : problem.scenarios) {
    terminal.labeled(fmt::format("  {:<9} {:<16} ", one.id, one.name), one.title);
  }
  head("Properties");
  for (const properties::Property& property : problem.properties) {
    const properties::PropertyText& one = property.text;
    terminal.labeled(fmt::format("  {:<8} ", one.id),
                     fmt::format("{}: {}", one.name, one.sentence));
  }
  if (!problem.alternatives.empty()) {
    head(fmt::format("Alternatives (dsys {} demo {} NAME)", problem.name,
                     problem.alternatives_flag));
    for (const problem::Alternative& one : problem.alternatives) {
      terminal.labeled(fmt::format("  {:<8} ", one.name), one.title);
    }
  }
  head(fmt::format("Flaws (dsys {} break NAME)", problem.name));
  terminal.paragraph(
      fmt::format("{}", fmt::join(names_of(problem.flaws, &properties::Flaw::id), ", ")), 2);
  return exit_fine;
}

}  // namespace dsys::cli
