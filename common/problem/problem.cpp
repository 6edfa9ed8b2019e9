#include "common/problem/problem.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/problem/rubric_text.hpp"
#include "common/problem/scenario_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace dsys::problem {
namespace {

template <typename Rows, typename Matches>
auto find_row(const Rows& rows, Matches matches) {
  const auto row = std::find_if(rows.begin(), rows.end(), matches);
  return row == rows.end() ? nullptr : &*row;
}

std::string_view after_dot(std::string_view word) {
  const std::size_t dot = word.find('.');
  return dot == std::string_view::npos ? word : word.substr(dot + 1);
}

auto place_of(std::string_view id) {
  const std::size_t dot = std::min(id.find('.'), id.size());
  return std::tuple(dot, id.substr(0, dot), id.size(), id);
}

}  // namespace

Problem with_texts(Problem problem) {
  const auto read = [&](auto reader, std::string_view file) {
    const std::string_view path = kept_for_ever(fmt::format("problems/{}/{}", problem.name, file));
    return reader(problem, path, text_of(problem.files, file));
  };
  problem.reading = text_of(problem.files, "README.md");
  ScenarioSet scenario_set = read(read_scenarios, "harness/scenarios.txt");
  problem.scenarios = std::move(scenario_set.scenarios);
  sort_by_id(problem.scenarios);
  problem.explorations = std::move(scenario_set.explorations);
  problem.rubric = read(read_rubric, "harness/grading.txt");
  return problem;
}

void sort_by_id(std::vector<simulator::Scenario>& scenarios) {
  std::sort(scenarios.begin(), scenarios.end(),
            [](const simulator::Scenario& left, const simulator::Scenario& right) {
              return place_of(left.id) < place_of(right.id);
            });
}

std::vector<std::string> all_values(const CustomValues& values, std::string_view name) {
  const auto found = values.find(name);
  return found == values.end() ? std::vector<std::string>{} : found->second;
}

std::string last_value(const CustomValues& values, std::string_view name,
                       std::string_view otherwise) {
  const std::vector<std::string> all = all_values(values, name);
  return all.empty() ? std::string(otherwise) : all.back();
}

const simulator::Scenario* find_scenario(const Problem& problem, std::string_view word) {
  return find_row(problem.scenarios, [&](const simulator::Scenario& one) {
    return one.name == word || one.id == word;
  });
}

const properties::Flaw* find_flaw(const Problem& problem, std::string_view word) {
  return find_row(problem.flaws, [&](const properties::Flaw& one) {
    return one.id == word || after_dot(one.id) == word;
  });
}

const CustomSubcommand* find_custom_subcommand(const Problem& problem, std::string_view name) {
  return find_row(problem.custom_subcommands,
                  [&](const CustomSubcommand& one) { return one.name == name; });
}

const Alternative* find_alternative(const Problem& problem, std::string_view name) {
  return find_row(problem.alternatives, [&](const Alternative& one) { return one.name == name; });
}

const simulator::Scenario& scenario_named(const Problem& problem, std::string_view word) {
  const simulator::Scenario* const found = find_scenario(problem, word);
  if (found != nullptr) return *found;
  throw UsageError(
      fmt::format("--scenario {}: {} has no such scenario; {}", in_quotes(word), problem.name,
                  right_name(word, names_of(problem.scenarios, &simulator::Scenario::name))));
}

const properties::PropertyText& property_named(const Problem& problem, std::string_view id) {
  if (const properties::PropertyText* const found = find_property(problem, id)) return *found;
  throw UsageError(
      fmt::format("{}: must be the id of a property, such as {}; `dsys {} list` has all",
                  in_quotes(id), problem.properties.at(0).text.id, problem.name));
}

const Alternative& alternative_named(const Problem& problem, std::string_view word) {
  return chosen_row(problem.alternatives_flag, word, problem.alternatives, &Alternative::name);
}

const model_checker::Exploration* find_exploration(const Problem& problem, std::string_view name) {
  return find_row(problem.explorations,
                  [&](const model_checker::Exploration& one) { return one.name == name; });
}

const properties::PropertyText* find_property(const Problem& problem, std::string_view id) {
  const auto* const found = find_row(
      problem.properties, [&](const properties::Property& one) { return one.text.id == id; });
  return found == nullptr ? nullptr : &found->text;
}

std::vector<std::string_view> judged_in(const Problem& problem,
                                        const simulator::Scenario& scenario) {
  std::vector<std::string_view> judged;
  const std::vector<std::string_view>& own = scenario.properties;
  for (const properties::Property& property : problem.properties) {
    const properties::PropertyText& one = property.text;
    const bool is_own = std::find(own.begin(), own.end(), one.id) != own.end();
    if (is_own || one.kind == properties::PropertyKind::always) judged.push_back(one.id);
  }
  return judged;
}

}  // namespace dsys::problem
