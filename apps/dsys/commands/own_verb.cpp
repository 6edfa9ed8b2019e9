#include "apps/dsys/commands/own_verb.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "common/core/exit_status.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"

#include <fmt/format.h>

#include <string>

namespace dsys::cli {

void OwnOptions::add_to(OptionParser& parser, const problem::OwnVerb& verb) {
  for (const problem::OwnOption& option : verb.options) {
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

problem::OwnValues OwnOptions::values() const {
  problem::OwnValues values = values_;
  for (const auto& [name, is_set] : flags_) {
    if (is_set) values[name] = {"yes"};
  }
  return values;
}

void show_own(const problem::Problem& problem, const problem::OwnVerb& verb,
              const problem::OwnValues& values, bool json, terminal::Terminal& terminal) {
  verb.show(values, json, terminal);
  if (json) return;
  study::note_progress(problem.name, [&](study::ProblemProgress& progress) {
    progress.scenarios_seen.insert(fmt::format("{}:{}", problem.name, verb.name));
  });
}

int own_verb_command(const problem::Problem& problem, const problem::OwnVerb& verb,
                     const Words& words) {
  OptionParser parser(std::string(verb.summary));
  OwnOptions options;
  bool json = false;
  options.add_to(parser, verb);
  parser.add_flag("--json", json, "one JSON document");
  parser.parse(fmt::format("dsys {} {}", problem.name, verb.name), words);
  terminal::Terminal terminal;
  const terminal::Paging paging(terminal, !json);
  show_own(problem, verb, options.values(), json, terminal);
  return finished(terminal, exit_fine);
}

}  // namespace dsys::cli
