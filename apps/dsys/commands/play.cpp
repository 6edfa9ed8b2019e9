// `dsys PROBLEM play`: the learner acts as the network and chooses which event happens next.
#include "common/visualizer/play/play.hpp"
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/output/play_table.hpp"
#include "apps/dsys/run_options.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/model_checker/saved_counterexample.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/signals.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/colors.hpp"
#include "common/terminal/output_file.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"
#include "common/visualizer/export.hpp"
#include "common/visualizer/play/play_server.hpp"
#include "common/visualizer/recording.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <iostream>
#include <optional>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include <unistd.h>

namespace dsys::cli {
namespace {

int list_games(const problem::Problem& problem, bool json, terminal::Terminal& terminal) {
  Json rows = Json::array();
  for (const model_checker::Exploration& search : problem.explorations) {
    std::vector<std::string> flaws;
    for (const properties::Flaw& flaw : problem.flaws) {
      if (flaw.exploration == search.name) flaws.emplace_back(flaw.name());
    }
    rows.push_back({{"name", search.name}, {"title", search.title}, {"flaws", flaws}});
    if (json) continue;
    terminal.line(terminal.styled(terminal::Style::strong, search.name));
    terminal.paragraph(search.title, 4);
    if (!flaws.empty()) terminal.labeled("    --break ", fmt::format("{}", fmt::join(flaws, ", ")));
  }
  terminal.line(json
                    ? Json{{"problem", problem.name}, {"searches", rows}}.dump()
                    : fmt::format("\nPlay one: dsys {0} play SEARCH, or dsys {0} play --break FLAW",
                                  problem.name));
  return exit_fine;
}

// --- In a terminal ---

// What the story has of one move; 0 is the opening, of which only the end is told.
void print_happened(const visualizer::Recording& recording, std::size_t move,
                    terminal::Terminal& terminal) {
  constexpr std::size_t prefix_lines_max = 8;
  const Time time = 1ms * static_cast<long>(move);
  std::vector<const visualizer::Frame*> told;
  for (const visualizer::Frame& one : recording.frames) {
    if (one.is_told && one.entry.time == time) told.push_back(&one);
  }
  if (move == 0 && told.size() > prefix_lines_max) {
    terminal.line(terminal.styled(
        terminal::Style::faint, fmt::format("      ... {} lines before these; --web shows all ...",
                                            told.size() - prefix_lines_max)));
    told.erase(told.begin(), told.end() - prefix_lines_max);
  }
  for (const visualizer::Frame* one : told) {
    const NodeId node = one->entry.node;
    const bool is_fault = one->entry.kind == EventKind::fault;
    const std::string who =
        is_fault ? terminal.styled(terminal::Style::fault, "-- ")
                 : terminal::in_own_color(terminal, node, fmt::format("{:<3}", to_string(node)));
    terminal.labeled(fmt::format("  {} ", who), printable(one->sentence));
  }
  if (recording.failure && recording.frames.back().entry.time == time) {
    properties::RunFailure failure = *recording.failure;
    failure.event = 0;  // a game has no clock
    terminal.line();
    return narration::print_failure(failure, terminal);
  }
  for (const visualizer::Remark& one : recording.remarks) {
    if (recording.frames[one.frame].entry.time != time) continue;
    terminal.line();
    terminal.paragraph(terminal.styled(terminal::Style::bad, printable(one.text)));
  }
}

void print_beginning(const PlayTable& table, terminal::Terminal& terminal) {
  model_checker::Exploration search = table.search();
  search.depth = UINT32_MAX;  // a game may be longer
  terminal.paragraph(terminal.styled(terminal::Style::strong, table.task()));
  terminal.paragraph(fmt::format("Search {}: {}.", search.name, search.title));
  terminal.paragraph(terminal.styled(
      terminal::Style::faint,
      fmt::format("Besides deliveries: {}. {} Other games: --list; more faults: --any-fault.",
                  search.bounds_text(), how_it_is_judged)));
  std::error_code ignored;
  if (table.setting().implementation.word() == "reference" &&
      std::filesystem::exists("dsys.json", ignored)) {
    terminal.paragraph(
        fmt::format("With your own program: dsys {} play .", table.setting().problem.name));
  }
  for (std::size_t move = 0; move <= table.game().chosen().size(); ++move) {
    if (move == 0 && search.prefix.empty()) continue;
    terminal.line();
    terminal.line(move == 0 ? "So far:" : fmt::format("Move {}:", move));
    print_happened(table.game().recording(), move, terminal);
  }
}

void print_choices(const visualizer::PlaySession& game, terminal::Terminal& terminal) {
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::strong,
                                game.choices().empty() ? "Nothing more can happen."
                                                       : fmt::format("Move {}: what happens next?",
                                                                     game.chosen().size() + 1)));
  for (std::size_t i = 0; i < game.choices().size(); ++i) {
    terminal.labeled(fmt::format("{:>4}  ", i + 1), printable(game.choices()[i].sentence));
  }
}

// The words of a line, parted by blanks or commas. None at the end of the input, and at Ctrl-C.
std::optional<std::vector<std::string>> typed_words(const visualizer::PlaySession& game,
                                                    terminal::Terminal& terminal) {
  constexpr std::size_t length_max = 1000;
  terminal.prompt(fmt::format("{}u (back), s (state), ? (what to fear), {}q (end): ",
                              game.choices().empty() ? "" : "A number, ",
                              game.par() == 0 ? "" : "h (hint), "));
  const ScopedSignalInterrupt interrupt(SIGINT);
  std::string line;
  const bool is_there = read_line(std::cin, line, length_max);
  if (!is_there || isatty(STDIN_FILENO) == 0) terminal.line(printable_line(line, 20));
  if (!is_there) return std::nullopt;
  std::replace(line.begin(), line.end(), ',', ' ');
  std::vector<std::string> args;
  std::istringstream rest(line);
  for (std::string word; rest >> word;) args.push_back(word);
  return args;
}

// False if the word was answered, and nothing has happened.
bool take_word(PlayTable& table, const std::string& word, terminal::Terminal& terminal) {
  const visualizer::PlaySession& game = table.game();
  const std::size_t before = game.chosen().size();
  const std::vector<std::string> answer = table.hear(word);
  for (const std::string& one : answer) {
    const std::size_t indent = std::min(one.find_first_not_of(' '), one.size());
    terminal.labeled(std::string(2 + indent, ' '), printable(one.substr(indent)));
  }
  const std::size_t now = game.chosen().size();
  if (now > before) print_happened(game.recording(), now, terminal);
  if (now < before) terminal.line(fmt::format("  Move {} is taken back.", before));
  return now != before;
}

void play_in_terminal(PlayTable& table, terminal::Terminal& terminal) {
  constexpr unsigned idle_lines_max = 100;  // of an input that no person types
  const visualizer::PlaySession& game = table.game();
  const auto is_over = [&] { return table.has_ended() || game.recording().is_broken; };
  print_beginning(table, terminal);
  for (unsigned idle = 0; !is_over() && (idle < idle_lines_max || isatty(STDIN_FILENO) != 0);) {
    if (idle++ == 0) print_choices(game, terminal);
    const auto args = typed_words(game, terminal);
    if (!args) return;
    for (const std::string& word : *args) {
      if (is_over() || !take_word(table, word, terminal)) break;
      idle = 0;
    }
  }
}

// --- For a page, and for programs ---

std::vector<std::string> sentences_of(const visualizer::PlaySession& game) {
  std::vector<std::string> sentences;
  sentences.reserve(game.choices().size());
  for (const visualizer::Choice& one : game.choices()) sentences.push_back(one.sentence);
  return sentences;
}

void play_in_browser(PlayTable& table, terminal::Terminal& terminal) {
  const auto game_json = [&](std::vector<std::string> said) {
    const auto& mistake = table.game().mistake();
    if (said.empty() && mistake) said.push_back(mistake->text);
    const bool goes_on = !table.game().choices().empty() && !table.has_ended();
    const std::string next =
        fmt::format("Move {}: what happens next?", table.game().chosen().size() + 1);
    return Json{{"head", goes_on ? next : table.outcome()},
                {"said", said},
                {"choices", sentences_of(table.game())},
                {"has_ended", table.has_ended()}};
  };
  visualizer::serve(
      {.page = [&] { return visualizer::html_of(table.page(), game_json({})); },
       .post =
           [&](const std::string& word) {
             const std::vector<std::string> said = table.hear(word);
             return visualizer::page_json(table.page(), game_json(said)).dump();
           },
       .is_done = [&] { return table.has_ended(); }},
      [&](const std::string& address) {
        terminal.line(fmt::format("Open {} in a browser. Ctrl-C ends the game.", address));
        terminal.flush();
      });
}

Json play_json(const PlayTable& table) {
  const visualizer::PlaySession& game = table.game();
  return {{"problem", table.setting().problem.name},
          {"exploration", table.search().name},
          {"implementation", table.setting().implementation.word()},
          {"par", game.par() == 0 ? Json() : Json(game.par())},
          {"chosen", game.chosen()},
          {"steps", Json::array_of(game.steps(), Json::raw)},
          {"broken", game.recording().is_broken ? Json(game.recording().point) : Json()},
          {"mistake", game.mistake() ? Json(game.mistake()->text) : Json()},
          {"choices", sentences_of(game)},
          {"replay", table.command()}};
}

int play_at(PlayTable& table, const PlayOptions& options, terminal::Terminal& terminal) {
  table.choose_all(options.choices);
  if (options.json) {
    terminal.line(play_json(table).dump());
  } else if (!options.diagrams.are_printed()) {
    options.web ? play_in_browser(table, terminal) : play_in_terminal(table, terminal);
    terminal.line();
    terminal.paragraph(terminal.styled(terminal::Style::strong, table.outcome()));
    if (const auto& mistake = table.game().mistake()) terminal.paragraph(printable(mistake->text));
    narration::print_command("Replay: ", table.command(), terminal);
  }
  if (!options.save.empty()) {
    model_checker::save_counterexample(options.save,
                                       {.problem = std::string(table.setting().problem.name),
                                        .exploration = table.setting().search,
                                        .prefix = table.search().prefix_text(),
                                        .implementation = table.setting().implementation.word(),
                                        .steps = table.game().steps()});
  }
  if (options.diagrams.are_wanted()) options.diagrams.draw(table.page(), terminal);
  return table.game().recording().is_broken ? exit_violation : exit_fine;
}

int play(const problem::Problem& problem, const PlayOptions& options,
         terminal::Terminal& terminal) {
  check_playable(problem);
  if (options.list) return list_games(problem, options.json, terminal);
  if (options.web && (options.json || options.diagrams.are_printed())) {
    throw UsageError("--web: is played in a browser; leave out --json, --mermaid and --shiviz");
  }
  if (options.any_fault && !options.save.empty()) {
    throw UsageError("--save: keeps a way within the bounds of its search; leave out --any-fault");
  }
  terminal::check_file_name("--save", options.save, "way.json");
  const visualizer::DiagramOptions& diagrams = options.diagrams;
  terminal::check_files_differ(
      {{"--save", options.save}, {"--html", diagrams.html}, {"--svg", diagrams.svg}});
  if (!options.save.empty()) (void)terminal::Terminal("--save", options.save);  // before the game
  try {
    PlayTable table(setting_of(problem, options));
    return play_at(table, options, terminal);
  } catch (const NodeFailure& error) {
    terminal.finish();
    const properties::RunFailure failure = properties::failure_of(error);
    if (!options.json) narration::print_failure(failure, terminal);
    if (options.json) terminal.line(Json{{"failure", narration::failure_json(failure)}}.dump());
    return exit_violation;
  }
}

// The word without an option is a search, a flaw, or the folder of a program.
void sort_out_game(const problem::Problem& problem, const OptionParser& parser, std::string& word,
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
  const bool names_implementation =
      !word.empty() || parser.count("--impl") + parser.count("--exec") > 0 ||
      (!problem.alternatives.empty() && parser.count(problem.alternatives_flag) > 0);
  if (!options.flaw.empty() && names_implementation) {
    throw UsageError("--break: the flaw plays the nodes; leave out who else would");
  }
}

}  // namespace

int play_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser(
      "You are the network: choose what happens next, and see whether the guarantees hold.");
  PlayOptions options;
  ImplementationArgs implementation_args;
  implementation_args.add_to(parser, problem);
  Option& positional = parser.option("what");
  positional.help = "a search (see --list), or the folder of a program of yours";
  positional.placeholder = "SEARCH|DIR";
  parser.add_option("--search", "NAME", options.search, "where the game begins, beside a folder");
  parser.add_option("--break", "FLAW", options.flaw, "find the way in which this flaw breaks");
  parser.add_flag("--list", options.list, "list the searches, and the flaws that break in each");
  parser.add_flag("--web", options.web, "play in a browser; the page is served on 127.0.0.1");
  parser.add_flag("--any-fault", options.any_fault,
                  "more than the search allows: even the reference may break");
  parser.add_option("--choices", "LIST", options.choices, "make these choices first: 3,1,2");
  parser.add_option("--save", "FILE", options.save, "keep the way, for demo --replay");
  parser.add_flag("--json", options.json, "how it stands after --choices; nothing is asked");
  add_diagram_options(parser, options.diagrams);
  parser.parse(fmt::format("dsys {} play", problem.name), args);
  options.diagrams.settle(options.json);
  sort_out_game(problem, parser, implementation_args.place, options);
  terminal::Terminal terminal;
  std::string scenario;
  const auto implementation = implementation_args.named(problem, parser, scenario, terminal);
  if (!implementation) return finished(terminal, exit_violation);
  options.implementation = *implementation;
  return finished(terminal, play(problem, options, terminal));
}

}  // namespace dsys::cli
