#include "apps/dsys/scenario_file.hpp"

#include "common/core/error.hpp"
#include "common/core/ordered.hpp"
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"
#include "common/narration/watch.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/os/text_file.hpp"
#include "common/problem/scenario_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

bool is_file_there(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored) && !std::filesystem::is_directory(path, ignored);
}

// FILE, of FILE or FILE:NAME.
std::string file_named_by(const std::string& word) {
  return is_file_there(word) ? word : word.substr(0, word.rfind(':'));
}

// Whatever an editor has made of line ends, blanks and quotes.
std::string plain_lines(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, char>, 6> others{{{"\r\n", '\n'},
                                                                     {"\r", '\n'},
                                                                     {"\t", ' '},
                                                                     {"\u00A0", ' '},
                                                                     {"\u201C", '"'},
                                                                     {"\u201D", '"'}}};
  std::string plain;
  while (!text.empty()) {
    const auto* const other = std::find_if(
        others.begin(), others.end(), [&](const auto& one) { return text.starts_with(one.first); });
    plain += other == others.end() ? text[0] : other->second;
    text.remove_prefix(other == others.end() ? 1 : other->first.size());
  }
  return printable(plain);
}

std::size_t checks_that_ask_for(std::string_view witness, const problem::Rubric& rubric) {
  std::size_t checks = 0;
  for (const problem::Stage& stage : rubric.stages) {
    for (const problem::Group& group : stage.groups) {
      for (const problem::Check& one : group.checks) {
        checks += static_cast<std::size_t>(
            std::count(one.witnesses.begin(), one.witnesses.end(), witness));
      }
    }
  }
  return checks;
}

// A grade needs a witness, and `demo` and `check` must show what a grade asks for.
void add_witnesses(const problem::Problem& problem, std::vector<std::string_view>& judged) {
  const auto is_asked_for = [&](std::string_view id) {
    return checks_that_ask_for(id, problem.rubric) > 0;
  };
  if (std::any_of(judged.begin(), judged.end(), is_asked_for)) return;
  for (const properties::Property& one : problem.properties) {
    if (is_asked_for(one.text.id)) judged.push_back(one.text.id);
  }
}

std::vector<simulator::Scenario> scenarios_in_file(const problem::Problem& problem,
                                                   const std::string& path) {
  constexpr std::size_t size_max = 1'000'000;
  const auto text = read_text_file(path, size_max);
  if (!text || text->size() > size_max) {
    throw UsageError(fmt::format(
        "--scenario {}: {}; `dsys {} list --text` prints a file to begin with", in_quotes(path),
        text ? "is larger than 1 MB" : "is no file that can be read", problem.name));
  }
  const std::string_view file = kept_for_ever(path);
  auto all = problem::read_scenarios(problem, file, kept_for_ever(plain_lines(*text))).scenarios;
  if (all.empty()) {
    throw UsageError(fmt::format(
        "{}: has no line `scenario NAME: what happens`; see `dsys help scenarios`", file));
  }
  for (simulator::Scenario& one : all) {
    check_written(problem, one);
    (void)narration::Watch(problem, one);
    add_witnesses(problem, one.properties);
    one.file = file;
    one.id = one.name;
    one.name = all.size() == 1 ? file : kept_for_ever(fmt::format("{}:{}", file, one.id));
  }
  return all;
}

// --- In a grade ---

[[noreturn]] void refuse_to_grade(const problem::Problem& problem,
                                  const simulator::Scenario& scenario, std::uint64_t seed,
                                  std::string_view why) {
  scenario.source->front().refuse(
      fmt::format("cannot be graded, as {}: dsys {} demo --scenario {} --seed {}", why,
                  problem.name, shell_quote(std::string(scenario.name)), seed));
}

// Its witnesses that the reference shows with every seed of a grade.
std::vector<std::string_view> shown_by_reference(const problem::Problem& problem,
                                                 const simulator::Scenario& scenario) {
  problem::RunRequest request{.scenario = std::string(scenario.name),
                              .properties = judged_in(problem, scenario)};
  std::vector<std::string_view> witnesses = request.properties;
  for (std::uint64_t& seed = request.options.seed; seed <= problem::seeds_of_grading; ++seed) {
    const properties::RunResult result = problem.run(request).result;
    const auto refuse = [&](std::string_view why) {
      refuse_to_grade(problem, scenario, seed, why);
    };
    if (!result.has_nodes_under_test) refuse("no node of it is a learner's");
    for (const properties::Verdict& one : result.verdicts) {
      if (one.is_broken()) refuse(fmt::format("the reference itself breaks {}", one.text.id));
      if (one.outcome != properties::Verdict::Outcome::seen) std::erase(witnesses, one.text.id);
    }
    if (result.steps_taken < result.script.size()) {
      refuse(fmt::format("the run ends before the step {}",
                         in_quotes(result.script[result.steps_taken])));
    }
    if (!result.is_fine()) refuse("the reference itself does not come to its end");
  }
  return witnesses;
}

properties::RunResult idle_run(const problem::Problem& problem, const simulator::Scenario& scenario,
                               const std::vector<std::string_view>& ids) {
  const Implementation idle([](NodeId /*self*/, const Value& /*config*/) -> NodeFactory {
    return [] { return std::make_unique<IdleNode>(); };
  });
  return problem.run(scenario, beside_given_parts(problem, idle),
                     problem::properties_named(problem.properties, ids), {});
}

// Whoever does nothing earns nothing. So one witness must be seen: of those that tell the reference
// from idle nodes, the one that the problem's own grade asks for most, as any right program shows
// it.
problem::Check own_check(const problem::Problem& problem, const simulator::Scenario& scenario) {
  problem::Check made{.points = scenario.points,
                      .properties = judged_in(problem, scenario),
                      .scenarios = {scenario.name}};
  std::erase_if(made.properties, [&](std::string_view id) {
    return property_named(problem, id).kind == properties::PropertyKind::sometimes;
  });
  const auto shown = shown_by_reference(problem, scenario);
  std::size_t most = 0;
  for (const properties::Verdict& one : idle_run(problem, scenario, shown).verdicts) {
    const std::size_t checks = checks_that_ask_for(one.text.id, problem.rubric);
    if (one.outcome == properties::Verdict::Outcome::seen || checks <= most) continue;
    most = checks;
    made.witnesses = {one.text.id};
  }
  if (most == 0 && idle_run(problem, scenario, made.properties).is_fine()) {
    refuse_to_grade(
        problem, scenario, 1,
        "a program that does nothing would pass (it needs a client, and time to serve it)");
  }
  return made;
}

}  // namespace

bool names_scenario_file(const problem::Problem& problem, const std::string& word) {
  if (word.empty() || find_scenario(problem, word) != nullptr) return false;
  const std::string path = file_named_by(word);
  // A dot is in ids too, but those end with a number.
  const bool has_extension = path.find('.') != std::string::npos && !is_digit(path.back());
  return is_file_there(path) || has_extension || path.find('/') != std::string::npos;
}

problem::Problem with_scenario_file(problem::Problem problem, const std::string& word) {
  if (!names_scenario_file(problem, word)) return problem;
  const std::string path = file_named_by(word);
  const auto is_of_it = [&](const simulator::Scenario& one) { return one.file == path; };
  if (std::any_of(problem.scenarios.begin(), problem.scenarios.end(), is_of_it)) return problem;
  for (simulator::Scenario& one : scenarios_in_file(problem, path))
    problem.scenarios.push_back(std::move(one));
  return problem;
}

std::vector<const simulator::Scenario*> scenarios_named(const problem::Problem& problem,
                                                        const std::string& word) {
  const std::string path = file_named_by(word);
  std::vector<const simulator::Scenario*> named;
  std::vector<std::string_view> in_file;
  for (const simulator::Scenario& one : problem.scenarios) {
    if (one.file.empty() || one.file != path) continue;
    in_file.push_back(one.id);
    if (word == path || word.substr(path.size() + 1) == one.id) named.push_back(&one);
  }
  if (in_file.empty()) return {&scenario_named(problem, word)};
  if (!named.empty()) return named;
  throw UsageError(
      fmt::format("--scenario {}: the file has {}", in_quotes(word), fmt::join(in_file, ", ")));
}

const simulator::Scenario& one_scenario_named(const problem::Problem& problem,
                                              const std::string& word) {
  const std::vector<const simulator::Scenario*> named = scenarios_named(problem, word);
  if (named.size() == 1) return *named[0];
  throw UsageError(fmt::format("--scenario {}: has {} scenarios; name one, such as --scenario {}",
                               in_quotes(word), named.size(),
                               shell_quote(std::string(named[0]->name))));
}

void print_remarks(const problem::Problem& problem, const simulator::Scenario& scenario,
                   const properties::RunOptions& options, terminal::Terminal& terminal) {
  if (scenario.file.empty() || options.script) return;
  const properties::RunResult result =
      problem.run({.scenario = std::string(scenario.name), .options = options}).result;
  if (result.steps_taken < result.script.size()) {
    terminal.paragraph("With the reference the run ends while its script waits at: " +
                       result.script[result.steps_taken]);
  }
  if (!result.is_fine()) {
    terminal.paragraph(
        "The reference itself fails here, so this day may lie outside what the exercise promises. "
        "Most clients and given parts are not made to come back from a crash (* strikes them too), "
        "and some problems count on messages that arrive, and in order.");
  }
  std::vector<std::string_view> others =
      properties::ids_of(problem.properties, properties::PropertyKind::eventually);
  for (const std::string_view id : scenario.properties) std::erase(others, id);
  if (others.empty()) return;
  terminal.paragraph(
      fmt::format("Not judged, unless a line `judge` names them: {}.", fmt::join(others, ", ")));
}

problem::Problem with_own_stage(problem::Problem problem, const std::vector<std::string>& words) {
  for (const std::string& word : words) problem = with_scenario_file(std::move(problem), word);
  problem::Stage stage{.title = "runs that were added to the grade"};
  Set<const simulator::Scenario*> taken;
  for (const std::string& word : words) {
    for (const simulator::Scenario* const one : scenarios_named(problem, word)) {
      if (one->file.empty()) {
        throw UsageError(
            fmt::format("--scenario {0}: must be a file, whose runs are added; only this "
                        "scenario is run by `dsys {1} check DIR --scenario {0}`",
                        word, problem.name));
      }
      if (!taken.insert(one).second) continue;
      stage.groups.push_back({.id = kept_for_ever(fmt::format("X{}", taken.size())),
                              .name = one->title,
                              .checks = {own_check(problem, *one)},
                              .hint = one->hint.empty() ? one->title : one->hint,
                              .second_hint = one->look_for,
                              .section = "What can go wrong",
                              .has_own_words = !one->hint.empty()});
    }
  }
  if (!stage.groups.empty()) problem.rubric.stages.push_back(std::move(stage));
  return problem;
}

}  // namespace dsys::cli
