#include "apps/dsys/commands/custom_subcommand.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "common/core/exit_status.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"

#include <fmt/format.h>

#include <string>

namespace dsys::cli {

void CustomOptions::add_to(OptionParser& parser, const problem::CustomSubcommand& subcommand) {
  for (const problem::CustomOption& option : subcommand.options) {
    const bool is_positional = !option.flag.starts_with("--");
    const std::string name(option.flag.substr(is_positional ? 0 : 2));
    if (option.value.empty()) {
      parser.add_flag(option.flag, flags_[name], option.help);
      continue;
    }
    Option& added = parser.add_option(option.flag, option.value, values_[name], option.help);
    if (option.repeatable && is_positional) added.variadic();
  }
}

problem::CustomValues CustomOptions::values() const {
  problem::CustomValues values = values_;
  for (const auto& [name, is_set] : flags_) {
    if (is_set) values[name] = {"yes"};
  }
  return values;
}

void show_own(const problem::Problem& problem, const problem::CustomSubcommand& subcommand,
              const problem::CustomValues& values, bool json, terminal::Terminal& terminal) {
  subcommand.show(values, json, terminal);
  if (json) return;
  study::note_progress(problem.name, [&](study::ProblemProgress& progress) {
    progress.scenarios_seen.insert(fmt::format("{}:{}", problem.name, subcommand.name));
  });
}

int run_custom_subcommand(const problem::Problem& problem,
                          const problem::CustomSubcommand& subcommand, const Args& args) {
  OptionParser parser(std::string(subcommand.summary));
  CustomOptions options;
  bool json = false;
  options.add_to(parser, subcommand);
  parser.add_flag("--json", json, "one JSON document");
  parser.parse(fmt::format("dsys {} {}", problem.name, subcommand.name), args);
  terminal::Terminal terminal;
  const terminal::Paging paging(terminal, !json);
  show_own(problem, subcommand, options.values(), json, terminal);
  return finished(terminal, exit_fine);
}

}  // namespace dsys::cli
