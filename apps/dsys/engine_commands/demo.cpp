#include "common/study/progress_tracking.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/verdict_printer.hpp"
#include "apps/dsys/engine_commands/run_printer.hpp"
#include "apps/dsys/engine_commands/engine_commands.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::live {
namespace {

void print_demo_head(const Offer& offer, const cli::Chosen& chosen,
                     const check::RunOptions& options, const Opening& opening,
                     cli::Terminal& terminal) {
  const sim::Scenario& scenario = *chosen.scenario;
  terminal.paragraph(terminal.styled(cli::Style::strong,
                                     fmt::format("{}: {}", offer.problem.title, scenario.title)));
  terminal.paragraph(fmt::format("Scenario {} ({}), {}, on {}, in real time: up to {}.",
                                 scenario.name, scenario.id, chosen.cast.text(), offer.text(),
                                 to_string(options.length.value_or(scenario.length))));
  print_who(opening, terminal);
  if (!opening.metrics_url.empty()) terminal.line("Metrics, while it runs: " + opening.metrics_url);
  terminal.paragraph(fmt::format("Watch: {}", scenario.look_for));
  for (const std::string& fault : opening.outset.drawn_faults) {
    terminal.paragraph(fmt::format("Drawn from the seed: {}", fault));
  }
}

void print_demo_end(const Offer& offer, const cli::Chosen& chosen, cli::VerdictForm form,
                    cli::Terminal& terminal) {
  const std::vector<std::string_view>& wanted = chosen.scenario->properties;
  std::vector<std::string> left_out;
  for (const check::Property& property : offer.problem.properties) {
    const check::PropertyText& one = property.text;
    if (offer.why_not_judged(one.id).empty() ||
        std::count(wanted.begin(), wanted.end(), one.id) == 0)
      continue;
    left_out.push_back(fmt::format("{} {}", one.id, one.name));
  }
  if (!left_out.empty() && form == cli::VerdictForm::each) {
    terminal.labelled("  unjudged  ", fmt::format("{}", fmt::join(left_out, ", ")));
  } else if (!left_out.empty()) {
    terminal.paragraph(fmt::format("{} more {} judged in the simulator only.", left_out.size(),
                                   left_out.size() == 1 ? "is" : "are"));
  }
  terminal.line();
  if (chosen.cast.program) {
    terminal.paragraph(
        fmt::format("Whether your program gets its work done is judged by `dsys {} grade`.",
                    offer.problem.name));
  }
  cli::print_command("What else runs and is judged here: ",
                     fmt::format("dsys {} list {}", offer.problem.name, offer.words()), terminal);
}

// What is for programs has the forms that it has in the simulator.
int demo_for_programs(const Offer& offer, cli::DemoOptions options, cli::Terminal& terminal) {
  Audience audience;
  if (!options.json) audience.on_time = [&](Time /*now*/) { terminal.flush(); };
  options.on_engine = [&](const problem::RunRequest& request) {
    return run(offer, request, audience);
  };
  options.engine_json = engine_member(offer);
  return cli::demo(offer.problem, std::move(options), terminal);
}

}  // namespace

int demo(const Offer& offer, cli::DemoOptions options, cli::Terminal& terminal) {
  if (options.json || options.metrics || options.form == cli::TraceForm::json) {
    return demo_for_programs(offer, std::move(options), terminal);
  }
  if (options.scenario.empty()) options.scenario = offer.problem.default_scenario;
  const cli::Chosen chosen{
      .scenario = &scenario_named(offer.problem, options.scenario),
      .cast = cli::implementation_named(offer.problem, options.implementation)};
  cli::check_nodes(*chosen.scenario, options.run.nodes);
  problem::RunRequest request{.scenario = std::string(chosen.scenario->name),
                              .options = options.run};
  chosen.cast.play_in(request);
  const auto print_head = [&](const Opening& opening) {
    print_demo_head(offer, chosen, options.run, opening, terminal);
  };
  const check::RunResult result =
      tell_run(offer, request, {options.form, options.lanes, print_head}, terminal);
  if (find_scenario(offer.engine.problem, request.scenario) != nullptr) {
    cli::note_progress(offer.problem.name, [&](study::ProblemProgress& progress) {
      progress.scenarios_seen.emplace(request.scenario);
    });
  }
  cli::tell_verdicts(offer.problem, result, options.verdicts, terminal);
  print_demo_end(offer, chosen, options.verdicts, terminal);
  return result.is_fine() ? cli::exit_fine : cli::exit_violation;
}

}  // namespace dsys::live
