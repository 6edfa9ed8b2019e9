#include "common/model_checker/saved_counterexample.hpp"

#include "common/node_protocol/value_reader.hpp"
#include "common/narration/counterexample_printer.hpp"
#include "common/formats/json.hpp"
#include "common/visualizer/diagrams.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/os/text_file.hpp"
#include "common/formats/strict_json.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

namespace dsys::cli {
namespace {

constexpr unsigned way_version = 2;

// --- Reading; whoever catches a UsageError names the file ---

bool is_way(const OrderedJson& json) {
  const auto is_text = [&](const char* name) {
    return json.contains(name) && json[name].is_string();
  };
  return is_text("problem") && is_text("exploration") && is_text("implementation") &&
         json.contains("steps") && json["steps"].is_array();
}

SavedWay read_way(const std::string& file) {
  constexpr std::size_t size_max = std::size_t{16} << 20U;
  const std::string right = "must be a file that `check --save` or `break --save` has written";
  const std::optional<std::string> text = study::text_of_file(file, size_max);
  if (!text) throw UsageError("cannot be read");
  JsonFault fault;
  if (!parse_strictly(*text, fault)) {
    throw UsageError(fmt::format("{}; it {}", complaint_with_place(*text, fault), right));
  }
  const OrderedJson json = OrderedJson::parse(*text);
  const bool has_version = json.contains("version") && json["version"].is_number();
  if (has_version && json["version"] > way_version) {
    throw UsageError(
        fmt::format("a newer dsys has saved it, in version {}; this one reads up to {}",
                    json["version"].dump(), way_version));
  }
  if (!is_way(json)) throw UsageError(right);
  SavedWay way{.problem = json["problem"].get<std::string>(),
               .exploration = json["exploration"].get<std::string>(),
               .implementation = json["implementation"].get<std::string>()};
  for (const OrderedJson& step : json["steps"]) way.steps.push_back(step.dump());
  if (!has_version || json["version"] < way_version) return way;
  if (!json.value("opening", OrderedJson()).is_string())
    throw UsageError("has no text \"opening\"; it " + right);
  way.opening = json["opening"].get<std::string>();
  return way;
}

const Exploration& exploration_of(const Problem& problem, const SavedWay& way) {
  if (way.problem != problem.name) {
    throw UsageError(fmt::format("is a path of {0}; replay it with `dsys {0} demo`", way.problem));
  }
  if (const Exploration* const found = find_exploration(problem, way.exploration)) return *found;
  throw UsageError(
      fmt::format("{} has no exploration {}; {}", problem.name, in_quotes(way.exploration),
                  right_name(way.exploration, names_of(problem.explorations, &Exploration::name))));
}

Path gone_by(const Cast& cast, const Problem& problem, const SavedWay& way,
             ExploreRequest request = {}) {
  request.exploration = way.exploration;
  request.opening = way.opening;
  cast.play_in(request);
  try {
    return problem.retrace(request, way.steps);
  } catch (const bridge::BadValue& error) {
    throw UsageError(fmt::format("a step {}", error.what()));
  }
}

// --- From version 1 to version 2 ---

// A file of version 1 began with the opening of its day. Whoever changes an opening that such files
// had enters it here.
struct FormerOpening {
  std::string_view problem;
  std::string_view exploration;
  std::string_view steps;
};
constexpr std::array former_openings{FormerOpening{
    "raft", "figure-8",
    "fire n1 ElectionTimeout; settle; fire c1 NextOperation; deliver c1->n1; lose n1->n2; "
    "lose n1->n3; fire n2 ElectionTimeout; wait n3; deliver n2->n3; deliver n3->n2; "
    "deliver n2->n3; deliver n3->n2; lose n2->n3; lose n2->n1; deliver n2->n1; lose n2->n1; "
    "lose n1->n2"}};

// Gives it the opening from which its steps lead farthest.
void find_opening(const Problem& problem, const Cast& cast, SavedWay& way) {
  way.opening = exploration_of(problem, way).opening_text();
  for (const FormerOpening& former : former_openings) {
    if (former.problem != way.problem || former.exploration != way.exploration) continue;
    SavedWay other = way;
    other.opening = former.steps;
    const bool is_farther =
        gone_by(cast, problem, other).steps.size() > gone_by(cast, problem, way).steps.size();
    if (is_farther) way = std::move(other);
  }
}

// The nodes of these have changed since the first files of version 1: they number their calls and
// tokens otherwise, and some ask once more.
bool has_changed_nodes(const SavedWay& way) {
  return way.problem == "lock" || way.problem == "zklock";
}

// Gives it the steps that today's nodes take in the same order. False if they break nothing there.
bool renew_steps(const Problem& problem, const Cast& flawed, SavedWay& way) {
  if (gone_by(flawed, problem, way).broken) return true;
  Path alike = gone_by(flawed, problem, way, {.takes_alike = true});
  if (!alike.broken) return false;
  complain(fmt::format(
      "another dsys has saved this way of {}; today's nodes go it in {}, with their own values",
      counted(way.steps.size(), "step"), alike.steps.size()));
  way.steps = std::move(alike.steps);
  return true;
}

// --- Going it ---

// A flaw or an alternative, if the file names one. The reference has no ways of its own, and a
// program may have been mended since.
std::optional<Cast> finder_of(const Problem& problem, const SavedWay& way) {
  if (is_program(way.implementation) || way.implementation == "reference") return std::nullopt;
  try {
    return implementation_named(problem, way.implementation);
  } catch (const UsageError&) {
    return std::nullopt;  // others may go its way all the same
  }
}

// Else a way that is out of date would pass for a flaw that is mended.
[[noreturn]] void refuse_outdated(const SavedWay& way, std::string_view what) {
  throw UsageError(
      fmt::format("another dsys has saved it, or it was changed: today {} {}; `dsys {} break` "
                  "shows how each flaw breaks now",
                  way.implementation, what, way.problem));
}

void refuse_if_stuck(const SavedWay& way, const Path& path) {
  if (path.broken) return;
  if (path.failure && path.entries.empty()) refuse_outdated(way, "cannot take its opening");
  if (path.impossible)
    refuse_outdated(way, fmt::format("cannot take step {}", path.steps.size() + 1));
}

struct Replayed {
  Exploration exploration;  // with the opening of the file
  std::string bounds;
  Cast cast;
  Path path;
};

Replayed replayed_from(const std::string& file, const Problem& problem,
                       const std::optional<Cast>& named) {
  SavedWay way = read_way(file);
  Exploration exploration = exploration_of(problem, way);
  // A file of somebody else's must not be able to run a command.
  if (!named && is_program(way.implementation)) {
    throw UsageError(
        fmt::format("it is the way of a program, {}; say which is to go it: --impl \"exec:CMD\"",
                    in_quotes(way.implementation)));
  }
  const Cast cast = named ? *named : implementation_named(problem, way.implementation);
  const std::optional<Cast> finder = finder_of(problem, way);
  const bool is_own = finder && finder->word() == cast.word();
  if (!way.opening) {
    find_opening(problem, finder.value_or(cast), way);
    const bool is_outdated =
        finder && has_changed_nodes(way) && !renew_steps(problem, *finder, way);
    if (is_outdated && is_own) refuse_outdated(way, "breaks nothing on this way");
  }
  std::string bounds = exploration.bounds_text();
  // Today's title and bounds are of today's opening.
  if (exploration.opening_text() != *way.opening) {
    exploration.title = "as it began when this way was saved";
    bounds = counted(way.steps.size(), "step");
    exploration.opening = pieces_between(kept_for_ever(*way.opening), ';');
  }
  Path path = gone_by(cast, problem, way);
  if (is_own) refuse_if_stuck(way, path);
  return {.exploration = std::move(exploration),
          .bounds = bounds,
          .cast = cast,
          .path = std::move(path)};
}

Replayed replayed_as_asked(const Problem& problem, const ReplayOptions& options) {
  std::optional<Cast> named;
  if (!options.implementation.empty())
    named = implementation_named(problem, options.implementation);
  try {
    return replayed_from(options.file, problem, named);
  } catch (const UsageError& error) {
    throw UsageError(fmt::format("--replay {}: {}", in_quotes(options.file), error.what()));
  }
}

void print_replayed(const Problem& problem, const Replayed& replayed, Terminal& terminal) {
  const Path& path = replayed.path;
  terminal.line(
      terminal.styled(Style::strong, fmt::format("{}: {}", problem.title, replayed.cast.text())));
  print_exploration(replayed.exploration, replayed.bounds, terminal);
  terminal.line();
  print_way(path, terminal);
  terminal.line();
  print_end_of_way(path, terminal);
  if (path.failure) return;
  if (path.impossible) {
    terminal.paragraph(fmt::format("After {} the way ends: there is no such step as \"{}\".",
                                   counted(path.steps.size(), "step"),
                                   words_of_step(*path.impossible)));
  } else if (!path.broken) {
    terminal.line(
        fmt::format("Nothing is broken after all {}.", counted(path.steps.size(), "step")));
  }
}

}  // namespace

void save_way(const std::string& file, const SavedWay& way) {
  Terminal out("--save", file);
  out.line("{");
  out.line(fmt::format(R"(  "version": {},)", way_version));
  out.line(fmt::format(R"(  "problem": {},)", json_quoted(way.problem)));
  out.line(fmt::format(R"(  "exploration": {},)", json_quoted(way.exploration)));
  out.line(fmt::format(R"(  "opening": {},)", json_quoted(way.opening.value())));
  out.line(fmt::format(R"(  "implementation": {},)", json_quoted(way.implementation)));
  out.line(R"(  "steps": [)");
  for (std::size_t i = 0; i < way.steps.size(); ++i) {
    out.line("    " + way.steps[i] + (i + 1 < way.steps.size() ? "," : ""));
  }
  out.line("  ]");
  out.line("}");
  out.finish();
}

page::Sight sight_of_replay(const Problem& problem, const ReplayOptions& options) {
  const Replayed replayed = replayed_as_asked(problem, options);
  page::Sight sight = sight_of_way(problem, replayed.cast,
                                   {.exploration = std::string(replayed.exploration.name),
                                    .opening = replayed.exploration.opening_text()},
                                   replayed.path.steps);
  sight.command = fmt::format("dsys {} demo --replay {} --impl {}", problem.name,
                              shell_word(options.file), shell_word(replayed.cast.word()));
  return sight;
}

int replay(const Problem& problem, const ReplayOptions& options, Terminal& terminal) {
  const Replayed replayed = replayed_as_asked(problem, options);
  const Path& path = replayed.path;
  if (options.json) {
    terminal.line(fmt::format(
        R"({{"problem":{},"exploration":{},"implementation":{},"steps_taken":{},"failure":{},)"
        R"("violation":{},"trace":{}}})",
        json_quoted(problem.name), json_quoted(replayed.exploration.name),
        json_quoted(replayed.cast.word()), path.steps.size(), failure_json(path.failure),
        path.broken ? verdict_json(*path.broken) : "null", trace_json(path.entries)));
  } else {
    print_replayed(problem, replayed, terminal);
  }
  return path.broken || path.failure ? exit_violation : exit_fine;
}

}  // namespace dsys::cli
