#include "common/narration/counterexample_printer.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/terminal/progress_bar.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {
namespace {

// Of the reference's way, this many lines are shown after the two part.
constexpr std::size_t reference_path_lines_max = 12;
// And of the flaw's, of the step where they part.
constexpr std::size_t flawed_step_lines_max = 4;

bool is_shown(const trace::Entry& entry) {
  return trace::belongs_to(trace::Detail::messages, entry.kind) || entry.kind == EventKind::timer;
}

void print_entry(const trace::Entry& entry, terminal::Terminal& terminal) {
  const bool is_fault = entry.kind == EventKind::fault;
  const auto step = entry.time / 1ms;
  terminal.labeled(
      fmt::format("{:>6}  {}", step, with_node_colors(trace::place_of(entry), terminal)),
      terminal.styled(is_fault ? terminal::Style::fault : terminal::Style::plain,
                      trace::content_of(entry)));
}

}  // namespace

std::string words_of_step(const std::string& text) {
  const Json step = Json::try_parse(text).value_or(Json());
  const auto member = [&](const char* name) {
    return step.contains(name) && step[name].is_string() ? step[name].get<std::string>() : "";
  };
  std::string words = member("step");
  if (step.contains("message")) {
    const Json& message = step["message"];
    words += fmt::format(" {}->{} {}", member("from"), member("node"),
                         message.value("type", "").as_string());
    for (const auto& [name, value] : message.items()) {
      if (name != "type") words += fmt::format(" {}={}", name, value.dump());
    }
    return words;
  }
  words += " " + member("node");
  if (step.contains("timer")) words += " " + step["timer"].value("type", "").as_string();
  return words;
}

const model_checker::Exploration& exploration_named(const problem::Problem& problem,
                                                    std::string_view word) {
  if (const model_checker::Exploration* const found = find_exploration(problem, word))
    return *found;
  if (problem.explorations.empty()) {
    throw UsageError(
        fmt::format("--explore {}: {} has no explorations; its scenarios are checked "
                    "by seeds",
                    in_quotes(word), problem.name));
  }
  std::vector<std::string_view> names =
      names_of(problem.explorations, &model_checker::Exploration::name);
  names.insert(names.begin(), "all");
  throw UsageError(fmt::format("--explore {}: {} has no such exploration; {}", in_quotes(word),
                               problem.name, right_name(word, names)));
}

problem::Explored explored(const problem::Problem& problem,
                           const model_checker::Exploration& exploration,
                           const problem::ImplementationChoice& choice,
                           const model_checker::SearchLimits& limits,
                           const model_checker::Reductions& reductions) {
  terminal::ProgressBar bar(std::string(exploration.name));
  problem::ExploreRequest request{
      .exploration = std::string(exploration.name), .limits = limits, .reductions = reductions};
  choice.play_in(request);
  request.progress = [&](const model_checker::SearchCounts& counts) {
    bar.say(fmt::format("{} states, {} transitions, {} steps deep", counts.states,
                        counts.transitions, counts.depth));
  };
  return problem.explore(request);
}

void print_exploration(const model_checker::Exploration& exploration,
                       terminal::Terminal& terminal) {
  print_exploration(exploration, exploration.bounds_text(), terminal);
}

void print_exploration(const model_checker::Exploration& exploration, std::string_view bounds,
                       terminal::Terminal& terminal) {
  terminal.paragraph(fmt::format("Search {}: {}.", exploration.name, exploration.title));
  terminal.paragraph(fmt::format("{}; {}.", counted(exploration.nodes, "node"), bounds));
  if (!exploration.prefix.empty()) {
    terminal.paragraph(fmt::format("Opening: {}.", printable(exploration.prefix_text())));
  }
}

void print_counterexample(const problem::Path& path, terminal::Terminal& terminal) {
  const Time last = path.entries.empty() ? Time{} : path.entries.back().time;
  for (const trace::Entry& entry : path.entries) {
    // What the last step sends is often what breaks.
    const bool is_last_word = entry.time == last && entry.kind == EventKind::send;
    if (entry.time > 0ns && (is_shown(entry) || is_last_word)) print_entry(entry, terminal);
  }
}

std::string at_step(const properties::Verdict& verdict) {
  return fmt::format("at step {}", verdict.time / 1ms);
}

void print_end_of_path(const problem::Path& path, terminal::Terminal& terminal) {
  if (path.broken) print_broken(*path.broken, at_step(*path.broken), terminal);
  if (path.failure) print_failure(*path.failure, terminal);
}

namespace {

using EntryList = std::vector<trace::Entry>;

bool tells(const trace::Entry& entry) {
  return is_shown(entry) || entry.kind == EventKind::send;
}

// Where two ways part, it may be by what is on a disk.
bool tells_or_stores(const trace::Entry& entry) {
  return tells(entry) || entry.kind == EventKind::write || entry.kind == EventKind::sync;
}

// Of one step, from where it tells something on; so many lines at most.
void print_step(EntryList::const_iterator begin, EntryList::const_iterator end,
                std::size_t lines_max, terminal::Terminal& terminal) {
  std::size_t lines = 0;
  for (auto entry = begin; entry != end && entry->time == begin->time; ++entry) {
    if (tells_or_stores(*entry) && ++lines <= lines_max) print_entry(*entry, terminal);
  }
}

// From where it parts from the flaw to its end, which is what counts: if it is long, it is
// shortened before that.
void print_rest_of_path(EntryList::const_iterator begin, EntryList::const_iterator end,
                        terminal::Terminal& terminal) {
  std::vector<const trace::Entry*> told;
  for (auto entry = begin; entry != end; ++entry) {
    const bool is_parting = entry->time == begin->time;
    if (is_parting ? tells_or_stores(*entry) : tells(*entry)) told.push_back(&*entry);
  }
  const std::size_t cut =
      told.size() <= reference_path_lines_max ? 0 : told.size() - reference_path_lines_max;
  const std::size_t head = cut == 0 ? told.size() : reference_path_lines_max / 2;
  for (std::size_t i = 0; i < told.size(); ++i) {
    if (i == head) {
      terminal.line(terminal.styled(terminal::Style::faint,
                                    fmt::format("        ... {} more lines ...", cut)));
    }
    if (i < head || i >= head + cut) print_entry(*told[i], terminal);
  }
}

// Where a flaw and the reference part, and what the flaw does there.
void print_parting(EntryList::const_iterator reference, EntryList::const_iterator flawed,
                   EntryList::const_iterator flawed_end, terminal::Terminal& terminal) {
  const auto step = reference->time / 1ms;
  const std::string where = step == 0 ? std::string("The two differ in the opening already")
                                      : fmt::format("The two are the same up to step {}", step);
  const bool is_same_step = flawed != flawed_end && flawed->time == reference->time;
  const bool says_something =
      is_same_step && std::any_of(flawed, flawed_end, [&](const trace::Entry& entry) {
        return entry.time == flawed->time && tells_or_stores(entry);
      });
  if (!says_something) return terminal.line(where + "; then the reference goes on:");
  terminal.line(where + ". There the flaw:");
  print_step(flawed, flawed_end, flawed_step_lines_max, terminal);
  terminal.line("and the reference:");
}

}  // namespace

void print_reference_path(const problem::Problem& problem,
                          const model_checker::Exploration& exploration,
                          const problem::Path& flawed, terminal::Terminal& terminal) {
  const problem::Path path = problem.retrace(
      {.exploration = std::string(exploration.name), .leaves_out = true}, flawed.steps);
  const auto [own, other] = std::mismatch(path.entries.begin(), path.entries.end(),
                                          flawed.entries.begin(), flawed.entries.end());
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::strong, "The reference, the same way"));
  if (own != path.entries.end()) {
    print_parting(own, other, flawed.entries.end(), terminal);
  }
  print_rest_of_path(own, path.entries.end(), terminal);
  if (!path.impossible)
    return terminal.line("The reference takes the same steps, and no guarantee breaks.");
  terminal.paragraph(
      fmt::format("\"{}\" does not happen to it{}. It takes the other steps, and {} breaks.",
                  words_of_step(*path.impossible),
                  path.left_out == 1
                      ? ""
                      : fmt::format(", nor {} that {} from it", counted(path.left_out - 1, "step"),
                                    path.left_out == 2 ? "follows" : "follow"),
                  path.broken ? path.broken->text.id : "no guarantee"));
}

Json exploration_members(const model_checker::Exploration& exploration,
                         const problem::Explored& explored) {
  const model_checker::SearchOutcome& outcome = explored.outcome;
  constexpr std::array<std::string_view, 7> ends{"complete", "violation", "states", "transitions",
                                                 "calls",    "memory",    "depth"};
  const std::string_view end = explored.failure ? "not_searched"
                               : explored.path.failure
                                   ? "failure"
                                   : ends[static_cast<std::size_t>(outcome.end)];
  return {{"exploration", exploration.name},
          {"nodes", exploration.nodes},
          {"bounds", exploration.bounds_text()},
          {"end", end},
          {"states", outcome.counts.states},
          {"transitions", outcome.counts.transitions},
          {"depth", outcome.counts.depth},
          {"frontier", outcome.counts.frontier},
          {"cut_off", outcome.counts.cut_off},
          {"handler_calls", explored.handler_calls},
          {"asymmetry", Json::string_or_null(explored.asymmetry)},
          {"failure", failure_json(explored.failure ? explored.failure : explored.path.failure)},
          {"violation", explored.path.broken ? verdict_json(*explored.path.broken) : Json()},
          {"steps", Json::array_of(explored.path.steps, Json::raw)}};
}

}  // namespace dsys::narration
