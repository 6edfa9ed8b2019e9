#include "apps/dsys/engine_commands/engine_commands.hpp"
#include "apps/dsys/engine_commands/run_printer.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/node_id.hpp"
#include "common/engines/catalog.hpp"
#include "common/formats/json.hpp"
#include "common/narration/run_report.hpp"
#include "common/properties/property.hpp"
#include "common/simulator/scenario.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::engines {
namespace {

// Names by the reason for which they are set aside.
using ByReason = std::map<std::string, std::vector<std::string_view>>;

void print_section(std::string_view head, terminal::Terminal& terminal) {
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::strong, head));
}

void print_set_aside(std::string_view head, const ByReason& all, terminal::Terminal& terminal) {
  if (!all.empty()) print_section(head, terminal);
  for (const auto& [why, names] : all) {
    terminal.labeled("  - ", fmt::format("{}: {}", fmt::join(names, ", "), why));
  }
}

void print_scenarios(const Catalog& catalog, terminal::Terminal& terminal) {
  ByReason aside;
  print_section("Scenarios", terminal);
  for (const simulator::Scenario& one : catalog.problem.scenarios) {
    if (const std::string why = catalog.why_not_played(one.name); !why.empty()) {
      aside[why].push_back(one.name);
      continue;
    }
    terminal.labeled(fmt::format("  {:<18} {:>5}  ", one.name, to_string(one.length)), one.title);
  }
  print_set_aside("Not played", aside, terminal);
}

void print_properties(const Catalog& catalog, terminal::Terminal& terminal) {
  ByReason aside;
  std::vector<std::string> judged;
  for (const properties::Property& property : catalog.problem.properties) {
    const properties::PropertyText& one = property.text;
    if (const std::string why(catalog.why_not_judged(one.id)); !why.empty()) {
      aside[why].push_back(one.id);
    } else if (one.kind == properties::PropertyKind::always) {
      judged.push_back(fmt::format("{} {}", one.id, one.name));
    }
  }
  print_section("Judged", terminal);
  terminal.paragraph(fmt::format("{}", fmt::join(judged, ", ")), 2);
  print_set_aside("Not judged", aside, terminal);
}

Json offer_json(const Catalog& catalog) {
  Json scenarios = Json::array();
  for (const simulator::Scenario& one : catalog.problem.scenarios) {
    if (!catalog.why_not_played(one.name).empty()) continue;
    scenarios.push_back({{"id", one.id},
                         {"name", one.name},
                         {"title", one.title},
                         {"length_ns", one.length.count()}});
  }
  return {{"problem", catalog.problem.name},
          {"engine", engine_json(catalog)},
          {"scenarios", scenarios}};
}

}  // namespace

int list(const Catalog& catalog, bool json, terminal::Terminal& terminal) {
  if (json) {
    terminal.line(offer_json(catalog).dump());
    return exit_fine;
  }
  const std::string_view name = catalog.problem.name;
  terminal.paragraph(
      terminal.styled(terminal::Style::strong,
                      fmt::format("{}: what runs on {}", catalog.problem.title, catalog.text())));
  print_scenarios(catalog, terminal);
  print_properties(catalog, terminal);
  terminal.line();
  narration::print_command(
      "Run one: ",
      fmt::format("dsys {} demo {} {}", name, catalog.problem.default_scenario, catalog.words()),
      terminal);
  narration::print_command("The flaws that break here: ",
                           fmt::format("dsys {} break {}", name, catalog.words()), terminal);
  return exit_fine;
}

}  // namespace dsys::engines
