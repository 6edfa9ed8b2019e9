#include "apps/dsys/output/replay.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/formats/statements.hpp"
#include "common/model_checker/saved_counterexample.hpp"
#include "common/narration/counterexample_printer.hpp"
#include "common/narration/run_report.hpp"
#include "common/node_protocol/value_reader.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/visualizer/diagrams.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::cli {
namespace {

const model_checker::Exploration& exploration_of(
    const problem::Problem& problem, const model_checker::SavedCounterexample& counterexample) {
  if (counterexample.problem != problem.name) {
    throw UsageError(
        fmt::format("is a path of {0}; replay it with `dsys {0} demo`", counterexample.problem));
  }
  if (const model_checker::Exploration* const found =
          find_exploration(problem, counterexample.exploration))
    return *found;
  throw UsageError(fmt::format(
      "{} has no exploration {}; {}", problem.name, in_quotes(counterexample.exploration),
      right_name(counterexample.exploration,
                 names_of(problem.explorations, &model_checker::Exploration::name))));
}

problem::Path gone_by(const problem::ImplementationChoice& choice, const problem::Problem& problem,
                      const model_checker::SavedCounterexample& counterexample,
                      problem::ExploreRequest request = {}) {
  request.exploration = counterexample.exploration;
  request.prefix = counterexample.prefix;
  choice.play_in(request);
  try {
    return problem.retrace(request, counterexample.steps);
  } catch (const node_protocol::BadValue& error) {
    throw UsageError(fmt::format("a step {}", error.what()));
  }
}

// Gives it the opening from which its steps lead farthest.
void find_prefix(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                 model_checker::SavedCounterexample& counterexample) {
  counterexample.prefix = exploration_of(problem, counterexample).prefix_text();
  for (const std::string_view former : model_checker::former_prefixes_of(counterexample)) {
    model_checker::SavedCounterexample other = counterexample;
    other.prefix = former;
    const bool is_farther = gone_by(choice, problem, other).steps.size() >
                            gone_by(choice, problem, counterexample).steps.size();
    if (is_farther) counterexample = std::move(other);
  }
}

// Gives it the steps that today's nodes take in the same order. False if they break nothing there.
bool renew_steps(const problem::Problem& problem, const problem::ImplementationChoice& flawed,
                 model_checker::SavedCounterexample& counterexample) {
  if (gone_by(flawed, problem, counterexample).broken) return true;
  problem::Path alike = gone_by(flawed, problem, counterexample, {.takes_alike = true});
  if (!alike.broken) return false;
  terminal::complain(fmt::format(
      "another dsys has saved this way of {}; today's nodes go it in {}, with their own values",
      counted(counterexample.steps.size(), "step"), alike.steps.size()));
  counterexample.steps = std::move(alike.steps);
  return true;
}

// A flaw or an alternative, if the file names one. The reference has no ways of its own, and a
// program may have been mended since.
std::optional<problem::ImplementationChoice> finder_of(
    const problem::Problem& problem, const model_checker::SavedCounterexample& counterexample) {
  if (problem::is_program(counterexample.implementation) ||
      counterexample.implementation == "reference")
    return std::nullopt;
  try {
    return problem::implementation_named(problem, counterexample.implementation);
  } catch (const UsageError&) {
    return std::nullopt;  // others may go its way all the same
  }
}

// Else a way that is out of date would pass for a flaw that is mended.
[[noreturn]] void refuse_outdated(const model_checker::SavedCounterexample& counterexample,
                                  std::string_view what) {
  throw UsageError(
      fmt::format("another dsys has saved it, or it was changed: today {} {}; `dsys {} break` "
                  "shows how each flaw breaks now",
                  counterexample.implementation, what, counterexample.problem));
}

void refuse_if_stuck(const model_checker::SavedCounterexample& counterexample,
                     const problem::Path& path) {
  if (path.broken) return;
  if (path.failure && path.entries.empty())
    refuse_outdated(counterexample, "cannot take its opening");
  if (path.impossible)
    refuse_outdated(counterexample, fmt::format("cannot take step {}", path.steps.size() + 1));
}

struct Replayed {
  model_checker::Exploration exploration;  // with the opening of the file
  std::string bounds;
  problem::ImplementationChoice implementation;
  problem::Path path;
};

Replayed replayed_from(const std::string& file, const problem::Problem& problem,
                       const std::optional<problem::ImplementationChoice>& named) {
  model_checker::SavedCounterexample counterexample = model_checker::read_counterexample(file);
  model_checker::Exploration exploration = exploration_of(problem, counterexample);
  // A file of somebody else's must not be able to run a command.
  if (!named && problem::is_program(counterexample.implementation)) {
    throw UsageError(
        fmt::format("it is the way of a program, {}; say which is to go it: --impl \"exec:CMD\"",
                    in_quotes(counterexample.implementation)));
  }
  const problem::ImplementationChoice choice =
      named ? *named : problem::implementation_named(problem, counterexample.implementation);
  const std::optional<problem::ImplementationChoice> finder = finder_of(problem, counterexample);
  const bool is_own = finder && finder->word() == choice.word();
  if (!counterexample.prefix) {
    find_prefix(problem, finder.value_or(choice), counterexample);
    const bool is_outdated = finder && model_checker::has_changed_nodes(counterexample) &&
                             !renew_steps(problem, *finder, counterexample);
    if (is_outdated && is_own) refuse_outdated(counterexample, "breaks nothing on this way");
  }
  std::string bounds = exploration.bounds_text();
  // Today's title and bounds are of today's opening.
  if (exploration.prefix_text() != *counterexample.prefix) {
    exploration.title = "as it began when this way was saved";
    bounds = counted(counterexample.steps.size(), "step");
    exploration.prefix = pieces_between(kept_for_ever(*counterexample.prefix), ';');
  }
  problem::Path path = gone_by(choice, problem, counterexample);
  if (is_own) refuse_if_stuck(counterexample, path);
  return {.exploration = std::move(exploration),
          .bounds = bounds,
          .implementation = choice,
          .path = std::move(path)};
}

Replayed replayed_as_asked(const problem::Problem& problem, const ReplayOptions& options) {
  std::optional<problem::ImplementationChoice> named;
  if (!options.implementation.empty())
    named = problem::implementation_named(problem, options.implementation);
  try {
    return replayed_from(options.file, problem, named);
  } catch (const UsageError& error) {
    throw UsageError(fmt::format("--replay {}: {}", in_quotes(options.file), error.what()));
  }
}

void print_replayed(const problem::Problem& problem, const Replayed& replayed,
                    terminal::Terminal& terminal) {
  const problem::Path& path = replayed.path;
  terminal.line(
      terminal.styled(terminal::Style::strong,
                      fmt::format("{}: {}", problem.title, replayed.implementation.text())));
  narration::print_exploration(replayed.exploration, replayed.bounds, terminal);
  terminal.line();
  narration::print_counterexample(path, terminal);
  terminal.line();
  narration::print_end_of_path(path, terminal);
  if (path.failure) return;
  if (path.impossible) {
    terminal.paragraph(fmt::format("After {} the way ends: there is no such step as \"{}\".",
                                   counted(path.steps.size(), "step"),
                                   narration::words_of_step(*path.impossible)));
  } else if (!path.broken) {
    terminal.line(
        fmt::format("Nothing is broken after all {}.", counted(path.steps.size(), "step")));
  }
}

}  // namespace

visualizer::RunView view_of_replay(const problem::Problem& problem, const ReplayOptions& options) {
  const Replayed replayed = replayed_as_asked(problem, options);
  visualizer::RunView view =
      visualizer::view_of_path(problem, replayed.implementation,
                               {.exploration = std::string(replayed.exploration.name),
                                .prefix = replayed.exploration.prefix_text()},
                               replayed.path.steps);
  view.command =
      fmt::format("dsys {} demo --replay {} --impl {}", problem.name, shell_quote(options.file),
                  shell_quote(replayed.implementation.word()));
  return view;
}

int replay(const problem::Problem& problem, const ReplayOptions& options,
           terminal::Terminal& terminal) {
  const Replayed replayed = replayed_as_asked(problem, options);
  const problem::Path& path = replayed.path;
  if (options.json) {
    const Json document = {
        {"problem", problem.name},
        {"exploration", replayed.exploration.name},
        {"implementation", replayed.implementation.word()},
        {"steps_taken", path.steps.size()},
        {"failure", narration::failure_json(path.failure)},
        {"violation", path.broken ? narration::verdict_json(*path.broken) : Json()},
        {"trace", narration::trace_json(path.entries)}};
    terminal.line(document.dump());
  } else {
    print_replayed(problem, replayed, terminal);
  }
  return path.broken || path.failure ? exit_violation : exit_fine;
}

}  // namespace dsys::cli
