#include "problems/cap/commands/sides.hpp"

#include "common/core/numbers.hpp"
#include "common/formats/json.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/cap/harness/participants.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cap {
namespace {

using problem::CustomValues;
using problem::last_value;
using terminal::Terminal;

constexpr Time split_at = 1s;
constexpr Time heal_at = 5s;

// --- The conversation ---

// One client on the larger side, one on the smaller.
struct Line {
  NodeId client{};
  Action action{};
  Number value = 0;
  Time from{};
};
constexpr NodeId c1 = node_id('c', 1);
constexpr NodeId c2 = node_id('c', 2);
constexpr std::array lines{
    Line{c1, Action::put, 1, 100ms},   Line{c2, Action::get, 0, 600ms},
    Line{c1, Action::put, 2, 1'100ms}, Line{c2, Action::get, 0, 1'600ms},
    Line{c2, Action::put, 3, 2'900ms}, Line{c1, Action::get, 0, 4'200ms},
    Line{c2, Action::get, 0, 5'500ms}, Line{c1, Action::get, 0, 5'800ms},
};

bool is_during_split(const Line& line) {
  return line.from > split_at && line.from < heal_at;
}

Client speaker(NodeId self, NodeId replica) {
  Client client{.first_after = 0ms, .pause_between = 0ms};
  for (const Line& one : lines) {
    if (one.client == self) {
      client.wishes.push_back({replica, one.action, "x", one.value, one.from});
    }
  }
  return client;
}

// --- By each store ---

struct Answer {
  Answered answered;
  Duration wait{};
};

class Notebook final : public Observer {
 public:
  void observe(const Event& event) override {
    if (output_of<Requested>(event) != nullptr) asked_[event.node] = event.time;
    const auto* const answered = output_of<Answered>(event);
    if (answered != nullptr) {
      answers[event.node].push_back({*answered, event.time - asked_[event.node]});
    }
  }
  std::map<NodeId, std::vector<Answer>> answers;

 private:
  std::map<NodeId, Time> asked_;
};

struct Column {
  Mode mode{};
  std::vector<Answer> answers;  // to each line
  bool is_linearizable = false;
};

struct Question {
  std::uint64_t seed = 1;
  unsigned replicas = 5;
  Duration delay = 10ms;

  unsigned larger_side() const { return replicas / 2 + 1; }
};

// The clients hope for a consistent store from either, so both are judged alike.
Column played(Mode mode, const Question& question) {
  const Implementation replicas([mode](NodeId self, const Value& given) {
    StoreConfig config = *static_cast<const StoreConfig*>(given.address);
    config.mode = mode;
    return reference()(self, config);
  });
  std::string sides;
  for (unsigned i = 1; i <= question.replicas; ++i) {
    const std::string_view mark = i == 1 ? "" : i == question.larger_side() + 1 ? "|" : ",";
    sides += fmt::format("{}n{}", mark, i);
  }
  const Scenario scenario{.id = "",
                          .name = "sides",
                          .title = "",
                          .look_for = "",
                          .nodes = question.replicas,
                          .length = 8s,
                          .link = {.delay = simulator::Delay::fixed(question.delay)},
                          .topology = [](const Implementation& implementation, unsigned nodes) {
                            return topology_of(implementation, nodes,
                                               {.clients = {speaker(c1, node_id('n', 1)),
                                                            speaker(c2, node_id('n', nodes))}});
                          }};
  Notebook notebook;
  const properties::RunResult result =
      problem().run(scenario, replicas, problem::properties_named(problem().properties, {"CP-S1"}),
                    {.seed = question.seed,
                     .script = {{fmt::format("{} split {}", to_string(split_at), sides),
                                 fmt::format("{} heal", to_string(heal_at))}}},
                    {&notebook});
  Column column{.mode = mode, .is_linearizable = !result.any_broken()};
  std::map<NodeId, std::size_t> next;
  for (const Line& one : lines) {
    column.answers.push_back(notebook.answers.at(one.client).at(next[one.client]++));
  }
  return column;
}

// --- In words ---

// The last value that was written before this line, if it was.
Number current_value(const Column& column, std::size_t line) {
  Number value = 0;
  for (std::size_t i = 0; i < line; ++i) {
    const bool is_written =
        lines.at(i).action == Action::put && column.answers[i].answered.outcome == Outcome::done;
    if (is_written) value = lines.at(i).value;
  }
  return value;
}

struct Cell {
  std::string text;
  terminal::Style style = terminal::Style::plain;
};

Cell answer_cell(const Column& column, std::size_t line) {
  const Answered& answer = column.answers[line].answered;
  if (answer.outcome != Outcome::done) {
    return {std::string(enumerator_name(answer.outcome)), terminal::Style::fault};
  }
  if (lines.at(line).action == Action::put) return {"done"};
  const std::string values = fmt::format("{}", fmt::join(answer.values, " and "));
  const bool is_old = std::find(answer.values.begin(), answer.values.end(),
                                current_value(column, line)) == answer.values.end();
  if (is_old) return {values + ", an old value", terminal::Style::bad};
  return {answer.values.size() > 1 ? values + ": which?" : values};
}

std::string done_text(const Column& column, NodeId client) {
  int asked = 0;
  int done = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (lines.at(i).client != client || !is_during_split(lines.at(i))) continue;
    ++asked;
    if (column.answers[i].answered.outcome == Outcome::done) ++done;
  }
  return fmt::format("{} of {} done", done, asked);
}

std::string line_text(const Line& line) {
  return line.action == Action::put ? fmt::format("{} writes x := {}", line.client, line.value)
                                    : fmt::format("{} reads x", line.client);
}

std::string seconds_text(Time time) {
  return fmt::format("{:.1f} s", static_cast<double>(time / 1ms) / 1000);
}

std::string padded(const Cell& cell, const Terminal& terminal) {
  constexpr std::size_t width = 20;
  return terminal.styled(cell.style, cell.text) +
         std::string(width - std::min(width, cell.text.size()), ' ');
}

void print(const Question& question, const std::vector<Column>& columns, Terminal& terminal) {
  const auto row = [&](std::string_view when, std::string_view what, auto text) {
    std::string line = fmt::format("  {:>5}  {:<28}", when, what);
    for (const Column& one : columns) line += padded(Cell{text(one)}, terminal);
    terminal.line(line.substr(0, line.find_last_not_of(' ') + 1));
  };
  const auto headline = [&](Time time, std::string_view text) {
    terminal.line(terminal.styled(terminal::Style::fault,
                                  fmt::format("  {:>5}  {}", seconds_text(time), text)));
  };
  terminal.paragraph(fmt::format(
      "{} replicas have a copy of x; c1 asks n1, and c2 asks n{}. For {} the network "
      "is split, with {} replicas on the side of c1 and {} on that of c2. What do clients see?",
      question.replicas, question.replicas, to_string(heal_at - split_at), question.larger_side(),
      question.replicas - question.larger_side()));
  terminal.line();
  row("", "", [](const Column& one) { return std::string(enumerator_name(one.mode)); });
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool is_first = i > 0 && !is_during_split(lines.at(i - 1));
    if (is_during_split(lines.at(i)) && is_first) headline(split_at, "the network splits");
    const bool is_whole_again = lines.at(i).from > heal_at && lines.at(i - 1).from < heal_at;
    if (is_whole_again) headline(heal_at, "the network is whole again");
    row(seconds_text(lines.at(i).from), line_text(lines.at(i)),
        [&](const Column& one) { return answer_cell(one, i); });
  }
  terminal.line();
  row("", "c1, during the split", [](const Column& one) { return done_text(one, c1); });
  row("", "c2, during the split", [](const Column& one) { return done_text(one, c2); });
  row("", "as if there were one copy",
      [](const Column& one) { return one.is_linearizable ? "yes" : "no"; });
  row("", "a write takes, before it",
      [](const Column& one) { return to_string(one.answers[0].wait); });
  terminal.line();
  terminal.paragraph(
      "While the network is split, a store can be right or answer everywhere, not both. That is "
      "the CAP theorem. When nothing fails, it can be right or fast.");
  terminal.line();
  terminal.line("  dsys cap demo --scenario proof     the left side, step by step");
  terminal.line("  dsys cap demo --scenario cart      the right side, and how it merges");
  terminal.line("  dsys cap break                     stores that promise both");
}

Json json_of(const Question& question, const std::vector<Column>& columns) {
  Json stores = Json::array();
  for (const Column& one : columns) {
    Json answers = Json::array();
    for (std::size_t i = 0; i < lines.size(); ++i) {
      const Answer& answer = one.answers[i];
      answers.push_back({{"client", to_string(lines.at(i).client)},
                         {"action", enumerator_name(lines.at(i).action)},
                         {"from_ns", lines.at(i).from.count()},
                         {"outcome", enumerator_name(answer.answered.outcome)},
                         {"values", answer.answered.values},
                         {"wait_ns", answer.wait.count()}});
    }
    stores.push_back({{"mode", enumerator_name(one.mode)},
                      {"linearizable", one.is_linearizable},
                      {"answers", answers}});
  }
  return {{"replicas", question.replicas},
          {"split_ns", split_at.count()},
          {"heal_ns", heal_at.count()},
          {"stores", stores}};
}

void show(const CustomValues& values, bool json, Terminal& terminal) {
  const Question question{
      .seed = parse_integer("--seed", last_value(values, "seed", "1"), 0, UINT64_MAX),
      .replicas =
          static_cast<unsigned>(parse_integer("--nodes", last_value(values, "nodes", "5"), 3, 25)),
      .delay = 1ms * parse_integer("--delay", last_value(values, "delay", "10"), 1, 100)};
  const std::vector<Column> columns{played(Mode::consistent, question),
                                    played(Mode::available, question)};
  if (json) return terminal.line(json_of(question, columns).dump());
  print(question, columns, terminal);
}

}  // namespace

problem::CustomSubcommand sides_demo() {
  return {.options = {{"--delay", "MS", "so many milliseconds a message takes, up to 100 (10)"}},
          .show = show};
}

}  // namespace dsys::cap
