// The usage of each command, as reported by the command itself, so there is no second list to
// maintain. While a HelpIntrospection exists, a command that is called with --help runs as far as
// `parse`, which reports its options. A new subcommand or option therefore appears in Tab
// completion and in the manual automatically.
#pragma once

#include "apps/dsys/command_line.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/problem/problem.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {

struct OptionUsage {
  std::string name;   // --seed; empty: a word that stands alone
  std::string value;  // N, NAME|FILE; empty: it takes none
  std::string help;
  bool is_required = false;
  bool is_repeatable = false;
};

struct Usage {
  std::string command;  // dsys raft demo
  std::string description;
  std::string footer;  // laid out in lines
  std::vector<OptionUsage> options;
};

// While one lives, commands tell about themselves and do nothing.
struct HelpIntrospection {
  HelpIntrospection();
  HelpIntrospection(const HelpIntrospection&) = delete;
  HelpIntrospection& operator=(const HelpIntrospection&) = delete;
  ~HelpIntrospection();

  static HelpIntrospection* current();  // null: commands are meant to run

  Args subcommands;  // that a SubcommandName was compared with
};

// The word by which a chain of `if`s chooses a command: an inquiry learns what else it could be.
struct SubcommandName : std::string {
  explicit SubcommandName(std::string word) : std::string(std::move(word)) {}
};
bool operator==(const SubcommandName& word, const char* subcommand);

struct SubcommandSummary {
  std::string name;
  std::string summary;
};

// Those of all problems, and its own.
std::vector<SubcommandSummary> subcommand_summaries(const problem::Problem& problem);
std::vector<std::string_view> help_topic_names();

// The whole command line of this program. A path is the words after `dsys`: {"raft", "demo"}.
struct Commands {
  std::span<const PlannedProblem> problems;
  int (*dispatch)(std::span<const PlannedProblem>, Args) = nullptr;

  // None if that is no command, or one that only leads to others.
  std::optional<Usage> usage_of(Args path) const;
  // What may follow the path, problems apart.
  std::vector<SubcommandSummary> subcommands_after(const Args& path) const;
  // By name or alias; null if there is none in this program.
  const problem::Problem* problem_of(std::string_view word) const;
};

}  // namespace dsys::cli
