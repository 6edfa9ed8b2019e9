#include "common/engines/catalog.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/text.hpp"
#include "common/os/shell_quoting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace dsys::engines {
namespace {

std::string_view reason_in(const std::vector<Exclusion>& rows, std::string_view name) {
  for (const Exclusion& row : rows) {
    if (std::find(row.names.begin(), row.names.end(), name) != row.names.end()) return row.why;
  }
  return {};
}

unsigned members_needed(const Engine& engine, std::string_view scenario) {
  for (const RealScenario& one : engine.scenarios) {
    if (one.scenario.name == scenario || one.scenario.id == scenario) return one.members_min;
  }
  return 1;
}

// Nothing if the word has no number.
std::optional<unsigned> members_named(const Engine& engine, const std::string& word) {
  const std::string plain = to_lower(word);
  const std::string name(engine.problem.engine);
  if (plain.empty() || plain == name) return std::nullopt;
  std::vector<std::string> choices;
  for (const unsigned members : engine.members) {
    const std::string counted = fmt::format("{}:{}", name, members);
    if (plain == counted) return members;
    choices.push_back(choices.empty() ? name : counted);
  }
  throw UsageError(fmt::format("--engine {}: {} runs on {}", in_quotes(word), engine.problem.name,
                               fmt::join(choices, " or ")));
}

std::vector<net::Address> endpoints_named(const Engine& engine, const EngineOptions& options) {
  if (options.endpoints.empty()) return {};
  if (!engine.takes_endpoints) {
    throw UsageError(fmt::format(
        "--endpoints: {} needs servers with settings of its own; --engine {} starts them",
        engine.problem.name, engine.problem.engine));
  }
  if (members_named(engine, options.engine)) {
    throw UsageError(fmt::format("--engine {} starts servers, --endpoints uses yours; give one",
                                 options.engine));
  }
  return net::parse_addresses("--endpoints", options.endpoints);
}

std::string endpoints_text(const EngineSettings& settings) {
  std::string text;
  for (const net::Address& one : settings.endpoints) text += (text.empty() ? "" : ",") + one.text;
  return text;
}

}  // namespace

Catalog::Catalog(const Engine& offered, const EngineOptions& options, std::string_view scenario)
    : engine(offered), system(system_named(engine.problem.engine)), problem(engine.problem) {
  const std::optional<unsigned> members = members_named(engine, options.engine);
  settings.endpoints = endpoints_named(engine, options);
  if (settings.is_own()) {
    settings.members =
        members.value_or(std::max(engine.members[0], members_needed(engine, scenario)));
  }
  problem.default_scenario = engine.default_scenario;
  if (members > 1U && !engine.cluster_scenario.empty())
    problem.default_scenario = engine.cluster_scenario;
  if (!options.metrics_port.empty()) {
    metrics_port =
        static_cast<std::uint16_t>(parse_integer("--metrics", options.metrics_port, 0, UINT16_MAX));
    problem.default_scenario = engine.scraped_scenario;
  }
  for (const RealScenario& one : engine.scenarios) problem.scenarios.push_back(one.scenario);
  for (simulator::Scenario& one : problem.scenarios) {
    if (settings.members > 1) one.roles.emplace_back("leader");
    if (engine.fit != nullptr) engine.fit(one, settings);
  }
  problem::sort_by_id(problem.scenarios);
}

std::string Catalog::why_not_played(std::string_view scenario_or_variant) const {
  const unsigned needed = members_needed(engine, scenario_or_variant);
  if (needed > settings.members) {
    return fmt::format("it needs {0} members that it may kill (--engine {1}:{0})", needed,
                       system.name);
  }
  const std::string_view why = reason_in(engine.not_played, scenario_or_variant);
  if (!why.empty() || settings.is_own()) return std::string(why);
  return std::string(reason_in(engine.not_played_at_endpoints, scenario_or_variant));
}

std::string_view Catalog::why_not_judged(std::string_view property) const {
  if (find_property(problem, property)->kind != properties::PropertyKind::eventually) {
    return reason_in(engine.not_judged, property);
  }
  return "progress and fairness are judged by the simulator's times and order";
}

void Catalog::check_played(std::string_view scenario_or_variant) const {
  const std::string why = why_not_played(scenario_or_variant);
  if (why.empty()) return;
  throw UsageError(fmt::format("{}: not on this {}: {}; `dsys {} list {}` has what runs",
                               scenario_or_variant, system.title, why, problem.name, words()));
}

std::string Catalog::words() const {
  if (!settings.is_own()) return "--endpoints " + shell_quote(endpoints_text(settings));
  if (settings.members == engine.members[0]) return fmt::format("--engine {}", system.name);
  return fmt::format("--engine {}:{}", system.name, settings.members);
}

std::string Catalog::text() const {
  if (!settings.is_own())
    return fmt::format("the {} at {}", system.title, endpoints_text(settings));
  if (settings.members == 1) return fmt::format("a real {}", system.title);
  return fmt::format("a real {} of {} members", system.title, settings.members);
}

}  // namespace dsys::engines
