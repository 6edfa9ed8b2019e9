#include "common/study/progress_tracking.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/shell_quoting.hpp"
#include "apps/dsys/verbs.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/study/interview/course.hpp"
#include "common/study/interview/rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <atomic>
#include <cstdio>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

std::string problem_json(const Problem& problem) {
  std::vector<std::string> scenarios;
  for (const Scenario& one : problem.scenarios) {
    scenarios.push_back(fmt::format(R"({{"id":{},"name":{},"title":{},"nodes":{}}})",
                                    json_quoted(one.id), json_quoted(one.name),
                                    json_quoted(one.title), one.nodes));
  }
  std::vector<std::string> properties;
  for (const check::Property& property : problem.properties) {
    const check::PropertyText& one = property.text;
    properties.push_back(fmt::format(R"({{"id":{},"name":{},"kind":{},"sentence":{},"source":{}}})",
                                     json_quoted(one.id), json_quoted(one.name),
                                     json_quoted(check::to_string(one.kind)),
                                     json_quoted(one.sentence), json_quoted(one.source)));
  }
  std::vector<std::string> flaws;
  for (const Flaw& one : problem.flaws) flaws.push_back(json_quoted(one.id));
  return fmt::format(
      R"({{"problem":{},"title":{},"question":{},"scenarios":{},"properties":{},"flaws":{}}})",
      json_quoted(problem.name), json_quoted(problem.title), json_quoted(problem.question),
      json_array(scenarios), json_array(properties), json_array(flaws));
}

// As a shell runs it from here.
std::string shell_command(const bridge::Command& command) {
  const bool is_here = command.directory.empty() || command.directory == ".";
  return is_here ? command.words
                 : fmt::format("cd {} && {}", shell_word(command.directory), command.words);
}

// Each remark once, and only a few: a grade reads some million answers.
void tell_of_answer(const std::string& remark) {
  constexpr std::size_t remarks_max = 5;
  static std::mutex mutex;
  static std::set<std::string> told;
  const std::scoped_lock lock(mutex);
  if (told.size() < remarks_max && told.insert(remark).second) complain("an answer " + remark);
}

// Each with what has been done of it, where the screen has room for that.
void print_problems(std::span<const PlannedProblem> problems, Terminal& terminal) {
  constexpr std::size_t bare_lines = 24;
  const study::Progress progress = known_progress();
  const bool has_room =
      !terminal.height() || *terminal.height() >= bare_lines + 2 * progress.size();
  for (const PlannedProblem& one : problems) {
    const std::string names =
        one.alias.empty() ? std::string(one.name) : fmt::format("{}, {}", one.name, one.alias);
    const auto known = progress.find(one.name);
    const bool is_begun = one.problem != nullptr && known != progress.end();
    terminal.line(fmt::format(
        "  {} {:<{}} {} h{}", terminal.styled(Style::strong, fmt::format("{:<17}", names)),
        one.title, terminal.width() < 80 ? 0 : 42, interview::hours_to_build(one.name),
        is_begun && !has_room ? terminal.styled(Style::good, " (begun)") : ""));
    if (!is_begun || !has_room) continue;
    terminal.labelled(std::string(20, ' '),
                      terminal.styled(Style::good, progress_text(one.problem(), known->second)));
  }
}

}  // namespace

const Flaw& flaw_named(const Problem& problem, std::string_view word) {
  const Flaw* const found = find_flaw(problem, word);
  if (found != nullptr) return *found;
  const std::string_view nearest = nearest_name(word, names_of(problem.flaws, &Flaw::id));
  throw UsageError(fmt::format(
      "flaw {}: {} has no such flaw; {}`dsys {} break` lists them", in_quotes(word), problem.name,
      nearest.empty() ? "" : fmt::format("did you mean {}? ", nearest), problem.name));
}

// Once is enough.
void tell_of_starving() {
  static std::atomic_flag told = ATOMIC_FLAG_INIT;
  if (told.test_and_set()) return;
  (void)std::fputs("dsys: waiting: the machine does not let the program run\n", stderr);
}

Cast played_by(const Problem& problem, bridge::Command command) {
  return {.program = std::make_shared<const bridge::Player>(
              bridge::Player{.command = std::move(command),
                             .role = std::string(problem.role),
                             .limits = {.on_starving = tell_of_starving},
                             .vocabulary = bridge::vocabulary_of(problem.protocol()),
                             .on_remark = tell_of_answer})};
}

constexpr std::string_view program_mark = "exec:";

bool is_program(std::string_view implementation) {
  return implementation.starts_with(program_mark);
}

Cast implementation_named(const Problem& problem, std::string_view word) {
  constexpr std::string_view flaw = "flaw:";
  if (word == "reference") return {};
  if (const auto* const other = find_alternative(problem, word)) return {.alternative = other};
  if (word.starts_with(flaw)) return {.flaw = &flaw_named(problem, word.substr(flaw.size()))};
  if (is_program(word) && word.size() > program_mark.size()) {
    return played_by(problem, {.words = std::string(word.substr(program_mark.size()))});
  }
  throw UsageError(
      fmt::format("--impl {}: there is no such implementation; reference, flaw:NAME (`dsys {} "
                  "break` lists the names) or exec:CMD (a program of yours)",
                  in_quotes(word), problem.name));
}

std::string Cast::text() const {
  if (program) return fmt::format("the program `{}`", shell_command(program->command));
  if (alternative != nullptr) return std::string(alternative->title);
  return flaw == nullptr ? "the reference" : fmt::format("flaw {}", flaw->id);
}

std::string Cast::word() const {
  if (program) return "exec:" + shell_command(program->command);
  if (alternative != nullptr) return std::string(alternative->name);
  return flaw == nullptr ? "reference" : fmt::format("flaw:{}", flaw->id);
}

void Cast::play_in(RunRequest& request) const {
  if (flaw != nullptr) request.variant = flaw->id;
  if (alternative != nullptr) request.variant = alternative->name;
  request.program = program;
}

void Cast::play_in(ExploreRequest& request) const {
  if (flaw != nullptr) request.variant = flaw->id;
  if (alternative != nullptr) request.variant = alternative->name;
  request.program = program;
}

void check_nodes(const Scenario& scenario, std::optional<unsigned> nodes) {
  if (!nodes || (*nodes >= scenario.nodes_min && *nodes <= scenario.nodes_max)) return;
  const std::string right = scenario.nodes_min == scenario.nodes_max
                                ? fmt::format("{}", scenario.nodes_min)
                                : fmt::format("{} to {}", scenario.nodes_min, scenario.nodes_max);
  throw UsageError(
      fmt::format("--nodes {}: scenario {} takes {} nodes", *nodes, scenario.name, right));
}

int list_problem(const Problem& problem, bool json, Terminal& terminal) {
  if (json) {
    terminal.line(problem_json(problem));
    return exit_fine;
  }
  const auto head = [&](std::string_view text) {
    terminal.line();
    terminal.line(terminal.styled(Style::strong, text));
  };
  terminal.line(terminal.styled(Style::strong, problem.title));
  terminal.paragraph(problem.question);
  head("Scenarios (dsys " + std::string(problem.name) + " demo --scenario NAME)");
  for (const Scenario& one : problem.scenarios) {
    terminal.labelled(fmt::format("  {:<9} {:<16} ", one.id, one.name), one.title);
  }
  head("Properties");
  for (const check::Property& property : problem.properties) {
    const check::PropertyText& one = property.text;
    terminal.labelled(fmt::format("  {:<8} ", one.id),
                      fmt::format("{}: {}", one.name, one.sentence));
  }
  if (!problem.alternatives.empty()) {
    head(fmt::format("Alternatives (dsys {} demo {} NAME)", problem.name,
                     problem.alternatives_flag));
    for (const Alternative& one : problem.alternatives) {
      terminal.labelled(fmt::format("  {:<8} ", one.name), one.title);
    }
  }
  head(fmt::format("Flaws (dsys {} break NAME)", problem.name));
  terminal.paragraph(fmt::format("{}", fmt::join(names_of(problem.flaws, &Flaw::id), ", ")), 2);
  return exit_fine;
}

int list_problems(std::span<const PlannedProblem> problems, bool json, Terminal& terminal) {
  if (json) {
    std::vector<std::string> rows;
    for (const PlannedProblem& one : problems) {
      rows.push_back(fmt::format(R"({{"name":{},"title":{},"available":true}})",
                                 json_quoted(one.name), json_quoted(one.title)));
    }
    terminal.line(fmt::format(R"({{"problems":{}}})", json_array(rows)));
    return exit_fine;
  }
  terminal.line(terminal.styled(
      Style::strong, "dsys: ten distributed-systems interview problems that run and break"));
  terminal.line();
  print_problems(problems, terminal);
  terminal.paragraph(
      fmt::format("About so many hours to build; {} minutes to read, {} for an interview.",
                  interview::reading_minutes, interview::interview_minutes),
      2);
  terminal.line();
  terminal.labelled("dsys PROBLEM VERB   ",
                    "demo (the default), break, check, play, read, quiz, interview, start, grade, "
                    "solution, protocol, node, list. Each has --help.");
  terminal.labelled("Verbs of their own  ",
                    "queue delivery|retention, cache simulate|trace|writes, transactions "
                    "compare|history, service grpc");
  terminal.labelled("Without a problem   ",
                    "plan DAYS, interview, quiz, progress, history (judges your own "
                    "system), doctor (finds real systems)");
  terminal.paragraph(
      "Begin with `dsys hashring`, the smallest. `dsys plan 3` fills three evenings.");
  return exit_fine;
}

}  // namespace dsys::cli
