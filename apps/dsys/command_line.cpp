#include "apps/dsys/command_line.hpp"

#include "apps/dsys/commands/completion.hpp"
#include "apps/dsys/commands/grade.hpp"
#include "apps/dsys/commands/manual.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/problem_aliases.hpp"
#include "apps/dsys/problem_command.hpp"
#include "apps/dsys/study_command.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/grading/class_folder.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/problem.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/terminal/folding.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include <algorithm>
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

int list_problems_command(std::span<const PlannedProblem> problems, const Words& words) {
  CLI::App app{"Lists the ten problems."};
  bool json = false;
  app.add_flag("--json", json, "one JSON document");
  parse(app, "dsys list", words);
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  return finished(terminal, list_problems(problems, json, terminal));
}

int progress_command(std::span<const PlannedProblem> problems, const Words& words) {
  CLI::App app{"Shows what you have read, answered and solved."};
  bool json = false;
  app.add_flag("--json", json, "one JSON document");
  parse(app, "dsys progress", words);
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  return finished(terminal, show_progress(problems, json, terminal));
}

[[noreturn]] void refuse_left_out(std::string_view name) {
  throw UsageError(fmt::format(
      "{0} was left out when this program was built; `scripts/dsys {0}` in the sources adds it",
      name));
}

int doctor_command(const Extras& extras, const Words& words) {
  CLI::App app{
      "Says which real systems are installed, how to get the others, and what runs on\neach, such "
      "as `dsys lock demo --engine etcd`."};
  bool json = false;
  app.add_flag("--json", json, "one JSON document");
  parse(app, "dsys doctor", words);
  if (extras.doctor == nullptr) refuse_left_out("doctor");
  screen::Terminal terminal;
  return finished(terminal, extras.doctor(json, terminal));
}

// By name or alias; null if the word is none.
const PlannedProblem* find_problem(std::span<const PlannedProblem> problems,
                                   std::string_view word) {
  const std::string small = in_small_letters(word);
  const auto found = std::find_if(problems.begin(), problems.end(), [&](const PlannedProblem& one) {
    return one.name == small || (!one.alias.empty() && one.alias == small);
  });
  return found == problems.end() ? nullptr : &*found;
}

[[noreturn]] void refuse_problem(std::span<const PlannedProblem> problems,
                                 const std::string& word) {
  if (is_verb(word)) {
    throw UsageError(fmt::format(
        "{0}: say of which problem, as in `dsys raft {0}` (`dsys list` shows all)", word));
  }
  const bool means_interview = word == "mock" || word.starts_with("practi");
  const std::string_view command =
      means_interview ? "interview"
                      : nearest_name(word, {"interview", "progress", "history", "doctor"});
  if (!command.empty()) {
    throw UsageError(fmt::format("{}: there is no such problem; did you mean `dsys {}`?",
                                 in_quotes(word), command));
  }
  if (const PlannedProblem* const near = find_problem(problems, problem_near(word))) {
    throw UsageError(fmt::format("{}: there is no such problem; the nearest is `dsys {}`: {}",
                                 in_quotes(word), near->name, near->title));
  }
  throw UsageError(fmt::format("{}: there is no such problem; {} (`dsys list` shows all)",
                               in_quotes(word),
                               right_name(word, names_of(problems, &PlannedProblem::name))));
}

const PlannedProblem& problem_named(std::span<const PlannedProblem> problems,
                                    const std::string& word) {
  const PlannedProblem* const found = find_problem(problems, word);
  if (found == nullptr) refuse_problem(problems, word);
  if (found->problem == nullptr) refuse_left_out(found->name);
  return *found;
}

int plan_of_problems(std::span<const PlannedProblem> problems, const Words& words) {
  return plan_command(problems, words, [&](const std::string& word) -> const problem::Problem& {
    const std::string_view meant = problem_with(word);
    return problem_named(problems, meant.empty() ? word : std::string(meant)).problem();
  });
}

// `dsys help raft demo` or `dsys help demo raft`; `dsys help demo` and `dsys help faults` tell of
// the first problem that is here, since all are alike.
int help(std::span<const PlannedProblem> problems, Words topic) {
  if (topic.empty()) return list_problems_command(problems, {});
  if (const auto name = problem_with(topic[0]); !name.empty()) topic[0] = name;
  if (find_problem(problems, topic[0]) != nullptr) {
    const problem::Problem& problem = problem_named(problems, topic[0]).problem();
    topic.erase(topic.begin());
    return help_command(problem, topic);
  }
  const bool is_of_faults = topic[0] == "faults" || topic[0] == "scripts";
  if (topic.size() > 1 && (is_of_faults || find_problem(problems, topic[1]) != nullptr)) {
    return help_command(problem_named(problems, topic[1]).problem(), {topic[0]});
  }
  if (topic[0] == "doctor" || topic[0].starts_with("engine")) return doctor_command({}, {"--help"});
  if (topic[0] == "progress") return progress_command(problems, {"--help"});
  if (topic[0] == "plan") return plan_of_problems(problems, {"--help"});
  if (topic[0] == "interview") return drawn_interview_command(problems, {"--help"});
  if (topic[0] == "cast") throw UsageError("help cast: say of which problem: dsys raft help cast");
  const auto first = std::find_if(problems.begin(), problems.end(),
                                  [](const PlannedProblem& one) { return one.problem != nullptr; });
  if (first == problems.end()) throw UsageError("help: no problem is in this program yet");
  return help_command(first->problem(), topic);
}

// `dsys grade DIR`: the folder says which problem it answers; of a class, most folders do.
int grade_folder(std::span<const PlannedProblem> problems, const Words& words) {
  const bool asks = std::any_of(words.begin(), words.end(), [](const std::string& word) {
    return word == "--help" || word == "-h";
  });
  if (asks) return help(problems, {"grade"});
  const bool names_program = std::any_of(words.begin(), words.end(), [](const std::string& word) {
    return word.starts_with("--exec");
  });
  if (names_program) throw UsageError("grade --exec: say of which problem: dsys PROBLEM grade");
  Words folders = words;
  std::erase_if(folders, [](const std::string& word) {
    std::error_code ignored;
    return !std::filesystem::is_directory(word, ignored);
  });
  if (const auto problem = grading::commonest_problem(folders)) {
    return grade_command(problem_named(problems, *problem).problem(), words);
  }
  const auto first = [&](const auto& is_it) {
    const auto found = std::find_if(words.begin(), words.end(), is_it);
    return found == words.end() ? std::string() : *found;
  };
  std::string folder =
      first([](const std::string& word) { return std::filesystem::exists(word + "/dsys.json"); });
  if (folder.empty() && !std::filesystem::exists("dsys.json")) {
    folder = first([](const std::string& word) {  // no option, nor the number of one
      return word.find_first_not_of("0123456789") != std::string::npos && !word.starts_with('-');
    });
  }
  const starter_kits::Kit kit = starter_kits::read_kit(folder.empty() ? "." : folder);
  return grade_command(problem_named(problems, kit.problem).problem(), words);
}

int completion_command(const Commands& commands, const Words& words) {
  screen::Terminal terminal;
  if (!words.empty() && words[0] == "--of") {  // whatever follows is no option of this command
    const Words typed(words.begin() + 1, words.end());
    return finished(terminal, print_completions(commands, typed, terminal));
  }
  CLI::App app{"Prints what lets a shell complete the words of dsys."};
  std::string shell;
  app.add_option("shell", shell, "bash, zsh or fish")->type_name("SHELL")->required();
  app.footer(
      "A package has installed it already. Else, in the file that your shell starts with:\n"
      "  eval \"$(dsys completion bash)\"     ~/.bashrc\n"
      "  eval \"$(dsys completion zsh)\"      ~/.zshrc, after compinit\n"
      "  dsys completion fish | source      ~/.config/fish/config.fish");
  parse(app, "dsys completion", words);
  return finished(terminal, print_completion_script(shell, terminal));
}

int manual_command(const Commands& commands, const Words& words) {
  CLI::App app{"Writes the pages that `man dsys` and `man dsys-raft` show."};
  std::string folder;
  app.add_option("dir", folder, "where to, such as ~/.local/share/man/man1")
      ->type_name("DIR")
      ->required();
  parse(app, "dsys manual", words);
  screen::Terminal terminal;
  return finished(terminal, write_manual(commands, folder, terminal));
}

int history_command(const Extras& extras, Words words) {
  if (extras.history == nullptr) refuse_left_out("history");
  return extras.history(std::move(words));
}

bool names_problem(std::span<const PlannedProblem> problems, std::string_view word) {
  return find_problem(problems, word) != nullptr || !problem_with(word).empty();
}

// `dsys simulate cache`; but not `dsys distributed lock`.
bool is_of_named_problem(std::span<const PlannedProblem> problems, const Words& words) {
  return words.size() > 1 && names_problem(problems, words[1]) &&
         problem_near(words[0] + words[1]).empty();
}

// `dsys simulate`, `dsys break stampede`, `dsys consistent hashing`: the words say which problem
// is meant. Returns if they do not.
void refuse_with_problem(std::span<const PlannedProblem> problems, const Words& words) {
  const std::string second = words.size() > 1 ? words[1] : "";
  std::vector<std::string> commands;
  for (const PlannedProblem& one : problems) {
    if (one.problem == nullptr) continue;
    const problem::Problem& problem = one.problem();
    if (find_own_verb(problem, words[0]) != nullptr) {
      commands.push_back(fmt::format("`dsys {} {}`", one.name, words[0]));
    } else if ((words[0] == "break" && find_flaw(problem, second) != nullptr) ||
               (words[0] == "demo" && find_scenario(problem, second) != nullptr)) {
      commands.push_back(fmt::format("`dsys {} {} {}`", one.name, words[0], shell_word(second)));
    }
  }
  if (!commands.empty()) {
    throw UsageError(
        fmt::format("{}: say of which problem: {}", words[0], fmt::join(commands, " or ")));
  }
  if (second.empty()) return;
  const std::string both = words[0] + " " + second;
  if (find_problem(problems, problem_near(both)) != nullptr) refuse_problem(problems, both);
}

// `dsys raft demo`, `dsys demo raft`, or `dsys kafka`.
int command_of_problem(std::span<const PlannedProblem> problems, Words words) {
  if (!names_problem(problems, words[0]) && !is_of_named_problem(problems, words)) {
    refuse_with_problem(problems, words);
  }
  if (words.size() > 1 && !names_problem(problems, words[0]) && !words[0].starts_with('-')) {
    const bool is_near = is_verb(words[0]) && !words[1].starts_with('-');
    if (is_near || names_problem(problems, words[1])) std::swap(words[0], words[1]);
  }
  const std::optional<Words> meant = command_meant_by(words);
  if (meant) words = *meant;
  const PlannedProblem& named = problem_named(problems, words[0]);
  const int status = problem_command(named.problem(), named.live, {words.begin() + 1, words.end()});
  if (!meant) return status;
  // At the end, where a pager does not push it off the screen.
  for (std::string& word : words) word = shell_word(word);
  screen::complain(fmt::format("that was `dsys {}`", fmt::join(words, " ")));
  return status;
}

// These verbs also stand alone. A folder of a program may have the name of a problem.
bool is_verb_of_problem(std::span<const PlannedProblem> problems, const Words& words) {
  if (words.size() < 2) return false;
  if (words[0] == "interview") return !words[1].starts_with('-');
  if (!names_problem(problems, words[1])) return false;
  std::error_code ignored;
  return words[0] == "list" || words[0] == "quiz" ||
         (words[0] == "grade" && !std::filesystem::exists(words[1] + "/dsys.json", ignored));
}

int dispatch(std::span<const PlannedProblem> problems, const Extras& extras, Words words) {
  if (words.empty()) return list_problems_command(problems, {});
  if (is_verb_of_problem(problems, words)) return command_of_problem(problems, std::move(words));
  const VerbWord word(words[0]);
  words.erase(words.begin());
  if (word == "list") return list_problems_command(problems, words);
  if (word == "grade") return grade_folder(problems, words);
  if (word == "progress") return progress_command(problems, words);
  if (word == "quiz") return mixed_quiz_command(problems, words);
  if (word == "interview") return drawn_interview_command(problems, words);
  if (word == "plan") return plan_of_problems(problems, words);
  if (word == "read" && !words.empty() && VerbWord(words[0]) == "interview") {
    return read_interview_command({words.begin() + 1, words.end()});
  }
  if (word == "history") return history_command(extras, std::move(words));
  if (word == "doctor") return doctor_command(extras, words);
  if (word == "completion") return completion_command({problems, extras, dispatch}, words);
  if (word == "manual") return manual_command({problems, extras, dispatch}, words);
  if (word == "--json") return list_problems_command(problems, {"--json"});
  if (word == "--version") throw Answered{fmt::format("dsys {}\n", extras.version)};
  if (word == "help" && !words.empty() && words[0] == "history") {
    return history_command(extras, {"check", "--help"});
  }
  if (word == "help" && words.size() == 1 && (words[0] == "completion" || words[0] == "manual")) {
    return dispatch(problems, extras, {words[0], "--help"});
  }
  if (word == "--help" || word == "-h" || word == "help") return help(problems, words);
  words.insert(words.begin(), word);
  return command_of_problem(problems, std::move(words));
}

int answer(std::span<const PlannedProblem> problems, const Extras& extras, Words words) {
  try {
    return dispatch(problems, extras, std::move(words));
  } catch (const Answered& answered) {
    screen::Terminal terminal;
    const screen::Paging paging(terminal);
    terminal.line(screen::fitted(answered.text.substr(0, answered.text.find_last_not_of('\n') + 1),
                                 terminal.width()));
    return finished(terminal, exit_fine);
  }
}

}  // namespace

int run_command_line(std::span<const PlannedProblem> problems, const Extras& extras, Words words) {
  try {
    return answer(problems, extras, std::move(words));
  } catch (const UsageError& error) {
    screen::complain(error.what());
    return exit_usage;
  } catch (const NotJudged& error) {
    screen::complain(
        fmt::format("not judged: {}; try again when the machine is less busy", error.what()));
    return exit_not_judged;
  } catch (const std::bad_alloc&) {
    screen::complain("too little memory for this command; give it more, or ask for less");
    return exit_not_judged;
  }
}

}  // namespace dsys::cli
