// Who takes part in a scenario: the nodes n1, n2, ..., each with a ring, and who asks them.
#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/problem/topology_syntax.hpp"
#include "problems/hashring/environment/conversation.hpp"
#include "problems/hashring/harness/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::hashring {
namespace {

struct ScenarioConfig {
  std::vector<Setup> setups;
  Setup of_all;  // only its pins
  std::vector<Asker> askers;
  std::vector<Writer> writers;
  std::int64_t puts = 0;

  Asker& asker() { return askers.empty() ? askers.emplace_back() : askers.back(); }
};

// --- Reading ---

template <typename Line>
Line& next_line(ScenarioConfig& scenario_config) {
  std::vector<Passage>& passages = scenario_config.asker().passages;
  if (passages.empty()) passages.emplace_back();
  return std::get<Line>(passages.back().lines.emplace_back(Line{}));
}

Tempo& next_client(ScenarioConfig& scenario_config) {
  return scenario_config.askers.emplace_back().tempo;
}

void read_to(ScenarioConfig& scenario_config, Notation& rest) {
  Passage& passage = scenario_config.asker().passages.emplace_back();
  while (rest.has_more()) {
    const NodeId node = passage.nodes.emplace_back(rest.next<NodeId>("to"));
    if (!is_under_test(node)) throw UsageError("only nodes answer questions; write `to n1`");
  }
}

struct Putting {
  std::vector<std::string> keys;
  RingVersion version = 0;
};
DSYS_DESCRIBE(Putting, keys, version)

void read_put(ScenarioConfig& scenario_config, Notation& rest) {
  Putting line;
  rest.read_rest(line);
  for (const std::string& key : line.keys) {
    if (++scenario_config.puts > 2000)
      throw UsageError("a scenario puts 2000 keys at most; name fewer");
    next_line<RingProtocol::Message>(scenario_config) =
        Put{.key = key, .value = scenario_config.puts, .version = line.version};
  }
}

void read_ask(ScenarioConfig& scenario_config, Notation& rest) {
  const auto message = rest.message<RingProtocol::Message>();
  if (message.type_name().ends_with("Reply")) {
    throw UsageError("no node answers a reply; ask a question, such as `ask Points`");
  }
  next_line<RingProtocol::Message>(scenario_config) = message;
}

void read_talk(ScenarioConfig& scenario_config, Notation& rest) {
  if (scenario_config.asker().plan != nullptr)
    throw UsageError("a client has one talk; begin another with `client`");
  std::vector<std::string_view> names;
  for (const auto& one : named_talks()) names.push_back(one.first);
  scenario_config.asker().plan = named_talks().at(names[rest.choice("talk", names)]);
}

// --- Casting ---

void check_server_name(const std::string& name, const Asker& asker,
                       const ScenarioConfig& scenario_config) {
  if (name.empty()) throw UsageError("a server needs a name, as in `add server1`");
  const auto is_it = [&](const Given& one) { return to_string(one.node) == name; };
  if (scenario_config.writers.empty() || std::any_of(asker.given.begin(), asker.given.end(), is_it))
    return;
  throw UsageError(fmt::format("no writer can reach the server {}; name it as a node: `add n1`",
                               in_quotes(name)));
}

// About how many keys and points the nodes have to go through. It is much the same for each seed.
std::uint64_t checked_work(const Asker& asker, const ScenarioConfig& scenario_config) {
  std::map<NodeId, std::uint64_t> virtual_nodes;
  for (const Given& one : asker.given) virtual_nodes[one.node] = one.setup.virtual_nodes;
  std::map<NodeId, std::uint64_t> points;
  std::uint64_t work = 0;
  Random random(1);
  for (const Question& question : asker.all_questions(random)) {
    std::uint64_t& size = points[question.to];
    question.message.visit([&](const auto& one) {
      if constexpr (requires { one.name; }) check_server_name(one.name, asker, scenario_config);
      if constexpr (requires { one.weight; }) size += one.weight * virtual_nodes[question.to];
      if constexpr (requires { one.keys; }) work += size_of(one.keys);
    });
    // A walk for copies may go round the whole circle.
    const auto* const copies = question.message.as<Replicas>();
    work += size + (copies == nullptr ? 0 : size_of(copies->keys) * size / 20);
  }
  return work;
}

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& scenario_config) {
  if (scenario_config.setups.size() > nodes) {
    throw UsageError(fmt::format("there are more lines `node` than nodes; write `run nodes={}`",
                                 scenario_config.setups.size()));
  }
  if (scenario_config.askers.empty())
    throw UsageError("nobody asks anything; write `add A`, and then `look`");
  Topology topology;
  std::vector<Given> given;
  Setup setup;
  for (const NodeId name : node_ids('n', nodes)) {
    if (given.size() < scenario_config.setups.size()) setup = scenario_config.setups[given.size()];
    setup.pins = scenario_config.of_all.pins;
    given.push_back({name, setup});
    topology.push_back({name, implementation(name, setup)});
  }
  std::uint32_t number = 0;
  std::uint64_t work = 0;
  for (Asker asker : scenario_config.askers) {
    if (asker.plan != nullptr && !asker.passages.empty()) {
      throw UsageError("a talk is all that its client asks; begin another one with `client`");
    }
    asker.given = given;
    work += checked_work(asker, scenario_config) + nodes * setup.pins.size();
    if (work > 3'000'000) {
      throw UsageError("the questions cover more than 3 million keys and points; ask for fewer");
    }
    const NodeId name = node_id(scenario_config.writers.empty() ? 'c' : 'o', ++number);
    topology.push_back({name, factory_of<RingProtocol>(std::move(asker))});
  }
  number = 0;
  for (Writer writer : scenario_config.writers) {
    writer.informant = node_id('n', 1);
    for (int i = 1; i <= 8; ++i) writer.keys.list.push_back(fmt::format("cart{}", i));
    topology.push_back({node_id('c', ++number), factory_of<RingProtocol>(std::move(writer))});
  }
  return topology;
}

}  // namespace

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  using problem::word_read_by;
  static const std::vector<problem::TopologyKeyword> words{
      word<&ScenarioConfig::setups>(
          "node", "n1, then n2, ...: each keeps a ring; the last line holds for all others",
          "virtual_nodes:1..10000 hash_seed:..18446744073709551615 load_percent:100..10000"),
      word<&ScenarioConfig::of_all>(
          "pin", "positions that all nodes take instead of a hash: [(\"A#0\" 10) (key1 9)]",
          "pins .position:..18446744073709551615"),
      word<next_line<Adding>>(
          "add", "the client c1 adds a server to the ring; versions count up by themselves",
          ".weight:1..1000"),
      word<next_line<AddingAll>>(
          "add-all", "several, shuffled by the seed if you say so: [A B (C 2)]", ".weight:1..1000"),
      word<next_line<Removing>>("remove", "a server leaves"),
      word<next_line<KeyChoice>>(
          "keys",
          "what `look` asks for from here on, instead of key1 to key100: the list, and so many "
          "numbered keys; without `first` the seed chooses which"),
      word<next_line<Looking>>("look", "a question for each that you name; alone, for the owners"),
      word_read_by<ScenarioConfig, read_put>(
          "put [KEY...] version=0",
          "a write of each key, by that ring; n1 takes those of a server named n1"),
      word_read_by<ScenarioConfig, read_ask>(
          "ask MESSAGE",
          "any question of `dsys hashring protocol`: ask CompleteJoin name=A version=5",
          ".weight:1..1000"),
      word_read_by<ScenarioConfig, read_to>(
          "to NODE...", "who is asked the lines below, one node after the other; else all are"),
      word_read_by<ScenarioConfig, read_talk>(
          "talk NAME",
          "instead of such lines a built-in conversation, such as hot-key or replicas"),
      word<next_client>("client",
                        "the lines below are the next client's: c1, c2, ... ask at the same time",
                        ".pause:1ms.."),
      word<&ScenarioConfig::writers>(
          "writer",
          "c1, c2, ..., and the clients are o1, ... then: writes carts to their owners by the ring "
          "that n1 has shown it; the servers must be named n1, n2, ...",
          "puts starts_after renewed_after pause:1ms..")};
  static const problem::TopologySyntax whole =
      problem::topology_syntax_of(topology_of, words, {.nodes = 1});
  return whole;
}

}  // namespace dsys::hashring
