#include "common/study/interview/guide.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace dsys::interview {
namespace {

// With the lines that go on with two blanks.
struct WholeLine {
  std::size_t number = 0;
  std::string text;
};

std::vector<WholeLine> whole_lines(std::string_view text) {
  std::vector<WholeLine> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    std::string_view rest = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    const bool goes_on = rest.starts_with("  ") && !lines.empty();
    const std::string_view line = take_until(rest, '\r');
    if (goes_on && !line.empty()) {
      lines.back().text.append(" ").append(line);
    } else if (!line.empty() && !line.starts_with('#')) {
      lines.push_back({.number = number, .text = std::string(line)});
    }
  }
  return lines;
}

std::string head_of(const PartForm& form) {
  return fmt::format("== {}, {} minutes{}", form.name, form.minutes,
                     form.questions > 1 ? fmt::format(", {} questions", form.questions) : "");
}

void add_part(Guide& guide, const WholeLine& line) {
  if (guide.parts.size() == part_forms.size()) {
    guide.refuse(line.number, fmt::format("no part follows {}", part_forms.back().name));
  }
  const PartForm& form = part_forms.at(guide.parts.size());
  if (line.text != head_of(form)) {
    guide.refuse(line.number, fmt::format("the next part must be `{}`", head_of(form)));
  }
  guide.parts.push_back({.line = line.number, .form = &form});
}

Point point_in(const Guide& guide, std::size_t line, char level, std::string_view text) {
  const std::size_t mark = text.find("? ");
  if (mark == std::string_view::npos)
    guide.refuse(line, "a point must be `LEVEL question? answer`");
  return {.line = line,
          .level = static_cast<Level>(level - '0'),
          .question = std::string(text.substr(0, mark + 1)),
          .answer = std::string(text.substr(mark + 2))};
}

Opinion opinion_in(const Guide& guide, std::size_t line, std::string_view mark,
                   std::string_view text) {
  const std::size_t end = text.find("\" ", 1);
  if (!text.starts_with('"') || end == std::string_view::npos) {
    guide.refuse(line, fmt::format(R"(an opinion must be `{} "what is said" reply`)", mark));
  }
  return {.line = line,
          .is_right = mark == "yes",
          .claim = std::string(text.substr(1, end - 1)),
          .reply = std::string(text.substr(end + 2))};
}

Question& last_question(Guide& guide, std::size_t line) {
  if (guide.parts.empty() || guide.parts.back().questions.empty()) {
    guide.refuse(line, "it belongs to no question; one begins with `? `");
  }
  return guide.parts.back().questions.back();
}

void add_trace(Guide& guide, std::size_t line, std::string_view text) {
  Question& question = last_question(guide, line);
  question.trace = take_until(text, ' ');
  if (text.empty()) return;
  const bool has_form = take_until(text, ' ') == "or" && !text.empty() && text.size() <= 2 &&
                        text[0] != '0' && std::all_of(text.begin(), text.end(), is_digit);
  if (!has_form) guide.refuse(line, "a trace must be `trace FLAW`, or `trace FLAW or STEP`");
  question.other_step = std::stoul(std::string(text));
}

void add_line(Guide& guide, const WholeLine& line) {
  std::string_view rest = line.text;
  const std::string_view mark = take_until(rest, ' ');
  if (guide.subject.empty()) {
    if (mark != "design") guide.refuse(line.number, "the subject comes first: `design a ...`");
    guide.subject = line.text;
  } else if (mark == "==") {
    add_part(guide, line);
  } else if (mark == "?" && !guide.parts.empty() && !rest.empty()) {
    guide.parts.back().questions.push_back({.line = line.number, .text = std::string(rest)});
  } else if (mark == "1" || mark == "2" || mark == "3") {
    last_question(guide, line.number).points.push_back(point_in(guide, line.number, mark[0], rest));
  } else if (mark == "yes" || mark == "no") {
    last_question(guide, line.number)
        .opinions.push_back(opinion_in(guide, line.number, mark, rest));
  } else if (mark == "trace") {
    add_trace(guide, line.number, rest);
  } else {
    guide.refuse(line.number, fmt::format("{} cannot begin a line here; a part begins with ==, and "
                                          "has lines with ?, 1, 2, 3, yes, no or trace",
                                          in_quotes(mark)));
  }
}

// Each word with a blank before it: Follow-ups is " follow ups".
std::string spaced(std::string_view text) {
  std::string words = " " + to_lower(text);
  std::replace(words.begin(), words.end(), '-', ' ');
  return words;
}

}  // namespace

void Guide::refuse(std::size_t line, std::string_view complaint) const {
  throw UsageError(fmt::format("{}:{}: {}", file, line, complaint));
}

Guide read_guide(std::string file, std::string_view text) {
  Guide guide{.file = std::move(file)};
  const std::vector<WholeLine> lines = whole_lines(text);
  for (const WholeLine& line : lines) add_line(guide, line);
  if (guide.parts.size() < part_forms.size()) {
    guide.refuse(lines.empty() ? 1 : lines.back().number,
                 fmt::format("`{}` must follow", head_of(part_forms.at(guide.parts.size()))));
  }
  for (const Part& part : guide.parts) {
    if (part.questions.size() >= part.form->questions) continue;
    guide.refuse(part.line, fmt::format("it has too few questions: {} at least must follow",
                                        part.form->questions));
  }
  return guide;
}

Guide guide_of(const Problem& problem) {
  const std::string file = fmt::format("problems/{}/{}", problem.name, guide_file);
  if (has_guide(problem)) return read_guide(file, text_of(problem.files, guide_file));
  throw UsageError(fmt::format("{} has no interview yet; problems/README.md says how to write {}",
                               problem.name, file));
}

const PartForm& part_named(std::string_view argument, std::string_view words) {
  const std::string wanted = spaced(words);
  std::vector<const PartForm*> fitting;
  for (const PartForm& form : part_forms) {
    const std::string name = spaced(form.name);
    const std::string number = std::to_string(&form - part_forms.data() + 1);
    if (words == number || bare_letters(words) == bare_letters(form.name)) return form;
    if (name.find(wanted) != std::string::npos) fitting.push_back(&form);
  }
  if (fitting.size() == 1) return *fitting.front();
  refuse_choice(argument, words, names_of(part_forms, &PartForm::name));
}

std::vector<std::string_view> commands_in(std::string_view text) {
  std::vector<std::string_view> commands;
  while (!text.empty()) {
    (void)take_until(text, '`');
    const std::string_view quoted = take_until(text, '`');
    if (quoted.starts_with("dsys ")) commands.push_back(quoted);
  }
  return commands;
}

}  // namespace dsys::interview
