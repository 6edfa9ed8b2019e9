// `dsys PROBLEM quiz` and `dsys quiz`.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/output/anki_export.hpp"
#include "apps/dsys/output/quiz_session.hpp"
#include "apps/dsys/problem_lookup.hpp"
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"

#include <fmt/format.h>

#include <span>
#include <string>

namespace dsys::cli {
namespace {

struct QuizRequest {
  QuizOptions options;
  std::string anki;  // a file for cards, in place of the quiz
};

QuizRequest quiz_request(const std::string& about, const std::string& name, const Args& args) {
  OptionParser parser(fmt::format("Asks questions about {}, one at a time.", about));
  QuizOptions options;
  std::string anki;
  std::string answers;
  std::string seed;
  parser.add_option("--seed", "S", seed,
                    "the number that the order comes from; none: today's order, and what you had "
                    "wrong first");
  parser.add_option("--count", "N", options.count, "how many questions; none: all");
  parser.add_option("--answers", "LIST|FILE", answers,
                    "judge answers to the questions of --list: 7=B for a choice, 8=3 for a number, "
                    "with commas between; or a file with {\"7\":\"B\",\"8\":3}. In the quiz "
                    "over all problems: raft.7=B");
  parser.add_flag("--list", options.list, "print the questions without answers");
  parser.add_option("--anki", "FILE", anki,
                    "write questions and follow-ups as cards that Anki imports, such as dsys.txt");
  parser.add_flag("--json", options.json, "one JSON document; with --answers");
  parser.parse(name, args);
  if (!answers.empty()) options.answers = answers;
  if (parser.count("--seed") > 0) options.seed = parse_integer("--seed", seed, 0, seed_max);
  const bool asks = options.answers || options.seed || !options.count.empty();
  if (!anki.empty() && (asks || options.list || options.json)) {
    throw UsageError("--anki: writes all questions; it goes with no other option");
  }
  return {.options = options, .anki = anki};
}

}  // namespace

int quiz_command(const problem::Problem& problem, const Args& args) {
  const QuizRequest request =
      quiz_request(std::string(problem.title), fmt::format("dsys {} quiz", problem.name), args);
  terminal::Terminal terminal;
  if (!request.anki.empty())
    return finished(terminal, write_cards({&problem}, request.anki, terminal));
  return finished(terminal, quiz(problem, request.options, terminal));
}

int mixed_quiz_command(std::span<const PlannedProblem> problems, const Args& args) {
  const QuizRequest request = quiz_request("all problems", "dsys quiz", args);
  terminal::Terminal terminal;
  if (!request.anki.empty())
    return finished(terminal, write_cards(course_of(problems), request.anki, terminal));
  return finished(terminal, mixed_quiz(problems, request.options, terminal));
}

}  // namespace dsys::cli
