#include "common/study/quiz.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/terminal/markdown_sections.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <optional>
#include <set>
#include <utility>

namespace dsys::study {
namespace {

constexpr std::size_t choices_min = 3;
constexpr std::string_view letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

// Where something stands, for what is said of it.
struct Place {
  std::string_view file;
  std::size_t number = 0;  // of the question, from 1; 0: the whole file
};

[[noreturn]] void refuse(const Place& place, std::string_view complaint) {
  if (place.number == 0) throw UsageError(fmt::format("{}: {}", place.file, complaint));
  throw UsageError(fmt::format("{}: question {}: {}", place.file, place.number, complaint));
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  const std::size_t first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

// Members are sorted by name, so their order in the file does not matter.
Json parsed(const Place& place, std::string_view text) {
  JsonFault fault;
  const std::optional<Json> json = parse_strictly(text, fault);
  if (json) return json->sorted();
  refuse(place, complaint_with_place(text, fault));
}

// --- A question ---

const Json& member_of(const Json& json, const char* name, const Place& place) {
  const Json* const found = json.member(name);
  if (found == nullptr) refuse(place, fmt::format("\"{}\" is missing", name));
  return *found;
}

bool is_one_line(std::string_view text) {
  return !trimmed(text).empty() && trimmed(text).size() == text.size() &&
         std::none_of(text.begin(), text.end(),
                      [](unsigned char letter) { return letter < 0x20 || letter == 0x7F; });
}

std::string line_of(const Json& json, std::string_view name, const Place& place) {
  if (json.is_string() && is_one_line(json.as_string())) {
    return json.get<std::string>();
  }
  refuse(place, fmt::format("\"{}\" must be a text of one line, without blanks around it", name));
}

std::string line_member(const Json& json, const char* name, const Place& place) {
  return line_of(member_of(json, name, place), name, place);
}

// The members of that kind of question, and no others.
void check_members(const Json& json, bool is_choice, const Place& place) {
  std::set<std::string_view> known = {"number",      "kind",   "question", "answer",
                                      "explanation", "source", "section"};
  known.insert(is_choice ? "choices" : "tolerance");
  for (const auto& [name, value] : json.items()) {
    if (known.contains(name)) continue;
    refuse(place, fmt::format("{} is no member of such a question", in_quotes(name)));
  }
}

bool is_kind_choice(const Json& json, const Place& place) {
  const std::string kind = line_member(json, "kind", place);
  if (kind == "choice") return true;
  if (kind == "numeric") return false;
  refuse(place, fmt::format("\"kind\" is {}; it must be choice or numeric", in_quotes(kind)));
}

std::vector<Choice> choices_of(const Json& json, const Place& place) {
  const Json& member = member_of(json, "choices", place);
  if (!member.is_object() || member.size() < choices_min || member.size() > letters.size()) {
    refuse(place,
           fmt::format("\"choices\" must have {} choices or more, lettered from A", choices_min));
  }
  std::vector<Choice> choices;
  std::set<std::string> texts;
  for (const auto& [name, value] : member.items()) {  // in the order of letters
    const char letter = letters[choices.size()];
    if (name != std::string(1, letter)) {
      refuse(place, fmt::format("choice {} must be {}: letters from A without a gap",
                                in_quotes(name), letter));
    }
    choices.push_back({.letter = letter, .text = line_of(value, name, place)});
    if (!texts.insert(choices.back().text).second) {
      refuse(place, fmt::format("choice {} says the same as another", letter));
    }
  }
  return choices;
}

Answer right_choice(const Json& json, const std::vector<Choice>& choices, const Place& place) {
  const Json& member = member_of(json, "answer", place);
  const std::string word = member.is_string() ? member.get<std::string>() : std::string();
  const auto found = std::find_if(choices.begin(), choices.end(), [&](const Choice& one) {
    return word == std::string(1, one.letter);
  });
  if (found != choices.end()) return found->letter;
  refuse(place, fmt::format("\"answer\" must be exactly one of the choices, a letter from A to {}",
                            choices.back().letter));
}

double tolerance_of(const Json& json, const Place& place) {
  const Json* const found = json.member("tolerance");
  if (found == nullptr) return 0;
  if (found->is_number() && found->get<double>() > 0) return found->get<double>();
  refuse(place, "\"tolerance\" must be a number above 0");
}

Answer right_number(const Json& json, const Place& place) {
  const Json& member = member_of(json, "answer", place);
  if (!member.is_number()) refuse(place, "\"answer\" must be a number");
  return member.get<double>();
}

Question read_question(const Json& json, const Place& place) {
  if (!json.is_object()) refuse(place, "must be an object");
  const bool is_choice = is_kind_choice(json, place);
  check_members(json, is_choice, place);
  if (member_of(json, "number", place) != place.number) {
    refuse(place,
           fmt::format("\"number\" must be {}: from 1 in order, without a gap", place.number));
  }
  Question question;
  question.number = static_cast<unsigned>(place.number);
  question.text = line_member(json, "question", place);
  if (is_choice) {
    question.choices = choices_of(json, place);
    question.answer = right_choice(json, question.choices, place);
  } else {
    question.answer = right_number(json, place);
    question.tolerance = tolerance_of(json, place);
  }
  question.explanation = line_member(json, "explanation", place);
  question.source = line_member(json, "source", place);
  question.section = line_member(json, "section", place);
  return question;
}

// --- An answer ---

std::optional<Answer> parse_letter(const Question& question, std::string_view word) {
  if (word.size() != 1) return std::nullopt;
  for (const Choice& one : question.choices) {
    const char small = static_cast<char>(one.letter - 'A' + 'a');
    if (word[0] == one.letter || word[0] == small) return one.letter;
  }
  return std::nullopt;
}

std::optional<Answer> parse_number(std::string_view word) {
  if (word.ends_with('%')) word = trimmed(word.substr(0, word.size() - 1));
  double number = 0;
  const char* const end = word.data() + word.size();
  const auto [stop, error] = std::from_chars(word.data(), end, number);
  if (error != std::errc{} || stop != end || !std::isfinite(number)) return std::nullopt;
  return number;
}

void add_answer(std::map<std::string, std::string>& answers, const Place& place,
                std::string_view name, std::string_view answer) {
  if (answers.emplace(trimmed(name), trimmed(answer)).second) return;
  refuse(place, in_quotes(trimmed(name)) + " is there twice");
}

// Where the first answer of a list ends: at a comma or its like, or at the blank before the name of
// the next question.
std::size_t end_of_answer(std::string_view list) {
  const std::string_view part = list.substr(0, list.find_first_of(",;\n"));
  const std::size_t first = part.find('=');
  const std::size_t second = part.find('=', first + 1);
  if (second == std::string_view::npos) return part.size();
  const std::size_t blank = part.find_last_of(" \t", part.find_last_not_of(" \t", second - 1));
  return blank != std::string_view::npos && blank > first ? blank : part.size();
}

}  // namespace

std::vector<Question> read_quiz(const QuizFile& file) {
  const Place whole{.file = file.name};
  const Json json = parsed(whole, file.text);
  if (!json.is_array() || json.empty()) refuse(whole, "must be a list of questions");
  const std::vector<terminal::Section> sections = terminal::sections_of(file.reading);
  std::vector<Question> questions;
  for (const Json& one : json) {
    const Place place{.file = file.name, .number = questions.size() + 1};
    questions.push_back(read_question(one, place));
    const std::string& section = questions.back().section;
    const bool is_head =
        std::any_of(sections.begin(), sections.end(),
                    [&](const terminal::Section& each) { return each.head == section; });
    if (is_head) continue;
    refuse(place,
           fmt::format("\"section\" {} is no `## ` head of the reading", in_quotes(section)));
  }
  return questions;
}

void check_choice_lengths(std::string_view file, const std::vector<Question>& questions) {
  constexpr std::size_t longest_percent_max = 40;
  std::size_t with_choices = 0;
  std::vector<unsigned> longest;
  for (const Question& question : questions) {
    if (!question.is_choice()) continue;
    ++with_choices;
    std::size_t right = 0;
    std::size_t most = 0;
    for (const Choice& one : question.choices) {
      most = std::max(most, one.text.size());
      if (is_right(question, one.letter)) right = one.text.size();
    }
    if (right == most) longest.push_back(question.number);
  }
  if (longest.size() * 100 <= with_choices * longest_percent_max) return;
  refuse({.file = file},
         fmt::format("the right choice is the longest in {} of {} questions ({}); {}% is the most, "
                     "so make wrong ones as long and as exact",
                     longest.size(), with_choices, fmt::join(longest, ", "), longest_percent_max));
}

bool says_unknown(std::string_view words) {
  const std::string small = bare_letters(words);
  return trimmed(words) == "?" || small == "idk" || small == "idontknow" || small == "idonotknow" ||
         small == "dontknow";
}

std::string wanted_answer(const Question& question) {
  if (!question.is_choice()) return "a number such as 3, 2.5 or 80%";
  return fmt::format("a letter from A to {}", question.choices.back().letter);
}

std::optional<Answer> parse_answer(const Question& question, std::string_view words) {
  const std::string_view word = trimmed(words);
  return question.is_choice() ? parse_letter(question, word) : parse_number(word);
}

bool is_right(const Question& question, const Answer& answer) {
  if (question.is_choice()) return answer == question.answer;
  constexpr double rounding = 1e-9;  // 7.55 is within 0.05 of 7.5, whatever binary says
  const double* const given = std::get_if<double>(&answer);
  const double right = std::get<double>(question.answer);
  return given != nullptr && std::abs(*given - right) <= question.tolerance + rounding;
}

std::string to_string(const Answer& answer) {
  const char* const letter = std::get_if<char>(&answer);
  if (letter != nullptr) return {*letter};
  return fmt::format("{}", std::get<double>(answer));
}

std::map<std::string, std::string> read_answers(std::string_view file, std::string_view text) {
  const Place whole{.file = file};
  const Json json = parsed(whole, text);
  if (!json.is_object() || json.empty()) {
    refuse(whole, R"(must be an object such as {"1":"B","2":3})");
  }
  std::map<std::string, std::string> answers;
  for (const auto& [name, value] : json.items()) {
    if (!value.is_string() && !value.is_number()) {
      refuse(whole, fmt::format("the answer to {} must be a letter such as \"B\" or a number",
                                in_quotes(name)));
    }
    add_answer(answers, whole, name, value.is_string() ? value.get<std::string>() : value.dump());
  }
  return answers;
}

std::map<std::string, std::string> listed_answers(std::string_view option, std::string_view list) {
  const Place whole{.file = option};
  std::map<std::string, std::string> answers;
  while (!(list = trimmed(list)).empty()) {
    const std::string_view part = list.substr(0, end_of_answer(list));
    const std::size_t equals = part.find('=');
    if (equals == std::string_view::npos) {
      refuse(whole, in_quotes(part) + " must be a question and its answer, such as 1=B");
    }
    add_answer(answers, whole, part.substr(0, equals), part.substr(equals + 1));
    list.remove_prefix(std::min(part.size() + 1, list.size()));
  }
  return answers;
}

}  // namespace dsys::study
