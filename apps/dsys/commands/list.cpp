// `dsys list` lists the problems; `dsys PROBLEM list` lists the contents of one.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/engine_subcommands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/output/problem_summary.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "common/core/exit_status.hpp"
#include "common/formats/json.hpp"
#include "common/problem/problem.hpp"
#include "common/problem/scenario_text.hpp"
#include "common/study/course.hpp"
#include "common/study/interview_rules.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <cstdio>
#include <span>
#include <string>

namespace dsys::cli {
namespace {

// Each with what has been done of it, where the screen has room for that.
void print_problems(std::span<const PlannedProblem> problems, terminal::Terminal& terminal) {
  constexpr std::size_t bare_lines = 24;
  const study::Progress progress = study::known_progress();
  const bool has_room =
      !terminal.height() || *terminal.height() >= bare_lines + 2 * progress.size();
  for (const PlannedProblem& one : problems) {
    const std::string names =
        one.alias.empty() ? std::string(one.name) : fmt::format("{}, {}", one.name, one.alias);
    const auto known = progress.find(one.name);
    const bool is_begun = one.problem != nullptr && known != progress.end();
    terminal.line(fmt::format(
        "  {} {:<{}} {} h{}",
        terminal.styled(terminal::Style::strong, fmt::format("{:<17}", names)), one.title,
        terminal.width() < 80 ? 0 : 42, interview::hours_to_build(one.name),
        is_begun && !has_room ? terminal.styled(terminal::Style::good, " (begun)") : ""));
    if (!is_begun || !has_room) continue;
    terminal.labeled(
        std::string(20, ' '),
        terminal.styled(terminal::Style::good, study::progress_text(one.problem(), known->second)));
  }
}

int list_problems(std::span<const PlannedProblem> problems, bool json,
                  terminal::Terminal& terminal) {
  if (json) {
    Json rows = Json::array();
    for (const PlannedProblem& one : problems) {
      rows.push_back({{"name", one.name}, {"title", one.title}, {"available", true}});
    }
    terminal.line(Json{{"problems", rows}}.dump());
    return exit_fine;
  }
  terminal.line(
      terminal.styled(terminal::Style::strong,
                      "dsys: ten distributed-systems interview problems that run and break"));
  terminal.line();
  print_problems(problems, terminal);
  terminal.paragraph(
      fmt::format("About so many hours to build; {} minutes to read, {} for an interview.",
                  interview::reading_minutes, interview::interview_minutes),
      2);
  terminal.line();
  terminal.labeled("dsys PROBLEM VERB   ",
                   "demo (the default), break, check, play, read, quiz, interview, start, grade, "
                   "solution, protocol, node, list. Each has --help.");
  terminal.labeled("Verbs of their own  ",
                   "queue delivery|retention, cache simulate|trace|writes, transactions "
                   "compare|history, service grpc");
  terminal.labeled("Without a problem   ",
                   "plan DAYS, interview, quiz, progress, history (judges your own "
                   "system), doctor (finds real systems)");
  terminal.paragraph(
      "Begin with `dsys hashring`, the smallest. `dsys plan 3` fills three evenings.");
  return exit_fine;
}

}  // namespace

int list_command(const problem::Problem& problem, const EngineSubcommands* live, const Args& args) {
  OptionParser parser(
      fmt::format("Lists the scenarios, properties and flaws of {}.", problem.title));
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  std::string scenario(problem.default_scenario);
  parser.add_option("--scenario", "NAME", scenario, "only this one, as text").excludes("--json");
  bool text = false;
  parser.add_flag("--text", text, "a scenario as a file, to begin your own with")
      .excludes("--json");
  EngineArgs engine;
  engine.add_to(parser, problem, args);
  parser.parse(fmt::format("dsys {} list", problem.name), args);
  terminal::Terminal terminal;
  const terminal::Paging paging(terminal, !json);
  if (text || parser.count("--scenario") > 0) {
    terminal.part(problem::scenario_text(
        one_scenario_named(with_scenario_file(problem, scenario), scenario)));
    terminal.line();
    return finished(terminal, exit_fine);
  }
  if (!engine.options.are_given()) return finished(terminal, list_problem(problem, json, terminal));
  return finished(terminal, EngineArgs::built_in(live).list(engine.options, json, terminal));
}

int list_problems_command(std::span<const PlannedProblem> problems, const Args& args) {
  OptionParser parser("Lists the ten problems.");
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  parser.parse("dsys list", args);
  terminal::Terminal terminal;
  const terminal::Paging paging(terminal, !json);
  return finished(terminal, list_problems(problems, json, terminal));
}

}  // namespace dsys::cli
