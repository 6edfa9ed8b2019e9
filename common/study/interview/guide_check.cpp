// What the build asks of an interview.txt beyond its form.
#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"
#include "common/study/interview/guide.hpp"
#include "common/study/interview/puzzle.hpp"
#include "common/terminal/text_width.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

namespace dsys::interview {
namespace {

constexpr std::size_t points_max = 9;  // each is ticked by one digit
constexpr std::size_t point_question_max = 110;
constexpr std::size_t point_answer_max = 250;
constexpr std::size_t trace_steps_max = 20;

using CommandWords = std::span<const std::string_view>;

bool takes_options(const problem::CustomSubcommand& verb, CommandWords words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto option =
        std::find_if(verb.options.begin(), verb.options.end(),
                     [&](const problem::CustomOption& one) { return one.flag == words[i]; });
    if (option == verb.options.end()) return false;
    if (!option->value.empty() && ++i == words.size()) return false;
  }
  return true;
}

// The words behind `dsys PROBLEM`.
bool shows_something(const Problem& problem, CommandWords words) {
  if (words.empty()) return true;
  if (words[0] == "break") return words.size() == 2 && find_flaw(problem, words[1]) != nullptr;
  if (words[0] == "demo") return words.size() == 2 && find_scenario(problem, words[1]) != nullptr;
  if (const auto* const verb = find_custom_subcommand(problem, words[0])) {
    return takes_options(*verb, words.subspan(1));
  }
  return problem.own_demo && takes_options(*problem.own_demo, words);
}

struct GuideCheck {
  const Guide& guide;
  const Problem& problem;

  void commands(std::size_t line, std::string_view text) const {
    if (std::count(text.begin(), text.end(), '`') % 2 != 0) guide.refuse(line, "a ` is not closed");
    for (const std::string_view command : commands_in(text)) {
      const std::vector<std::string_view> words = pieces_between(command, ' ');
      if (words[1] == problem.name && shows_something(problem, CommandWords(words).subspan(2))) {
        continue;
      }
      guide.refuse(line, fmt::format("`{}` does not exist; behind `dsys {}` comes `break FLAW`, "
                                     "`demo SCENARIO`, or a verb or option of the problem's own",
                                     command, problem.name));
    }
  }

  void length(std::size_t line, std::string_view what, std::string_view text,
              std::size_t most) const {
    if (terminal::columns_of(text) > most) {
      guide.refuse(line, fmt::format("its {} has {} characters; {} is the most", what,
                                     terminal::columns_of(text), most));
    }
    commands(line, text);
  }

  void opinion(const Opinion& opinion, const Question& question) const {
    if (question.points.size() <= short_points_max) {
      guide.refuse(opinion.line, "an opinion needs a question with three points or more");
    }
    const std::string_view reply = opinion.reply;
    const std::string_view first = reply.substr(0, reply.find_first_of(".,:!"));
    if (first == "Yes" || first == "No") {
      guide.refuse(opinion.line, "its reply must not begin with Yes or No: the program says that");
    }
    commands(opinion.line, reply);
  }

  void trace(const Question& question) const {
    const Puzzle puzzle = puzzle_of(guide, question, problem);
    const std::size_t steps = puzzle.steps.size();
    if (question.other_step > steps || question.other_step == puzzle.mistake) {
      guide.refuse(question.line,
                   fmt::format("behind `or` must stand a step from 1 to {}, other than {}", steps,
                               puzzle.mistake));
    }
    if (steps >= 2 && steps <= trace_steps_max) return;
    guide.refuse(question.line, fmt::format("its trace must have 2 to {} steps, and has {}",
                                            trace_steps_max, steps));
  }

  void question(const Question& question, const PartForm& form) const {
    const bool is_fair = std::any_of(question.points.begin(), question.points.end(),
                                     [](const Point& one) { return one.level != Level::staff; });
    if (!is_fair || question.points.size() > points_max) {
      guide.refuse(question.line,
                   fmt::format("it must have 1 to {} points, one of level 1 or 2", points_max));
    }
    if (question.trace.empty() == (form.name == trace_part)) {
      guide.refuse(question.line,
                   fmt::format("each question of {} has a `trace FLAW`, and no other", trace_part));
    }
    commands(question.line, question.text);
    for (const Point& point : question.points) {
      length(point.line, "question", point.question, point_question_max);
      length(point.line, "answer", point.answer, point_answer_max);
    }
    for (const Opinion& one : question.opinions) opinion(one, question);
    if (!question.trace.empty()) trace(question);
  }
};

}  // namespace

void check_guide(const Guide& guide, const Problem& problem) {
  std::size_t opinions = 0;
  std::size_t right = 0;
  for (const Part& part : guide.parts) {
    for (const Question& question : part.questions) {
      GuideCheck{.guide = guide, .problem = problem}.question(question, *part.form);
      opinions += question.opinions.size();
      for (const Opinion& one : question.opinions) right += one.is_right ? 1 : 0;
    }
  }
  if (right * 3 >= opinions) return;
  throw UsageError(fmt::format("{}: {} of its {} opinions are `yes`; a third at least must be",
                               guide.file, right, opinions));
}

}  // namespace dsys::interview
