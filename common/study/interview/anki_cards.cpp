#include "common/study/interview/anki_cards.hpp"

#include "common/core/text.hpp"
#include "common/formats/statements.hpp"
#include "common/study/quiz.hpp"
#include "common/terminal/markdown_sections.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <set>
#include <utility>

namespace dsys::interview {
namespace {

// With its `code`.
std::string html_of(std::string_view text) {
  std::string html;
  bool is_code = false;
  for (const char letter : xml_text(text)) {
    if (letter == '`') {
      html += std::exchange(is_code, !is_code) ? "</code>" : "<code>";
    } else {
      html += letter == '\t' || letter == '\n' ? ' ' : letter;
    }
  }
  return html;
}

// Also **strong** and *emphasis*.
std::string html_of_markdown(std::string_view text) {
  const std::string plain = html_of(text);
  std::string html;
  bool is_code = false;
  bool is_marked = false;
  for (std::string_view rest = plain; !rest.empty(); rest.remove_prefix(1)) {
    if (rest.starts_with("<code>") || rest.starts_with("</code>")) is_code = !is_code;
    if (is_code || rest[0] != '*') {
      html += rest[0];
      continue;
    }
    const bool is_strong = rest.starts_with("**");
    html += fmt::format("<{}{}>", std::exchange(is_marked, !is_marked) ? "/" : "",
                        is_strong ? 'b' : 'i');
    if (is_strong) rest.remove_prefix(1);
  }
  return html;
}

FlashCard quiz_card(const Problem& problem, const study::Question& question) {
  FlashCard card{.problem = problem.name,
                 .tag = "quiz",
                 .front = html_of(question.text) + (question.is_choice() ? "<br>" : ""),
                 .back = study::to_string(question.answer)};
  for (const study::Choice& choice : question.choices) {
    const std::string line = fmt::format("{}: {}", choice.letter, html_of(choice.text));
    card.front += "<br>" + line;
    if (study::is_right(question, choice.letter)) card.back = line;
  }
  card.back = fmt::format("<b>{}</b><br><br>{}<br><br><small>{}</small>", card.back,
                          html_of(question.explanation), html_of(question.source));
  return card;
}

bool begins_item(std::string_view line) {
  return line.starts_with("- ") || (is_digit(line[0]) && line.substr(1).starts_with(". "));
}

// Each is a paragraph that begins with its question in bold, and all up to the next.
void add_follow_ups(std::vector<FlashCard>& cards, const Problem& problem, std::string_view text) {
  std::vector<std::string> entries;
  for (bool is_apart = true; !text.empty();) {
    const std::string_view line = take_until(text, '\n');
    if (is_apart && line.starts_with("**")) {
      entries.emplace_back(line.substr(2));
    } else if (!line.empty() && !entries.empty()) {
      entries.back().append(is_apart || begins_item(line) ? "\n" : " ").append(line);
    }
    is_apart = line.empty();
  }
  for (const std::string_view entry : entries) {
    const std::size_t end = entry.find("**");
    if (end == std::string_view::npos) continue;
    FlashCard card{problem.name, "follow-up", html_of_markdown(entry.substr(0, end)), ""};
    for (const std::string_view paragraph : pieces_between(entry.substr(end + 2), '\n')) {
      card.back += (card.back.empty() ? "" : "<br>") + html_of_markdown(paragraph);
    }
    cards.push_back(std::move(card));
  }
}

void add_follow_ups(std::vector<FlashCard>& cards, const Problem& problem, const Part& part) {
  for (const Question& question : part.questions) {
    FlashCard card{problem.name, "follow-up", html_of(question.text), ""};
    for (const Point& point : question.points) {
      card.back += fmt::format("{}<b>{}</b> {}", card.back.empty() ? "" : "<br><br>",
                               html_of(point.question), html_of(point.answer));
    }
    cards.push_back(std::move(card));
  }
}

}  // namespace

std::vector<FlashCard> cards_of(const Problem& problem) {
  std::vector<FlashCard> cards;
  if (const std::string_view quiz = text_of(problem.files, "harness/quiz.json"); !quiz.empty()) {
    for (const study::Question& question :
         study::read_quiz({.name = problem.name, .text = quiz, .reading = problem.reading})) {
      cards.push_back(quiz_card(problem, question));
    }
  }
  for (const terminal::Section& section : terminal::sections_of(problem.reading)) {
    if (section.head == "Follow-ups") add_follow_ups(cards, problem, section.text);
  }
  if (has_guide(problem)) {
    const Guide guide = guide_of(problem);
    for (const Part& part : guide.parts) {
      if (part.form->name == follow_up_part) add_follow_ups(cards, problem, part);
    }
  }
  // Anki would take two with the same front for one note.
  std::set<std::string> fronts;
  std::vector<FlashCard> distinct;
  for (FlashCard& card : cards) {
    card.front = fmt::format("<small>{}</small><br>{}", html_of(problem.title), card.front);
    if (fronts.insert(card.front).second) distinct.push_back(std::move(card));
  }
  return distinct;
}

std::string anki_text(const std::vector<FlashCard>& cards) {
  std::string text =
      "#separator:Tab\n#html:true\n#notetype:Basic\n#deck column:3\n#tags column:4\n";
  for (const FlashCard& card : cards) {
    text += fmt::format("{}\t{}\tdsys::{}\t{}\n", card.front, card.back, card.problem, card.tag);
  }
  return text;
}

}  // namespace dsys::interview
