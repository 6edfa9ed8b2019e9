#include "apps/dsys/showing_command.hpp"

#include "apps/dsys/commands/break.hpp"
#include "apps/dsys/commands/demo.hpp"
#include "apps/dsys/commands/play.hpp"
#include "apps/dsys/live_verbs.hpp"
#include "apps/dsys/output/replay.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/narration/output_form.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/output_file.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <array>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace dsys::cli {
namespace {

story::TraceForm trace_form(const std::string& word) {
  constexpr std::array<std::pair<std::string_view, story::TraceForm>, 5> forms{
      {{"story", story::TraceForm::story},
       {"messages", story::TraceForm::messages},
       {"all", story::TraceForm::all},
       {"json", story::TraceForm::json},
       {"none", story::TraceForm::none}}};
  for (const auto& [name, form] : forms) {
    if (name == word) return form;
  }
  throw UsageError(
      fmt::format("--trace {}: must be story, messages, all, json or none", in_quotes(word)));
}

void add_own_options(CLI::App& app, const problem::OwnVerb& verb, problem::OwnValues& values) {
  for (const problem::OwnOption& option : verb.options) {
    const std::string flag(option.flag.substr(option.flag.starts_with("--") ? 2 : 0));
    if (option.value.empty()) {
      app.add_flag_callback(
          std::string(option.flag), [&values, flag] { values[flag] = {"yes"}; },
          std::string(option.help));
      continue;
    }
    auto* const added =
        app.add_option(std::string(option.flag), values[flag], std::string(option.help))
            ->type_name(std::string(option.value))
            ->type_size(1)
            ->allow_extra_args(option.repeatable && !option.flag.starts_with("--"));
    if (!option.repeatable) added->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  }
}

void add_lanes_flags(CLI::App& app, story::LaneChoice& choice) {
  auto* const lanes = app.add_flag_callback(
      "--lanes", [&choice] { choice = story::LaneChoice::always; },
      "a column for each node, as on a screen of 100 columns or more");
  app.add_flag_callback(
         "--no-lanes", [&choice] { choice = story::LaneChoice::never; },
         "none, however wide the screen is")
      ->excludes(lanes);
}

// Whether the command line has the word `demo`, or no verb at all.
enum class DemoVerb : bool { implied, named };

// Whether the problem's own demo is meant, and no run of a scenario.
bool means_own_demo(const problem::Problem& problem, DemoVerb verb, const DemoOptions& options,
                    const problem::OwnValues& own) {
  const bool is_run =
      !options.scenario.empty() || !options.run.faults.empty() || options.run.script ||
      !options.run.absent.empty() || options.lanes == story::LaneChoice::always ||
      options.verdicts == story::VerdictForm::each || options.metrics ||
      options.form != story::TraceForm::story || options.implementation != "reference";
  for (const auto& [flag, values] : own) {
    if (values.empty()) continue;
    if (!is_run) return true;
    throw UsageError(
        fmt::format("--{}: is of `dsys {}` alone, without a scenario, faults or a "
                    "program",
                    flag, problem.name));
  }
  return problem.own_demo && !is_run && !(problem.demo_is_a_run && verb == DemoVerb::named);
}

// The command line of a demo, read.
struct DemoWords {
  CLI::App app;
  RunWords run;
  PlayerWords player;
  EngineWords engine;
  page::Pictures pictures;
  DemoOptions options;
  std::string trace = "story";
  std::string out;
  std::string replayed;
  bool list = false;
  problem::OwnValues own;

  DemoWords(const problem::Problem& problem, Words words)
      : app(fmt::format("Runs a scenario of {} and prints its trace.", problem.title)) {
    run.add_to(app, true);
    app.add_option("--scenario", options.scenario,
                   "which scenario (see --list), or a file with one: `dsys help scenarios`")
        ->type_name("NAME|FILE");
    app.add_flag("--list", list, "list the scenarios, properties and flaws");
    player.add_to(app, problem);
    engine.add_to(app, problem, words);
    app.add_option("--trace", trace, "story, messages, all, json or none")->type_name("FORM");
    add_lanes_flags(app, options.lanes);
    add_verdicts_flag(app, options.verdicts, "every guarantee and witness by its name");
    app.add_flag("--json", options.json, "one JSON document");
    if (problem.make_metrics != nullptr) {
      app.add_flag(
             "--metrics", options.metrics,
             "what Prometheus would read; --metrics PORT serves it during a run on the engine")
          ->excludes("--json");
      engine.take_metrics_port(words);
    }
    app.add_option("--out", out, "write to a file")->type_name("FILE");
    app.add_option("--replay", replayed, "a way that a search has found and saved")
        ->type_name("FILE");
    add_diagram_options(app, pictures);
    if (problem.own_demo) add_own_options(app, *problem.own_demo, own);
    parse(app, fmt::format("dsys {} demo", problem.name), std::move(words));
    options.form = trace_form(trace);
    options.run = run.options();
    pictures.settle(options.json || options.metrics, options.form);
    screen::check_files_differ(
        {{"--out", out}, {"--html", pictures.html}, {"--svg", pictures.svg}});
  }

  // False if a folder does not build, which the terminal is told.
  bool name_players(const problem::Problem& problem, screen::Terminal& terminal) {
    const auto implementation = player.named(problem, app, options.scenario, terminal);
    if (implementation) options.implementation = *implementation;
    return implementation.has_value();
  }
};

// What programs read is not paged, nor what is huge.
bool is_for_pager(story::TraceForm form, bool json) {
  return !json && form != story::TraceForm::all && form != story::TraceForm::json;
}

// The problem's own demo, or a verb of its own: either counts as a demo.
void show_own(const problem::Problem& problem, const problem::OwnVerb& verb,
              const problem::OwnValues& values, bool json, screen::Terminal& terminal) {
  verb.show(values, json, terminal);
  if (json) return;
  study::note_progress(problem.name, [&](study::ProblemProgress& progress) {
    progress.scenarios_seen.insert(fmt::format("{}:{}", problem.name, verb.name));
  });
}

// In place of the text, but beside what programs read.
int drawn_demo(const problem::Problem& problem, DemoWords& said, screen::Terminal& terminal) {
  DemoOptions& options = said.options;
  for (const auto& [flag, values] : said.own) {
    if (values.empty()) continue;
    throw UsageError(fmt::format("--{}: is of `dsys {}` alone, which is no run that could be drawn",
                                 flag, problem.name));
  }
  if (options.scenario.empty()) options.scenario = problem.default_scenario;
  const problem::ImplementationChoice choice =
      problem::implementation_named(problem, options.implementation);
  const int status =
      said.pictures.draw(problem, page::sight_of_run(problem, choice, options), terminal);
  return said.pictures.is_beside_json ? demo(problem, options, terminal) : status;
}

int simulated_demo(const problem::Problem& problem, DemoVerb verb, DemoWords& said,
                   screen::Terminal& terminal) {
  const DemoOptions& options = said.options;
  if (!said.list && !said.name_players(problem, terminal)) return exit_violation;
  // The messages of a program come slowly.
  const bool trickles =
      problem::is_program(options.implementation) && options.form == story::TraceForm::messages;
  const screen::Paging paging(terminal, is_for_pager(options.form, options.json) && !trickles &&
                                            !said.pictures.are_wanted());
  if (said.list) return list_problem(problem, options.json, terminal);
  if (!said.replayed.empty()) {
    const bool names_other = options.implementation != "reference" || said.app.count("--impl") > 0;
    const ReplayOptions way{.file = said.replayed,
                            .implementation = names_other ? options.implementation : "",
                            .json = options.json};
    if (!said.pictures.are_wanted()) return replay(problem, way, terminal);
    const int status = said.pictures.draw(problem, sight_of_replay(problem, way), terminal);
    return options.json ? replay(problem, way, terminal) : status;
  }
  if (said.pictures.are_wanted()) return drawn_demo(problem, said, terminal);
  if (!means_own_demo(problem, verb, options, said.own)) return demo(problem, options, terminal);
  if (!said.run.nodes.empty()) said.own["nodes"] = {said.run.nodes};
  said.own["seed"] = {std::to_string(options.run.seed)};
  show_own(problem, *problem.own_demo, said.own, options.json, terminal);
  return exit_fine;
}

[[noreturn]] void refuse_on_engine(std::string_view option) {
  throw UsageError(fmt::format("--{}: is of the simulator; leave it out, or the engine", option));
}

int live_demo(const problem::Problem& problem, const LiveVerbs& live, DemoWords& said,
              screen::Terminal& terminal) {
  if (said.list) return live.list(said.engine.options, said.options.json, terminal);
  if (!said.replayed.empty()) refuse_on_engine("replay");
  if (said.pictures.are_wanted()) refuse_on_engine(said.pictures.option());
  const std::string& scenario = said.options.scenario;
  if (!live.has_scenario(scenario) && names_scenario_file(problem, scenario)) {
    refuse_on_engine("scenario FILE");
  }
  for (const auto& [flag, values] : said.own) {
    if (!values.empty()) refuse_on_engine(flag);
  }
  if (said.options.scenario.empty() && live.has_scenario(said.player.place)) {
    std::swap(said.options.scenario, said.player.place);
  }
  if (!said.name_players(problem, terminal)) return exit_violation;
  return live.demo(said.engine.options, said.options, terminal);
}

// Throws UsageError if the word names a scenario that the simulator does not have.
void check_simulated(const problem::Problem& problem, const LiveVerbs* live,
                     std::string_view word) {
  if (live == nullptr || word.empty() || find_scenario(problem, word) != nullptr) return;
  if (!live->has_scenario(word)) return;
  throw UsageError(fmt::format("{}: is a scenario for the real system; add --engine {}",
                               in_quotes(word), problem.engine));
}

int run_demo(const problem::Problem& problem, const LiveVerbs* live, DemoVerb verb,
             const Words& words) {
  DemoWords said(problem, words);
  said.player.yield_scenario_file(said.options.scenario);
  const std::string& scenario = said.options.scenario;
  const auto terminal = said.out.empty() ? std::make_unique<screen::Terminal>()
                                         : std::make_unique<screen::Terminal>("--out", said.out);
  if (said.engine.options.are_given()) {
    return finished(*terminal, live_demo(problem, EngineWords::built_in(live), said, *terminal));
  }
  if (names_scenario_file(problem, scenario)) {
    const problem::Problem with_file = with_scenario_file(problem, scenario);
    said.options.scenario = one_scenario_named(with_file, scenario).name;
    return finished(*terminal, simulated_demo(with_file, verb, said, *terminal));
  }
  check_simulated(problem, live, scenario.empty() ? said.player.place : scenario);
  return finished(*terminal, simulated_demo(problem, verb, said, *terminal));
}

int drawn_break(const problem::Problem& problem, const BreakOptions& options,
                const page::Pictures& pictures, screen::Terminal& terminal) {
  if (options.flaw.empty()) {
    throw UsageError(fmt::format("--{}: draws one flaw; name it, `dsys {} break` lists them",
                                 pictures.option(), problem.name));
  }
  if (!options.save.empty()) {
    throw UsageError(
        fmt::format("--{0} and --save: give one; `demo --replay FILE --{0}` draws a saved way",
                    pictures.option()));
  }
  const int status = pictures.draw(problem, sight_of_break(problem, options), terminal);
  return pictures.is_beside_json ? break_flaw(problem, options, terminal) : status;
}

// The word without an option is a search, a flaw, or the folder of a program.
void sort_out_game(const problem::Problem& problem, const CLI::App& app, std::string& word,
                   PlayOptions& options) {
  std::error_code ignored;
  if (find_flaw(problem, word) != nullptr && find_exploration(problem, word) == nullptr &&
      options.flaw.empty()) {
    options.flaw.swap(word);
  } else if (find_exploration(problem, word) != nullptr ||
             !std::filesystem::is_directory(word, ignored)) {
    if (!word.empty() && !options.search.empty()) {
      throw UsageError(
          fmt::format("{}: is no folder, and --search names the search", in_quotes(word)));
    }
    if (!word.empty()) options.search.swap(word);
  }
  const bool names_players =
      !word.empty() || app.count("--impl") + app.count("--exec") > 0 ||
      (!problem.alternatives.empty() && app.count(std::string(problem.alternatives_flag)) > 0);
  if (!options.flaw.empty() && names_players) {
    throw UsageError("--break: the flaw plays the nodes; leave out who else would");
  }
}

}  // namespace

int play_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{
      "You are the network: choose what happens next, and see whether the guarantees hold."};
  PlayOptions options;
  PlayerWords player;
  player.add_to(app, problem);
  app.get_option("what")
      ->description("a search (see --list), or the folder of a program of yours")
      ->type_name("SEARCH|DIR");
  app.add_option("--search", options.search, "where the game begins, beside a folder")
      ->type_name("NAME");
  app.add_option("--break", options.flaw, "find the way in which this flaw breaks")
      ->type_name("FLAW");
  app.add_flag("--list", options.list, "list the searches, and the flaws that break in each");
  app.add_flag("--web", options.web, "play in a browser; the page is served on 127.0.0.1");
  app.add_flag("--any-fault", options.any_fault,
               "more than the search allows: even the reference may break");
  app.add_option("--choices", options.choices, "make these choices first: 3,1,2")
      ->type_name("LIST");
  app.add_option("--save", options.save, "keep the way, for demo --replay")->type_name("FILE");
  app.add_flag("--json", options.json, "how it stands after --choices; nothing is asked");
  add_diagram_options(app, options.pictures);
  parse(app, fmt::format("dsys {} play", problem.name), words);
  options.pictures.settle(options.json);
  sort_out_game(problem, app, player.place, options);
  screen::Terminal terminal;
  std::string scenario;
  const auto implementation = player.named(problem, app, scenario, terminal);
  if (!implementation) return finished(terminal, exit_violation);
  options.implementation = *implementation;
  return finished(terminal, play(problem, options, terminal));
}

int demo_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words) {
  return run_demo(problem, live, DemoVerb::named, words);
}

int verbless_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words) {
  return run_demo(problem, live, DemoVerb::implied, words);
}

int break_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words) {
  CLI::App app{
      fmt::format("Lists the flaws of {}, or runs one to its counterexample.", problem.title)};
  BreakOptions options;
  std::string trace_word;
  app.add_option("flaw", options.flaw, "the flaw to run; none: list them")->type_name("FLAW");
  app.add_option("--property", options.property, "of several broken properties, which")
      ->type_name("ID");
  app.add_option("--trace", trace_word, "story, messages or all")->type_name("FORM");
  app.add_flag("--schedule", options.scheduled,
               "a whole scenario with clocks and more nodes, in place of the shortest story");
  app.add_option("--save", options.save, "keep the way that a search has found")->type_name("FILE");
  add_verdicts_flag(app, options.verdicts, "as --schedule, with the reference's verdict in full");
  EngineWords engine;
  engine.add_to(app, problem, words);
  add_lanes_flags(app, options.lanes);
  app.add_flag("--search", options.searched, "the shortest way of all, message by message")
      ->excludes("--schedule", "--property", "--trace", "--verdicts");
  app.add_flag("--json", options.json, "one JSON document");
  page::Pictures pictures;
  add_diagram_options(app, pictures);
  parse(app, fmt::format("dsys {} break", problem.name), words);
  options.jobs = cores();
  if (!trace_word.empty()) options.form = trace_form(trace_word);
  if (options.verdicts == story::VerdictForm::each) options.scheduled = true;
  pictures.settle(options.json, options.form.value_or(story::TraceForm::story));
  screen::Terminal terminal;
  if (pictures.are_wanted() && engine.options.are_given()) refuse_on_engine(pictures.option());
  if (options.searched && engine.options.are_given()) refuse_on_engine("search");
  if (options.searched && pictures.are_wanted()) {
    throw UsageError(
        fmt::format("--search: goes without --{}; give one of the two", pictures.option()));
  }
  if (pictures.are_wanted())
    return finished(terminal, drawn_break(problem, options, pictures, terminal));
  const bool streams = engine.options.are_given() && !options.flaw.empty();
  const screen::Paging paging(
      terminal,
      !streams && is_for_pager(options.form.value_or(story::TraceForm::story), options.json));
  if (!engine.options.are_given())
    return finished(terminal, break_flaw(problem, options, terminal));
  if (!options.save.empty()) refuse_on_engine("save");
  return finished(terminal,
                  EngineWords::built_in(live).break_flaw(engine.options, options, terminal));
}

int own_verb_command(const problem::Problem& problem, const problem::OwnVerb& verb,
                     const Words& words) {
  CLI::App app{std::string(verb.summary)};
  problem::OwnValues values;
  bool json = false;
  add_own_options(app, verb, values);
  app.add_flag("--json", json, "one JSON document");
  parse(app, fmt::format("dsys {} {}", problem.name, verb.name), words);
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  show_own(problem, verb, values, json, terminal);
  return finished(terminal, exit_fine);
}

}  // namespace dsys::cli
