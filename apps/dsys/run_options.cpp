#include "apps/dsys/run_options.hpp"

#include "apps/dsys/left_out.hpp"
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/narration/run_report.hpp"
#include "common/starter_kits/kit.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

namespace dsys::cli {

unsigned cores() {
  return std::max(1U, std::thread::hardware_concurrency());
}

unsigned jobs_of(const std::string& word) {
  const auto jobs = static_cast<unsigned>(parse_integer("--jobs", word, 1, 256));
  return std::min(jobs, node_protocol::runs_at_once_max());
}

void RunArgs::add_to(OptionParser& parser, bool with_seed) {
  if (with_seed) parser.add_option("--seed", "S", seed, "the number that all chance comes from");
  parser.add_option("--nodes", "N", nodes, "how many nodes under test");
  parser.add_option("--length", "TIME", length, "virtual time to run, such as 5s");
  parser.add_option("--fault", "FAULT", faults,
                    "a fault with its moment, such as \"300ms crash n1\" (repeatable); "
                    "`dsys help faults` has all");
  parser.add_option(
      "--script", "STEP", script,
      "a step in place of the scenario's script (repeatable, in order); none: no step");
  parser.add_option(
      "--without", "CLIENT", absent,
      "who takes no part: a client such as c1, or a given part such as s1 (repeatable)");
}

properties::RunOptions RunArgs::options() const {
  properties::RunOptions run;
  run.seed = parse_integer("--seed", seed, 0, seed_max);
  if (!nodes.empty()) {
    run.nodes = static_cast<unsigned>(parse_integer("--nodes", nodes, 1, 1000));
  }
  if (!length.empty()) run.length = run_length();
  constexpr std::size_t steps_max = 1000;
  if (faults.size() + script.size() > steps_max) {
    throw UsageError(fmt::format("--script, --fault: must be {} at most", steps_max));
  }
  run.faults = faults;
  if (!script.empty()) run.script = script_steps();
  run.absent = absent;
  return run;
}

std::vector<std::string> RunArgs::script_steps() const {
  const bool has_none =
      std::find(script.begin(), script.end(), narration::no_script) != script.end();
  std::error_code ignored;
  if (std::filesystem::is_regular_file(script.front(), ignored) && !has_none) {
    throw UsageError(fmt::format(
        "--script {}: takes a step, not a file; --scenario FILE runs one (`dsys help scenarios`)",
        in_quotes(script.front())));
  }
  if (!has_none) return script;
  if (script.size() > 1) {
    throw UsageError(
        "--script none: stands alone, for a script without steps; leave it out or "
        "leave the other steps out");
  }
  return {};
}

Duration RunArgs::run_length() const {
  constexpr Duration longest = 1h;
  const auto duration = parse_duration(length);
  if (!duration || *duration <= 0ns || *duration > longest) {
    throw UsageError(fmt::format("--length {}: must be a time such as 500ms or 5s, at most {}",
                                 in_quotes(length), to_string(longest)));
  }
  return *duration;
}

void EngineArgs::add_to(OptionParser& parser, const problem::Problem& problem, const Args& args) {
  if (problem.engine.empty()) return refuse(problem, args);
  parser.add_option("--engine", "NAME[:N]", options.engine,
                    fmt::format("{}: on a real one of its own, in real time", problem.engine));
  parser.add_option("--endpoints", "HOST:PORT", options.endpoints, "on one that runs already");
}

void EngineArgs::take_metrics_port(Args& args) {
  constexpr std::string_view joined = "--metrics=";
  const auto is_port = [](std::string_view word) {  // or is meant as one
    return !word.empty() && (std::all_of(word.begin(), word.end(), is_digit) ||
                             (word[0] != '-' && word.find(':') != std::string_view::npos));
  };
  for (auto word = args.begin(); word != args.end(); ++word) {
    const bool is_apart = *word == "--metrics" && word + 1 != args.end() && is_port(word[1]);
    // A flag may be given as 0 or 1.
    const bool is_joined = word->starts_with(joined) && word->size() > joined.size() + 1 &&
                           is_port(word->substr(joined.size()));
    if (!is_apart && !is_joined) continue;
    options.metrics_port = is_apart ? word[1] : word->substr(joined.size());
    args.erase(word, word + (is_apart ? 2 : 1));
    return;
  }
}

const EngineSubcommands& EngineArgs::built_in(const EngineSubcommands* live) {
  if (live != nullptr) return *live;
  require_left_out("engines");
}

void EngineArgs::refuse(const problem::Problem& problem, const Args& args) {
  for (const std::string& word : args) {
    const std::string option = word.substr(0, word.find('='));
    if (option != "--engine" && option != "--endpoints") continue;
    if (problem.engine.empty()) {
      throw UsageError(fmt::format(
          "{}: {} runs in the simulator only; `dsys doctor` says which problems have an engine",
          option, problem.name));
    }
    throw UsageError(
        fmt::format("{}: is for demo, break and list, as no seed repeats a real run: dsys {} demo "
                    "[DIR] --engine {}",
                    option, problem.name, problem.engine));
  }
}

void add_diagram_options(OptionParser& parser, visualizer::DiagramOptions& diagrams) {
  constexpr std::string_view group = "To look at";
  parser.add_option("--html", "FILE", diagrams.html, "write a page that steps through the run")
      .in_group(group);
  parser.add_option("--svg", "FILE", diagrams.svg, "write a picture, for a slide").in_group(group);
  parser.add_flag("--mermaid", diagrams.mermaid, "print a sequence diagram, for a document")
      .in_group(group);
  parser.add_flag("--shiviz", diagrams.shiviz, "print a log with vector clocks, for ShiViz")
      .in_group(group);
  parser
      .add_option("--from", "WHEN", diagrams.from,
                  "where these three begin: 300ms, or a step of the page")
      .in_group(group);
  parser.add_option("--to", "WHEN", diagrams.to, "where they end").in_group(group);
}

void ImplementationArgs::add_to(OptionParser& parser, const problem::Problem& problem) {
  parser.add_option("what", "SCENARIO|DIR", place,
                    "a scenario, or the folder of a program of yours");
  parser.add_option("--impl", "IMPL", implementation, "reference, flaw:NAME or exec:CMD");
  parser.add_option("--exec", "CMD", exec,
                    "the command that runs a program of yours: as --impl exec:CMD");
  if (problem.alternatives.empty()) return;
  parser.add_option(
      std::string(problem.alternatives_flag), "NAME", alternative,
      fmt::format("{}; without a scenario its own",
                  fmt::join(names_of(problem.alternatives, &problem::Alternative::name), ", ")));
}

void ImplementationArgs::yield_scenario_file(std::string& scenario) {
  std::error_code ignored;
  const bool is_text = place.ends_with(".txt") || place.find(".txt:") != std::string::npos;
  if (is_text && scenario.empty() && !std::filesystem::is_directory(place, ignored))
    scenario.swap(place);
}

std::optional<std::string> ImplementationArgs::named(const problem::Problem& problem,
                                                     const OptionParser& parser,
                                                     std::string& scenario,
                                                     terminal::Terminal& terminal) const {
  const bool names_scenario = !place.empty() && find_scenario(problem, place) != nullptr;
  if (names_scenario && !scenario.empty()) {
    throw UsageError(
        fmt::format("{} and --scenario: each name a scenario; give one", in_quotes(place)));
  }
  if (names_scenario) scenario = place;
  const bool names_folder = !place.empty() && !names_scenario;
  if (!alternative.empty()) {
    if (names_folder || parser.count("--exec") + parser.count("--impl") > 0) {
      throw UsageError(
          fmt::format("{}: says who plays the nodes, as --impl, --exec and a folder do; "
                      "give one",
                      problem.alternatives_flag));
    }
    const problem::Alternative& named = alternative_named(problem, alternative);
    if (scenario.empty()) scenario = named.scenario;
    return alternative;
  }
  if (names_folder + parser.count("--exec") + parser.count("--impl") > 1) {
    throw UsageError("a folder, --exec and --impl: each say who plays the nodes; give one");
  }
  if (parser.count("--exec") > 0) return "exec:" + exec;
  if (!names_folder) return implementation;
  check_place(problem);
  const starter_kits::BuiltProgram program = starter_kits::built_program(problem, place);
  if (!program.complaint) return program.implementation.word();
  starter_kits::print_complaint(program, terminal);
  return std::nullopt;
}

void ImplementationArgs::check_place(const problem::Problem& problem) const {
  std::error_code ignored;
  if (std::filesystem::is_directory(place, ignored)) return;
  if (!problem.engine.empty() && place.starts_with(problem.engine)) {
    throw UsageError(fmt::format("{}: the real system is named by --engine {}", in_quotes(place),
                                 problem.engine));
  }
  throw UsageError(fmt::format(
      "{}: is neither a scenario of {} nor a folder; {}", in_quotes(place), problem.name,
      right_name(place, names_of(problem.scenarios, &simulator::Scenario::name))));
}

void LaneFlags::add_to(OptionParser& parser) {
  parser.add_flag("--lanes", always,
                  "a column for each node, as on a screen of 100 columns or more");
  parser.add_flag("--no-lanes", never, "none, however wide the screen is").excludes("--lanes");
}

narration::LaneChoice LaneFlags::choice() const {
  if (always) return narration::LaneChoice::always;
  return never ? narration::LaneChoice::never : narration::LaneChoice::by_screen;
}

narration::TraceForm trace_form(const std::string& word) {
  constexpr std::array<std::pair<std::string_view, narration::TraceForm>, 5> forms{
      {{"story", narration::TraceForm::story},
       {"messages", narration::TraceForm::messages},
       {"all", narration::TraceForm::all},
       {"json", narration::TraceForm::json},
       {"none", narration::TraceForm::none}}};
  for (const auto& [name, form] : forms) {
    if (name == word) return form;
  }
  throw UsageError(
      fmt::format("--trace {}: must be story, messages, all, json or none", in_quotes(word)));
}

bool is_for_pager(narration::TraceForm form, bool json) {
  return !json && form != narration::TraceForm::all && form != narration::TraceForm::json;
}

void refuse_on_engine(std::string_view option) {
  throw UsageError(fmt::format("--{}: is of the simulator; leave it out, or the engine", option));
}

}  // namespace dsys::cli
