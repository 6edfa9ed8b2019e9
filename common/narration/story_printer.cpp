#include "common/narration/story_printer.hpp"

#include "common/core/ordered.hpp"
#include "common/narration/run_report.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {
namespace {

struct StoryLine {
  const StoryEntry* story_entry = nullptr;
  std::size_t repeats = 0;
  Time last_repeat{};
  std::size_t alike = 0;  // so many lines, from this one on, that tell nothing new
  Time last_alike{};
};

std::vector<StoryLine> lines_of_story(std::span<const StoryEntry> story) {
  std::vector<StoryLine> lines;
  for (const StoryEntry& story_entry : story) {
    const trace::Entry& entry = story_entry.entry;
    const bool repeats = !lines.empty() && lines.back().story_entry->entry.node == entry.node &&
                         lines.back().story_entry->entry.fields == entry.fields;
    if (!repeats) {
      lines.push_back({.story_entry = &story_entry});
      continue;
    }
    ++lines.back().repeats;
    lines.back().last_repeat = entry.time;
  }
  return lines;
}

// Where a story is long: lines that tell once more what several have told of other nodes or terms
// become one. What the world does is never one of them.
std::vector<StoryLine> folded(const std::vector<StoryLine>& lines) {
  constexpr std::size_t told_enough = 4;
  constexpr std::size_t alike_min = 3;
  Map<std::string, std::size_t> told;  // without its numbers
  std::vector<StoryLine> kept;
  std::vector<StoryLine> alike;
  const auto fold = [&] {
    if (alike.size() >= alike_min) {
      alike.front().alike = alike.size();
      alike.front().last_alike = alike.back().story_entry->entry.time;
      alike.resize(1);
    }
    kept.insert(kept.end(), alike.begin(), alike.end());
    alike.clear();
  };
  for (const StoryLine& line : lines) {
    std::string shape = line.story_entry->entry.fields;
    std::erase_if(shape, [](char letter) { return letter >= '0' && letter <= '9'; });
    if (line.story_entry->entry.kind != EventKind::fault && ++told[shape] > told_enough) {
      alike.push_back(line);
      continue;
    }
    fold();
    kept.push_back(line);
  }
  fold();
  return kept;
}

void print_story_line(const StoryLine& line, std::optional<Lanes>& lanes,
                      terminal::Terminal& terminal) {
  if (line.alike > 0) {
    return print_gap(
        fmt::format("{} more like these, until {}ms", line.alike, line.last_alike / 1ms), lanes,
        terminal);
  }
  StoryEntry story_entry = *line.story_entry;
  trace::Entry& entry = story_entry.entry;
  if (line.repeats > 0) {
    const std::string times = line.repeats == 1
                                  ? std::string("again")
                                  : fmt::format("{} times more, the last", line.repeats);
    entry.fields += fmt::format(" ({} at {}ms)", times, line.last_repeat / 1ms);
  }
  if (lanes) return lanes->print(story_entry);
  terminal.labeled(fmt::format("{:>6}ms  {} ", entry.time / 1ms, name_column(entry, terminal)),
                   terminal.styled(entry.kind == EventKind::fault ? terminal::Style::fault
                                                                  : terminal::Style::plain,
                                   entry.fields));
}

}  // namespace

void print_gap(std::string_view text, std::optional<Lanes>& lanes, terminal::Terminal& terminal) {
  const std::string gap = fmt::format("... {} ...", text);
  if (lanes) return lanes->print_gap(gap);
  terminal.line(terminal.styled(terminal::Style::faint, "          " + gap));
}

void print_story(std::span<const StoryEntry> story, std::size_t lines_max,
                 std::optional<Lanes>& lanes, terminal::Terminal& terminal) {
  std::vector<StoryLine> lines = lines_of_story(story);
  if (lines.size() > lines_max) lines = folded(lines);
  const bool is_short = lines.size() <= lines_max;
  const std::size_t head = is_short ? lines.size() : lines_max * 2 / 3;
  const std::size_t tail = is_short ? lines.size() : lines.size() - lines_max / 3;
  for (std::size_t i = 0; i < head; ++i) print_story_line(lines[i], lanes, terminal);
  if (is_short) return;
  for (std::size_t i = head; lanes && i < tail; ++i) lanes->pass(lines[i].story_entry->entry);
  print_gap(fmt::format("{} more lines; --trace messages prints everything", tail - head), lanes,
            terminal);
  for (std::size_t i = tail; i < lines.size(); ++i) print_story_line(lines[i], lanes, terminal);
}

void print_story(std::span<const trace::Entry> entries, std::size_t lines_max,
                 terminal::Terminal& terminal) {
  std::vector<StoryEntry> story;
  for (const trace::Entry& entry : entries) {
    if (trace::belongs_to(trace::Detail::story, entry.kind)) story.push_back({entry});
  }
  std::optional<Lanes> none;
  print_story(story, lines_max, none, terminal);
}

}  // namespace dsys::narration
