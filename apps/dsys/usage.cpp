#include "apps/dsys/usage.hpp"

#include "common/core/assert.hpp"
#include "common/core/error.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// No command line can hold a null byte.
constexpr std::string_view no_subcommand{"\0", 1};

thread_local HelpIntrospection* current_introspection = nullptr;

struct Reply {
  std::optional<Usage> usage;
  Args subcommands;
};

Reply inquire(const Commands& commands, Args args) {
  HelpIntrospection introspection;
  try {
    (void)commands.dispatch(commands.problems, std::move(args));
  } catch (const Usage& usage) {
    return {.usage = usage};
  } catch (const EarlyExit&) {  // with a text of its own, as a command that only leads to others
    return {};
  } catch (const UsageError&) {  // the word was compared with all that it could have been
    return {.subcommands = std::move(introspection.subcommands)};
  }
  return {};
}

// All that the word after the path is compared with, but for what is no subcommand, such as
// --version.
Args words_tried_after(const Commands& commands, const Args& path) {
  Args args = path;
  args.insert(args.end(), {std::string(no_subcommand), "--help"});
  Args found;
  for (const std::string& word : inquire(commands, args).subcommands) {
    const bool is_new = std::find(found.begin(), found.end(), word) == found.end();
    if (is_new && !word.starts_with('-') && word != "help") found.push_back(word);
  }
  return found;
}

std::string first_sentence_of(std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  text = text.substr(0, text.find(". "));
  if (text.ends_with('.')) text.pop_back();
  return text;
}

}  // namespace

HelpIntrospection::HelpIntrospection() {
  DSYS_ASSERT(current_introspection == nullptr);
  current_introspection = this;
}

HelpIntrospection::~HelpIntrospection() {
  current_introspection = nullptr;
}

HelpIntrospection* HelpIntrospection::current() {
  return current_introspection;
}

bool operator==(const SubcommandName& word, const char* subcommand) {
  const std::string_view text = word;
  if (current_introspection != nullptr && text == no_subcommand)
    current_introspection->subcommands.emplace_back(subcommand);
  return text == subcommand;
}

std::optional<Usage> Commands::usage_of(Args path) const {
  const std::string command = fmt::format("dsys {}", fmt::join(path, " "));
  const bool is_at_top = path.size() == 1 && problem_of(path[0]) == nullptr;
  path.emplace_back("--help");
  std::optional<Usage> usage = inquire(*this, path).usage;
  if (usage && is_at_top && usage->command != command) {
    // It is another name of a command, or has told of the first problem.
    if (!usage->command.ends_with(" " + path[0])) return std::nullopt;
    usage->description = fmt::format("The same as `dsys PROBLEM {}`.", path[0]);
    usage->command = command;
  }
  return usage;
}

std::vector<SubcommandSummary> Commands::subcommands_after(const Args& path) const {
  const problem::Problem* const problem = path.size() == 1 ? problem_of(path[0]) : nullptr;
  if (problem != nullptr) return subcommand_summaries(*problem);
  std::vector<SubcommandSummary> found;
  for (const std::string& subcommand : words_tried_after(*this, path)) {
    Args longer = path;
    longer.push_back(subcommand);
    if (const std::optional<Usage> usage = usage_of(longer)) {
      found.push_back({subcommand, first_sentence_of(usage->description)});
    } else if (const Args further = words_tried_after(*this, longer); !further.empty()) {
      found.push_back({subcommand, fmt::format("{}", fmt::join(further, ", "))});
    }
  }
  return found;
}

const problem::Problem* Commands::problem_of(std::string_view word) const {
  for (const PlannedProblem& one : problems) {
    const bool is_meant = one.name == word || (!word.empty() && one.alias == word);
    if (is_meant && one.problem != nullptr) return &one.problem();
  }
  return nullptr;
}

}  // namespace dsys::cli
