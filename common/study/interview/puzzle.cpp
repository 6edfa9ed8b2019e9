#include "common/study/interview/puzzle.hpp"

#include "common/core/error.hpp"
#include "common/narration/flaw_story.hpp"

#include <fmt/format.h>

#include <optional>

namespace dsys::interview {

Puzzle puzzle_of(const Guide& guide, const Question& question, const Problem& problem) {
  const properties::Flaw* const flaw = find_flaw(problem, question.trace);
  const auto told = flaw == nullptr ? std::nullopt : narration::story_of(problem, *flaw);
  if (!told) {
    guide.refuse(question.line, fmt::format("its trace {} must be a flaw that stories.txt tells",
                                            in_quotes(question.trace)));
  }
  Puzzle puzzle{.before = told->before,
                .mistake = told->mistake + 1,
                .wrong = told->wrong,
                .command = fmt::format("dsys {} break {}", problem.name, question.trace)};
  for (const narration::StoryStep& step : told->steps) {
    const trace::Entry& note = step.note;
    const std::string when =
        told->search != nullptr ? "" : fmt::format("{:>5}ms  ", note.time / 1ms);
    const std::string who = note.kind == EventKind::fault ? "--" : to_string(note.node);
    puzzle.steps.push_back({.label = fmt::format("{}{:<3} ", when, who), .text = step.text()});
  }
  return puzzle;
}

void show_puzzle(const Puzzle& puzzle, const Voice& voice) {
  if (!puzzle.before.empty()) voice.say(puzzle.before);
  for (std::size_t i = 0; i < puzzle.steps.size(); ++i) {
    const PuzzleStep& step = puzzle.steps[i];
    voice.item(voice.styled(Style::strong, fmt::format("{:>5}  ", i + 1)) + step.label, step.text);
  }
}

}  // namespace dsys::interview
