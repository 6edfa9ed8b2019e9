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

template <int (*command)(const problem::Problem& problem, const Args& args)>
int without_engine(const problem::Problem& problem, const EngineSubcommands* /*live*/,
                   const Args& args) {
  EngineArgs::refuse(problem, args);
  return command(problem, args);
}

struct Subcommand {
  std::string_view name;
  int (*command)(const problem::Problem& problem, const EngineSubcommands* live, const Args& args);
  std::string_view summary;
};

constexpr std::array<Subcommand, 13> subcommands{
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

const Subcommand* subcommand_named(std::string_view word) {
  const auto* const found = std::find_if(subcommands.begin(), subcommands.end(),
                                         [&](const Subcommand& one) { return one.name == word; });
  return found == subcommands.end() ? nullptr : found;
}

// Says what the word is, if it is anything, and how it is used.
[[noreturn]] void refuse_subcommand(const problem::Problem& problem, const std::string& word) {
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
  std::vector<std::string_view> names = names_of(subcommands, &Subcommand::name);
  for (const problem::CustomSubcommand& subcommand : problem.custom_subcommands)
    names.push_back(subcommand.name);
  throw UsageError(fmt::format("{}: {} has no such verb; {}", in_quotes(word), problem.name,
                               right_name(word, names)));
}

}  // namespace

bool is_subcommand(std::string_view word) {
  return subcommand_named(word) != nullptr;
}

std::vector<SubcommandSummary> subcommand_summaries(const problem::Problem& problem) {
  std::vector<SubcommandSummary> all;
  const auto add = [&](const auto& subcommand) {
    all.push_back({std::string(subcommand.name), std::string(subcommand.summary)});
  };
  for (const Subcommand& subcommand : subcommands) add(subcommand);
  for (const problem::CustomSubcommand& subcommand : problem.custom_subcommands) add(subcommand);
  return all;
}

int problem_command(const problem::Problem& problem, const EngineSubcommands* live, Args args) {
  const bool names_subcommand = !args.empty() && !args[0].starts_with('-');
  const bool asks = !args.empty() && (args[0] == "--help" || args[0] == "-h");
  if (asks) return help_command(problem, {});
  if (!names_subcommand) return verbless_command(problem, live, args);
  const std::string word = args[0];
  args.erase(args.begin());
  if (word == "help") return help_command(problem, args);
  return call_subcommand(problem, live, word, args);
}

int call_subcommand(const problem::Problem& problem, const EngineSubcommands* live,
                    const std::string& word, const Args& args) {
  if (const Subcommand* const subcommand = subcommand_named(word))
    return subcommand->command(problem, live, args);
  if (const problem::CustomSubcommand* const own = find_custom_subcommand(problem, word)) {
    return run_custom_subcommand(problem, *own, args);
  }
  refuse_subcommand(problem, word);
}

}  // namespace dsys::cli
