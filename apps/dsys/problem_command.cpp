#include "apps/dsys/problem_command.hpp"

#include "apps/dsys/commands/grade.hpp"
#include "apps/dsys/live_verbs.hpp"
#include "apps/dsys/run_options.hpp"
#include "apps/dsys/scenario_file.hpp"
#include "apps/dsys/showing_command.hpp"
#include "apps/dsys/study_command.hpp"
#include "apps/dsys/usage.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/problem/scenario_text.hpp"
#include "common/starter_kits/kit_writer.hpp"
#include "common/starter_kits/solution.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// Throws UsageError for options of `check` that do not go together.
void check_together(const CLI::App& app, const CheckOptions& options) {
  for (const std::string_view option : {"--script", "--without"}) {
    if (app.count(std::string(option)) == 0 || !options.scenario.empty()) continue;
    throw UsageError(fmt::format("{}: is of one scenario; name it with --scenario", option));
  }
  if (options.every_fault && app.count("--seeds") > 0) {
    throw UsageError("--every-fault: is of one seed; name it with --seed, and leave --seeds out");
  }
  if (options.every_fault && app.count("--explore") > 0) {
    throw UsageError("--every-fault: goes without --explore; give one of the two");
  }
}

void choose_seeds_or_searches(const CLI::App& app, CheckOptions& options) {
  const bool names_seeds = !options.scenario.empty() ||
                           app.count("--seeds") + app.count("--seed") + app.count("--nodes") +
                                   app.count("--length") + app.count("--fault") +
                                   app.count("--script") + app.count("--without") >
                               0;
  const bool names_exploration = app.count("--explore") > 0;
  options.runs_seeds = names_seeds || !names_exploration;
  // A program is explored when that is asked for: not each carries its state in its answers.
  const bool runs_program = problem::is_program(options.implementation);
  const bool only_runs = names_seeds || runs_program || options.every_fault;
  if (only_runs && !names_exploration) options.exploration.clear();
}

int check_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{
      fmt::format("Runs many seeds of the scenarios of {}, and tries every order of events in its "
                  "explorations. "
                  "With --seeds or --scenario only the one, with --explore only the other.",
                  problem.title)};
  RunWords run;
  PlayerWords player;
  CheckOptions options;
  std::string seeds = "100";
  std::string first = "1";
  std::string memory = "4000";
  std::string jobs = std::to_string(cores());
  run.add_to(app, false);
  app.add_option("--scenario", options.scenario, "a scenario or a file; none: all")
      ->type_name("NAME|FILE");
  player.add_to(app, problem);
  app.add_option("--seeds", seeds, "how many seeds")->type_name("N");
  app.add_option("--seed", first, "the first seed")->type_name("S");
  app.add_flag("--every-fault", options.every_fault,
               "of one seed: once as it is, and again with each fault at each moment");
  app.add_option("--explore", options.exploration, "one exploration, or all")->type_name("NAME");
  app.add_option("--memory", memory, "of an exploration, in MB; it stops there")->type_name("MB");
  app.add_option("--save", options.save, "keep the way to a violation that an exploration found")
      ->type_name("FILE");
  app.add_option("--jobs", jobs, "how many threads; the result is the same")->type_name("N");
  app.add_flag("--names-apart", options.names_apart,
               "an exploration tells nodes apart that play the same part");
  add_verdicts_flag(app, options.verdicts, "in how many seeds each witness was seen");
  app.add_flag("--json", options.json, "one JSON document");
  page::Pictures pictures;
  add_diagram_options(app, pictures);
  parse(app, fmt::format("dsys {} check", problem.name), words);
  pictures.settle(options.json);
  screen::Terminal terminal;
  player.yield_scenario_file(options.scenario);
  const auto implementation = player.named(problem, app, options.scenario, terminal);
  if (!implementation) return finished(terminal, exit_violation);
  options.implementation = *implementation;
  check_together(app, options);
  choose_seeds_or_searches(app, options);
  options.run = run.options();
  options.seeds = parse_whole("--seeds", seeds, 1, 1'000'000'000);
  options.first_seed = parse_whole("--seed", first, 0, seed_max - options.seeds);
  options.jobs = jobs_of(jobs);
  options.limits.jobs = options.jobs;
  options.limits.memory = parse_whole("--memory", memory, 1, 1'000'000) * 1'000'000;
  const problem::Problem checked = with_scenario_file(problem, options.scenario);
  return finished(terminal, pictures.are_wanted()
                                ? check_and_draw(checked, options, pictures, terminal)
                                : check_problem(checked, options, terminal));
}

int read_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{fmt::format("Prints the study reading of {}.", problem.title)};
  ReadOptions options;
  app.add_option("--section", options.section, "one section, by the start of its head")
      ->type_name("NAME");
  app.add_flag("--list", options.list, "list the sections");
  app.add_flag("--plain", options.plain, "no colour, no box characters, no pager");
  parse(app, fmt::format("dsys {} read", problem.name), words);
  screen::Terminal terminal;
  return finished(terminal, read_study_text(problem, options, terminal));
}

int protocol_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{fmt::format("Prints what a program that plays a {} of {} exchanges with the world.",
                           problem.role, problem.name)};
  bool json = false;
  app.add_flag("--json", json, "one JSON document");
  parse(app, fmt::format("dsys {} protocol", problem.name), words);
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  return finished(terminal, print_protocol(problem, json, terminal));
}

int node_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{fmt::format(
      "Speaks the node protocol on standard input and output: a {} of {}, the reference or a flaw.",
      problem.role, problem.name)};
  std::string flaw;
  app.add_option("--flaw", flaw, "a flaw instead of the reference")->type_name("NAME");
  parse(app, fmt::format("dsys {} node", problem.name), words);
  return serve_node(problem, flaw);
}

int start_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{fmt::format("Writes a starter kit for {} into a new folder.", problem.name)};
  starter_kits::StartOptions options;
  app.add_option("dir", options.directory, "the folder to make")->type_name("DIR")->required();
  app.add_option("--lang", options.language,
                 fmt::format("one of {}; {} if it is not given",
                             fmt::join(starter_kits::kit_languages(), ", "), options.language))
      ->type_name("LANG");
  parse(app, fmt::format("dsys {} start", problem.name), words);
  screen::Terminal terminal;
  starter_kits::start_kit(problem, options, terminal);
  return finished(terminal, exit_fine);
}

int solution_command(const problem::Problem& problem, const Words& words) {
  CLI::App app{"Shows a program with 100 points beside yours, handler by handler."};
  starter_kits::SolutionOptions options;
  app.add_option("dir", options.directory, "the folder of yours")->type_name("DIR");
  app.add_option("--handler", options.handler, "only this one")->type_name("NAME");
  app.add_option("--lang", options.language, "in this language, not in yours")->type_name("LANG");
  app.add_flag("--whole", options.whole, "only its file, as it is")->excludes("--handler");
  app.add_flag("--anyway", options.anyway, "also before you have 100 points");
  parse(app, fmt::format("dsys {} solution", problem.name), words);
  screen::Terminal terminal;
  starter_kits::show_solution(problem, options, terminal);
  return finished(terminal, exit_fine);
}

int list_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words) {
  CLI::App app{fmt::format("Lists the scenarios, properties and flaws of {}.", problem.title)};
  bool json = false;
  app.add_flag("--json", json, "one JSON document");
  std::string scenario(problem.default_scenario);
  app.add_option("--scenario", scenario, "only this one, as text")
      ->type_name("NAME")
      ->excludes("--json");
  bool text = false;
  app.add_flag("--text", text, "a scenario as a file, to begin your own with")->excludes("--json");
  EngineWords engine;
  engine.add_to(app, problem, words);
  parse(app, fmt::format("dsys {} list", problem.name), words);
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  if (text || app.count("--scenario") > 0) {
    terminal.part(problem::scenario_text(
        one_scenario_named(with_scenario_file(problem, scenario), scenario)));
    terminal.line();
    return finished(terminal, exit_fine);
  }
  if (!engine.options.are_given()) return finished(terminal, list_problem(problem, json, terminal));
  return finished(terminal, EngineWords::built_in(live).list(engine.options, json, terminal));
}

template <int (*command)(const problem::Problem& problem, const Words& words)>
int without_engine(const problem::Problem& problem, const LiveVerbs* /*live*/, const Words& words) {
  EngineWords::refuse(problem, words);
  return command(problem, words);
}

struct Verb {
  std::string_view name;
  int (*command)(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
  std::string_view summary;
};

constexpr std::array<Verb, 13> verbs{
    {{"demo", demo_command, "run a scenario and print its trace (the default)"},
     {"break", break_command, "list the flaws, or run one to its counterexample"},
     {"play", without_engine<play_command>, "be the network: choose what happens next"},
     {"check", without_engine<check_command>,
      "many seeds and every order of events, on any implementation"},
     {"read", without_engine<read_command>, "the study reading"},
     {"quiz", without_engine<quiz_command>, "questions, one at a time"},
     {"interview", without_engine<interview_command>, "a mock interview, out loud"},
     {"start", without_engine<start_command>, "a starter kit in a new folder"},
     {"grade", without_engine<grade_command>, "a program of yours, out of 100"},
     {"solution", without_engine<solution_command>,
      "after 100 points: the reference's handlers beside yours"},
     {"protocol", without_engine<protocol_command>,
      "what a program of yours exchanges with the world"},
     {"node", without_engine<node_command>, "speak the node protocol: the reference, or a flaw"},
     {"list", list_command, "the scenarios, properties and flaws"}}};

constexpr std::array<
    std::pair<std::string_view, int (*)(const problem::Problem&, screen::Terminal&)>, 6>
    help_topics{{{"faults", print_faults_help},
                 {"scripts", print_faults_help},
                 {"scenarios", print_scenarios_help},
                 {"scenario", print_scenarios_help},
                 {"talks", print_talks_help},
                 {"cast", print_cast_help}}};

std::string own_demo_help(const problem::Problem& problem) {
  if (!problem.own_demo || problem.own_demo->options.empty()) return {};
  std::string text = fmt::format("\nOptions of `dsys {}` alone:\n", problem.name);
  for (const problem::OwnOption& option : problem.own_demo->options) {
    std::string help(option.help);
    std::replace(help.begin(), help.end(), '\n', ' ');
    text += fmt::format("  {:<20}  {}\n", fmt::format("{} {}", option.flag, option.value), help);
  }
  return text;
}

std::string problem_help(const problem::Problem& problem) {
  std::string text =
      fmt::format("{}\n\nUsage: dsys {} [VERB] [OPTIONS]\n\n", problem.title, problem.name);
  for (const Verb& verb : verbs) text += fmt::format("  {:<9}  {}\n", verb.name, verb.summary);
  for (const problem::OwnVerb& verb : problem.own_verbs) {
    text += fmt::format("  {:<9}  {}\n", verb.name, verb.summary);
  }
  return text + own_demo_help(problem) +
         fmt::format(
             "\n  dsys {0} VERB --help     the options of a verb\n"
             "  dsys {0} help faults     the words for --fault and --script\n"
             "  dsys {0} help scenarios  how to write a scenario\n",
             problem.name);
}

const Verb* verb_named(std::string_view word) {
  const auto* const found =
      std::find_if(verbs.begin(), verbs.end(), [&](const Verb& one) { return one.name == word; });
  return found == verbs.end() ? nullptr : found;
}

// Says what the word is, if it is anything, and how it is used.
[[noreturn]] void refuse_verb(const problem::Problem& problem, const std::string& word) {
  if (find_scenario(problem, word) != nullptr) {
    throw UsageError(fmt::format("{}: is a scenario; `dsys {} demo {}` runs it", in_quotes(word),
                                 problem.name, word));
  }
  if (find_flaw(problem, word) != nullptr) {
    throw UsageError(fmt::format("{}: is a flaw; `dsys {} break {}` runs it", in_quotes(word),
                                 problem.name, word));
  }
  if (word == "progress") throw UsageError("progress: is for all problems: `dsys progress`");
  if (word == "plan") {
    throw UsageError(
        fmt::format("plan: stands first, with the days: `dsys plan 3 {}`", problem.name));
  }
  std::vector<std::string_view> names = names_of(verbs, &Verb::name);
  for (const problem::OwnVerb& verb : problem.own_verbs) names.push_back(verb.name);
  throw UsageError(fmt::format("{}: {} has no such verb; {}", in_quotes(word), problem.name,
                               right_name(word, names)));
}

int call_verb(const problem::Problem& problem, const LiveVerbs* live, const std::string& word,
              const Words& words) {
  if (const Verb* const verb = verb_named(word)) return verb->command(problem, live, words);
  if (const problem::OwnVerb* const own = find_own_verb(problem, word)) {
    return own_verb_command(problem, *own, words);
  }
  refuse_verb(problem, word);
}

}  // namespace

bool is_verb(std::string_view word) {
  return verb_named(word) != nullptr;
}

std::vector<VerbSummary> verb_summaries(const problem::Problem& problem) {
  std::vector<VerbSummary> all;
  const auto add = [&](const auto& verb) {
    all.push_back({std::string(verb.name), std::string(verb.summary)});
  };
  for (const Verb& verb : verbs) add(verb);
  for (const problem::OwnVerb& verb : problem.own_verbs) add(verb);
  return all;
}

std::vector<std::string_view> help_topic_names() {
  std::vector<std::string_view> names;
  names.reserve(help_topics.size());
  for (const auto& topic : help_topics) names.push_back(topic.first);
  return names;
}

int help_command(const problem::Problem& problem, const Words& topic) {
  if (topic.empty()) throw Answered{problem_help(problem)};
  for (const auto& [name, print] : help_topics) {
    if (name != topic[0]) continue;
    screen::Terminal terminal;
    const screen::Paging paging(terminal);
    return finished(terminal, print(problem, terminal));
  }
  return call_verb(problem, nullptr, topic[0], {"--help"});
}

int problem_command(const problem::Problem& problem, const LiveVerbs* live, Words words) {
  const bool names_verb = !words.empty() && !words[0].starts_with('-');
  const bool asks = !words.empty() && (words[0] == "--help" || words[0] == "-h");
  if (asks) return help_command(problem, {});
  if (!names_verb) return verbless_command(problem, live, words);
  const std::string word = words[0];
  words.erase(words.begin());
  if (word == "help") return help_command(problem, words);
  return call_verb(problem, live, word, words);
}

}  // namespace dsys::cli
