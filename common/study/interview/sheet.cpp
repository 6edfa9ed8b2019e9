#include "common/study/interview/sheet.hpp"

#include "common/formats/statements.hpp"
#include "common/study/interview/puzzle.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>

namespace dsys::interview {
namespace {

constexpr std::string_view notes_head = ": notes of an interview, level ";

void print_answers(const Question& question, Level level, const Voice& voice) {
  for (const Point& point : question.points) {
    if (point.level > level) continue;
    voice.item(fmt::format("  [ ] {}  ", static_cast<unsigned>(point.level)),
               point.question + " " + point.answer);
  }
  for (const Opinion& opinion : question.opinions) {
    voice.item(opinion.is_right ? "  True   " : "  False  ",
               fmt::format(R"("{}" {})", opinion.claim, opinion.reply));
  }
}

std::string_view label_of(Heard heard) {
  if (heard == Heard::unasked) return "  said        ";
  return heard == Heard::when_asked ? "  when asked  " : "  open        ";
}

void print_typed(std::string_view label, std::string_view notes, const Voice& voice) {
  for (const std::string_view line : pieces_between(notes, '\n')) voice.item(label, line);
}

void print_exchanges(const PlayedPart& part, const Voice& voice) {
  for (const Exchange& exchange : part.exchanges) {
    voice.line();
    voice.say(exchange.question->text);
    print_typed("  > ", exchange.notes, voice);
    voice.line();
    for (const Mark& mark : exchange.marks) {
      voice.item(label_of(mark.heard), mark.point->question + " " + mark.point->answer);
      print_typed("              > ", mark.notes, voice);
    }
  }
}

}  // namespace

void print_sheet(const Problem& problem, const Guide& guide, const PartForm* only, Level level,
                 const Voice& voice) {
  voice.line(
      voice.styled(Style::strong, fmt::format("{}: the interviewer's sheet", problem.title)));
  voice.line();
  voice.say(fmt::format(
      "The task: {}. Ask one question of each part, and tick what you hear. Then ask for what is "
      "open, the lowest level first: 1 is for everybody, 2 for senior and 3 for staff engineers. "
      "Offer a line with True or False as the opinion of a colleague.",
      guide.subject));
  voice.say(fmt::format("At a terminal, `dsys {} interview` plays the interviewer.", problem.name));
  for (const Part& part : guide.parts) {
    const PartForm& form = *part.form;
    if (only != nullptr && only != &form) continue;
    voice.head(form.name, fmt::format("{} minutes, {} of {} questions", form.minutes,
                                      form.questions, part.questions.size()));
    for (std::size_t i = 0; i < part.questions.size(); ++i) {
      const Question& question = part.questions[i];
      voice.line();
      voice.item(fmt::format("{:>2}. ", i + 1), question.text, Style::strong);
      voice.line();
      if (!question.trace.empty()) {
        const Puzzle puzzle = puzzle_of(guide, question, problem);
        show_puzzle(puzzle, voice);
        voice.line();
        voice.item("  [ ]    ",
                   fmt::format("The mistake is in step {}: {}", puzzle.mistake, puzzle.wrong));
        if (question.other_step != 0) {
          voice.item("         ", fmt::format("Step {} counts, too.", question.other_step));
        }
      }
      print_answers(question, level, voice);
    }
  }
}

void print_notes(const Problem& problem, const Record& record, const Voice& voice) {
  voice.line(fmt::format("{}{}{}", problem.title, notes_head, name_of(record.level)));
  for (const PlayedPart& part : record.parts) {
    voice.head(part.form->name, fmt::format("you spoke for {}", clock_text(part.spoken())));
    print_exchanges(part, voice);
  }
  if (!record.broken_off) return;
  voice.head(record.broken_off->form->name, "not finished");
  print_exchanges(*record.broken_off, voice);
}

bool has_notes(std::string_view text) {
  return text.find(notes_head) != std::string_view::npos;
}

}  // namespace dsys::interview
