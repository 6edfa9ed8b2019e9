// `dsys PROBLEM check`: runs many seeds, a fault sweep, or the model checker on one implementation.
#include "apps/dsys/commands/check.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/output/check_progress.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/ordered.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/model_checker/saved_counterexample.hpp"
#include "common/narration/counterexample_printer.hpp"
#include "common/narration/failure_summary.hpp"
#include "common/narration/fault_sweep_report.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/shrunk_run.hpp"
#include "common/os/parallel_for.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"
#include "common/visualizer/recording.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// What many seeds of one scenario came to.
struct Sweep {
  const simulator::Scenario* scenario = nullptr;
  std::uint64_t events = 0;
  Map<std::string_view, std::uint64_t> seen;          // sometimes-properties: in how many seeds
  Map<std::string_view, std::uint64_t> not_judged{};  // the same, of runs that were too short
  std::uint64_t broken_seeds = 0;
  std::optional<narration::FailureSummary> first{};  // of the first broken seed
};

void add_run(Sweep& sweep, const properties::RunResult& result, const properties::RunOptions& run) {
  sweep.events += result.events;
  for (const properties::Verdict& one : result.verdicts) {
    if (one.outcome == properties::Verdict::Outcome::not_judged) ++sweep.not_judged[one.text.id];
    if (one.text.kind != properties::PropertyKind::sometimes) continue;
    sweep.seen[one.text.id] += one.outcome == properties::Verdict::Outcome::seen ? 1 : 0;
  }
  if (result.is_fine()) return;
  ++sweep.broken_seeds;
  if (sweep.first && run.seed > sweep.first->run.seed) return;
  sweep.first = narration::failure_summary_of(*sweep.scenario, run, result);
}

// The seeds are shared out among the jobs; the sums do not depend on who ran which.
Sweep sweep_scenario(const problem::Problem& problem, const simulator::Scenario& scenario,
                     const problem::ImplementationChoice& choice, const CheckOptions& options,
                     CheckProgress& progress) {
  Sweep sweep{.scenario = &scenario, .seen = {}};
  std::mutex mutex;
  std::size_t done = 0;
  parallel_for(0, options.seeds, options.jobs, [&](std::size_t i) {
    problem::RunRequest request{.scenario = std::string(scenario.name), .options = options.run};
    choice.play_in(request);
    request.options.seed = options.first_seed + i;
    const problem::RunOutput run_output = problem.run(request);
    const std::scoped_lock lock(mutex);
    add_run(sweep, run_output.result, request.options);
    progress.show(++done, options.seeds);
    return true;
  });
  if (sweep.first) narration::shrink(*sweep.first, problem, choice);
  return sweep;
}

// Of the witnesses, unless each is asked for, only those that no seed has shown.
void print_counts(const problem::Problem& problem, const Sweep& sweep, const CheckOptions& options,
                  terminal::Terminal& terminal) {
  const bool is_brief = options.verdicts == narration::VerdictForm::brief;
  const std::string all = counted(options.seeds, "seed");
  std::vector<std::string_view> unseen;
  for (const auto& [id, seeds] : sweep.seen) {
    const std::string_view name = find_property(problem, id)->name;
    if (is_brief && seeds == 0) unseen.push_back(name);
    if (!is_brief)
      terminal.paragraph(fmt::format("{} {}: seen in {} of {}", id, name, seeds, all), 9);
  }
  if (!unseen.empty())
    terminal.paragraph(fmt::format("never seen: {}", fmt::join(unseen, "; ")), 9);
  if (is_brief && !sweep.not_judged.empty()) {
    return terminal.paragraph(
        fmt::format("{} not judged in runs that end too soon (see --verdicts)",
                    counted(sweep.not_judged.size(), "guarantee")),
        9);
  }
  for (const auto& [id, seeds] : sweep.not_judged) {
    terminal.paragraph(fmt::format("{} {}: not judged in {} of {}, whose runs end too soon", id,
                                   find_property(problem, id)->name, seeds, all),
                       9);
  }
}

void print_sweep(const problem::Problem& problem, const Sweep& sweep, const CheckOptions& options,
                 terminal::Terminal& terminal) {
  const bool fine = sweep.broken_seeds == 0;
  terminal.line(fmt::format("  {} {:<9} {:<24} {:>13} {:>19}",
                            terminal.styled(fine ? terminal::Style::good : terminal::Style::bad,
                                            fine ? "holds " : "BROKEN"),
                            sweep.scenario->id, sweep.scenario->name,
                            counted(options.seeds, "seed"), counted(sweep.events, "event")));
  print_counts(problem, sweep, options, terminal);
  if (fine) return;
  terminal.line(fmt::format("         in {} of {}, first in seed {}:", sweep.broken_seeds,
                            counted(options.seeds, "seed"), sweep.first->run.seed));
  narration::print_failure_summary(problem, *sweep.first, options.implementation, terminal);
}

Json sweep_json(const problem::Problem& problem, const Sweep& sweep, const CheckOptions& options) {
  Json json = {{"name", sweep.scenario->name},
               {"id", sweep.scenario->id},
               {"events", sweep.events},
               {"broken_seeds", sweep.broken_seeds},
               {"first_broken_seed", sweep.first ? Json(sweep.first->run.seed) : Json()}};
  json.update(narration::failure_summary_members(problem, sweep.first, options.implementation));
  json.update({{"seen", sweep.seen}, {"not_judged", sweep.not_judged}});
  return json;
}

std::vector<const simulator::Scenario*> chosen_scenarios(const problem::Problem& problem,
                                                         const std::string& word) {
  if (!word.empty()) return scenarios_named(problem, word);
  std::vector<const simulator::Scenario*> all;
  for (const simulator::Scenario& one : problem.scenarios) all.push_back(&one);
  return all;
}

// --- Explorations ---

std::vector<const model_checker::Exploration*> chosen_explorations(const problem::Problem& problem,
                                                                   const std::string& word) {
  if (word.empty()) return {};
  if (word != "all") return {&narration::exploration_named(problem, word)};
  std::vector<const model_checker::Exploration*> all;
  for (const model_checker::Exploration& one : problem.explorations) all.push_back(&one);
  return all;
}

std::string_view how_it_ended(model_checker::SearchEnd end) {
  switch (end) {
    case model_checker::SearchEnd::states:
      return "; stopped at its limit of states";
    case model_checker::SearchEnd::transitions:
      return "; stopped at its limit of transitions";
    case model_checker::SearchEnd::calls:
      return "; stopped at its limit of calls";
    case model_checker::SearchEnd::memory:
      return "; stopped at its limit of memory";
    default:
      return "";
  }
}

void print_explored(const problem::Problem& problem, const model_checker::Exploration& exploration,
                    const problem::Explored& explored, double seconds, const CheckOptions& options,
                    terminal::Terminal& terminal) {
  if (explored.failure) {
    terminal.line(
        fmt::format("  {} {}", terminal.styled(terminal::Style::bad, "FAILED"), exploration.name));
    narration::print_failure(*explored.failure, terminal);
    return;
  }
  const model_checker::SearchCounts& counts = explored.outcome.counts;
  const bool fine = explored.outcome.end != model_checker::SearchEnd::violation;
  terminal.line(fmt::format("  {} {:<20} {:>9} states {:>10} transitions {:>6.1f}s",
                            terminal.styled(fine ? terminal::Style::good : terminal::Style::bad,
                                            fine ? "holds " : "BROKEN"),
                            exploration.name, counts.states, counts.transitions, seconds));
  terminal.paragraph(fmt::format("{} deep; {}; {}{}", counted(counts.depth, "step"),
                                 counted(exploration.nodes, "node"), exploration.bounds_text(),
                                 how_it_ended(explored.outcome.end)),
                     9);
  if (!explored.asymmetry.empty()) {
    terminal.paragraph(
        fmt::format("but each by its name, so there are more states: {}", explored.asymmetry), 9);
  }
  if (counts.cut_off > 0) {
    terminal.paragraph(
        fmt::format("{} transitions to more messages under way than are followed", counts.cut_off),
        9);
  }
  if (fine) return;
  terminal.line();
  narration::print_exploration(exploration, terminal);
  terminal.paragraph(fmt::format("A shortest way to the violation, {}:",
                                 counted(explored.path.steps.size(), "step")));
  narration::print_counterexample(explored.path, terminal);
  terminal.line();
  narration::print_end_of_path(explored.path, terminal);
  if (options.save.empty()) {
    const std::string word = shell_quote(options.implementation);
    terminal.paragraph(
        fmt::format("To keep this way: dsys {} check --impl {} --explore {} --save FILE; then dsys "
                    "{} demo --replay FILE{}",
                    problem.name, word, exploration.name, problem.name,
                    problem::is_program(options.implementation) ? " --impl " + word : ""),
        9);
  }
}

visualizer::RunView view_of_failure_summary(const problem::Problem& problem,
                                            const problem::ImplementationChoice& choice,
                                            const narration::FailureSummary& failure_summary) {
  narration::RunSpec again{.scenario = std::string(failure_summary.scenario->name),
                           .implementation = choice.word(),
                           .run = failure_summary.run};
  if (failure_summary.shrunk)
    again = narration::shrunk_demo(again.scenario, again.implementation, *failure_summary.shrunk);
  std::vector<std::string_view> judged;
  if (!failure_summary.broken.empty()) judged = {narration::first_broken(failure_summary.broken)};
  visualizer::RunView view = visualizer::view_of_run(problem, choice, again, judged);
  if (failure_summary.shrunk)
    view.about += " " + narration::shrunk_sentence(problem, *failure_summary.shrunk);
  return view;
}

struct Findings {
  bool violation = false;
  Json scenarios = Json::array();
  Json every_fault = Json::array();
  Json explorations = Json::array();
  std::uint64_t states = 0;
  std::uint64_t transitions = 0;
  std::vector<narration::FailureSummary> breakdowns;
  std::vector<std::pair<const model_checker::Exploration*, problem::Path>> ways;
};

void check_seeds(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                 const CheckOptions& options, Findings& findings, terminal::Terminal& terminal) {
  const auto scenarios = chosen_scenarios(problem, options.scenario);
  for (const simulator::Scenario* scenario : scenarios)
    problem::check_nodes(*scenario, options.run.nodes);
  if (!options.json) {
    const std::string seeds = options.seeds == 1
                                  ? fmt::format("seed {}", options.first_seed)
                                  : fmt::format("seeds {} to {}", options.first_seed,
                                                options.first_seed + options.seeds - 1);
    terminal.line(terminal.styled(terminal::Style::strong,
                                  fmt::format("{}: {}, {}", problem.title, choice.text(), seeds)));
  }
  CheckProgress progress(scenarios);
  if (progress.is_worth_weighing(options)) progress.weigh(problem, choice, options);
  for (const simulator::Scenario* scenario : scenarios) {
    const Sweep sweep = sweep_scenario(problem, *scenario, choice, options, progress);
    progress.finish_scenario();
    findings.violation = findings.violation || sweep.broken_seeds > 0;
    if (sweep.first) findings.breakdowns.push_back(*sweep.first);
    if (options.json) {
      findings.scenarios.push_back(sweep_json(problem, sweep, options));
    } else {
      print_sweep(problem, sweep, options, terminal);
      properties::RunOptions shown = options.run;
      shown.seed = sweep.first ? sweep.first->run.seed : options.first_seed;
      print_remarks(problem, *scenario, shown, terminal);
    }
  }
}

void check_faults(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                  const CheckOptions& options, Findings& findings, terminal::Terminal& terminal) {
  const auto scenarios = chosen_scenarios(problem, options.scenario);
  for (const simulator::Scenario* scenario : scenarios)
    problem::check_nodes(*scenario, options.run.nodes);
  if (!options.json) {
    terminal.line(terminal.styled(terminal::Style::strong,
                                  fmt::format("{}: {}, every fault at every moment of seed {}",
                                              problem.title, choice.text(), options.first_seed)));
  }
  CheckProgress progress(scenarios);
  if (progress.is_worth_weighing(options)) progress.weigh(problem, choice, options);
  narration::FaultSweepOptions sweep{
      .run = options.run, .jobs = options.jobs, .progress = [&](std::size_t done, std::size_t of) {
        progress.show(done, of);
      }};
  sweep.run.seed = options.first_seed;
  for (const simulator::Scenario* scenario : scenarios) {
    const narration::EveryFault tried =
        narration::try_every_fault(problem, *scenario, choice, sweep);
    progress.finish_scenario();
    findings.violation = findings.violation || tried.broken_runs > 0;
    if (tried.first) findings.breakdowns.push_back(*tried.first);
    if (options.json) {
      findings.every_fault.push_back(
          narration::every_fault_json(problem, tried, options.implementation));
    } else {
      narration::print_every_fault(problem, tried, options.implementation, terminal);
      if (!options.scenario.empty()) narration::print_moments(tried, terminal);
    }
  }
}

void check_orders(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                  const CheckOptions& options, Findings& findings, terminal::Terminal& terminal) {
  const auto explorations = chosen_explorations(problem, options.exploration);
  if (explorations.empty()) return;
  if (!options.json) {
    terminal.line(terminal.styled(
        terminal::Style::strong,
        fmt::format("{}: {}, every order of events", problem.title, choice.text())));
  }
  for (const model_checker::Exploration* one : explorations) {
    const auto begin = std::chrono::steady_clock::now();
    const problem::Explored result =
        narration::explored(problem, *one, choice, options.limits, {.names = !options.names_apart});
    const std::chrono::duration<double> time = std::chrono::steady_clock::now() - begin;
    findings.states += result.outcome.counts.states;
    findings.transitions += result.outcome.counts.transitions;
    const bool is_first = !findings.violation;
    const bool has_counterexample = result.outcome.end == model_checker::SearchEnd::violation;
    findings.violation = findings.violation || has_counterexample || result.failure;
    if (has_counterexample) findings.ways.emplace_back(one, result.path);
    if (has_counterexample && is_first && !options.save.empty()) {
      model_checker::save_counterexample(options.save, {.problem = std::string(problem.name),
                                                        .exploration = std::string(one->name),
                                                        .prefix = one->prefix_text(),
                                                        .implementation = options.implementation,
                                                        .steps = result.path.steps});
    }
    if (options.json) {
      Json json = narration::exploration_members(*one, result);
      json["seconds"] = Json::fixed(time.count(), 3);
      findings.explorations.push_back(std::move(json));
    } else {
      print_explored(problem, *one, result, time.count(), options, terminal);
    }
  }
}

Findings checked_by(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                    const CheckOptions& options, terminal::Terminal& terminal) {
  if (!options.save.empty()) (void)terminal::Terminal("--save", options.save);  // before the work
  Findings findings;
  if (options.every_fault) {
    check_faults(problem, choice, options, findings, terminal);
  } else if (options.runs_seeds) {
    check_seeds(problem, choice, options, findings, terminal);
  }
  check_orders(problem, choice, options, findings, terminal);
  if (options.json) {
    const Json document = {
        {"problem", problem.name},
        {"implementation", options.implementation},
        {"first_seed", options.first_seed},
        {"seeds", options.runs_seeds && !options.every_fault ? options.seeds : 0},
        {"violation", findings.violation},
        {"states", findings.states},
        {"transitions", findings.transitions},
        {"scenarios", findings.scenarios},
        {"every_fault", findings.every_fault},
        {"explorations", findings.explorations}};
    terminal.line(document.dump());
  }
  return findings;
}

int check_problem(const problem::Problem& problem, const CheckOptions& options,
                  terminal::Terminal& terminal) {
  const problem::ImplementationChoice choice =
      problem::implementation_named(problem, options.implementation);
  return checked_by(problem, choice, options, terminal).violation ? exit_violation : exit_fine;
}

int check_and_draw(const problem::Problem& problem, const CheckOptions& options,
                   const visualizer::DiagramOptions& diagrams, terminal::Terminal& terminal) {
  const problem::ImplementationChoice choice =
      problem::implementation_named(problem, options.implementation);
  const Findings findings =
      checked_by(problem, choice, options, visualizer::ReportOutput(diagrams, terminal).terminal());
  visualizer::Page page{
      .title = fmt::format("dsys {} check: {}", problem.name, choice.text()),
      .if_empty = findings.violation ? "The program could not be searched: there is no run to show."
                                     : "Nothing was found that breaks a guarantee."};
  for (const narration::FailureSummary& one : findings.breakdowns)
    page.views.push_back(view_of_failure_summary(problem, choice, one));
  for (const auto& [search, counterexample] : findings.ways) {
    page.views.push_back(visualizer::view_of_path(
        problem, choice, {.exploration = std::string(search->name)}, counterexample.steps));
  }
  terminal.flush();  // whatever becomes of the files
  diagrams.draw(page, terminal);
  return findings.violation ? exit_violation : exit_fine;
}

// --- The command line ---

// Throws UsageError for options of `check` that do not go together.
void check_together(const OptionParser& parser, const CheckOptions& options) {
  for (const std::string_view option : {"--script", "--without"}) {
    if (parser.count(option) == 0 || !options.scenario.empty()) continue;
    throw UsageError(fmt::format("{}: is of one scenario; name it with --scenario", option));
  }
  if (options.every_fault && parser.count("--seeds") > 0) {
    throw UsageError("--every-fault: is of one seed; name it with --seed, and leave --seeds out");
  }
  if (options.every_fault && parser.count("--explore") > 0) {
    throw UsageError("--every-fault: goes without --explore; give one of the two");
  }
}

void choose_seeds_or_searches(const OptionParser& parser, CheckOptions& options) {
  const bool names_seeds =
      !options.scenario.empty() || parser.count("--seeds") + parser.count("--seed") +
                                           parser.count("--nodes") + parser.count("--length") +
                                           parser.count("--fault") + parser.count("--script") +
                                           parser.count("--without") >
                                       0;
  const bool names_exploration = parser.count("--explore") > 0;
  options.runs_seeds = names_seeds || !names_exploration;
  // A program is explored when that is asked for: not each carries its state in its answers.
  const bool runs_program = problem::is_program(options.implementation);
  const bool only_runs = names_seeds || runs_program || options.every_fault;
  if (only_runs && !names_exploration) options.exploration.clear();
}

}  // namespace

int check_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser(
      fmt::format("Runs many seeds of the scenarios of {}, and tries every order of events in its "
                  "explorations. "
                  "With --seeds or --scenario only the one, with --explore only the other.",
                  problem.title));
  RunArgs run;
  ImplementationArgs implementation_args;
  CheckOptions options;
  std::string seeds = "100";
  std::string first = "1";
  std::string memory = "4000";
  bool each_verdict = false;
  std::string jobs = std::to_string(cores());
  run.add_to(parser, false);
  parser.add_option("--scenario", "NAME|FILE", options.scenario, "a scenario or a file; none: all");
  implementation_args.add_to(parser, problem);
  parser.add_option("--seeds", "N", seeds, "how many seeds");
  parser.add_option("--seed", "S", first, "the first seed");
  parser.add_flag("--every-fault", options.every_fault,
                  "of one seed: once as it is, and again with each fault at each moment");
  parser.add_option("--explore", "NAME", options.exploration, "one exploration, or all");
  parser.add_option("--memory", "MB", memory, "of an exploration, in MB; it stops there");
  parser.add_option("--save", "FILE", options.save,
                    "keep the way to a violation that an exploration found");
  parser.add_option("--jobs", "N", jobs, "how many threads; the result is the same");
  parser.add_flag("--names-apart", options.names_apart,
                  "an exploration tells nodes apart that play the same part");
  parser.add_flag("--verdicts", each_verdict, "in how many seeds each witness was seen");
  parser.add_flag("--json", options.json, "one JSON document");
  visualizer::DiagramOptions diagrams;
  add_diagram_options(parser, diagrams);
  parser.parse(fmt::format("dsys {} check", problem.name), args);
  diagrams.settle(options.json);
  terminal::Terminal terminal;
  implementation_args.yield_scenario_file(options.scenario);
  const auto implementation =
      implementation_args.named(problem, parser, options.scenario, terminal);
  if (!implementation) return finished(terminal, exit_violation);
  options.implementation = *implementation;
  check_together(parser, options);
  choose_seeds_or_searches(parser, options);
  if (each_verdict) options.verdicts = narration::VerdictForm::each;
  options.run = run.options();
  options.seeds = parse_integer("--seeds", seeds, 1, 1'000'000'000);
  options.first_seed = parse_integer("--seed", first, 0, seed_max - options.seeds);
  options.jobs = jobs_of(jobs);
  options.limits.jobs = options.jobs;
  options.limits.memory = parse_integer("--memory", memory, 1, 1'000'000) * 1'000'000;
  const problem::Problem checked = with_scenario_file(problem, options.scenario);
  return finished(terminal, diagrams.are_wanted()
                                ? check_and_draw(checked, options, diagrams, terminal)
                                : check_problem(checked, options, terminal));
}

}  // namespace dsys::cli
