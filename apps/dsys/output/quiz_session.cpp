#include "apps/dsys/output/quiz_session.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/random.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/os/signals.hpp"
#include "common/os/text_file.hpp"
#include "common/problem/problem.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/study/quiz.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iostream>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <unistd.h>

namespace dsys::cli {
namespace {

struct Card {
  const problem::Problem* problem = nullptr;
  study::Question question;
  std::string name;  // as --answers calls it: "1", in the mixed quiz "raft.1"
};

struct Deck {
  std::string title;
  std::string words;  // that run it, without `dsys`: "raft quiz"
  std::string name;   // in JSON: the problem's, or "all"
  std::vector<Card> cards;
  bool is_mixed = false;
};

struct Judged {
  const Card* card = nullptr;
  std::optional<study::Answer> given;  // none: "I do not know"
  bool right = false;
};

// None: the words cannot answer it.
std::optional<Judged> judged_by_words(const Card& card, std::string_view words) {
  if (study::says_unknown(words)) return Judged{.card = &card, .given = std::nullopt};
  const auto given = study::parse_answer(card.question, words);
  if (!given) return std::nullopt;
  return Judged{.card = &card, .given = given, .right = is_right(card.question, *given)};
}

struct ProblemScore {
  const problem::Problem* problem = nullptr;
  study::Score score;
};

// --- The questions ---

void add_cards(Deck& deck, const problem::Problem& problem) {
  const std::string file = fmt::format("quiz.json of {}", problem.name);
  const std::string_view text = text_of(problem.files, "harness/quiz.json");
  if (text.empty()) return;
  for (study::Question& one :
       study::read_quiz({.name = file, .text = text, .reading = problem.reading})) {
    std::string name = deck.is_mixed ? fmt::format("{}.{}", problem.name, one.number)
                                     : fmt::format("{}", one.number);
    deck.cards.push_back(
        {.problem = &problem, .question = std::move(one), .name = std::move(name)});
  }
}

std::vector<const Card*> in_order(const Deck& deck) {
  std::vector<const Card*> cards;
  for (const Card& one : deck.cards) cards.push_back(&one);
  return cards;
}

// What was wrong comes first, what was right of late comes last.
void put_by_turn(std::vector<const Card*>& cards) {
  const study::Progress all = study::known_progress();
  const auto turn = [&](const Card* card) {
    const auto known = all.find(card->problem->name);
    return known == all.end()
               ? study::Turn::is_new
               : study::turn_of(known->second, card->question.number, study::today());
  };
  std::stable_sort(cards.begin(), cards.end(),
                   [&](const Card* left, const Card* right) { return turn(left) < turn(right); });
}

std::vector<const Card*> drawn(const Deck& deck, const QuizOptions& options) {
  std::vector<const Card*> cards = in_order(deck);
  Random random(options.seed.value_or(static_cast<std::uint64_t>(study::today())));
  for (std::size_t left = cards.size(); left > 1; --left) {
    std::swap(cards[left - 1], cards[random.below(left)]);
  }
  if (!options.seed) put_by_turn(cards);
  if (!options.count.empty()) {
    cards.resize(parse_integer("--count", options.count, 1, cards.size()));
  }
  return cards;
}

// --- One question on the screen ---

std::string title_of(const Deck& deck, const Card& card) {
  const std::string number = fmt::format("question {}", card.question.number);
  return deck.is_mixed ? fmt::format("{}, {}", card.problem->name, number) : number;
}

void print_question(const study::Question& question, terminal::Terminal& terminal) {
  terminal.paragraph(question.text, 2);
  if (question.is_choice()) terminal.line();
  for (const study::Choice& one : question.choices) {
    const std::string letter(1, one.letter);
    terminal.labeled(fmt::format("    {}  ", terminal.styled(terminal::Style::strong, letter)),
                     one.text);
  }
}

void print_judgment(const Judged& judged, terminal::Terminal& terminal) {
  const study::Question& question = judged.card->question;
  terminal.line();
  terminal.line(judged.right
                    ? terminal.styled(terminal::Style::good, "  Right.")
                    : (judged.given ? terminal.styled(terminal::Style::bad, "  Wrong.")
                                    : "  Good that you say so.") +
                          fmt::format(" The answer is {}.", study::to_string(question.answer)));
  terminal.paragraph(question.explanation, 2);
  terminal.labeled(terminal.styled(terminal::Style::faint, "  Source: "), question.source);
  terminal.line();
}

int list_questions(const Deck& deck, terminal::Terminal& terminal) {
  terminal.line(terminal.styled(terminal::Style::strong, deck.title));
  for (const Card& card : deck.cards) {
    terminal.line();
    terminal.line(terminal.styled(terminal::Style::strong, title_of(deck, card)));
    print_question(card.question, terminal);
  }
  terminal.line();
  terminal.paragraph(fmt::format("Answer some: dsys {} --answers {}={}", deck.words,
                                 deck.cards.front().name,
                                 deck.cards.front().question.is_choice() ? "B" : "4"));
  return exit_fine;
}

// --- The score ---

// In the order in which the problems appear.
std::vector<ProblemScore> scores_of(const std::vector<Judged>& judged) {
  std::vector<ProblemScore> scores;
  for (const Judged& one : judged) {
    auto found = std::find_if(scores.begin(), scores.end(), [&](const ProblemScore& score) {
      return score.problem == one.card->problem;
    });
    if (found == scores.end()) {
      found = scores.insert(scores.end(), {.problem = one.card->problem});
    }
    ++found->score.of;
    if (one.right) ++found->score.points;
  }
  return scores;
}

std::uint64_t right_of(const std::vector<Judged>& judged) {
  return static_cast<std::uint64_t>(
      std::count_if(judged.begin(), judged.end(), [](const Judged& one) { return one.right; }));
}

void print_score(const std::vector<ProblemScore>& scores, terminal::Terminal& terminal) {
  study::Score sum;
  std::vector<std::string> parts;
  for (const auto& [problem, score] : scores) {
    sum += score;
    parts.push_back(fmt::format("{} {} of {}", problem->name, score.points, score.of));
  }
  const std::string whole =
      terminal.styled(terminal::Style::strong, fmt::format("Score: {} of {}", sum.points, sum.of));
  terminal.line(parts.size() > 1 ? fmt::format("{} ({})", whole, fmt::join(parts, ", ")) : whole);
}

void print_reading(std::vector<Judged> judged, terminal::Terminal& terminal) {
  std::sort(judged.begin(), judged.end(), [](const Judged& left, const Judged& right) {
    return std::less<>{}(left.card, right.card);  // all in one deck: in the order of the file
  });
  std::map<std::string, std::string> questions;  // of each command that prints what to read
  for (const Judged& one : judged) {
    if (one.right) continue;
    const Card& card = *one.card;
    std::string& names = questions[fmt::format("dsys {} read --section \"{}\"", card.problem->name,
                                               card.question.section)];
    names += (names.empty() ? "" : ", ") + card.name;
  }
  if (questions.empty()) return;
  terminal.line();
  terminal.line("Read again:");
  for (const auto& [command, names] : questions) {
    terminal.line(fmt::format("  {}", command));
    terminal.paragraph(
        fmt::format("{} {}", names.find(',') == std::string::npos ? "question" : "questions",
                    names),
        6);
  }
}

Json json_of(const study::Answer& answer) {
  constexpr double exact_max = 1e15;  // a double is exact up to here
  const double* const number = std::get_if<double>(&answer);
  if (number == nullptr) return study::to_string(answer);
  const bool is_whole = std::trunc(*number) == *number && std::abs(*number) < exact_max;
  return is_whole ? Json(static_cast<std::int64_t>(*number)) : Json(*number);
}

Json json_of(const Deck& deck, const std::vector<Judged>& judged) {
  Json document = {{"problem", deck.name}, {"score", right_of(judged)}, {"of", judged.size()}};
  document["questions"] = Json::array();
  for (const Judged& one : judged) {
    const study::Question& question = one.card->question;
    document["questions"].push_back({{"problem", one.card->problem->name},
                                     {"number", question.number},
                                     {"given", one.given ? json_of(*one.given) : Json()},
                                     {"right", one.right},
                                     {"answer", json_of(question.answer)},
                                     {"explanation", question.explanation},
                                     {"source", question.source},
                                     {"section", question.section}});
  }
  return document;
}

// At once, so that no answer is lost however the quiz ends.
void note_answers(std::span<const Judged> judged) {
  std::set<const problem::Problem*> problems;
  for (const Judged& one : judged) problems.insert(one.card->problem);
  for (const problem::Problem* const problem : problems) {
    study::note_progress(problem->name, [&](study::ProblemProgress& progress) {
      for (const Judged& one : judged) {
        if (one.card->problem != problem) continue;
        study::note_answer(progress, one.card->question.number, one.right, study::today());
      }
    });
  }
}

// Every quiz ends here, however it was answered.
int finish_quiz(const Deck& deck, const std::vector<Judged>& judged, const QuizOptions& options,
                terminal::Terminal& terminal) {
  const std::vector<ProblemScore> scores = scores_of(judged);
  if (options.json) {
    terminal.line(json_of(deck, judged).dump());
    return exit_fine;
  }
  print_score(scores, terminal);
  print_reading(judged, terminal);
  return exit_fine;
}

// --- Given answers ---

std::string question_range(const Deck& deck) {
  if (deck.is_mixed) {
    return fmt::format("one such as {} (`dsys {} --list` shows them)", deck.cards.back().name,
                       deck.words);
  }
  return fmt::format("a number from {} to {}", deck.cards.front().name, deck.cards.back().name);
}

std::string file_text(const std::string& path) {
  constexpr std::size_t answers_size_max = 1U << 20U;
  std::optional<std::string> text = read_text_file(path, answers_size_max);
  if (!text) {
    throw UsageError(
        fmt::format("--answers {}: must be a list such as 1=B,2=3, or a JSON file that can be read",
                    in_quotes(path)));
  }
  if (text->size() <= answers_size_max) return *std::move(text);
  throw UsageError(fmt::format("--answers {}: must be smaller than 1 MiB", in_quotes(path)));
}

std::map<std::string, std::string> given_answers(const std::string& words) {
  const bool is_list = words.find('=') != std::string::npos && !words.ends_with(".json");
  if (is_list) return study::listed_answers("--answers", words);
  const std::string text = file_text(words);
  return study::read_answers("--answers " + in_quotes(words), text);
}

std::vector<Judged> judge_given(const Deck& deck, const std::string& words) {
  std::map<std::string, std::string> answers = given_answers(words);
  std::vector<Judged> judged;
  for (const Card& card : deck.cards) {
    const auto found = answers.find(card.name);
    if (found == answers.end()) continue;
    const auto given = judged_by_words(card, found->second);
    if (!given) {
      throw UsageError(fmt::format("--answers: {} cannot answer question {}; it takes {}",
                                   in_quotes(found->second), card.name,
                                   study::wanted_answer(card.question)));
    }
    judged.push_back(*given);
    answers.erase(found);
  }
  if (answers.empty()) return judged;
  throw UsageError(fmt::format("--answers: there is no question {}; it must be {}",
                               in_quotes(answers.begin()->first), question_range(deck)));
}

int judge_answers(const Deck& deck, const QuizOptions& options, terminal::Terminal& terminal) {
  const std::vector<Judged> judged = judge_given(deck, *options.answers);
  note_answers(judged);
  if (options.json) return finish_quiz(deck, judged, options, terminal);
  for (const Judged& one : judged) {
    terminal.line(terminal.styled(terminal::Style::strong, title_of(deck, *one.card)));
    print_question(one.card->question, terminal);
    terminal.line();
    terminal.line(fmt::format("  Your answer: {}", one.given ? study::to_string(*one.given) : "?"));
    print_judgment(one, terminal);
  }
  return finish_quiz(deck, judged, options, terminal);
}

// --- Asking ---

// One line of standard input, without blanks around it; none: the input has ended. What does not
// come from a keyboard is not on the screen yet.
std::optional<std::string> typed_line(terminal::Terminal& terminal) {
  constexpr std::size_t length_max = 1000;
  const ScopedSignalInterrupt interrupt(SIGINT);
  std::string line;
  const bool is_there = read_line(std::cin, line, length_max);
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (line.starts_with(byte_order_mark)) line.erase(0, byte_order_mark.size());
  line.erase(0, line.find_first_not_of(" \t\r"));
  line.erase(line.find_last_not_of(" \t\r") + 1);
  const bool echoes = is_there && isatty(STDIN_FILENO) != 0;
  const std::string quoted = in_quotes(line);
  if (!echoes) terminal.line(std::string_view(quoted).substr(1, quoted.size() - 2));
  if (!is_there) return std::nullopt;
  return line;
}

// Asks until an answer can be one. None: the quiz is over. A pipe that never has an answer is
// refused, since it may never end.
std::optional<Judged> ask(const Card& card, terminal::Terminal& terminal) {
  const study::Question& question = card.question;
  constexpr unsigned tries_max = 100;
  for (unsigned tries = 0; tries < tries_max || isatty(STDIN_FILENO) != 0; ++tries) {
    terminal.prompt("  Your answer: ");
    const auto line = typed_line(terminal);
    if (!line || *line == "q" || *line == "Q") return std::nullopt;
    const auto answer = judged_by_words(card, *line);
    if (answer) return answer;
    terminal.paragraph(
        fmt::format("{} type {}, ? if you do not know, or q to end the quiz.",
                    line->empty() ? "Please" : in_quotes(*line) + " is no answer here;",
                    study::wanted_answer(question)),
        2);
  }
  throw UsageError(fmt::format("question {}: {} lines came that cannot answer it; it takes {}",
                               question.number, tries_max, study::wanted_answer(question)));
}

int ask_questions(const Deck& deck, const QuizOptions& options, terminal::Terminal& terminal) {
  const std::vector<const Card*> cards = drawn(deck, options);
  terminal.line(terminal.styled(terminal::Style::strong, deck.title));
  const std::string order =
      options.seed ? fmt::format("in the order of seed {}", *options.seed)
                   : fmt::format("those that you had wrong first, then in today's order (seed {})",
                                 study::today());
  terminal.paragraph(fmt::format(
      "{}, {}. Answer with a letter or a number, or with ? if you do not know; q ends the quiz.",
      counted(cards.size(), "question"), order));
  terminal.line();
  std::vector<Judged> judged;
  for (const Card* const card : cards) {
    const std::string place = fmt::format("{} of {}", judged.size() + 1, cards.size());
    terminal.line(
        terminal.styled(terminal::Style::strong, place) +
        terminal.styled(terminal::Style::faint, fmt::format("  {}", title_of(deck, *card))));
    print_question(card->question, terminal);
    terminal.line();
    const auto given = ask(*card, terminal);
    if (!given) break;
    judged.push_back(*given);
    note_answers(std::span(judged).last(1));
    print_judgment(judged.back(), terminal);
  }
  if (judged.size() < cards.size()) {
    terminal.line();
    terminal.line(
        fmt::format("{} not answered.", counted(cards.size() - judged.size(), "question")));
  }
  return finish_quiz(deck, judged, options, terminal);
}

void check_options(const QuizOptions& options) {
  if (options.list && (options.answers || options.json || !options.count.empty())) {
    throw UsageError("--list: prints all questions; it goes with no other option");
  }
  if (options.json && !options.answers) {
    throw UsageError("--json: needs --answers, since nobody can be asked; such as 1=B,2=3");
  }
  if (options.answers && !options.count.empty()) {
    throw UsageError("--count: does not go with --answers, which judges the answers given");
  }
}

int run_quiz(const Deck& deck, const QuizOptions& options, terminal::Terminal& terminal) {
  check_options(options);
  if (options.list) return list_questions(deck, terminal);
  if (options.answers) return judge_answers(deck, options, terminal);
  return ask_questions(deck, options, terminal);
}

}  // namespace

int quiz(const problem::Problem& problem, const QuizOptions& options,
         terminal::Terminal& terminal) {
  const std::string name(problem.name);
  Deck deck{.title = fmt::format("{}: quiz", problem.title), .words = name + " quiz", .name = name};
  add_cards(deck, problem);
  if (deck.cards.empty()) throw UsageError(fmt::format("{} has no quiz yet", problem.name));
  return run_quiz(deck, options, terminal);
}

int mixed_quiz(std::span<const PlannedProblem> problems, const QuizOptions& options,
               terminal::Terminal& terminal) {
  Deck deck{.title = "Quiz over all problems", .words = "quiz", .name = "all", .is_mixed = true};
  for (const PlannedProblem& one : problems) {
    if (one.problem != nullptr) add_cards(deck, one.problem());
  }
  if (deck.cards.empty()) throw UsageError("no problem has a quiz yet");
  return run_quiz(deck, options, terminal);
}

}  // namespace dsys::cli
