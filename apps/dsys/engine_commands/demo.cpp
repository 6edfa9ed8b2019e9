#include "apps/dsys/commands/demo.hpp"
#include "apps/dsys/engine_commands/engine_commands.hpp"
#include "apps/dsys/engine_commands/run_printer.hpp"
#include "common/core/exit_status.hpp"
#include "common/engines/catalog.hpp"
#include "common/engines/run.hpp"
#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/verdict_printer.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::engines {
namespace {

void print_demo_head(const Catalog& catalog, const cli::ChosenRun& chosen,
                     const properties::RunOptions& options, const RunInfo& run_info,
                     terminal::Terminal& terminal) {
  const simulator::Scenario& scenario = *chosen.scenario;
  terminal.paragraph(terminal.styled(terminal::Style::strong,
                                     fmt::format("{}: {}", catalog.problem.title, scenario.title)));
  terminal.paragraph(fmt::format("Scenario {} ({}), {}, on {}, in real time: up to {}.",
                                 scenario.name, scenario.id, chosen.implementation.text(),
                                 catalog.text(),
                                 to_string(options.length.value_or(scenario.length))));
  print_who(run_info, terminal);
  if (!run_info.metrics_url.empty())
    terminal.line("Metrics, while it runs: " + run_info.metrics_url);
  terminal.paragraph(fmt::format("Watch: {}", scenario.look_for));
  for (const std::string& fault : run_info.run_start.drawn_faults) {
    terminal.paragraph(fmt::format("Drawn from the seed: {}", fault));
  }
}

void print_demo_end(const Catalog& catalog, const cli::ChosenRun& chosen,
                    narration::VerdictForm form, terminal::Terminal& terminal) {
  const std::vector<std::string_view>& wanted = chosen.scenario->properties;
  std::vector<std::string> left_out;
  for (const properties::Property& property : catalog.problem.properties) {
    const properties::PropertyText& one = property.text;
    if (catalog.why_not_judged(one.id).empty() ||
        std::count(wanted.begin(), wanted.end(), one.id) == 0)
      continue;
    left_out.push_back(fmt::format("{} {}", one.id, one.name));
  }
  if (!left_out.empty() && form == narration::VerdictForm::each) {
    terminal.labeled("  unjudged  ", fmt::format("{}", fmt::join(left_out, ", ")));
  } else if (!left_out.empty()) {
    terminal.paragraph(fmt::format("{} more {} judged in the simulator only.", left_out.size(),
                                   left_out.size() == 1 ? "is" : "are"));
  }
  terminal.line();
  if (chosen.implementation.program) {
    terminal.paragraph(
        fmt::format("Whether your program gets its work done is judged by `dsys {} grade`.",
                    catalog.problem.name));
  }
  narration::print_command("What else runs and is judged here: ",
                           fmt::format("dsys {} list {}", catalog.problem.name, catalog.words()),
                           terminal);
}

// What is for programs has the forms that it has in the simulator.
int demo_for_programs(const Catalog& catalog, cli::DemoOptions options,
                      terminal::Terminal& terminal) {
  RunCallbacks callbacks;
  if (!options.json) callbacks.on_time = [&](Time /*now*/) { terminal.flush(); };
  options.on_engine = [&](const problem::RunRequest& request) {
    return run(catalog, request, callbacks);
  };
  options.engine_json = engine_json(catalog);
  return cli::demo(catalog.problem, std::move(options), terminal);
}

}  // namespace

int demo(const Catalog& catalog, cli::DemoOptions options, terminal::Terminal& terminal) {
  if (options.json || options.metrics || options.form == narration::TraceForm::json) {
    return demo_for_programs(catalog, std::move(options), terminal);
  }
  if (options.scenario.empty()) options.scenario = catalog.problem.default_scenario;
  const cli::ChosenRun chosen{
      .scenario = &scenario_named(catalog.problem, options.scenario),
      .implementation = problem::implementation_named(catalog.problem, options.implementation)};
  problem::check_nodes(*chosen.scenario, options.run.nodes);
  problem::RunRequest request{.scenario = std::string(chosen.scenario->name),
                              .options = options.run};
  chosen.implementation.play_in(request);
  const auto print_head = [&](const RunInfo& run_info) {
    print_demo_head(catalog, chosen, options.run, run_info, terminal);
  };
  const properties::RunResult result =
      tell_run(catalog, request, {options.form, options.lanes, print_head}, terminal);
  if (find_scenario(catalog.engine.problem, request.scenario) != nullptr) {
    study::note_progress(catalog.problem.name, [&](study::ProblemProgress& progress) {
      progress.scenarios_seen.emplace(request.scenario);
    });
  }
  narration::tell_verdicts(catalog.problem, result, options.verdicts, terminal);
  print_demo_end(catalog, chosen, options.verdicts, terminal);
  return result.is_fine() ? exit_fine : exit_violation;
}

}  // namespace dsys::engines
