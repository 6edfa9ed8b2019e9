#include "apps/dsys/problem_command.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/usage.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

template <int (*command)(const problem::Problem& problem, const Words& words)>
int without_engine(const problem::Problem& problem, const LiveVerbs* /*live*/, const Words& words) {
  EngineWords::refuse(problem, words);
  return command(problem, words);
}

struct Verb {
  std::string_view name;
  int (*command)(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
  std::string_view summary;
};

constexpr std::array<Verb, 13> verbs{
    {{"demo", demo_command, "run a scenario and print its trace (the default)"},
     {"break", break_command, "list the flaws, or run one to its counterexample"},
     {"play", without_engine<play_command>, "be the network: choose what happens next"},
     {"check", without_engine<check_command>,
      "many seeds and every order of events, on any implementation"},
     {"read", without_engine<read_command>, "the study reading"},
     {"quiz", without_engine<quiz_command>, "questions, one at a time"},
     {"interview", without_engine<interview_command>, "a mock interview, out loud"},
     {"start", without_engine<start_command>, "a starter kit in a new folder"},
     {"grade", without_engine<grade_command>, "a program of yours, out of 100"},
     {"solution", without_engine<solution_command>,
      "after 100 points: the reference's handlers beside yours"},
     {"protocol", without_engine<protocol_command>,
      "what a program of yours exchanges with the world"},
     {"node", without_engine<node_command>, "speak the node protocol: the reference, or a flaw"},
     {"list", list_command, "the scenarios, properties and flaws"}}};

const Verb* verb_named(std::string_view word) {
  const auto* const found =
      std::find_if(verbs.begin(), verbs.end(), [&](const Verb& one) { return one.name == word; });
  return found == verbs.end() ? nullptr : found;
}

// Says what the word is, if it is anything, and how it is used.
[[noreturn]] void refuse_verb(const problem::Problem& problem, const std::string& word) {
  if (find_scenario(problem, word) != nullptr) {
    throw UsageError(fmt::format("{}: is a scenario; `dsys {} demo {}` runs it", in_quotes(word),
                                 problem.name, word));
  }
  if (find_flaw(problem, word) != nullptr) {
    throw UsageError(fmt::format("{}: is a flaw; `dsys {} break {}` runs it", in_quotes(word),
                                 problem.name, word));
  }
  if (word == "progress") throw UsageError("progress: is for all problems: `dsys progress`");
  if (word == "plan") {
    throw UsageError(
        fmt::format("plan: stands first, with the days: `dsys plan 3 {}`", problem.name));
  }
  std::vector<std::string_view> names = names_of(verbs, &Verb::name);
  for (const problem::OwnVerb& verb : problem.own_verbs) names.push_back(verb.name);
  throw UsageError(fmt::format("{}: {} has no such verb; {}", in_quotes(word), problem.name,
                               right_name(word, names)));
}

}  // namespace

bool is_verb(std::string_view word) {
  return verb_named(word) != nullptr;
}

std::vector<VerbSummary> verb_summaries(const problem::Problem& problem) {
  std::vector<VerbSummary> all;
  const auto add = [&](const auto& verb) {
    all.push_back({std::string(verb.name), std::string(verb.summary)});
  };
  for (const Verb& verb : verbs) add(verb);
  for (const problem::OwnVerb& verb : problem.own_verbs) add(verb);
  return all;
}

int problem_command(const problem::Problem& problem, const LiveVerbs* live, Words words) {
  const bool names_verb = !words.empty() && !words[0].starts_with('-');
  const bool asks = !words.empty() && (words[0] == "--help" || words[0] == "-h");
  if (asks) return help_command(problem, {});
  if (!names_verb) return verbless_command(problem, live, words);
  const std::string word = words[0];
  words.erase(words.begin());
  if (word == "help") return help_command(problem, words);
  return call_verb(problem, live, word, words);
}

int call_verb(const problem::Problem& problem, const LiveVerbs* live, const std::string& word,
              const Words& words) {
  if (const Verb* const verb = verb_named(word)) return verb->command(problem, live, words);
  if (const problem::OwnVerb* const own = find_own_verb(problem, word)) {
    return own_verb_command(problem, *own, words);
  }
  refuse_verb(problem, word);
}

}  // namespace dsys::cli
