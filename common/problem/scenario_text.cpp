#include "common/problem/scenario_text.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/ordered.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/problem/topology_syntax.hpp"
#include "common/simulator/exchange.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>

namespace dsys::problem {
namespace {

using simulator::Paragraph;

constexpr std::size_t lines_of_paragraph_max = 1000;
constexpr std::size_t participants_max = 300;
constexpr std::array<std::string_view, 3> head_words{"scenario", "search", "common"};
constexpr std::array<std::string_view, 9> scenario_words{
    "run", "watch", "tell", "hide", "judge", "answer", "points", "hint", "with"};

template <typename Words>
bool is_among(std::string_view word, const Words& words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// --- Paragraphs ---

// "scenario NAME [ID]: TITLE"
struct Heading {
  std::string_view name;
  std::string_view id;
  std::string_view title;

  explicit Heading(const Statement& head) : title(head.rest) {
    id = take_until(title, ':');
    name = take_until(id, ' ');
    const bool is_id =
        id.find("-SC") != std::string_view::npos && id.find(' ') == std::string_view::npos;
    if (!name.empty() && (id.empty() || is_id)) return;
    head.refuse(
        fmt::format("the form is `{} NAME: what happens`, with a name of one word", head.word));
  }
};

void include_common(const Map<std::string_view, Paragraph>& commons, const Statement& line,
                    Paragraph& into) {
  for (const std::string_view name : pieces_between(line.rest, ' ')) {
    const auto found = commons.find(name);
    if (found == commons.end() || &found->second == &into) {
      line.refuse(
          fmt::format("with {}: must be the NAME of a `common NAME` further up", in_quotes(name)));
    }
    if (into.size() > lines_of_paragraph_max) return;
    into.insert(into.end(), found->second.begin(), found->second.end());
  }
}

// Each scenario and search, with the lines of `common NAME` in place of each `with NAME`.
std::vector<Paragraph> paragraphs_of(const std::vector<Statement>& statements) {
  Map<std::string_view, Paragraph> commons;
  Set<std::pair<std::string_view, std::string_view>> heads;
  std::vector<Paragraph> all;
  Paragraph* open = nullptr;
  for (const Statement& line : statements) {
    if (is_among(line.word, head_words)) {
      const std::string_view name = Heading(line).name;
      if (!heads.insert({line.word, name}).second) {
        line.refuse(fmt::format("there is a {} {} already; give it another name", line.word,
                                in_quotes(name)));
      }
      open = line.word == "common" ? &commons[name] : &all.emplace_back(1, line);
    } else if (open == nullptr) {
      line.refuse("a file begins with `scenario NAME: what happens`; see `dsys help scenarios`");
    } else if (line.word == "with") {
      include_common(commons, line, *open);
    } else {
      open->push_back(line);
    }
    if (open->size() > lines_of_paragraph_max) {
      line.refuse(fmt::format("a scenario must have {} lines at most", lines_of_paragraph_max));
    }
  }
  return all;
}

std::span<const Statement> below_head(const Paragraph& lines) {
  return std::span(lines).subspan(1);
}

// --- Who takes part ---

const TopologyKeyword* find_word(const TopologySyntax& topology_syntax, std::string_view name) {
  for (const TopologyKeyword& one : topology_syntax.words) {
    if (one.usage.starts_with(name) && one.name() == name) return &one;
  }
  return nullptr;
}

void check_takes_part(NodeId node, const Statement& line, const simulator::Topology& topology) {
  const auto is_it = [&](const simulator::Participant& one) { return one.id == node; };
  if (std::any_of(topology.begin(), topology.end(), is_it)) return;
  std::vector<std::string> names;
  for (const simulator::Participant& one : topology) names.push_back(to_string(one.id));
  line.refuse(
      fmt::format("there is no node {}; one of {}", to_string(node), fmt::join(names, ", ")));
}

// Makes the topology of a paragraph, for one run.
class TopologyReader {
 public:
  TopologyReader(const TopologySyntax& topology_syntax, const Implementation& implementation,
                 unsigned nodes)
      : topology_syntax_(topology_syntax), implementation_(implementation), nodes_(nodes) {}

  simulator::Topology read(std::span<const Statement> lines) {
    const std::string complaint = attempt(lines);
    if (!complaint.empty()) {
      // The problem sees only the whole play. To blame is the line with which the complaint comes.
      std::size_t count = 1;
      while (attempt(lines.first(count)) != complaint) ++count;
      lines[count - 1].refuse(complaint);
    }
    simulator::create_peers(lines, topology_);
    for (const auto& [node, line] : named_) check_takes_part(node, *line, topology_);
    return std::move(topology_);
  }

 private:
  // What is wrong with these lines; empty: nothing.
  std::string attempt(std::span<const Statement> lines) {
    try {
      topology_ = topology_syntax_.topology([&](void* setup) { fill(setup, lines); },
                                            implementation_, nodes_);
    } catch (const UsageError& error) {
      return error.what();
    }
    if (topology_.size() <= participants_max) return {};
    return fmt::format("too many take part; it must be {} at most", participants_max);
  }

  void fill(void* setup, std::span<const Statement> lines) {
    for (const Statement& line : lines) {
      const TopologyKeyword* const known = find_word(topology_syntax_, line.word);
      if (known == nullptr) continue;
      Notation rest(line.rest, known->form);
      known->take(setup, rest, line.word);
      for (const NodeId node : rest.named_nodes()) named_.try_emplace(node, &line);
    }
  }

  const TopologySyntax& topology_syntax_;
  const Implementation& implementation_;
  unsigned nodes_;
  simulator::Topology topology_;
  Map<NodeId, const Statement*> named_;
};

bool is_of_talk(const Statement& line) {
  return is_among(line.word, simulator::exchange_words);
}

simulator::MakeTopology topology_maker(const Problem& problem,
                                       const std::shared_ptr<const Paragraph>& lines) {
  return [topology_syntax = problem.topology_syntax, types = problem.all_types, lines](
             const Implementation& implementation, unsigned nodes) {
    simulator::Topology topology =
        TopologyReader(*topology_syntax, implementation, nodes).read(*lines);
    if (std::any_of(lines->begin(), lines->end(), is_of_talk)) {
      simulator::hand_out_lines(*lines, *types, properties::vocabulary_of(*types, topology, {}),
                                topology);
    }
    return topology;
  };
}

// --- What is judged ---

void add_judged(const Problem& problem, std::string_view rest, std::vector<std::string_view>& ids) {
  while (!rest.empty()) {
    std::string_view id = take_until(rest, ' ');
    if (id.ends_with(',')) id.remove_suffix(1);
    if (id == "only") {
      ids.clear();
    } else if (!is_among(id, ids)) {
      ids.push_back(property_named(problem, id).id);
    }
  }
}

// --- A scenario ---

struct RunLine {
  Duration length{};
  unsigned nodes = 0;
  std::optional<unsigned> fewest{};
  std::optional<unsigned> most{};
  std::string delay{};
  int loss = 0;
  int duplicate = 0;
  int reorder = 0;
  Duration sync{};
};
DSYS_DESCRIBE(RunLine, length, nodes, fewest, most, delay, loss, duplicate, reorder, sync)
constexpr std::string_view run_form =
    ".length:1ms..60m .nodes:1..100 .fewest:1..100 .most:1..100 .loss:0..100 .duplicate:0..100 "
    ".reorder:0..100 .sync:..1m";

simulator::Delay delay_written(std::string_view word) {
  const bool is_mean = word.starts_with('~');
  const std::size_t dots = word.find("..");
  const bool is_range = dots != std::string_view::npos;
  const auto low = parse_duration(is_mean ? word.substr(1) : word.substr(0, dots));
  const auto high = is_range ? parse_duration(word.substr(dots + 2)) : low;
  if (!low || !high || *low <= 0ms || *high < *low || *high > 1min) {
    throw UsageError(fmt::format(
        "delay {}: must be a time above 0ms and up to 60s: 2ms, 1ms..10ms, or ~3ms on average",
        in_quotes(word)));
  }
  if (is_mean) return simulator::Delay::exponential(*low);
  return is_range ? simulator::Delay::uniform(*low, *high) : simulator::Delay::fixed(*low);
}

void take_run(std::string_view rest, RunLine& run, simulator::Scenario& scenario) {
  Notation(rest, FieldForm(run_form)).read_rest(run);
  scenario.length = run.length;
  scenario.nodes = run.nodes;
  scenario.nodes_min = run.fewest.value_or(run.most ? 1 : run.nodes);
  scenario.nodes_max = run.most.value_or(run.fewest ? std::max(25U, run.nodes) : run.nodes);
  if (run.nodes < scenario.nodes_min || run.nodes > scenario.nodes_max) {
    throw UsageError(fmt::format("nodes={}: must be from fewest={} to most={}", run.nodes,
                                 scenario.nodes_min, scenario.nodes_max));
  }
  if (!run.delay.empty()) scenario.link.delay = delay_written(run.delay);
  scenario.link.loss_percent = run.loss;
  scenario.link.duplicate_percent = run.duplicate;
  scenario.link.reorder_percent = run.reorder;
  scenario.sync_delay = run.sync;
}

bool is_step(const Problem& problem, const Statement& line) {
  return !is_among(line.word, scenario_words) && !is_of_talk(line) &&
         find_word(*problem.topology_syntax, line.word) == nullptr;
}

void take_line(const Problem& problem, const Statement& line, RunLine& run,
               simulator::Scenario& into) {
  if (line.word == "run") take_run(line.rest, run, into);
  if (line.word == "watch") into.look_for = line.rest;
  if (line.word == "judge") add_judged(problem, line.rest, into.properties);
  if (line.word == "hint") into.hint = line.rest;
  if (line.word == "points") {
    into.points = static_cast<unsigned>(parse_integer("points", line.rest, 1, 1000));
  }
  if (is_step(problem, line)) into.script.push_back(line.text);
}

simulator::Scenario scenario_written(const Problem& problem, simulator::Scenario scenario,
                                     Paragraph lines) {
  const Heading head(lines[0]);
  scenario.name = head.name;
  scenario.id = head.id.empty() ? head.name : head.id;
  scenario.title = head.title.empty() ? head.name : head.title;
  RunLine run{.length = scenario.length, .nodes = scenario.nodes, .sync = scenario.sync_delay};
  for (const Statement& line : below_head(lines)) {
    line.blamed_for([&] { take_line(problem, line, run, scenario); });
  }
  scenario.source = std::make_shared<const Paragraph>(std::move(lines));
  scenario.topology = topology_maker(problem, scenario.source);
  return scenario;
}

// Of a word that begins no line, all that do are in question, not only the faults.
void check_begins_step(const Problem& problem, std::string_view word) {
  if (parse_duration(word)) return;
  if (is_digit(word[0])) {
    throw UsageError(
        fmt::format("{}: must be a time with its unit, such as 800ms or 1.5s", in_quotes(word)));
  }
  std::vector<std::string_view> known{"after", "when", "event"};
  for (simulator::FaultText fault : simulator::fault_texts())
    known.push_back(take_until(fault.form, ' '));
  if (is_among(word, known)) return;
  std::vector<std::string_view> others(scenario_words.begin(), scenario_words.end());
  others.insert(others.end(), simulator::exchange_words.begin(), simulator::exchange_words.end());
  for (const TopologyKeyword& one : problem.topology_syntax->words) others.push_back(one.name());
  known.insert(known.begin(), others.begin(), others.end());
  known.push_back(head_words[0]);
  const std::string_view meant = nearest_name(word, known);
  throw UsageError(fmt::format(
      "{} begins no line in {}; {}", in_quotes(word), problem.name,
      meant.empty() ? fmt::format("a step such as `300ms crash n1`, or {}", fmt::join(others, ", "))
                    : fmt::format("did you mean {}?", meant)));
}

// Each step waits for the one before it, so an earlier time behind a later one is a mistake.
void check_order_of_times(std::span<const Statement> lines) {
  Time latest{};
  for (const Statement& line : lines) {
    const Time time = parse_duration(line.word).value_or(latest);
    if (time < latest) {
      line.refuse(fmt::format("{} stands behind a step at {}; write the steps in the order of time",
                              line.word, to_string(latest)));
    }
    latest = time;
  }
}

// --- A search ---

struct TimerLine {
  std::string type;
  unsigned most = 1;
  bool early = false;
};
DSYS_DESCRIBE(TimerLine, type, most, early)

struct BoundsLine {
  unsigned nodes = 0;
  std::uint32_t steps = 0;
  std::size_t in_flight = 0;
  std::vector<NodeId> alike{};
  model_checker::FaultBounds faults{};
  std::vector<TimerLine> timers{};
};
DSYS_DESCRIBE(BoundsLine, nodes, steps, in_flight, alike, faults, timers)

model_checker::Exploration search_written(const Problem& problem, Paragraph lines) {
  const Heading head(lines[0]);
  model_checker::Exploration search{.name = head.name, .title = head.title};
  BoundsLine bounds{search.nodes, search.depth, search.in_flight_most};
  for (const Statement& line : below_head(lines)) {
    if (line.word == "bounds") {
      line.blamed_for([&] { Notation(line.rest).read_rest(bounds); });
    } else if (line.word == "judge") {
      line.blamed_for([&] { add_judged(problem, line.rest, search.properties); });
    } else if (line.word == "open") {
      for (const auto step : pieces_between(line.rest, ';')) search.prefix.push_back(step);
    } else if (find_word(*problem.topology_syntax, line.word) == nullptr) {
      line.refuse(
          fmt::format("{} begins no line of a search; bounds, judge, open, or who takes part",
                      in_quotes(line.word)));
    }
  }
  search.nodes = bounds.nodes;
  search.depth = bounds.steps;
  search.in_flight_most = bounds.in_flight;
  search.symmetric = bounds.alike;
  search.faults = bounds.faults;
  for (const TimerLine& one : bounds.timers) {
    search.timers.push_back({kept_for_ever(one.type), one.most, one.early});
  }
  search.source = std::make_shared<const Paragraph>(std::move(lines));
  search.topology = topology_maker(problem, search.source);
  return search;
}

}  // namespace

ScenarioSet read_scenarios(const Problem& problem, std::string_view file, std::string_view text) {
  return scenarios_among(problem, statements_of(file, text));
}

ScenarioSet scenarios_among(const Problem& problem, const std::vector<Statement>& statements) {
  simulator::Scenario default_value = problem.topology_syntax->defaults;
  default_value.nodes_min = default_value.nodes_max = default_value.nodes;
  default_value.properties =
      properties::ids_of(problem.properties, properties::PropertyKind::always);
  ScenarioSet all;
  for (Paragraph& lines : paragraphs_of(statements)) {
    if (lines[0].word == "search") {
      all.explorations.push_back(search_written(problem, std::move(lines)));
    } else {
      all.scenarios.push_back(scenario_written(problem, default_value, std::move(lines)));
    }
  }
  return all;
}

void check_written(const Problem& problem, const simulator::Scenario& scenario) {
  const auto lines = below_head(*scenario.source);
  // First: with a misspelt line somebody is missing from the topology.
  for (const Statement& line : lines) {
    if (is_step(problem, line)) line.blamed_for([&] { check_begins_step(problem, line.word); });
  }
  check_order_of_times(lines);
  const simulator::Vocabulary words = properties::vocabulary_of(
      *problem.all_types, scenario.topology(problem.reference, scenario.nodes), scenario.roles);
  for (const Statement& line : lines) {
    if (!is_step(problem, line)) continue;
    line.blamed_for([&] { simulator::check_words(simulator::parse_step(line.text), words); });
  }
}

void check_written(const Problem& problem, const model_checker::Exploration& exploration) {
  const Statement& head = exploration.source->front();
  const simulator::Vocabulary words = properties::vocabulary_of(*problem.all_types, {}, {});
  for (const model_checker::TimerBound& one : exploration.timers) {
    if (words.timers.contains(std::string(one.type))) continue;
    head.refuse(fmt::format("there is no timer {}; `dsys {} help faults` has all",
                            in_quotes(one.type), problem.name));
  }
  head.blamed_for([&] {
    const Path opened = problem.retrace({.exploration = std::string(exploration.name)}, {});
    if (opened.failure) head.refuse(opened.failure->what);
  });
}

std::string scenario_text(const simulator::Scenario& scenario) {
  std::string text(scenario.source->front().written);
  for (const Statement& line : below_head(*scenario.source))
    text.append("\n  ").append(line.written);
  return text;
}

}  // namespace dsys::problem
