#include "problems/service/commands/storm.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "problems/service/commands/storm_screens.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::service::storm {
namespace {

using problem::CustomValues;
using problem::last_value;

constexpr int tries_max = 5;           // gRPC's limit too; here it makes ten million calls
constexpr Duration trigger_max = 30s;  // leaves time to see what follows

bool is_given(const CustomValues& values, std::string_view name) {
  return !problem::all_values(values, name).empty();
}

struct Percents {
  int lowest = 0;
  int highest = 100;
  int step = 1;
};

// "70%", or "70".
int read_percent(std::string_view flag, std::string_view word, const Percents& allowed) {
  int percent = 0;
  const char* const end = word.data() + word.size() - (word.ends_with('%') ? 1 : 0);
  const auto [stop, error] = std::from_chars(word.data(), end, percent);
  const bool is_allowed =
      percent >= allowed.lowest && percent <= allowed.highest && percent % allowed.step == 0;
  if (error == std::errc{} && stop == end && is_allowed) return percent;
  throw UsageError(fmt::format("{} {}: must be from {}% to {}%, in steps of {}%", flag,
                               in_quotes(word), allowed.lowest, allowed.highest, allowed.step));
}

int read_trigger(std::string_view word) {
  const std::optional<Duration> time = parse_duration(word);
  if (time && *time >= 1s && *time <= trigger_max && *time % 1s == 0s) {
    return static_cast<int>(*time / 1s);
  }
  throw UsageError(fmt::format("--trigger {}: must be whole seconds from 1s to {}s, such as 3s",
                               in_quotes(word), trigger_max / 1s));
}

View read_view(const CustomValues& values) {
  if (!is_given(values, "each")) return is_given(values, "rescue") ? View::rescue : View::opening;
  if (is_given(values, "rescue")) throw UsageError("--each and --rescue: give one of the two");
  return View::each;
}

Question read_question(const CustomValues& values) {
  if (is_given(values, "nodes")) {
    throw UsageError("--nodes: needs a --scenario; here --left says how many servers stay");
  }
  Question question{.view = read_view(values)};
  Incident& incident = question.incident;
  incident.seed = parse_integer("--seed", last_value(values, "seed", "1"), 0, UINT64_MAX);
  incident.load_percent =
      read_percent("--load", last_value(values, "load", "70%"), {.lowest = 1, .highest = 95});
  incident.left_percent = read_percent("--left", last_value(values, "left", "50%"),
                                       {.highest = 90, .step = 100 / stock_servers});
  incident.seconds = read_trigger(last_value(values, "trigger", "10s"));
  question.naive.tries =
      static_cast<int>(parse_integer("--tries", last_value(values, "tries", "3"), 1, tries_max));
  question.naive.layers =
      static_cast<int>(parse_integer("--layers", last_value(values, "layers", "3"), 1, layers_max));
  question.budget_percent = read_percent("--budget", last_value(values, "budget", "10%"), {});
  if (question.view == View::rescue && is_given(values, "budget")) {
    throw UsageError("--budget: no system of --rescue has one; give one of the two");
  }
  return question;
}

void show(const CustomValues& values, bool json, terminal::Terminal& terminal) {
  const Question question = read_question(values);
  const bool csv = is_given(values, "csv");
  if (csv && json) throw UsageError("--csv and --json: give one of the two");
  const std::vector<Row> rows = compare(question);
  if (json) return print_json(question, rows, terminal);
  if (csv) return print_csv(rows, terminal);
  print_screen(question, rows, terminal);
}

}  // namespace
}  // namespace dsys::service::storm

namespace dsys::service {

problem::CustomSubcommand storm_demo() {
  return {.options = {{"--each", "", "one protection at a time"},
                      {"--rescue", "", "what an operator can do once the storm is there"},
                      {"--load", "PERCENT", "of what stock can serve, up to 95% (70%)"},
                      {"--trigger", "TIME", "how long the fault lasts, up to 30s (10s)"},
                      {"--left", "PERCENT", "of stock's servers work during the fault (50%)"},
                      {"--tries", "N", "in each layer that retries, up to 5 (3)"},
                      {"--layers", "N", "that retry, from the lowest: 1, 2 or 3 (3)"},
                      {"--budget", "PERCENT", "retries for 100 calls, where protected (10%)"},
                      {"--csv", "", "a table for a spreadsheet, second by second"}},
          .show = storm::show};
}

}  // namespace dsys::service
