// `dsys completion`: tab completion. The shell's script knows nothing about dsys. On each Tab it
// runs `dsys completion --of WORD...` with the words after `dsys`; the last is the partial word,
// which may be empty. The reply has one line per candidate: the whole word, a tab, and a
// description. If there is no candidate and the shell should complete a path, the reply is ":files"
// or ":folders".
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/usage.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/markdown_sections.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::shells {
extern const std::span<const EmbeddedFile> embedded_files;  // those of apps/dsys/shells
}

namespace dsys::cli {
namespace {

// What could stand where a word is begun.
struct Completions {
  std::string begun;
  std::string before{};  // that stays in front of each: --scenario=
  Args lines{};
  std::string_view otherwise{};

  void add(std::string_view word, std::string_view meaning = {}) {
    if (!word.starts_with(begun)) return;
    std::string line = fmt::format("{}{}\t{}", before, word, meaning);
    std::replace(line.begin(), line.end(), '\n', ' ');
    lines.push_back(std::move(line));
  }
};

// --- Values ---

// Whether NAME|FILE has FILE.
bool takes_kind(const OptionUsage& option, std::string_view kind) {
  return fmt::format("|{}|", option.value).find(fmt::format("|{}|", kind)) != std::string::npos;
}

// The choices of an option whose help is nothing but their list, before any remark: "of the
// schedule: story, messages or all", "one of cpp, go, java; python if it is not given".
Args choices_in(std::string help) {
  help = help.substr(0, help.find_first_of(";("));
  if (const auto colon = help.rfind(": "); colon != std::string::npos) help.erase(0, colon + 2);
  if (help.starts_with("one of ")) help.erase(0, help.find("of ") + 3);
  if (const auto last = help.rfind(" or "); last != std::string::npos) help.replace(last, 3, ",");
  Args choices;
  std::istringstream parts(help);
  for (std::string part; std::getline(parts >> std::ws, part, ',');) {
    part.erase(part.find_last_not_of(' ') + 1);
    if (part.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos) {
      return {};
    }
    choices.push_back(part);
  }
  return choices.size() > 1 ? choices : Args{};
}

void offer_flaws(const problem::Problem& problem, std::string_view before,
                 Completions& completions) {
  const std::string own = fmt::format("{}.", problem.name);
  const bool is_long = completions.begun.starts_with(fmt::format("{}{}", before, own));
  for (const properties::Flaw& flaw : problem.flaws) {
    const bool is_cut = !is_long && flaw.id.starts_with(own);
    completions.add(fmt::format("{}{}", before, flaw.id.substr(is_cut ? own.size() : 0)),
                    flaw.story);
  }
}

void offer_implementations(const problem::Problem& problem, Completions& completions) {
  completions.add("reference", "the answer");
  completions.add("exec:", "a command of yours");
  for (const problem::Alternative& one : problem.alternatives) completions.add(one.name, one.title);
  if (completions.begun.starts_with("flaw:")) return offer_flaws(problem, "flaw:", completions);
  completions.add("flaw:", "a wrong answer");
}

// Each by as many words of its head as tell it from those before it.
void offer_sections(const problem::Problem& problem, Completions& completions) {
  Args earlier;
  for (const terminal::Section& section : terminal::sections_of(problem.reading)) {
    const std::string head = to_lower(section.head);
    std::size_t end = head.find_first_of(" ,:");
    const auto begins_alike = [&](const std::string& other) {
      return other.starts_with(head.substr(0, end));
    };
    while (end != std::string::npos && std::any_of(earlier.begin(), earlier.end(), begins_alike)) {
      end = head.find(' ', end + 1);
    }
    completions.add(head.substr(0, end), section.head);
    earlier.push_back(head);
  }
}

void offer_of_grade(const problem::Problem& problem, const OptionUsage& option,
                    Completions& completions) {
  std::size_t number = 0;
  for (const problem::Stage& stage : problem.rubric.stages) {
    if (option.name == "--stage") completions.add(std::to_string(++number), stage.title);
    if (option.name != "--group") continue;
    for (const problem::Group& group : stage.groups) completions.add(group.id, group.name);
  }
}

void offer_of_problem(const problem::Problem& problem, const OptionUsage& option,
                      Completions& completions) {
  const std::string& name = option.name;
  if (takes_kind(option, "SCENARIO") || (name == "--scenario" && takes_kind(option, "NAME"))) {
    for (const simulator::Scenario& one : problem.scenarios) completions.add(one.name, one.title);
  }
  if (takes_kind(option, "FLAW") || name == "--flaw") offer_flaws(problem, "", completions);
  if (takes_kind(option, "IMPL")) offer_implementations(problem, completions);
  if (name == "--section") offer_sections(problem, completions);
  if (name == "--engine") completions.add(problem.engine);
  if (name == "--explore") {
    completions.add("all");
    for (const model_checker::Exploration& one : problem.explorations)
      completions.add(one.name, one.title);
  }
  if (name == "--property") {
    for (const properties::Property& one : problem.properties)
      completions.add(one.text.id, one.text.name);
  }
  offer_of_grade(problem, option, completions);
}

void offer_problems(const Commands& commands, Completions& completions) {
  for (const PlannedProblem& one : commands.problems) {
    const bool is_alias = !one.alias.empty() && !one.name.starts_with(completions.begun);
    completions.add(is_alias ? one.alias : one.name, one.title);
  }
}

void offer_values(const Commands& commands, const problem::Problem* problem,
                  const OptionUsage& option, Completions& completions) {
  if (problem != nullptr) offer_of_problem(*problem, option, completions);
  if (takes_kind(option, "PROBLEM")) offer_problems(commands, completions);
  if (completions.lines.empty()) {
    for (const std::string& choice : choices_in(option.help)) completions.add(choice);
  }
  if (takes_kind(option, "DIR")) completions.otherwise = ":folders";
  if (takes_kind(option, "FILE") || takes_kind(option, "CMD")) completions.otherwise = ":files";
}

// --- The place in the command line ---

// The option of this name, if it takes a value.
const OptionUsage* option_with_value(const Usage& usage, std::string_view name) {
  for (const OptionUsage& option : usage.options) {
    if (!name.empty() && option.name == name && !option.value.empty()) return &option;
  }
  return nullptr;
}

// Whose value comes after these arguments: an option's, or a word that stands alone; null:
// nobody's.
const OptionUsage* awaited_after(const Usage& usage, const Args& arguments) {
  const OptionUsage* open = nullptr;
  std::size_t alone = 0;
  for (const std::string& word : arguments) {
    if (std::exchange(open, nullptr) != nullptr) continue;
    open = option_with_value(usage, word);
    if (word == "-" || !word.starts_with('-')) ++alone;
  }
  if (open != nullptr) return open;
  for (const OptionUsage& option : usage.options) {
    if (option.name.empty() && (option.is_repeatable || alone-- == 0)) return &option;
  }
  return nullptr;
}

void offer_arguments(const Commands& commands, const problem::Problem* problem, const Usage& usage,
                     const Args& arguments, Completions& completions) {
  const OptionUsage* awaited = awaited_after(usage, arguments);
  const bool may_be_option = awaited == nullptr || awaited->name.empty();
  if (may_be_option && completions.begun.starts_with('-')) {
    const std::size_t sign = completions.begun.find('=');
    awaited = sign == std::string::npos
                  ? nullptr
                  : option_with_value(usage, completions.begun.substr(0, sign));
    if (awaited != nullptr) {
      completions.before = completions.begun.substr(0, sign + 1);
      completions.begun.erase(0, sign + 1);
    }
  }
  if (awaited != nullptr) return offer_values(commands, problem, *awaited, completions);
  for (const OptionUsage& option : usage.options) {
    if (!option.name.empty()) completions.add(option.name, option.help);
  }
  completions.add("--help", "lists the options");
}

void offer_subcommands(const Commands& commands, const Args& path, Completions& completions) {
  if (path.empty()) offer_problems(commands, completions);
  for (const SubcommandSummary& subcommand : commands.subcommands_after(path))
    completions.add(subcommand.name, subcommand.summary);
}

// After `dsys help`, `dsys help raft` or `dsys raft help`.
void offer_topics(const Commands& commands, Args path, Completions& completions) {
  if (path.empty()) {
    offer_problems(commands, completions);
    for (const PlannedProblem& one : commands.problems) {  // of which `help` tells
      if (path.empty() && one.problem != nullptr) path.emplace_back(one.name);
    }
  }
  if (path.size() != 1 || commands.problem_of(path[0]) == nullptr) return;
  offer_subcommands(commands, path, completions);
  for (const std::string_view topic : help_topic_names()) completions.add(topic);
}

void offer_after(const Commands& commands, Args typed, Completions& completions) {
  const problem::Problem* const problem = typed.empty() ? nullptr : commands.problem_of(typed[0]);
  const std::size_t subcommand_at = problem == nullptr ? 0 : 1;
  if (typed.size() > subcommand_at && typed[subcommand_at] == "help") {
    std::erase(typed, "help");
    return offer_topics(commands, typed, completions);
  }
  const std::string& subcommand =
      typed.size() > subcommand_at ? typed[subcommand_at] : completions.begun;
  if (problem != nullptr && subcommand.starts_with('-')) typed.insert(typed.begin() + 1, "demo");
  Args path;
  for (auto word = typed.begin(); word != typed.end() && !word->starts_with('-');) {
    path.push_back(*word++);
    if (const std::optional<Usage> usage = commands.usage_of(path)) {
      return offer_arguments(commands, problem, *usage, {word, typed.end()}, completions);
    }
  }
  if (path != typed) return;
  offer_subcommands(commands, path, completions);
  if (path.size() == subcommand_at) completions.add("help", "about a verb, faults or scenarios");
  if (!path.empty() || completions.begun.empty()) return;
  completions.add("--help", "lists problems and verbs");
  completions.add("--version", "says version and commit");
}

int print_completions(const Commands& commands, Args typed, terminal::Terminal& terminal) {
  if (typed.empty()) typed.emplace_back();
  Completions completions{.begun = typed.back()};
  typed.pop_back();
  offer_after(commands, std::move(typed), completions);
  for (const std::string& line : completions.lines) terminal.line(line);
  if (completions.lines.empty() && !completions.otherwise.empty())
    terminal.line(completions.otherwise);
  return exit_fine;
}

int print_completion_script(std::string_view shell, terminal::Terminal& terminal) {
  const std::string_view script = text_of(shells::embedded_files, fmt::format("dsys.{}", shell));
  if (script.empty()) refuse_choice("completion", shell, {"bash", "zsh", "fish"});
  terminal.part(script);
  return exit_fine;
}

}  // namespace

int completion_command(const Commands& commands, const Args& args) {
  terminal::Terminal terminal;
  if (!args.empty() && args[0] == "--of") {  // whatever follows is no option of this command
    const Args typed(args.begin() + 1, args.end());
    return finished(terminal, print_completions(commands, typed, terminal));
  }
  OptionParser parser("Prints what lets a shell complete the words of dsys.");
  std::string shell;
  parser.add_option("shell", "SHELL", shell, "bash, zsh or fish").required();
  parser.footer(
      "A package has installed it already. Else, in the file that your shell starts with:\n"
      "  eval \"$(dsys completion bash)\"     ~/.bashrc\n"
      "  eval \"$(dsys completion zsh)\"      ~/.zshrc, after compinit\n"
      "  dsys completion fish | source      ~/.config/fish/config.fish");
  parser.parse("dsys completion", args);
  return finished(terminal, print_completion_script(shell, terminal));
}

}  // namespace dsys::cli
