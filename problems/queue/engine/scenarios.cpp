#include "problems/queue/engine/scenarios.hpp"

#include "problems/queue/harness/participants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>
#include <span>
#include <sstream>
#include <string>
#include <utility>
#include <variant>

namespace dsys::queue {
namespace {

constexpr auto stagings =
    std::to_array<Staging>({{.scenario = "worker-dies", .tells_commits = true},
                            {.scenario = "old-topic", .deleted = 10},
                            {.scenario = "grow", .grows_at = 500ms * slowdown},
                            {"share"},
                            {"few"},
                            {"overload"},
                            {"consumer-crash"},
                            {"zombie"},
                            {"alone"},
                            {"noise"},
                            {"poison"},
                            {"storm"},
                            {"back-at-once"},
                            {"lost-answers"},
                            {"few-publishes"},
                            {"successor"},
                            {"flood"},
                            {"second-life"},
                            {"outbox"}});

// --- Slow motion ---

class SlowNode final : public Node {
 public:
  explicit SlowNode(std::unique_ptr<Node> node) : node_(std::move(node)) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    slowly(context, [&](AnyContext& slow) { node_->on_start(slow, disk); });
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    slowly(context, [&](AnyContext& slow) { node_->on_message(slow, from, message); });
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    slowly(context, [&](AnyContext& slow) { node_->on_timer(slow, timer); });
  }

 private:
  template <typename Handler>
  static void slowly(AnyContext& context, const Handler& handler) {
    const Time now = context.now() / slowdown;
    const HandlerEnvironment environment{.self = context.self(),
                                         .now = now,
                                         .wall_clock = context.wall_clock() - (context.now() - now),
                                         .seed = context.seed()};
    AnyContext slow(environment, context.random(), context.effects());
    handler(slow);
    for (Effect& effect : context.effects()) {
      if (auto* const timer = std::get_if<SetTimer>(&effect)) timer->after *= slowdown;
    }
  }

  std::unique_ptr<Node> node_;
};

Topology slowed(Topology topology) {
  for (simulator::Participant& one : topology) {
    one.factory = [quick = one.factory] { return std::make_unique<SlowNode>(quick()); };
  }
  return topology;
}

// With each word such as 700ms made longer. A scenario does not own its texts, so they are kept.
std::string_view slowed(std::string_view text) {
  std::istringstream words{std::string(text)};
  std::string slow;
  for (std::string word; words >> word;) {
    int number = 0;
    const std::string_view rest =
        std::from_chars(word.c_str(), word.c_str() + word.size(), number).ptr;
    if (!slow.empty()) slow += ' ';
    slow += rest.starts_with("ms") ? fmt::format("{}{}", number * slowdown, rest) : word;
  }
  return kept_for_ever(std::move(slow));
}

Scenario& find_in(std::vector<Scenario>& all, std::string_view name) {
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const Scenario& one) { return one.name == name; });
  DSYS_ASSERT(found != all.end());
  return *found;
}

// --- What is told otherwise ---

// With one broker, which lives. Kafka decides who works first.
void retell_worker_dies(Scenario& scenario) {
  scenario.title = "a worker dies after the work and before it says so";
  scenario.look_for = "Kafka hands out record 2 twice; its effect happens once";
  scenario.length = 10s;
  scenario.script = {"when * receives Applied offset=2 status=ok crash worker"};
  scenario.roles = {"worker"};
  scenario.track_roles = [](const Event& event, simulator::Roles& roles) {
    if (const auto* const one = output_of<Processed>(event)) roles["worker"] = one->member;
  };
  scenario.topology = [](const Implementation& consumers, unsigned count) {
    return slowed(topology_of(
        consumers, count,
        {.clients = {{.records = 5, .keys = 1}}, .store = {.work_time = 70ms, .tells = true}}));
  };
}

// Kafka's group protocol has no eager way any more.
void retell_storm(Scenario& scenario) {
  scenario.title = "consumers come and go";
  scenario.look_for = "only the partitions move that must; work on the others goes on";
}

}  // namespace

Staging staging_of(std::string_view scenario) {
  for (const Staging& one : stagings) {
    if (one.scenario == scenario) return one;
  }
  return {scenario};
}

bool is_staged(std::string_view scenario) {
  return std::any_of(stagings.begin(), stagings.end(),
                     [scenario](const Staging& one) { return one.scenario == scenario; });
}

std::vector<Scenario> scenarios_for_kafka() {
  std::vector<Scenario> all = problem().scenarios;
  for (const Staging& staging : stagings) {
    Scenario& one = find_in(all, staging.scenario);
    one.title = slowed(one.title);
    one.length *= slowdown;
    for (std::string_view& step : one.script) step = slowed(step);
    one.topology = [quick = one.topology](const Implementation& implementation, unsigned nodes) {
      return slowed(quick(implementation, nodes));
    };
  }
  retell_worker_dies(find_in(all, "worker-dies"));
  retell_storm(find_in(all, "storm"));
  return all;
}

Scenario broker_dies_scenario() {
  return {.id = "QU-SC10",
          .name = "broker-dies",
          .title = "the broker is killed when it has stored a record, and its answer is lost",
          .look_for = "the new process knows the repeated record, from its log on the disk",
          .nodes = 1,
          .nodes_max = 1,
          .length = 30s,
          .link = {.delay = simulator::Delay::fixed(1ms)},
          .script = {"when b1 sends ProduceReply status=ok offset=3 lose-message", "crash b1",
                     "after 500ms restart b1",
                     "when b1 sends ProduceReply status=ok offset=7 say all 8 records are stored"},
          .properties = properties::ids_of(properties(), properties::PropertyKind::always,
                                           {"QU-W1", "QU-W5"}),
          .topology = [](const Implementation& producers, unsigned count) {
            return slowed(topology_of(producers, count,
                                      {.under_test = Role::producer, .clients = {{.records = 8}}}));
          }};
}

}  // namespace dsys::queue
