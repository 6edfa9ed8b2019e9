#include "apps/dsys/output/play_table.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"
#include "common/narration/counterexample_printer.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/visualizer/play/node_states.hpp"
#include "common/visualizer/record_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// A flaw that has no search of its own may break in one all the same, if not far from its opening.
void find_search(const problem::Problem& problem, const properties::Flaw& flaw,
                 PlaySettings& setting) {
  constexpr std::uint64_t states_of_a_look = 20'000;
  const bool is_named = !setting.search.empty();
  if (!is_named) setting.search = flaw.exploration;
  const std::string wanted = setting.search;
  for (const model_checker::Exploration& one : problem.explorations) {
    if (!wanted.empty() && one.name != wanted) continue;
    model_checker::SearchLimits limits;
    if (one.name != flaw.exploration) limits.states = states_of_a_look * (is_named ? 50 : 1);
    problem::Path path = narration::explored(problem, one, {.flaw = &flaw}, limits).path;
    if (!path.broken || path.steps.empty()) continue;
    setting.search = one.name;
    setting.shortest = std::move(path.steps);
    return;
  }
  const std::string_view name = flaw.name();
  if (is_named) {
    throw UsageError(
        fmt::format("--break {}: no way is known in which it breaks in {}; leave the search out",
                    name, wanted));
  }
  throw UsageError(fmt::format(
      "--break {1}: needs clocks or a longer run than a game has; `dsys {0} break {1} --html FILE` "
      "steps through it, `dsys {0} play --list` has the flaws to play",
      problem.name, name));
}

void allow_any_fault(model_checker::Exploration& search) {
  constexpr unsigned most = 15;
  search.faults = {most, most, most, most, most};
  for (model_checker::TimerBound& one : search.timers) one = {one.type, most, true};
  search.depth = UINT32_MAX;
}

problem::ExploreRequest players_of(const PlaySettings& setting) {
  problem::ExploreRequest request{.exploration = setting.search};
  setting.implementation.play_in(request);
  return request;
}

}  // namespace

void check_playable(const problem::Problem& problem) {
  if (!problem.explorations.empty()) return;
  throw UsageError(fmt::format(
      "play: {0} turns on numbers and time, not on the order of a few messages; `dsys {0} demo "
      "--html FILE` and `dsys {0} break FLAW --html FILE` step through its runs",
      problem.name));
}

PlaySettings setting_of(const problem::Problem& problem, const PlayOptions& options) {
  PlaySettings setting{
      .problem = problem,
      .search = options.search,
      .implementation = problem::implementation_named(problem, options.implementation)};
  const std::vector<std::string_view> names =
      names_of(problem.explorations, &model_checker::Exploration::name);
  if (!setting.search.empty() && find_exploration(problem, setting.search) == nullptr) {
    throw UsageError(fmt::format("{}: {} has no such search to play; {}", in_quotes(setting.search),
                                 problem.name, right_name(setting.search, names)));
  }
  std::string players = " --impl " + shell_quote(setting.implementation.word());
  if (!options.flaw.empty()) {
    const properties::Flaw& flaw = problem::flaw_named(problem, options.flaw);
    setting.implementation = {.flaw = &flaw};
    find_search(problem, flaw, setting);
    players = fmt::format(" --break {}", flaw.name());
  } else if (options.implementation == "reference") {
    players.clear();
  }
  if (setting.search.empty() && setting.implementation.flaw != nullptr)
    setting.search = setting.implementation.flaw->exploration;
  if (setting.search.empty()) setting.search = names[0];
  for (model_checker::Exploration& one : setting.problem.explorations) {
    one.symmetric.clear();
    if (options.any_fault) allow_any_fault(one);
  }
  setting.words = setting.search + players + (options.any_fault ? " --any-fault" : "");
  return setting;
}

PlayTable::PlayTable(PlaySettings setting)
    : setting_(std::move(setting)),
      game_(setting_.problem, players_of(setting_), visualizer::tab_name(setting_.implementation),
            setting_.shortest) {}

bool PlayTable::choose(const std::string& word) {
  std::size_t number = 0;
  const char* const end = word.data() + word.size();
  const bool is_number = std::from_chars(word.data(), end, number).ptr == end;
  if (!is_number || number == 0 || number > game_.choices().size()) return false;
  game_.choose(number);
  return true;
}

std::vector<std::string> PlayTable::hear(const std::string& word) {
  if (word == "?") return game_.fears();
  if (word == "s") return visualizer::node_states_of(game_.recording());
  if (word == "h") return {game_.hint()};
  if (word == "q") {
    has_ended_ = true;
    return {};
  }
  if (word == "u") {
    if (game_.chosen().empty()) return {"There is nothing to take back."};
    game_.take_back();
    return {};
  }
  if (choose(word)) return {};
  const std::size_t count = game_.choices().size();
  return {fmt::format(
      "{} is no choice: {}u takes back, s shows the nodes, ? says what to fear, h hints, q ends.",
      in_quotes(word), count == 0 ? "" : fmt::format("1 to {} happens, ", count))};
}

void PlayTable::choose_all(const std::string& numbers) {
  for (const std::string_view word : pieces_between(numbers, ',')) {
    if (choose(std::string(word))) continue;
    const std::size_t count = game_.choices().size();
    throw UsageError(fmt::format("--choices: number {} of them is {}, but {}",
                                 game_.chosen().size() + 1, in_quotes(word),
                                 count == 0 ? "the game is over before it"
                                            : fmt::format("there the choices are 1 to {}", count)));
  }
}

std::string PlayTable::task() const {
  if (game_.par() == 0) {
    return fmt::format("You are the network, and {} plays the nodes. Can you break a guarantee?",
                       setting_.implementation.text());
  }
  return fmt::format("{} You are the network: find the way in which this breaks. Par is {}.",
                     setting_.implementation.flaw->story, counted(game_.par(), "move"));
}

std::string PlayTable::outcome() const {
  const std::string moves = counted(game_.chosen().size(), "move");
  const std::string par = game_.par() == 0 ? "" : fmt::format("; par is {}", game_.par());
  if (const auto& failure = game_.recording().failure) {
    return fmt::format("The game ends after {}: the program of {} has failed.", moves,
                       failure->node);
  }
  if (game_.recording().is_broken) return fmt::format("You broke it in {}{}.", moves, par);
  return fmt::format("No broken guarantee has shown after {}{}{}.", moves,
                     game_.choices().empty() ? ", and nothing more can happen" : "", par);
}

std::string PlayTable::command() const {
  return fmt::format("dsys {} play {}{}{}", setting_.problem.name, setting_.words,
                     game_.chosen().empty() ? "" : " --choices ", fmt::join(game_.chosen(), ","));
}

visualizer::Page PlayTable::page() const {
  const properties::Flaw* const flaw = setting_.implementation.flaw;
  visualizer::RunView view{
      .title =
          fmt::format("{}: {}", setting_.problem.title, flaw != nullptr ? flaw->id : search().name),
      .about = fmt::format("{} The opening: {}. {}", task(), search().title, how_it_is_judged),
      .command = command(),
      .recordings = {game_.recording()}};
  if (setting_.implementation.word() != "reference") {
    view.recordings =
        visualizer::recordings_of_path(setting_.problem, players_of(setting_), game_.steps(),
                                       visualizer::tab_name(setting_.implementation));
  }
  if (const auto& mistake = game_.mistake()) {
    visualizer::Recording& recording = view.recordings[0];
    recording.frames[mistake->frame].is_told = recording.frames[mistake->frame].matters = true;
    recording.remarks.insert(recording.remarks.begin(), *mistake);
  }
  visualizer::Page page{.title = fmt::format("dsys {} play", setting_.problem.name)};
  page.views.push_back(std::move(view));
  return page;
}

}  // namespace dsys::cli
