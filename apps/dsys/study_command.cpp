#include "apps/dsys/study_command.hpp"

#include "apps/dsys/commands/interview.hpp"
#include "apps/dsys/commands/read.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/problem/problem.hpp"
#include "common/study/interview/course.hpp"
#include "common/study/interview/texts.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

// Those that are in this program, in the order of the course.
std::vector<const problem::Problem*> course_of(std::span<const PlannedProblem> problems) {
  std::vector<const problem::Problem*> course;
  for (const PlannedProblem& one : problems) {
    if (one.problem != nullptr) course.push_back(&one.problem());
  }
  std::stable_sort(course.begin(), course.end(),
                   [](const problem::Problem* left, const problem::Problem* right) {
                     return interview::place_in_course(left->name) <
                            interview::place_in_course(right->name);
                   });
  return course;
}

struct QuizRequest {
  QuizOptions options;
  std::string anki;  // a file for cards, in place of the quiz
};

QuizRequest quiz_request(const std::string& about, const std::string& name, const Words& words) {
  CLI::App app{fmt::format("Asks questions about {}, one at a time.", about)};
  QuizOptions options;
  std::string anki;
  std::string seed;
  app.add_option("--seed", seed,
                 "the number that the order comes from; none: today's order, and what you had "
                 "wrong first")
      ->type_name("S");
  app.add_option("--count", options.count, "how many questions; none: all")->type_name("N");
  app.add_option("--answers", options.answers,
                 "judge answers to the questions of --list: 7=B for a choice, 8=3 for a number, "
                 "with commas between; or a file with {\"7\":\"B\",\"8\":3}. In the quiz "
                 "over all problems: raft.7=B")
      ->type_name("LIST|FILE");
  app.add_flag("--list", options.list, "print the questions without answers");
  app.add_option("--anki", anki,
                 "write questions and follow-ups as cards that Anki imports, such as dsys.txt")
      ->type_name("FILE");
  app.add_flag("--json", options.json, "one JSON document; with --answers");
  parse(app, name, words);
  if (app.count("--seed") > 0) options.seed = parse_whole("--seed", seed, 0, seed_max);
  const bool asks = options.answers || options.seed || !options.count.empty();
  if (!anki.empty() && (asks || options.list || options.json)) {
    throw UsageError("--anki: writes all questions; it goes with no other option");
  }
  return {.options = options, .anki = anki};
}

InterviewOptions interview_options(std::string_view about, const std::string& name,
                                   const Words& words) {
  CLI::App app{fmt::format(
      "Holds a mock interview about {}. You speak aloud, tick what you have said, and are asked "
      "for the rest. It takes some {} minutes, and the next one has other questions. `dsys read "
      "interview` has its order.",
      about, interview::interview_minutes)};
  InterviewOptions options;
  std::string level;
  std::string step;
  app.add_option("--level", level, "junior, senior or staff; senior if it is not given")
      ->transform([](const std::string& word) { return CLI::ignore_case(word); })
      ->type_name("LEVEL");
  app.add_option(
         "--step", step,
         fmt::format("only one part: {}",
                     fmt::join(names_of(interview::part_forms, &interview::PartForm::name), ", ")))
      ->type_name("PART");
  app.add_flag("--sheet", options.sheet,
               "print all questions and answers, for a friend who asks; a pipe gets this, too");
  app.add_option("--save", options.save, "add your notes, and the good answers, to a file")
      ->type_name("FILE");
  app.add_option("--answers", options.answers,
                 "play a script (-: standard input) of lines such as `== Picture`, `say 5:40 "
                 "TEXT`, `opinion n`, `step 9`, `said 134`, `wrong 3`, `add 0:30 TEXT`, `had y`")
      ->type_name("FILE");
  app.add_flag("--json", options.json, "one JSON document; with --answers");
  parse(app, name, words);
  if (!level.empty()) {
    options.level =
        chosen_row("--level", level, interview::levels, &interview::LevelName::name).level;
  }
  if (!step.empty()) options.step = &interview::part_named("--step", step);
  if (options.sheet && (options.json || !options.answers.empty() || !options.save.empty())) {
    throw UsageError("--sheet: asks nothing; it goes only with --step and --level");
  }
  if (options.json && options.answers.empty()) {
    throw UsageError("--json: needs --answers with a script, since nobody can be asked");
  }
  return options;
}

}  // namespace

int quiz_command(const problem::Problem& problem, const Words& words) {
  const QuizRequest request =
      quiz_request(std::string(problem.title), fmt::format("dsys {} quiz", problem.name), words);
  screen::Terminal terminal;
  if (!request.anki.empty())
    return finished(terminal, write_cards({&problem}, request.anki, terminal));
  return finished(terminal, quiz(problem, request.options, terminal));
}

int mixed_quiz_command(std::span<const PlannedProblem> problems, const Words& words) {
  const QuizRequest request = quiz_request("all problems", "dsys quiz", words);
  screen::Terminal terminal;
  if (!request.anki.empty())
    return finished(terminal, write_cards(course_of(problems), request.anki, terminal));
  return finished(terminal, mixed_quiz(problems, request.options, terminal));
}

int interview_command(const problem::Problem& problem, const Words& words) {
  const InterviewOptions options =
      interview_options(problem.title, fmt::format("dsys {} interview", problem.name), words);
  screen::Terminal terminal;
  return finished(terminal, interview_about(problem, options, terminal));
}

int drawn_interview_command(std::span<const PlannedProblem> problems, const Words& words) {
  const InterviewOptions options =
      interview_options("the problem whose last one is longest ago", "dsys interview", words);
  std::vector<const problem::Problem*> course = course_of(problems);
  std::erase_if(course, [](const problem::Problem* one) { return !interview::has_guide(*one); });
  if (course.empty()) throw UsageError("no problem in this program has an interview yet");
  std::vector<std::string_view> names;
  names.reserve(course.size());
  for (const problem::Problem* const one : course) names.push_back(one->name);
  const problem::Problem& drawn =
      *course.at(interview::next_to_ask(names, study::known_progress()));
  screen::Terminal terminal;
  return finished(terminal, interview_about(drawn, options, terminal));
}

int plan_command(std::span<const PlannedProblem> problems, const Words& words,
                 const std::function<const problem::Problem&(const std::string& word)>& named) {
  CLI::App app{
      "Says what to read, break, build and be asked on which evening before an interview, from "
      "what `dsys progress` knows."};
  interview::TimeLeft time;
  std::string days;
  std::string minutes = std::to_string(time.minutes);
  Words wanted;
  bool json = false;
  app.add_option("days", days, "how many evenings are left, with this one")->type_name("DAYS");
  app.add_option("problems", wanted, "only these, in this order; none: all")->type_name("PROBLEM");
  app.add_option("--minutes", minutes,
                 fmt::format("of an evening, {} or more; {} unless given",
                             interview::evening_minutes_min, minutes))
      ->type_name("N");
  app.add_flag("--json", json, "one JSON document");
  parse(app, "dsys plan", words);
  if (days.empty()) throw UsageError("plan: say how many evenings are left, as in `dsys plan 3`");
  time.evenings = static_cast<unsigned>(parse_whole("DAYS", days, 1, 90));
  time.minutes =
      static_cast<unsigned>(parse_whole("--minutes", minutes, interview::evening_minutes_min, 600));
  std::erase_if(wanted, [](const std::string& word) {
    return word.starts_with("day") || word.starts_with("evening");
  });
  std::vector<const problem::Problem*> course;
  for (const std::string& word : wanted) {
    const problem::Problem* const problem = &named(word);
    if (std::find(course.begin(), course.end(), problem) == course.end()) course.push_back(problem);
  }
  if (wanted.empty()) course = course_of(problems);
  if (course.empty()) throw UsageError("plan: no problem is in this program yet");
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  return finished(terminal, show_plan(course, time, json, terminal));
}

int read_interview_command(const Words& words) {
  CLI::App app{"Prints one page on the order of a design interview, the same for all problems."};
  bool plain = false;
  app.add_flag("--plain", plain, "no colour, no box characters, no pager");
  parse(app, "dsys read interview", words);
  screen::Terminal terminal;
  show_markdown(text_of(interview::embedded_files, "order.md"), plain, terminal);
  return finished(terminal, exit_fine);
}

}  // namespace dsys::cli
