// `dsys PROBLEM demo`: runs one scenario and prints its trace.
#include "apps/dsys/commands/demo.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/commands/custom_subcommand.hpp"
#include "apps/dsys/engine_subcommands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/output/problem_summary.hpp"
#include "apps/dsys/output/replay.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/narration/lanes.hpp"
#include "common/narration/story_printer.hpp"
#include "common/narration/verdict_printer.hpp"
#include "common/narration/watch.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/output_file.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/progress_bar.hpp"
#include "common/visualizer/diagrams.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// A demo is to be read on one screen or two.
constexpr std::size_t demo_story_lines_max = 60;

void print_setting(const ChosenRun& chosen, const DemoOptions& options,
                   terminal::Terminal& terminal) {
  const simulator::Scenario& scenario = *chosen.scenario;
  terminal.paragraph(terminal.styled(
      terminal::Style::faint,
      fmt::format("Scenario {} ({}), {}, seed {}, {}; {}.", scenario.name, scenario.id,
                  counted(options.run.nodes.value_or(scenario.nodes), "node"), options.run.seed,
                  chosen.implementation.text(), scenario.link.describe())));
}

// Its point, and what one needs to follow it. A story has its setting at the end.
void print_head(const problem::Problem& problem, const ChosenRun& chosen,
                const DemoOptions& options, const properties::RunStart& run_start,
                terminal::Terminal& terminal) {
  const simulator::Scenario& scenario = *chosen.scenario;
  terminal.paragraph(terminal.styled(terminal::Style::strong,
                                     fmt::format("{}: {}", problem.title, scenario.title)));
  if (!scenario.look_for.empty()) terminal.paragraph(fmt::format("Watch: {}", scenario.look_for));
  if (options.form != narration::TraceForm::story) {
    print_setting(chosen, options, terminal);
  } else if (options.implementation != "reference") {
    const bool is_other_way = chosen.implementation.alternative != nullptr;
    terminal.paragraph(
        fmt::format("{} {}.", is_other_way ? "Here:" : "With", chosen.implementation.text()));
  }
  // The others are named by their scenario.
  if (run_start.has_nodes_under_test && !problem.configuration.empty()) {
    terminal.paragraph(terminal.styled(terminal::Style::faint,
                                       fmt::format("{}", fmt::join(problem.configuration, " "))));
  }
  if (options.run.script) {
    const std::string steps = fmt::format("{}", fmt::join(*options.run.script, "; "));
    terminal.paragraph(
        fmt::format("Instead of its script: {}.", steps.empty() ? "nothing" : steps));
  }
  if (!options.run.absent.empty()) {
    terminal.paragraph(fmt::format("Without {}.", fmt::join(options.run.absent, ", ")));
  }
  constexpr std::size_t drawn_told_max = 6;  // the story tells each of them when it strikes
  if (options.form == narration::TraceForm::story &&
      run_start.drawn_faults.size() > drawn_told_max) {
    terminal.paragraph(
        fmt::format("Drawn from the seed: {} faults and remedies.", run_start.drawn_faults.size()));
  } else {
    for (const std::string& fault : run_start.drawn_faults) {
      terminal.paragraph(fmt::format("Drawn from the seed: {}", fault));
    }
  }
  terminal.line();
}

// Runs the scenario, and hands each entry on as it happens: a long trace is larger than the memory.
class Showing final : public Observer {
 public:
  Showing(const problem::Problem& problem, const ChosenRun& chosen, const DemoOptions& options,
          terminal::Terminal& terminal)
      : problem_(problem), chosen_(chosen), options_(options), terminal_(terminal) {}

  properties::RunResult as_metrics() {
    const problem::RunOutput run_output = run();
    terminal_.part(run_output.metrics + '\n');
    return run_output.result;
  }

  // One line; what is known only at the end stands behind the trace.
  properties::RunResult as_document() {
    Json head = {{"problem", problem_.name},
                 {"scenario", chosen_.scenario->name},
                 {"scenario_id", chosen_.scenario->id},
                 {"seed", options_.run.seed},
                 {"nodes", options_.run.nodes.value_or(chosen_.scenario->nodes)},
                 {"implementation", chosen_.implementation.word()}};
    if (options_.on_engine) head["engine"] = options_.engine_json;
    terminal_.part(head.dump_head("trace"));
    // An engine may fail half way, and half a document is of no use.
    std::string held;
    print_ = [this, &held, comma = ""](const trace::Entry& entry) mutable {
      held.append(std::exchange(comma, ",")).append(trace::json_line(entry));
      if (options_.on_engine) return;
      terminal_.part(held);
      held.clear();
    };
    const problem::RunOutput run_output = run();
    const properties::RunResult& result = run_output.result;
    const std::string answer = answer_of_run();
    terminal_.part(held);
    Json tail = {
        {"script", result.script},        {"without", options_.run.absent},
        {"events", result.events},        {"time_ns", result.run_end.time.count()},
        {"violation", !result.is_fine()}, {"failure", narration::failure_json(result.failure)}};
    if (!answer.empty()) tail["answer"] = answer;
    tail["verdicts"] = Json::array_of(result.verdicts, narration::verdict_json);
    terminal_.line(tail.dump_tail());
    return result;
  }

  properties::RunResult as_json_lines() {
    print_ = [this](const trace::Entry& entry) { terminal_.line(trace::json_line(entry)); };
    properties::RunResult result = run().result;
    if (result.failure) {
      terminal_.line(
          Json{{"event", "failure"}, {"failure", narration::failure_json(result.failure)}}.dump());
    }
    for (const properties::Verdict& one : result.verdicts) {
      terminal_.line(Json{{"event", "verdict"}, {"verdict", narration::verdict_json(one)}}.dump());
    }
    return result;
  }

  properties::RunResult as_text() {
    const bool is_story = options_.form == narration::TraceForm::story;
    tells_story_ = is_story;
    request_.options.on_run_start = [this](const properties::RunStart& run_start) {
      begin_text(run_start);
    };
    const problem::RunOutput run_output = run();
    if (is_story) {
      lanes_ = narration::Lanes::begin(options_.lanes, options_.form,
                                       narration::Lanes::topology_of(nodes_, story_), terminal_);
      narration::print_story(story_, demo_story_lines_max, lanes_, terminal_);
    }
    if (options_.form != narration::TraceForm::none) terminal_.line();
    narration::tell_verdicts(problem_, run_output.result, options_.verdicts, terminal_);
    print_remarks(problem_, *chosen_.scenario, options_.run, terminal_);
    if (is_story) print_setting(chosen_, options_, terminal_);
    narration::print_command(is_story ? "Every message: " : "The story: ",
                             fmt::format("dsys {} {}", narration::command_words(problem_, options_),
                                         is_story ? "--trace messages" : "--trace story"),
                             terminal_);
    if (is_story && !options_.on_engine) {
      terminal_.paragraph(
          problem_.explorations.empty()
              ? std::string("To step through it in a browser, add --html FILE.")
              : fmt::format("In a browser: add --html FILE. Be the network: dsys {} play",
                            problem_.name));
    }
    if (const std::string answer = answer_of_run(); !answer.empty()) {
      terminal_.line();
      terminal_.labeled(terminal_.styled(terminal::Style::strong, "Answer: "), answer);
    }
    return run_output.result;
  }

  void observe(const Event& event) override {
    constexpr unsigned events_between_looks = 256;
    const std::optional<trace::Entry> told = watch_.see(event);
    if (tells_story_ || lanes_) arrows_.see(event);
    if (tells_story_) {
      if (told) story_.push_back({*told, arrows_.take(event)});
      if (!story_.empty()) narration::Arrows::add_later(event, story_.back());
    } else if (trace::belongs_to(narration::detail_of(options_.form), event.kind)) {
      if (lanes_) lanes_->print({trace::entry_of(event), arrows_.take(event)});
      if (print_) print_(trace::entry_of(event));
    }
    // A trace that is read while it comes shows by itself how far it is.
    const bool is_read = (print_ || lanes_) && !terminal_.is_file();
    if (event.number % events_between_looks != 0 || is_read) return;
    const Duration length = std::max(options_.run.length.value_or(chosen_.scenario->length), 1ns);
    bar_.show_share("",
                    static_cast<double>(event.time.count()) / static_cast<double>(length.count()));
  }

 private:
  problem::RunOutput run() {
    chosen_.implementation.play_in(request_);
    problem::RunOutput run_output =
        options_.on_engine ? options_.on_engine(request_) : problem_.run(request_);
    bar_.hide();
    return run_output;
  }

  // An engine's run cannot be made again for a comparison.
  std::string answer_of_run() { return options_.on_engine ? "" : watch_.answer(request_); }

  void begin_text(const properties::RunStart& run_start) {
    study::note_progress(problem_.name, [&](study::ProblemProgress& progress) {
      if (chosen_.scenario->file.empty()) progress.scenarios_seen.emplace(chosen_.scenario->name);
    });
    print_head(problem_, chosen_, options_, run_start, terminal_);
    nodes_ = run_start.nodes;
    if (options_.form == narration::TraceForm::none || options_.form == narration::TraceForm::story)
      return;
    lanes_ = narration::Lanes::begin(options_.lanes, options_.form, nodes_, terminal_);
    if (lanes_) return;
    print_ = [this](const trace::Entry& entry) {
      narration::print_trace({&entry, 1}, trace::Detail::all, terminal_);
    };
  }

  const problem::Problem& problem_;
  const ChosenRun& chosen_;
  const DemoOptions& options_;
  terminal::Terminal& terminal_;
  problem::RunRequest request_{.scenario = options_.scenario,
                               .options = options_.run,
                               .measures = options_.metrics,
                               .observer = this};
  std::function<void(const trace::Entry&)> print_;  // none: nothing is printed while it runs
  narration::Watch watch_{problem_, *chosen_.scenario};
  bool tells_story_ = false;
  std::vector<narration::StoryEntry> story_;  // which is shortened as a whole
  std::vector<NodeId> nodes_;
  narration::Arrows arrows_;
  std::optional<narration::Lanes> lanes_;
  terminal::ProgressBar bar_{options_.scenario};
};

// --- The command line ---

// Whether the command line has the word `demo`, or no subcommand at all.
enum class DemoSubcommand : bool { implied, named };

// Whether the problem's own demo is meant, and no run of a scenario.
bool means_own_demo(const problem::Problem& problem, DemoSubcommand subcommand,
                    const DemoOptions& options, const problem::CustomValues& own) {
  const bool is_run =
      !options.scenario.empty() || !options.run.faults.empty() || options.run.script ||
      !options.run.absent.empty() || options.lanes == narration::LaneChoice::always ||
      options.verdicts == narration::VerdictForm::each || options.metrics ||
      options.form != narration::TraceForm::story || options.implementation != "reference";
  for (const auto& [flag, values] : own) {
    if (values.empty()) continue;
    if (!is_run) return true;
    throw UsageError(
        fmt::format("--{}: is of `dsys {}` alone, without a scenario, faults or a "
                    "program",
                    flag, problem.name));
  }
  return problem.own_demo && !is_run &&
         !(problem.demo_is_a_run && subcommand == DemoSubcommand::named);
}

// The command line of a demo, read.
struct DemoArgs {
  OptionParser parser;
  RunArgs run;
  ImplementationArgs implementation_args;
  EngineArgs engine;
  visualizer::DiagramOptions diagrams;
  DemoOptions options;
  std::string trace = "story";
  std::string out;
  std::string replayed;
  LaneFlags lanes;
  bool each_verdict = false;
  bool list = false;
  CustomOptions own_options;
  problem::CustomValues own;

  DemoArgs(const problem::Problem& problem, Args args)
      : parser(fmt::format("Runs a scenario of {} and prints its trace.", problem.title)) {
    run.add_to(parser, true);
    parser.add_option("--scenario", "NAME|FILE", options.scenario,
                      "which scenario (see --list), or a file with one: `dsys help scenarios`");
    parser.add_flag("--list", list, "list the scenarios, properties and flaws");
    implementation_args.add_to(parser, problem);
    engine.add_to(parser, problem, args);
    parser.add_option("--trace", "FORM", trace, "story, messages, all, json or none");
    lanes.add_to(parser);
    parser.add_flag("--verdicts", each_verdict, "every guarantee and witness by its name");
    parser.add_flag("--json", options.json, "one JSON document");
    if (problem.make_metrics != nullptr) {
      parser
          .add_flag(
              "--metrics", options.metrics,
              "what Prometheus would read; --metrics PORT serves it during a run on the engine")
          .excludes("--json");
      engine.take_metrics_port(args);
    }
    parser.add_option("--out", "FILE", out, "write to a file");
    parser.add_option("--replay", "FILE", replayed, "a way that a search has found and saved");
    add_diagram_options(parser, diagrams);
    if (problem.own_demo) own_options.add_to(parser, *problem.own_demo);
    parser.parse(fmt::format("dsys {} demo", problem.name), args);
    own = own_options.values();
    options.lanes = lanes.choice();
    if (each_verdict) options.verdicts = narration::VerdictForm::each;
    options.form = trace_form(trace);
    options.run = run.options();
    diagrams.settle(options.json || options.metrics, options.form);
    terminal::check_files_differ(
        {{"--out", out}, {"--html", diagrams.html}, {"--svg", diagrams.svg}});
  }

  // False if a folder does not build, which the terminal is told.
  bool choose_implementation(const problem::Problem& problem, terminal::Terminal& terminal) {
    const auto implementation =
        implementation_args.named(problem, parser, options.scenario, terminal);
    if (implementation) options.implementation = *implementation;
    return implementation.has_value();
  }
};

// In place of the text, but beside what programs read.
int drawn_demo(const problem::Problem& problem, DemoArgs& said, terminal::Terminal& terminal) {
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
      said.diagrams.draw(problem, visualizer::view_of_run(problem, choice, options), terminal);
  return said.diagrams.is_beside_json ? demo(problem, options, terminal) : status;
}

int simulated_demo(const problem::Problem& problem, DemoSubcommand subcommand, DemoArgs& said,
                   terminal::Terminal& terminal) {
  const DemoOptions& options = said.options;
  if (!said.list && !said.choose_implementation(problem, terminal)) return exit_violation;
  // The messages of a program come slowly.
  const bool trickles =
      problem::is_program(options.implementation) && options.form == narration::TraceForm::messages;
  const terminal::Paging paging(terminal, is_for_pager(options.form, options.json) && !trickles &&
                                              !said.diagrams.are_wanted());
  if (said.list) return list_problem(problem, options.json, terminal);
  if (!said.replayed.empty()) {
    const bool names_other =
        options.implementation != "reference" || said.parser.count("--impl") > 0;
    const ReplayOptions way{.file = said.replayed,
                            .implementation = names_other ? options.implementation : "",
                            .json = options.json};
    if (!said.diagrams.are_wanted()) return replay(problem, way, terminal);
    const int status = said.diagrams.draw(problem, view_of_replay(problem, way), terminal);
    return options.json ? replay(problem, way, terminal) : status;
  }
  if (said.diagrams.are_wanted()) return drawn_demo(problem, said, terminal);
  if (!means_own_demo(problem, subcommand, options, said.own))
    return demo(problem, options, terminal);
  if (!said.run.nodes.empty()) said.own["nodes"] = {said.run.nodes};
  said.own["seed"] = {std::to_string(options.run.seed)};
  show_own(problem, *problem.own_demo, said.own, options.json, terminal);
  return exit_fine;
}

int live_demo(const problem::Problem& problem, const EngineSubcommands& live, DemoArgs& said,
              terminal::Terminal& terminal) {
  if (said.list) return live.list(said.engine.options, said.options.json, terminal);
  if (!said.replayed.empty()) refuse_on_engine("replay");
  if (said.diagrams.are_wanted()) refuse_on_engine(said.diagrams.option());
  const std::string& scenario = said.options.scenario;
  if (!live.has_scenario(scenario) && names_scenario_file(problem, scenario)) {
    refuse_on_engine("scenario FILE");
  }
  for (const auto& [flag, values] : said.own) {
    if (!values.empty()) refuse_on_engine(flag);
  }
  if (said.options.scenario.empty() && live.has_scenario(said.implementation_args.place)) {
    std::swap(said.options.scenario, said.implementation_args.place);
  }
  if (!said.choose_implementation(problem, terminal)) return exit_violation;
  return live.demo(said.engine.options, said.options, terminal);
}

// Throws UsageError if the word names a scenario that the simulator does not have.
void check_simulated(const problem::Problem& problem, const EngineSubcommands* live,
                     std::string_view word) {
  if (live == nullptr || word.empty() || find_scenario(problem, word) != nullptr) return;
  if (!live->has_scenario(word)) return;
  throw UsageError(fmt::format("{}: is a scenario for the real system; add --engine {}",
                               in_quotes(word), problem.engine));
}

int run_demo(const problem::Problem& problem, const EngineSubcommands* live,
             DemoSubcommand subcommand, const Args& args) {
  DemoArgs said(problem, args);
  said.implementation_args.yield_scenario_file(said.options.scenario);
  const std::string& scenario = said.options.scenario;
  const auto terminal = said.out.empty() ? std::make_unique<terminal::Terminal>()
                                         : std::make_unique<terminal::Terminal>("--out", said.out);
  if (said.engine.options.are_given()) {
    return finished(*terminal, live_demo(problem, EngineArgs::built_in(live), said, *terminal));
  }
  if (names_scenario_file(problem, scenario)) {
    const problem::Problem with_file = with_scenario_file(problem, scenario);
    said.options.scenario = one_scenario_named(with_file, scenario).name;
    return finished(*terminal, simulated_demo(with_file, subcommand, said, *terminal));
  }
  check_simulated(problem, live, scenario.empty() ? said.implementation_args.place : scenario);
  return finished(*terminal, simulated_demo(problem, subcommand, said, *terminal));
}

}  // namespace

int demo(const problem::Problem& problem, DemoOptions options, terminal::Terminal& terminal) {
  if (options.scenario.empty()) options.scenario = problem.default_scenario;
  const ChosenRun chosen{
      .scenario = &scenario_named(problem, options.scenario),
      .implementation = problem::implementation_named(problem, options.implementation)};
  options.scenario = chosen.scenario->name;
  problem::check_nodes(*chosen.scenario, options.run.nodes);
  Showing showing(problem, chosen, options, terminal);
  const properties::RunResult result = options.metrics ? showing.as_metrics()
                                       : options.json  ? showing.as_document()
                                       : options.form == narration::TraceForm::json
                                           ? showing.as_json_lines()
                                           : showing.as_text();
  return result.is_fine() ? exit_fine : exit_violation;
}

int demo_command(const problem::Problem& problem, const EngineSubcommands* live, const Args& args) {
  return run_demo(problem, live, DemoSubcommand::named, args);
}

int verbless_command(const problem::Problem& problem, const EngineSubcommands* live,
                     const Args& args) {
  return run_demo(problem, live, DemoSubcommand::implied, args);
}

}  // namespace dsys::cli
