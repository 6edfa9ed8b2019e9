#include "common/grading/failure_report.hpp"

#include "common/core/text.hpp"
#include "common/grading/deductions.hpp"
#include "common/grading/grade.hpp"
#include "common/narration/causal_past.hpp"
#include "common/narration/counterexample_printer.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/shrunk_run.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/problem.hpp"
#include "common/problem/rubric.hpp"
#include "common/visualizer/diagrams.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::grading {
namespace {

constexpr std::size_t path_lines_max = 14;

// --- The events that lead to a break ---

// The run as it is told: the shrunk one, if there is one.
problem::RunOutput run_again(const Graded& graded, const Deduction& deduction) {
  const narration::ShrunkRun* const shrunk = find_shrunk(graded, deduction);
  const narration::FailingRun failing_run = failing_run_of(deduction);
  problem::RunRequest request{.scenario = failing_run.scenario,
                              .options = shrunk == nullptr ? failing_run.options : shrunk->options,
                              .record = trace::Detail::all};
  request.options.stop_when_broken = true;
  if (!failing_run.property.empty()) request.properties = {failing_run.property};
  graded.implementation.play_in(request);
  return graded.problem->run(request);
}

bool is_timer(const trace::Entry& entry) {
  return entry.kind == EventKind::timer;
}

// As a close-up, which by itself leaves timers out.
void print_events(std::span<const trace::Entry> entries, terminal::Terminal& terminal) {
  for (const trace::Entry& entry : entries) {
    if (is_timer(entry)) terminal.labeled(trace::columns_of(entry), trace::content_of(entry));
    narration::print_close_up(std::span(&entry, 1), terminal);
  }
}

void print_causal_past(const Graded& graded, const Deduction& deduction,
                       terminal::Terminal& terminal) {
  const std::uint64_t end = deduction.failure ? deduction.failure->event : deduction.verdict.event;
  std::vector<trace::Entry> entries = run_again(graded, deduction).entries;
  if (end != 0) entries.resize(std::min<std::size_t>(entries.size(), end));
  std::vector<trace::Entry> path = narration::causal_past(entries);
  const std::size_t cut = path.size() > path_lines_max ? path.size() - path_lines_max : 0;
  const std::span<const trace::Entry> earlier = std::span(path).first(cut);
  const auto timer = std::find_if(earlier.begin(), earlier.end(), is_timer);
  if (timer != earlier.end()) {
    terminal.line("    The timer that fired last:");
    print_events(std::span(&*timer, 1), terminal);
  }
  terminal.line(cut == 0
                    ? "    What led to it:"
                    : fmt::format("    What led to it, the last {} of {} events:", path_lines_max,
                                  path.size()));
  print_events(std::span(path).subspan(cut), terminal);
  narration::print_who_waits(entries, std::span(path).subspan(cut), deduction.verdict, "    ",
                             terminal);
  const std::string doubled = narration::doubled_request(entries, deduction.verdict);
  if (!doubled.empty()) terminal.paragraph(doubled, 4);
}

// What happens right after an event, at the same node: what its handler asked for.
bool asks_for_something(std::span<const trace::Entry> rest, const trace::Entry& input) {
  for (const trace::Entry& entry : rest) {
    if (entry.node != input.node || entry.time != input.time) return false;
    switch (entry.kind) {
      case EventKind::send:
      case EventKind::write:
      case EventKind::sync:
      case EventKind::emit:
      case EventKind::set_timer:
      case EventKind::cancel_timer:
        return true;
      case EventKind::note:
        continue;
      default:
        return false;
    }
  }
  return false;
}

// The first message or timer of a type that never made the program do anything: perhaps its handler
// is still to be written.
void print_unanswered(const Graded& graded, const Deduction& deduction,
                      terminal::Terminal& terminal) {
  const std::vector<trace::Entry> entries = run_again(graded, deduction).entries;
  std::set<std::string_view> heeded;
  std::vector<const trace::Entry*> unheeded;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const trace::Entry& entry = entries[i];
    const bool is_input = entry.kind == EventKind::deliver || entry.kind == EventKind::timer;
    if (!is_input || !is_under_test(entry.node)) continue;
    if (asks_for_something(std::span(entries).subspan(i + 1), entry)) {
      heeded.insert(entry.type);
    } else {
      unheeded.push_back(&entry);
    }
  }
  const auto first = std::find_if(unheeded.begin(), unheeded.end(), [&](const trace::Entry* entry) {
    return !heeded.contains(entry->type);
  });
  if (heeded.empty() && unheeded.empty()) {
    return terminal.paragraph(
        "The program was started, asked for nothing, and so nothing came to it: begin at the "
        "start, with a timer or a message.",
        4);
  }
  if (first == unheeded.end()) return;
  const trace::Entry& input = **first;
  terminal.paragraph(
      fmt::format("At {}ms {} was given {}{}, and did nothing, as with every later {}. Is its "
                  "handler written?",
                  input.time / 1ms, input.node, input.type,
                  input.kind == EventKind::deliver ? fmt::format(" by {}", input.peer) : "",
                  input.type),
      4);
}

// --- One story ---

void print_reason(const Deduction& deduction, terminal::Terminal& terminal) {
  switch (deduction.kind) {
    case Deduction::Kind::broken:
      if (deduction.run == RunKind::search) {
        narration::print_broken(deduction.verdict, narration::at_step(deduction.verdict), terminal);
      } else {
        narration::print_broken(deduction.verdict, terminal);
      }
      break;
    case Deduction::Kind::failed:
      narration::print_failure(*deduction.failure, terminal);
      break;
    default:
      terminal.paragraph(deduction_sentence(deduction), 4);
  }
}

// A search starts where the story gets interesting, and its way is a shortest one: it is told
// whole.
void print_search(const Graded& graded, const Deduction& deduction, terminal::Terminal& terminal) {
  const model_checker::Exploration& exploration =
      *find_exploration(*graded.problem, deduction.scenario);
  terminal.paragraph(
      fmt::format("Every order of events was tried, from an opening on. Search {}: {}.",
                  exploration.name, exploration.title),
      4);
  if (!exploration.prefix.empty()) {
    terminal.paragraph(fmt::format("Opening: {}.", exploration.prefix_text()), 4);
  }
  problem::ExploreRequest request{.exploration = std::string(exploration.name)};
  if (deduction.kind == Deduction::Kind::broken) request.properties = {deduction.verdict.text.id};
  graded.implementation.play_in(request);
  const problem::Path path = graded.problem->retrace(request, deduction.counterexample);
  terminal.line(
      fmt::format("    A shortest way, {}:", counted(deduction.counterexample.size(), "step")));
  narration::print_counterexample(path, terminal);
  terminal.line();
}

// The loss as the shrunk run has it: broken earlier, at another event, for another reason.
Deduction as_told(const Graded& graded, const Deduction& deduction) {
  const narration::ShrunkRun* const shrunk = find_shrunk(graded, deduction);
  Deduction told = deduction;
  if (shrunk == nullptr) return told;
  if (shrunk->verdict() != nullptr) told.verdict = *shrunk->verdict();
  told.failure = shrunk->result.failure;
  return told;
}

// Where it was lost, and what led to it.
void print_run(const Graded& graded, const Deduction& deduction, const Deduction& told,
               terminal::Terminal& terminal) {
  const simulator::Scenario& scenario = *find_scenario(*graded.problem, deduction.scenario);
  terminal.paragraph(fmt::format("Scenario {} ({}), seed {}: {}.", scenario.name, scenario.id,
                                 deduction.seed, scenario.title),
                     4);
  if (deduction.injected_fault) {
    terminal.paragraph(
        fmt::format("{} more: {}.", deduction.injected_fault->is_pair ? "Two faults" : "One fault",
                    deduction.injected_fault->sentence),
        4);
  }
  const bool has_path = deduction.kind == Deduction::Kind::failed ||
                        (deduction.kind == Deduction::Kind::broken && deduction.verdict.event != 0);
  const narration::ShrunkRun* const shrunk = find_shrunk(graded, deduction);
  if (shrunk != nullptr)
    terminal.paragraph(narration::shrunk_sentence(*graded.problem, *shrunk), 4);
  if (has_path) print_causal_past(graded, told, terminal);
}

void print_story_of(const Graded& graded, const GroupResult& result, const Deduction& deduction,
                    terminal::Terminal& terminal) {
  const problem::Group& group = *result.group;
  terminal.line();
  terminal.line(terminal.styled(
      terminal::Style::strong,
      fmt::format("{} {}: {} lost", group.id, group.name, counted(deduction.points, "point"))));
  if (deduction.kind == Deduction::Kind::not_run)
    return terminal.paragraph(deduction_sentence(deduction), 4);
  const Deduction told = as_told(graded, deduction);
  if (deduction.run == RunKind::search) {
    print_search(graded, deduction, terminal);
  } else {
    print_run(graded, deduction, told, terminal);
  }
  print_reason(told, terminal);
  if (deduction.kind == Deduction::Kind::not_seen) print_unanswered(graded, deduction, terminal);
  if (graded.hints != Hints::none) {
    terminal.labeled("    Hint:   ", hint_of(graded.problem->rubric, group, told));
  }
  if (graded.hints == Hints::both) {
    terminal.labeled("    More:   ", fmt::format("{} {}", group.hint, group.second_hint));
  }
  terminal.labeled("    Read:   ", fmt::format("dsys {} read --section \"{}\"",
                                               graded.problem->name, group.section));
  narration::print_command("    Replay: ", replay_command(graded, deduction), terminal);
}

// There is no story then.
bool has_never_run(const Deduction& deduction) {
  return deduction.failure && (deduction.failure->what.starts_with("does not start") ||
                               deduction.failure->what.starts_with("does not build"));
}

// In a report each group is read by itself.
void print_in_report(const Graded& graded, const ReportedDeduction& one,
                     terminal::Terminal& terminal) {
  const Deduction& deduction = *one.deduction;
  terminal.line(deduction_sentence(deduction));
  if (has_never_run(deduction)) {
    if (!deduction.failure->last_words.empty()) terminal.line(deduction.failure->last_words);
  } else if (one.same_as.empty()) {
    print_story_of(graded, *one.result, deduction, terminal);
  } else {
    if (deduction.failure) narration::print_failure(*deduction.failure, terminal);
    terminal.line(fmt::format("    The story is told under {}.", one.same_as));
    narration::print_command("    Replay: ", replay_command(graded, deduction), terminal);
  }
}

// --- One run to look at ---

visualizer::RunView view_of_deduction(const Graded& graded, const problem::Group& group,
                                      const Deduction& deduction) {
  const problem::Problem& problem = *graded.problem;
  const narration::FailingRun failing_run = failing_run_of(deduction);
  std::vector<std::string_view> judged;
  if (!failing_run.property.empty()) judged = {failing_run.property};
  const narration::ShrunkRun* const shrunk = find_shrunk(graded, deduction);
  narration::RunSpec run{.scenario = failing_run.scenario,
                         .run = shrunk == nullptr ? failing_run.options : shrunk->options};
  run.run.stop_when_broken = true;
  visualizer::RunView view =
      deduction.run == RunKind::search
          ? visualizer::view_of_path(problem, graded.implementation,
                                     {.exploration = failing_run.scenario, .properties = judged},
                                     deduction.counterexample)
          : visualizer::view_of_run(problem, graded.implementation, run, judged);
  view.title = fmt::format("{} {}: {} lost in {}", group.id, group.name,
                           counted(deduction.points, "point"), deduction.scenario);
  view.about = deduction.run == RunKind::search
                   ? view.about
                   : fmt::format("Seed {}: {}.", deduction.seed,
                                 find_scenario(problem, deduction.scenario)->title);
  if (graded.hints != Hints::none) {
    view.about +=
        fmt::format(" Hint: {}", hint_of(problem.rubric, group, as_told(graded, deduction)));
  }
  view.command = replay_command(graded, deduction);
  visualizer::Recording& recording = view.recordings[0];
  if (deduction.kind == Deduction::Kind::not_seen || !recording.is_broken)
    recording.point = deduction_sentence(deduction);
  recording.is_broken = true;
  return view;
}

}  // namespace

visualizer::Page page_of_deductions(const Graded& graded) {
  visualizer::Page page{
      .title = fmt::format("dsys {} grade: {}", graded.problem->name, graded.implementation.text()),
      .if_empty = "No point is lost."};
  for (const ReportedDeduction& one : reported_deductions(graded.grade)) {
    if (has_never_run(*one.deduction)) {
      page.if_empty =
          fmt::format("There is no run to show: the program {}", one.deduction->failure->what);
      break;
    }
    if (one.deduction->kind == Deduction::Kind::not_run) continue;
    if (one.same_as.empty()) {
      page.views.push_back(view_of_deduction(graded, *one.result->group, *one.deduction));
    }
  }
  return page;
}

std::string replay_command(const Graded& graded, const Deduction& deduction) {
  const std::string_view problem = graded.problem->name;
  const std::string kit = graded.students_kit.empty() ? "" : " " + shell_quote(graded.students_kit);
  if (deduction.run == RunKind::search) {
    if (!kit.empty())
      return fmt::format("dsys {} check{} --explore {}", problem, kit, deduction.scenario);
    return fmt::format("dsys {} check --explore {} --impl {}", problem, deduction.scenario,
                       shell_quote(graded.implementation.word()));
  }
  narration::RunSpec options{.scenario = std::string(deduction.scenario),
                             .implementation = graded.implementation.word()};
  options.run = failing_run_of(deduction).options;
  const narration::ShrunkRun* const shrunk = find_shrunk(graded, deduction);
  if (shrunk != nullptr)
    options = narration::shrunk_demo(options.scenario, options.implementation, *shrunk);
  // The folder in place of its command: so the program is built first.
  if (!kit.empty()) options.implementation = narration::RunSpec{}.implementation;
  std::string words = narration::command_words(*graded.problem, options);
  words.insert(words.find(" --"), kit);
  return fmt::format("dsys {} --trace all", words);
}

void print_stories(const Graded& graded, terminal::Terminal& terminal) {
  for (const ReportedDeduction& one : reported_deductions(graded.grade)) {
    if (has_never_run(*one.deduction)) {
      terminal.line();
      return narration::print_failure(*one.deduction->failure, terminal);
    }
    if (one.same_as.empty()) {
      print_story_of(graded, *one.result, *one.deduction, terminal);
      continue;
    }
    const problem::Group& group = *one.result->group;
    const std::string points = counted(one.deduction->points, "point");
    terminal.line();
    terminal.paragraph(one.same_as == group.id
                           ? fmt::format("The same costs {} more in {}.", points, group.id)
                           : fmt::format("{} {}: {} lost, by the same as {}.", group.id, group.name,
                                         points, one.same_as));
  }
}

std::vector<std::string> group_stories(const Graded& graded) {
  const std::vector<ReportedDeduction> deductions = reported_deductions(graded.grade);
  std::vector<std::string> stories;
  for (const GroupResult& result : graded.grade.groups) {
    stories.push_back(terminal::printed([&](terminal::Terminal& terminal) {
      bool is_first = true;
      for (const ReportedDeduction& one : deductions) {
        if (one.result != &result || one.same_as == result.group->id) continue;
        const bool is_news = is_first || one.deduction->kind != Deduction::Kind::not_run;
        if (!is_news || (!is_first && has_never_run(*one.deduction))) continue;
        if (!std::exchange(is_first, false)) terminal.line();
        print_in_report(graded, one, terminal);
      }
    }));
  }
  return stories;
}

}  // namespace dsys::grading
