#include "common/narration/flaw_story_printer.hpp"

#include "common/core/ordered.hpp"
#include "common/formats/json.hpp"
#include "common/narration/lanes.hpp"
#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {
namespace {

void print_told_steps(const narration::FlawStory& told, terminal::Terminal& terminal) {
  for (std::size_t i = 0; i < told.steps.size(); ++i) {
    const trace::Entry& note = told.steps[i].note;
    const bool is_fault = note.kind == EventKind::fault;
    const bool is_mistake = i == told.mistake;
    // A search has no clock: its steps are counted as they are shown.
    const std::string when = told.search != nullptr ? fmt::format("{:>3}", i + 1)
                                                    : fmt::format("{:>5}ms", note.time / 1ms);
    const std::string label =
        fmt::format("{}{}  {} ", is_mistake ? terminal.styled(terminal::Style::bad, ">>") : "  ",
                    when, name_column(note, terminal));
    const terminal::Style style = is_mistake ? terminal::Style::strong
                                  : is_fault ? terminal::Style::fault
                                             : terminal::Style::plain;
    terminal.labeled(label, terminal.styled(style, told.steps[i].text()));
    if (!is_mistake) continue;
    terminal.labeled(
        terminal.styled(terminal::Style::bad, ">>") + std::string(when.size() + 6, ' '),
        terminal.styled(terminal::Style::bad, "The mistake: ") + told.wrong);
  }
}

// The message that a step is about, or the one that its node has just been given.
std::optional<Arrow> arrow_of(const trace::Entry& note, std::span<const trace::Entry> entries) {
  auto one = std::find_if(entries.rbegin(), entries.rend(),
                          [&](const trace::Entry& entry) { return entry.number == note.number; });
  if (one == entries.rend() || note.kind == EventKind::fault) return std::nullopt;
  if (one->kind == EventKind::send) return Arrow{one->node, one->peer};
  if (one->kind == EventKind::lose) return Arrow{one->peer, one->node, true};
  for (; one != entries.rend() && one->node == note.node && one->time == note.time; ++one) {
    if (one->kind == EventKind::deliver) return Arrow{one->peer, one->node};
    if (one->kind == EventKind::timer || one->kind == EventKind::restart) break;
  }
  return std::nullopt;
}

// False if there are no lanes on this screen.
bool print_told_lanes(const narration::FlawStory& told, LaneChoice choice,
                      terminal::Terminal& terminal) {
  std::vector<StoryEntry> story_entries;
  for (const narration::StoryStep& step : told.steps) {
    story_entries.push_back({step.note, arrow_of(step.note, told.entries)});
    story_entries.back().entry.fields = step.text();
  }
  Set<NodeId> nodes;
  for (const trace::Entry& entry : told.entries) nodes.insert(entry.node);
  nodes.erase(NodeId{});
  auto lanes =
      Lanes::begin(choice, TraceForm::story,
                   Lanes::topology_of({nodes.begin(), nodes.end()}, story_entries), terminal);
  if (!lanes) return false;
  for (const trace::Entry& entry : told.entries) {
    if (entry.number < story_entries.front().entry.number) lanes->pass(entry);
  }
  for (std::size_t i = 0; i < story_entries.size(); ++i) {
    const std::string when = told.search != nullptr
                                 ? std::to_string(i + 1)
                                 : fmt::format("{}ms", story_entries[i].entry.time / 1ms);
    const std::string_view mark = i == told.mistake ? ">" : " ";
    lanes->print(story_entries[i],
                 fmt::format("{}{:>{}}", terminal.styled(terminal::Style::bad, mark), when,
                             Lanes::when_width - 1));
    if (i == told.mistake)
      lanes->print_more(terminal.styled(terminal::Style::bad, "The mistake: ") + told.wrong);
  }
  return true;
}

}  // namespace

void print_flaw_story(const problem::Problem& problem, const properties::Flaw& flaw,
                      const narration::FlawStory& told, LaneChoice lanes,
                      terminal::Terminal& terminal) {
  terminal.line(terminal.styled(terminal::Style::strong, flaw.id));
  terminal.paragraph(flaw.story);
  terminal.line();
  if (!told.before.empty()) terminal.paragraph(told.before);
  if (!print_told_lanes(told, lanes, terminal)) print_told_steps(told, terminal);
  if (!told.after.empty()) terminal.paragraph(told.after);
  terminal.line();
  const properties::Verdict& verdict = told.verdict;
  if (verdict.is_broken()) print_broken(verdict, "", terminal);
  terminal.line();
  terminal.paragraph(terminal.styled(terminal::Style::good, "The reference") + " " +
                     told.reference);
  print_command("Every message: ",
                fmt::format("dsys {} break {} --trace messages", problem.name, flaw.name()),
                terminal);
}

Json flaw_story_json(const narration::FlawStory& told) {
  const auto step_json = [](const narration::StoryStep& step) {
    const trace::Entry& note = step.note;
    return Json{{"event", note.number},
                {"time_ns", note.time.count()},
                {"node", note.kind == EventKind::fault ? Json() : Json(to_string(note.node))},
                {"text", step.text()},
                {"bare", step.is_bare}};
  };
  return {{"scenario", told.scenario ? Json(told.scenario->name) : Json()},
          {"seed", told.seed},
          {"search", told.search != nullptr ? Json(told.search->name) : Json()},
          {"events", told.entries.size()},
          {"before", told.before},
          {"steps", Json::array_of(told.steps, step_json)},
          {"mistake", told.mistake},
          {"wrong", told.wrong},
          {"after", told.after},
          {"verdict", verdict_json(told.verdict)},
          {"reference", told.reference},
          {"reference_holds", told.reference_holds}};
}

}  // namespace dsys::narration
