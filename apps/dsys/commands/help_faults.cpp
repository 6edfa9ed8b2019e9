// `dsys PROBLEM help faults`: the words for faults, scripts and what they wait for.
#include "apps/dsys/commands/commands.hpp"
#include "common/core/exit_status.hpp"
#include "common/narration/run_report.hpp"
#include "common/node_protocol/protocol_types.hpp"
#include "common/problem/problem.hpp"
#include "common/simulator/fault.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

using Row = std::pair<std::string_view, std::string_view>;

constexpr std::array<Row, 5> moments{
    {{"300ms FAULT", "at this time of the run"},
     {"after 50ms FAULT", "so long after the step before it"},
     {"when EVENT FAULT", "as soon as this happens; see below"},
     {"event 120 FAULT", "at the event of this number; --trace json shows the numbers"},
     {"FAULT", "at once, after the step before it"}}};

void print_rows(std::span<const Row> rows, screen::Terminal& terminal) {
  constexpr std::size_t form_width = 28;
  for (const auto& [form, what] : rows) {
    const bool is_long = form.size() > form_width;
    if (is_long) terminal.line(fmt::format("  {}", form));
    terminal.labelled(fmt::format("  {:<{}} ", is_long ? "" : form, form_width), what);
  }
}

// "term", "voted_for"; also those of a list of values are named by the list.
std::string fields_of(const bridge::NamedType& type) {
  std::vector<std::string_view> names;
  for (const bridge::FieldType& field : type.fields) names.push_back(field.name);
  return names.empty() ? type.name : fmt::format("{} ({})", type.name, fmt::join(names, ", "));
}

void print_events(const problem::Problem& problem, screen::Terminal& terminal) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> verbs{
      {{"emits", "outputs"},
       {"sends, receives, loses", "messages"},
       {"fires", "timers"},
       {"writes", "records"}}};
  const auto groups = bridge::groups_of(*problem.all_types, {});
  for (const auto& [verb, group_name] : verbs) {
    for (const bridge::TypeGroup& group : groups) {
      if (group.name != group_name) continue;
      std::vector<std::string> types;
      for (const bridge::NamedType& type : group.types) types.push_back(fields_of(type));
      terminal.labelled(fmt::format("  {:<23} ", verb), fmt::format("{}", fmt::join(types, ", ")));
    }
  }
  terminal.line("  syncs, restarts         alone");
}

std::string roles_of(const problem::Problem& problem) {
  std::set<std::string_view> roles;
  for (const sim::Scenario& one : problem.scenarios)
    roles.insert(one.roles.begin(), one.roles.end());
  return roles.empty() ? "" : fmt::format("; here also {}", fmt::join(roles, ", "));
}

}  // namespace

int print_faults_help(const problem::Problem& problem, screen::Terminal& terminal) {
  const auto head = [&](std::string_view text) {
    terminal.line();
    terminal.line(terminal.styled(screen::Style::strong, text));
  };
  terminal.line(
      terminal.styled(screen::Style::strong, fmt::format("Faults and scripts: {}", problem.name)));
  terminal.paragraph(
      "A step is a fault with the moment at which it strikes. A scenario has a script of such "
      "steps, taken one after the other. --fault adds one of your own beside it; --script, once "
      "for each step, takes its place.");
  terminal.line();
  const std::string example =
      fmt::format("dsys {} demo --scenario {} ", problem.name, problem.default_scenario);
  terminal.line("  " + example + R"(--fault "300ms crash n1")");
  story::print_command(
      "  ", example + R"(--script "300ms crash n1" --script "after 1s restart n1")", terminal);
  head("When");
  print_rows(moments, terminal);
  head("Faults");
  std::vector<Row> rows;
  for (const sim::FaultText& one : sim::fault_texts()) rows.emplace_back(one.form, one.what);
  print_rows(rows, terminal);
  terminal.line();
  terminal.paragraph(
      fmt::format("NODE is a name such as n1, or * for all{}. A link is n1->n2, or "
                  "n1<->n2 for both ways.",
                  roles_of(problem)));
  head("Events that a step can wait for");
  terminal.paragraph(
      "Who, what it does, of which type; then, if it matters, to or from whom, and fields:");
  terminal.line("  when n2 sends TYPE to n3 FIELD>=3 crash n2");
  terminal.line();
  print_events(problem, terminal);
  return exit_fine;
}

}  // namespace dsys::cli
