#include "apps/dsys/commands/break.hpp"
#include "apps/dsys/engine_commands/engine_commands.hpp"
#include "apps/dsys/engine_commands/run_printer.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/engines/catalog.hpp"
#include "common/engines/run.hpp"
#include "common/formats/json.hpp"
#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/verdict_printer.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

namespace dsys::engines {
namespace {

// Some flaws need a moment that a real run may miss.
constexpr unsigned attempts_max = 3;
// The reference is watched for so long beyond the time at which the flaw broke.
constexpr Duration reference_beyond = 2s;

Json real_flaws_json(const Catalog& catalog) {
  Json flaws = Json::array();
  for (const auto& [id, exposure] : catalog.engine.flaws) {
    flaws.push_back(cli::flaw_json(*find_flaw(catalog.problem, id), {&exposure, 1}));
  }
  return {{"problem", catalog.problem.name}, {"engine", engine_json(catalog)}, {"flaws", flaws}};
}

void print_real_flaws(const Catalog& catalog, terminal::Terminal& terminal) {
  const auto& flaws = catalog.engine.flaws;
  terminal.paragraph(
      terminal.styled(terminal::Style::strong,
                      fmt::format("{}: {} of {} flaws break on {}.", catalog.problem.title,
                                  flaws.size(), catalog.problem.flaws.size(), catalog.text())));
  terminal.line();
  for (const auto& [id, exposure] : flaws) {
    terminal.line(fmt::format(
        "  {}  {}", terminal.styled(terminal::Style::strong, id),
        terminal.styled(terminal::Style::faint, fmt::format("breaks {}", exposure.property))));
    terminal.paragraph(find_flaw(catalog.problem, id)->story, 6);
  }
  terminal.line();
  narration::print_command(
      "Run one: ",
      fmt::format("dsys {} break {} {}", catalog.problem.name, flaws.at(0).id, catalog.words()),
      terminal);
}

// Throws UsageError that says why there is none.
const properties::Exposure& real_exposure(const Catalog& catalog, const properties::Flaw& flaw,
                                          const std::string& property) {
  for (const auto& [id, exposure] : catalog.engine.flaws) {
    if (id != flaw.id) continue;
    if (property.empty() || property == exposure.property) return exposure;
    throw UsageError(fmt::format("--property {}: on {} {} breaks {}", in_quotes(property),
                                 catalog.system.title, id, exposure.property));
  }
  const properties::Exposure& simulated = flaw.exposures.front();
  std::string why = catalog.why_not_played(flaw.id);
  const std::string_view not_judged = catalog.why_not_judged(simulated.property);
  if (why.empty() && !not_judged.empty())
    why = fmt::format("it breaks {}, and {}", simulated.property, not_judged);
  if (why.empty()) why = catalog.why_not_played(simulated.scenario);
  if (why.empty()) why = "it needs a moment that a real run seldom meets";
  throw UsageError(
      fmt::format("{}: is shown in the simulator only: {}; `dsys {} break {}` lists the others",
                  flaw.id, why, catalog.problem.name, catalog.words()));
}

// One flaw, and then the reference.
struct Comparison {
  const Catalog& catalog;
  const properties::Flaw& flaw;
  const properties::Exposure& exposure;
  terminal::Terminal& terminal;

  problem::RunRequest of_flaw(trace::Detail record = trace::Detail::nothing) const {
    return {.scenario = std::string(exposure.scenario),
            .variant = std::string(flaw.id),
            .properties = {exposure.property},
            .options = {.seed = exposure.seed, .stop_when_broken = true},
            .record = record};
  }

  problem::RunRequest of_reference(const properties::Verdict& flawed) const {
    problem::RunRequest request = of_flaw();
    request.variant.reset();
    const Duration whole = find_scenario(catalog.problem, exposure.scenario)->length;
    if (flawed.event != 0) request.options.length = std::min(flawed.time + reference_beyond, whole);
    return request;
  }

  bool breaks_in_document() const {
    problem::RunOutput flawed;
    for (unsigned i = 0; i < attempts_max && !flawed.result.any_broken(); ++i) {
      flawed = run(catalog, of_flaw(trace::Detail::all));
    }
    const properties::Verdict& verdict = flawed.result.verdicts.at(0);
    const properties::RunResult reference = run(catalog, of_reference(verdict)).result;
    const Json document = {{"flaw", flaw.id},
                           {"story", flaw.story},
                           {"scenario", exposure.scenario},
                           {"seed", exposure.seed},
                           {"engine", engine_json(catalog)},
                           {"verdict", narration::verdict_json(verdict)},
                           {"reference", narration::verdict_json(reference.verdicts.at(0))},
                           {"trace", narration::trace_json(flawed.entries)}};
    terminal.line(document.dump());
    return verdict.is_broken();
  }

  bool breaks_on_screen(narration::TraceForm form, narration::VerdictForm verdicts) const {
    const auto headed = [&](std::string_view head) {
      return RunPrinter{.form = form, .print_head = [this, head](const RunInfo& /*run_info*/) {
                          terminal.line(terminal.styled(terminal::Style::strong, head));
                        }};
    };
    const RunPrinter first{.form = form,
                           .print_head = [this](const RunInfo& run_info) { print_head(run_info); }};
    properties::RunResult flawed = tell_run(catalog, of_flaw(), first, terminal);
    for (unsigned i = 1; i < attempts_max && !flawed.any_broken(); ++i) {
      flawed = tell_run(catalog, of_flaw(),
                        headed("It got away: the moment did not come. Once more"), terminal);
    }
    if (!flawed.any_broken()) {
      if (flawed.failure) narration::print_failure(*flawed.failure, terminal);
      terminal.paragraph(
          fmt::format("It got away {} times, as it may for years in production. The simulator "
                      "makes the moment:",
                      attempts_max));
      terminal.line(fmt::format("  dsys {} break {}", catalog.problem.name, flaw.id));
      return false;
    }
    narration::print_broken(flawed.verdicts[0], terminal);
    terminal.line();
    terminal.flush();
    const RunPrinter last = headed("The reference under the same schedule");
    narration::tell_verdicts(catalog.problem,
                             tell_run(catalog, of_reference(flawed.verdicts[0]), last, terminal),
                             verdicts, terminal);
    return true;
  }

  void print_head(const RunInfo& run_info) const {
    const simulator::Scenario& scenario = *find_scenario(catalog.problem, exposure.scenario);
    terminal.paragraph(terminal.styled(terminal::Style::strong,
                                       fmt::format("{}, on {}", flaw.id, catalog.text())));
    terminal.paragraph(flaw.story);
    terminal.paragraph(fmt::format("Schedule: scenario {} ({}), in real time: {}", scenario.name,
                                   scenario.id, scenario.title));
    print_who(run_info, terminal);
  }
};

}  // namespace

int break_flaw(const Catalog& catalog, const cli::BreakOptions& options,
               terminal::Terminal& terminal) {
  if (options.flaw.empty()) {
    options.json ? terminal.line(real_flaws_json(catalog).dump())
                 : print_real_flaws(catalog, terminal);
    return exit_fine;
  }
  const properties::Flaw& flaw = problem::flaw_named(catalog.problem, options.flaw);
  const Comparison comparison{catalog, flaw, real_exposure(catalog, flaw, options.property),
                              terminal};
  const bool breaks =
      options.json ? comparison.breaks_in_document()
                   : comparison.breaks_on_screen(options.form.value_or(narration::TraceForm::story),
                                                 options.verdicts);
  study::note_progress(catalog.problem.name, [&](study::ProblemProgress& progress) {
    progress.flaws_seen.emplace(flaw.id);
  });
  return breaks ? exit_violation : exit_fine;
}

}  // namespace dsys::engines
