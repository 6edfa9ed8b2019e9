// `dsys PROBLEM break`: lists the flaws, or shows how one of them violates a property.
#include "apps/dsys/commands/break.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/engine_subcommands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/run_options.hpp"
#include "common/core/assert.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/model_checker/saved_counterexample.hpp"
#include "common/narration/counterexample_printer.hpp"
#include "common/narration/flaw_story.hpp"
#include "common/narration/flaw_story_printer.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/story_printer.hpp"
#include "common/narration/verdict_printer.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"
#include "common/visualizer/record_run.hpp"
#include "common/visualizer/recording.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// Before a violation, this many steps are shown message by message.
constexpr std::size_t close_up_lines = 12;
// The way there is told in full, unless it is very long.
constexpr std::size_t flawed_story_lines_max = 90;
// Of the reference's run, this many lines are shown after the two part ways.
constexpr std::size_t reference_story_lines_max = 15;

std::string exposures_text(const properties::Flaw& flaw) {
  std::vector<std::string_view> ids;
  for (const properties::Exposure& one : flaw.exposures) ids.push_back(one.property);
  return fmt::format("{}", fmt::join(ids, ", "));
}

int list_flaws(const problem::Problem& problem, bool json, terminal::Terminal& terminal) {
  if (json) {
    const Json flaws = Json::array_of(problem.flaws, [](const properties::Flaw& flaw) {
      return flaw_json(flaw, flaw.exposures);
    });
    terminal.line(Json{{"problem", problem.name}, {"flaws", flaws}}.dump());
    return exit_fine;
  }
  terminal.line(
      terminal.styled(terminal::Style::strong, fmt::format("{}: {} flaws. Each is the reference "
                                                           "with one thing replaced.",
                                                           problem.title, problem.flaws.size())));
  terminal.line();
  for (const properties::Flaw& flaw : problem.flaws) {
    terminal.line(
        fmt::format("  {}  {}", terminal.styled(terminal::Style::strong, flaw.id),
                    terminal.styled(terminal::Style::faint, "breaks " + exposures_text(flaw))));
    terminal.paragraph(flaw.story, 6);
  }
  terminal.line();
  terminal.line(fmt::format("Run one: dsys {} break {}", problem.name, problem.flaws[0].id));
  return exit_fine;
}

const properties::Exposure& exposure_of(const properties::Flaw& flaw, const std::string& property) {
  if (property.empty()) return flaw.exposures.front();
  const auto found =
      std::find_if(flaw.exposures.begin(), flaw.exposures.end(),
                   [&](const properties::Exposure& one) { return one.property == property; });
  if (found == flaw.exposures.end()) {
    throw UsageError(fmt::format("--property {}: {} breaks {}", in_quotes(property), flaw.id,
                                 exposures_text(flaw)));
  }
  return *found;
}

problem::RunOutput run_exposure(const problem::Problem& problem,
                                const properties::Exposure& exposure,
                                std::optional<std::string> flaw) {
  return problem.run({.scenario = std::string(exposure.scenario),
                      .variant = std::move(flaw),
                      .properties = {exposure.property},
                      .options = {.seed = exposure.seed, .stop_when_broken = true},
                      .record = trace::Detail::all});
}

// What happened up to the violation, as a story, and message by message where it matters.
void print_path(const problem::RunOutput& run_output, const properties::Verdict& verdict,
                terminal::Terminal& terminal) {
  std::vector<trace::Entry> path = run_output.entries;
  if (verdict.event != 0) {
    path.resize(std::min<std::size_t>(path.size(), verdict.event));
  }
  std::vector<std::size_t> close_up;
  for (std::size_t i = path.size(); i > 0 && close_up.size() < close_up_lines; --i) {
    if (trace::belongs_to(trace::Detail::messages, path[i - 1].kind)) close_up.push_back(i - 1);
  }
  const bool at_event = verdict.event != 0 && !close_up.empty();
  const std::size_t story_end = at_event ? close_up.back() : path.size();
  narration::print_story(std::span(path).first(story_end), flawed_story_lines_max, terminal);
  if (!at_event) return;
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::faint, "The last steps, message by message:"));
  narration::print_close_up(std::span(path).subspan(story_end), terminal);
  const bool is_shown = trace::belongs_to(trace::Detail::messages, path.back().kind);
  if (!is_shown) {
    terminal.labeled(narration::with_node_colors(trace::columns_of(path.back()), terminal),
                     trace::content_of(path.back()));
  }
  narration::print_who_waits(path, std::span(path).subspan(story_end), verdict, "", terminal);
}

// Where two runs part: the first event that differs.
std::size_t divergence(const std::vector<trace::Entry>& left,
                       const std::vector<trace::Entry>& right) {
  const auto [first, second] = std::mismatch(left.begin(), left.end(), right.begin(), right.end());
  (void)second;
  return static_cast<std::size_t>(first - left.begin());
}

void print_reference(const problem::Problem& problem, const problem::RunOutput& flawed,
                     const problem::RunOutput& reference, narration::VerdictForm form,
                     terminal::Terminal& terminal) {
  const std::size_t start = divergence(reference.entries, flawed.entries);
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::strong, "The reference under the same schedule"));
  const auto rest = std::span(reference.entries).subspan(start);
  if (!rest.empty()) {
    const bool tells = std::any_of(rest.begin(), rest.end(), [](const trace::Entry& entry) {
      return trace::belongs_to(trace::Detail::story, entry.kind);
    });
    terminal.line(fmt::format("The two runs are the same until {}ms{}", rest[0].time / 1ms,
                              tells ? "; then the reference goes on:" : "."));
  }
  narration::print_story(rest, reference_story_lines_max, terminal);
  terminal.line();
  narration::tell_verdicts(problem, reference.result, form, terminal);
}

using Told = std::optional<narration::FlawStory>;

Json told_json(const Told& told) {
  return told ? narration::flaw_story_json(*told) : Json();
}

void print_json(const properties::Flaw& flaw, const properties::Exposure& exposure,
                const problem::RunOutput& flawed, const problem::RunOutput& reference,
                const Told& told, terminal::Terminal& terminal) {
  const Json document = {{"flaw", flaw.id},
                         {"story", flaw.story},
                         {"scenario", exposure.scenario},
                         {"seed", exposure.seed},
                         {"verdict", narration::verdict_json(flawed.result.verdicts[0])},
                         {"reference", narration::verdict_json(reference.result.verdicts[0])},
                         {"told", told_json(told)},
                         {"trace", narration::trace_json(flawed.entries)}};
  terminal.line(document.dump());
}

void print_flaw_head(const problem::Problem& problem, const properties::Flaw& flaw,
                     const properties::Exposure& exposure, terminal::Terminal& terminal) {
  const properties::PropertyText& property = *find_property(problem, exposure.property);
  const simulator::Scenario& scenario = *find_scenario(problem, exposure.scenario);
  terminal.line(terminal.styled(terminal::Style::strong, flaw.id));
  terminal.paragraph(flaw.story);
  terminal.paragraph(fmt::format("It breaks {} {}: {} ({})", property.id, property.name,
                                 property.sentence, property.source));
  terminal.paragraph(fmt::format("Schedule: scenario {} ({}), {}, seed {}: {}", scenario.name,
                                 scenario.id, counted(scenario.nodes, "node"), exposure.seed,
                                 scenario.title));
  terminal.line();
}

// --- By search ---

// A flaw that is shown by its schedule may have a way to save all the same: the exploration in
// which a short search finds the shortest; null if there is none.
const model_checker::Exploration* nearest_violation(const problem::Problem& problem,
                                                    const properties::Flaw& flaw) {
  model_checker::SearchLimits limits{.states = 2000};
  const model_checker::Exploration* nearest = nullptr;
  for (const model_checker::Exploration& one : problem.explorations) {
    const problem::Path path = narration::explored(problem, one, {.flaw = &flaw}, limits).path;
    if (!path.broken || path.steps.empty()) continue;
    nearest = &one;
    limits.depth = static_cast<std::uint32_t>(path.steps.size() - 1);
  }
  return nearest;
}

// Whether the search is for what is asked: the property, if one is named, must be judged there.
const model_checker::Exploration* search_for(const problem::Problem& problem,
                                             const properties::Flaw& flaw,
                                             const BreakOptions& options) {
  const bool wants_schedule = options.scheduled || options.form.has_value();
  if (wants_schedule || !options.property.empty()) return nullptr;
  const bool wants_counterexample = options.searched || !options.save.empty();
  if (flaw.exploration.empty() && wants_counterexample) return nearest_violation(problem, flaw);
  return find_exploration(problem, flaw.exploration);
}

int break_by_search(const problem::Problem& problem, const properties::Flaw& flaw,
                    const model_checker::Exploration& exploration, const BreakOptions& options,
                    const Told& told, terminal::Terminal& terminal) {
  const problem::Explored found =
      told && told->search == &exploration
          ? told->explored
          : narration::explored(problem, exploration, {.flaw = &flaw}, {.jobs = options.jobs});
  DSYS_ASSERT(found.path.broken.has_value());
  const properties::Verdict& verdict = *found.path.broken;
  const std::string implementation = fmt::format("flaw:{}", flaw.id);
  if (!options.save.empty()) {
    model_checker::save_counterexample(options.save, {.problem = std::string(problem.name),
                                                      .exploration = std::string(exploration.name),
                                                      .prefix = exploration.prefix_text(),
                                                      .implementation = implementation,
                                                      .steps = found.path.steps});
  }
  if (options.json) {
    Json document = {{"flaw", flaw.id}, {"story", flaw.story}};
    document.update(narration::exploration_members(exploration, found));
    document.update({{"verdict", narration::verdict_json(verdict)},
                     {"told", told_json(told)},
                     {"trace", narration::trace_json(found.path.entries)}});
    terminal.line(document.dump());
    return exit_violation;
  }
  terminal.line(terminal.styled(terminal::Style::strong, flaw.id));
  terminal.paragraph(flaw.story);
  terminal.paragraph(fmt::format("It breaks {} {}: {} ({})", verdict.text.id, verdict.text.name,
                                 verdict.text.sentence, verdict.text.source));
  narration::print_exploration(exploration, terminal);
  terminal.paragraph(fmt::format("The shortest way to break it has {} (found among {}).",
                                 counted(found.path.steps.size(), "step"),
                                 counted(found.outcome.counts.states, "state")));
  terminal.line();
  narration::print_counterexample(found.path, terminal);
  terminal.line();
  narration::print_broken(verdict, narration::at_step(verdict), terminal);
  narration::print_reference_path(problem, exploration, found.path, terminal);
  terminal.line();
  const properties::Exposure& exposure = flaw.exposures.front();
  terminal.paragraph(
      fmt::format("With time, clocks and a larger cluster, as scenario {}: dsys {} "
                  "break {} --schedule",
                  exposure.scenario, problem.name, flaw.id));
  return exit_violation;
}

// --- As stories.txt tells it ---

int break_as_told(const problem::Problem& problem, const properties::Flaw& flaw,
                  const BreakOptions& options, const Told& told, terminal::Terminal& terminal) {
  const int status = told->verdict.is_broken() ? exit_violation : exit_fine;
  const narration::TraceForm form = options.form.value_or(narration::TraceForm::story);
  if (form == narration::TraceForm::story) {
    narration::print_flaw_story(problem, flaw, *told, options.lanes, terminal);
    return status;
  }
  if (told->search != nullptr && form == narration::TraceForm::messages) {
    return break_by_search(problem, flaw, *told->search, options, told, terminal);
  }
  terminal.line(terminal.styled(terminal::Style::strong, flaw.id));
  if (told->search != nullptr) narration::print_exploration(*told->search, terminal);
  if (told->scenario)
    terminal.paragraph(fmt::format("Seed {}: {}", told->seed, told->scenario->title));
  terminal.line();
  const std::size_t end = std::max(told->verdict.event, told->steps.back().note.number);
  narration::print_trace(std::span(told->entries).first(end), narration::detail_of(form), terminal);
  terminal.line();
  if (told->verdict.is_broken()) narration::print_broken(told->verdict, terminal);
  return status;
}

visualizer::RunView view_of_break(const problem::Problem& problem, const BreakOptions& options) {
  const properties::Flaw& flaw = problem::flaw_named(problem, options.flaw);
  const bool wants_other_run = options.scheduled || !options.property.empty();
  const Told told =
      wants_other_run ? std::nullopt : narration::story_of(problem, flaw, options.jobs);
  if (told) return visualizer::view_of_flaw(problem, flaw, *told);
  const properties::Exposure& exposure = exposure_of(flaw, options.property);
  visualizer::RunView view =
      visualizer::view_of_run(problem, {.flaw = &flaw},
                              {.scenario = std::string(exposure.scenario),
                               .implementation = fmt::format("flaw:{}", flaw.id),
                               .run = {.seed = exposure.seed}},
                              {exposure.property});
  view.title = flaw.id;
  view.about = fmt::format("{} {}", flaw.story, view.about);
  return view;
}

int break_flaw(const problem::Problem& problem, const BreakOptions& options,
               terminal::Terminal& terminal) {
  if (options.flaw.empty()) return list_flaws(problem, options.json, terminal);
  const properties::Flaw& flaw = problem::flaw_named(problem, options.flaw);
  study::note_progress(problem.name, [&](study::ProblemProgress& progress) {
    progress.flaws_seen.emplace(flaw.id);
  });
  const bool wants_other_run =
      options.scheduled || options.searched || !options.property.empty() || !options.save.empty();
  const Told told =
      wants_other_run ? std::nullopt : narration::story_of(problem, flaw, options.jobs);
  if (told && !options.json) return break_as_told(problem, flaw, options, told, terminal);
  if (const model_checker::Exploration* const search = search_for(problem, flaw, options)) {
    return break_by_search(problem, flaw, *search, options, told, terminal);
  }
  if (options.searched) {
    throw UsageError(fmt::format("--search: no short search finds {}; leave it out", flaw.id));
  }
  if (!options.save.empty()) {
    throw UsageError(
        "--save: keeps the way that a search has found; here a schedule is run, which "
        "its seed repeats");
  }
  const properties::Exposure& exposure = exposure_of(flaw, options.property);
  const problem::RunOutput flawed = run_exposure(problem, exposure, std::string(flaw.id));
  const problem::RunOutput reference = run_exposure(problem, exposure, std::nullopt);
  const properties::Verdict& verdict = flawed.result.verdicts[0];
  if (options.json) {
    print_json(flaw, exposure, flawed, reference, told, terminal);
    return verdict.is_broken() ? exit_violation : exit_fine;
  }
  print_flaw_head(problem, flaw, exposure, terminal);
  if (options.form && *options.form != narration::TraceForm::story) {
    narration::print_trace(flawed.entries,
                           *options.form == narration::TraceForm::messages ? trace::Detail::messages
                                                                           : trace::Detail::all,
                           terminal);
  } else {
    print_path(flawed, verdict, terminal);
  }
  terminal.line();
  if (verdict.is_broken()) narration::print_broken(verdict, terminal);
  print_reference(problem, flawed, reference, options.verdicts, terminal);
  terminal.line();
  narration::print_command(
      "The whole run: ",
      fmt::format("dsys {} demo --scenario {} --seed {} --impl flaw:{} --trace all", problem.name,
                  exposure.scenario, exposure.seed, flaw.id),
      terminal);
  return verdict.is_broken() ? exit_violation : exit_fine;
}

int drawn_break(const problem::Problem& problem, const BreakOptions& options,
                const visualizer::DiagramOptions& diagrams, terminal::Terminal& terminal) {
  if (options.flaw.empty()) {
    throw UsageError(fmt::format("--{}: draws one flaw; name it, `dsys {} break` lists them",
                                 diagrams.option(), problem.name));
  }
  if (!options.save.empty()) {
    throw UsageError(
        fmt::format("--{0} and --save: give one; `demo --replay FILE --{0}` draws a saved way",
                    diagrams.option()));
  }
  const int status = diagrams.draw(problem, view_of_break(problem, options), terminal);
  return diagrams.is_beside_json ? break_flaw(problem, options, terminal) : status;
}

}  // namespace

int break_command(const problem::Problem& problem, const EngineSubcommands* live,
                  const Args& args) {
  OptionParser parser(
      fmt::format("Lists the flaws of {}, or runs one to its counterexample.", problem.title));
  BreakOptions options;
  std::string trace_word;
  bool each_verdict = false;
  LaneFlags lanes;
  parser.add_option("flaw", "FLAW", options.flaw, "the flaw to run; none: list them");
  parser.add_option("--property", "ID", options.property, "of several broken properties, which");
  parser.add_option("--trace", "FORM", trace_word, "story, messages or all");
  parser.add_flag("--schedule", options.scheduled,
                  "a whole scenario with clocks and more nodes, in place of the shortest story");
  parser.add_option("--save", "FILE", options.save, "keep the way that a search has found");
  parser.add_flag("--verdicts", each_verdict,
                  "as --schedule, with the reference's verdict in full");
  EngineArgs engine;
  engine.add_to(parser, problem, args);
  lanes.add_to(parser);
  parser.add_flag("--search", options.searched, "the shortest way of all, message by message")
      .excludes("--schedule")
      .excludes("--property")
      .excludes("--trace")
      .excludes("--verdicts");
  parser.add_flag("--json", options.json, "one JSON document");
  visualizer::DiagramOptions diagrams;
  add_diagram_options(parser, diagrams);
  parser.parse(fmt::format("dsys {} break", problem.name), args);
  options.jobs = cores();
  if (!trace_word.empty()) options.form = trace_form(trace_word);
  options.lanes = lanes.choice();
  if (each_verdict) {
    options.verdicts = narration::VerdictForm::each;
    options.scheduled = true;
  }
  diagrams.settle(options.json, options.form.value_or(narration::TraceForm::story));
  terminal::Terminal terminal;
  if (diagrams.are_wanted() && engine.options.are_given()) refuse_on_engine(diagrams.option());
  if (options.searched && engine.options.are_given()) refuse_on_engine("search");
  if (options.searched && diagrams.are_wanted()) {
    throw UsageError(
        fmt::format("--search: goes without --{}; give one of the two", diagrams.option()));
  }
  if (diagrams.are_wanted())
    return finished(terminal, drawn_break(problem, options, diagrams, terminal));
  const bool streams = engine.options.are_given() && !options.flaw.empty();
  const terminal::Paging paging(
      terminal,
      !streams && is_for_pager(options.form.value_or(narration::TraceForm::story), options.json));
  if (!engine.options.are_given())
    return finished(terminal, break_flaw(problem, options, terminal));
  if (!options.save.empty()) refuse_on_engine("save");
  return finished(terminal,
                  EngineArgs::built_in(live).break_flaw(engine.options, options, terminal));
}

Json flaw_json(const properties::Flaw& flaw, std::span<const properties::Exposure> exposures) {
  Json breaks = Json::array();
  for (const properties::Exposure& one : exposures) {
    breaks.push_back({{"property", one.property}, {"scenario", one.scenario}, {"seed", one.seed}});
  }
  return {{"id", flaw.id}, {"story", flaw.story}, {"breaks", breaks}};
}

}  // namespace dsys::cli
