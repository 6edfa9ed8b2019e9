// Chooses the subcommand, accepting other word orders and aliases, and turns errors into exit
// statuses.
#include "apps/dsys/command_line.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/problem_aliases.hpp"
#include "apps/dsys/problem_command.hpp"
#include "apps/dsys/problem_lookup.hpp"
#include "apps/dsys/usage.hpp"
#include "apps/dsys/version.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/wrapping.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <new>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

bool names_problem(std::span<const PlannedProblem> problems, std::string_view word) {
  return find_problem(problems, word) != nullptr || !problem_with(word).empty();
}

// `dsys simulate cache`; but not `dsys distributed lock`.
bool is_of_named_problem(std::span<const PlannedProblem> problems, const Args& args) {
  return args.size() > 1 && names_problem(problems, args[1]) &&
         problem_near(args[0] + args[1]).empty();
}

// `dsys simulate`, `dsys break stampede`, `dsys consistent hashing`: the words say which problem
// is meant. Returns if they do not.
void refuse_with_problem(std::span<const PlannedProblem> problems, const Args& args) {
  const std::string second = args.size() > 1 ? args[1] : "";
  std::vector<std::string> commands;
  for (const PlannedProblem& one : problems) {
    if (one.problem == nullptr) continue;
    const problem::Problem& problem = one.problem();
    if (find_custom_subcommand(problem, args[0]) != nullptr) {
      commands.push_back(fmt::format("`dsys {} {}`", one.name, args[0]));
    } else if ((args[0] == "break" && find_flaw(problem, second) != nullptr) ||
               (args[0] == "demo" && find_scenario(problem, second) != nullptr)) {
      commands.push_back(fmt::format("`dsys {} {} {}`", one.name, args[0], shell_quote(second)));
    }
  }
  if (!commands.empty()) {
    throw UsageError(
        fmt::format("{}: say of which problem: {}", args[0], fmt::join(commands, " or ")));
  }
  if (second.empty()) return;
  const std::string both = args[0] + " " + second;
  if (find_problem(problems, problem_near(both)) != nullptr) refuse_problem(problems, both);
}

// `dsys raft demo`, `dsys demo raft`, or `dsys kafka`.
int command_of_problem(std::span<const PlannedProblem> problems, Args args) {
  if (!names_problem(problems, args[0]) && !is_of_named_problem(problems, args)) {
    refuse_with_problem(problems, args);
  }
  if (args.size() > 1 && !names_problem(problems, args[0]) && !args[0].starts_with('-')) {
    const bool is_near = is_subcommand(args[0]) && !args[1].starts_with('-');
    if (is_near || names_problem(problems, args[1])) std::swap(args[0], args[1]);
  }
  const std::optional<Args> meant = command_meant_by(args);
  if (meant) args = *meant;
  const PlannedProblem& named = problem_named(problems, args[0]);
  const int status = problem_command(named.problem(), named.live, {args.begin() + 1, args.end()});
  if (!meant) return status;
  // At the end, where a pager does not push it off the screen.
  for (std::string& word : args) word = shell_quote(word);
  terminal::complain(fmt::format("that was `dsys {}`", fmt::join(args, " ")));
  return status;
}

// These subcommands also stand alone. A folder of a program may have the name of a problem.
bool is_subcommand_of_problem(std::span<const PlannedProblem> problems, const Args& args) {
  if (args.size() < 2) return false;
  if (args[0] == "interview") return !args[1].starts_with('-');
  if (!names_problem(problems, args[1])) return false;
  std::error_code ignored;
  return args[0] == "list" || args[0] == "quiz" ||
         (args[0] == "grade" && !std::filesystem::exists(args[1] + "/dsys.json", ignored));
}

int dispatch(std::span<const PlannedProblem> problems, Args args) {
  if (args.empty()) return list_problems_command(problems, {});
  if (is_subcommand_of_problem(problems, args))
    return command_of_problem(problems, std::move(args));
  const SubcommandName word(args[0]);
  args.erase(args.begin());
  if (word == "list") return list_problems_command(problems, args);
  if (word == "grade") return grade_folder_command(problems, args);
  if (word == "progress") return progress_command(problems, args);
  if (word == "quiz") return mixed_quiz_command(problems, args);
  if (word == "interview") return drawn_interview_command(problems, args);
  if (word == "plan") return plan_command(problems, args);
  if (word == "read" && !args.empty() && SubcommandName(args[0]) == "interview") {
    return read_interview_command({args.begin() + 1, args.end()});
  }
  if (word == "history") return history_command(args);
  if (word == "doctor") return doctor_command(args);
  if (word == "completion") return completion_command({problems, dispatch}, args);
  if (word == "manual") return manual_command({problems, dispatch}, args);
  if (word == "--json") return list_problems_command(problems, {"--json"});
  if (word == "--version") throw EarlyExit{fmt::format("dsys {}\n", version())};
  if (word == "help" && !args.empty() && args[0] == "history") {
    return history_command({"check", "--help"});
  }
  if (word == "help" && args.size() == 1 && (args[0] == "completion" || args[0] == "manual")) {
    return dispatch(problems, {args[0], "--help"});
  }
  if (word == "--help" || word == "-h" || word == "help")
    return general_help_command(problems, args);
  args.insert(args.begin(), word);
  return command_of_problem(problems, std::move(args));
}

int answer(std::span<const PlannedProblem> problems, Args args) {
  try {
    return dispatch(problems, std::move(args));
  } catch (const EarlyExit& answered) {
    terminal::Terminal terminal;
    const terminal::Paging paging(terminal);
    terminal.line(terminal::fitted(
        answered.text.substr(0, answered.text.find_last_not_of('\n') + 1), terminal.width()));
    return finished(terminal, exit_fine);
  }
}

}  // namespace

int run_command_line(std::span<const PlannedProblem> problems, Args args) {
  try {
    return answer(problems, std::move(args));
  } catch (const UsageError& error) {
    terminal::complain(error.what());
    return exit_usage;
  } catch (const NotJudged& error) {
    terminal::complain(
        fmt::format("not judged: {}; try again when the machine is less busy", error.what()));
    return exit_not_judged;
  } catch (const std::bad_alloc&) {
    terminal::complain("too little memory for this command; give it more, or ask for less");
    return exit_not_judged;
  }
}

}  // namespace dsys::cli
