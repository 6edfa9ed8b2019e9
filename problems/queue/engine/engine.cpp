#include "problems/queue/engine/engine.hpp"

#include "problems/queue/engine/broker_adapter.hpp"
#include "problems/queue/engine/controller_adapter.hpp"
#include "problems/queue/engine/group_adapter.hpp"
#include "problems/queue/engine/scenarios.hpp"
#include "problems/queue/harness/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::queue {
namespace {

class QueueVenue final : public engines::Deployment {
 public:
  QueueVenue(net::RunResources& resources, const engines::EngineSettings& settings,
             const Scenario& scenario)
      : server_(resources, settings.installation),
        staging_(staging_of(scenario.name)),
        controller_{.listeners = {node_id('r', 1)}, .grows_at = staging_.grows_at},
        group_{.tells_commits = staging_.tells_commits} {}

  NodeFactory configure(NodeId self, const Value& value, const Implementation& given) override {
    DSYS_ASSERT(value.type == &type_of_values<QueueConfig>());
    QueueConfig config = *static_cast<const QueueConfig*>(value.address);
    const bool is_client = config.controller != NodeId{} && config.role != Role::broker;
    if (!is_client) return given(self, config);
    // Kafka counts on TCP: it takes any sequence for a producer's first, and recognises only the
    // last five. Our network reorders and loses single messages, so with several under way a
    // record could be refused for ever.
    config.in_flight_max = 1;
    controller_.listeners.push_back(self);
    controller_.partitions = config.partitions;
    if (config_.role != Role::consumer) config_ = config;
    return [this, self, make = given(self, config)] {
      broker_.started.insert(self);
      return make();
    };
  }

  NodeFactory take(NodeId slot) override {
    if (slot == kafka_broker) return slot_of<BrokerAdapter>(broker_);
    if (slot == config_.controller) return slot_of<ControllerAdapter>(controller_);
    if (slot == config_.coordinator) return slot_of<GroupAdapter>(group_);
    return nullptr;
  }

  std::string who() const override {
    if (config_.role == Role::producer) {
      return fmt::format("Producers write to one Kafka, at {}: it is broker b1 and controller k1.",
                         server_.address().text);
    }
    return fmt::format(
        "n1, n2, ... are consumers; their work has its effect in the store s1. One Kafka, at {}, "
        "is broker b1 and coordinator g1; it waits {} for a silent consumer.",
        server_.address().text, to_string(kafka_session_timeout));
  }

  void open() override { server_.open(config_.partitions, staging_.deleted); }

 private:
  template <typename Adapter>
  NodeFactory slot_of(typename Adapter::Memory& memory) {
    return [this, &memory] { return std::make_unique<Adapter>(server_, memory); };
  }

  KafkaServer server_;
  Staging staging_;
  QueueConfig config_{.role = Role::producer};  // a consumer's, if there is one
  BrokerAdapter::Memory broker_;
  ControllerAdapter::Memory controller_;
  GroupAdapter::Memory group_;
};

// QU-S7 has two halves. That a commit is not late it checks at timers and at the end, and a real
// machine may stall. The other half holds at any speed.
properties::Reason offsets_are_not_ahead(const Event& event, properties::Checker& whole) {
  return event.kind == EventKind::timer ? std::nullopt : whole.observe(event);
}

problem::Problem problem_for_kafka() {
  problem::Problem all = problem();
  all.scenarios = scenarios_for_kafka();
  properties::allow(all.properties, "QU-S7", offsets_are_not_ahead).text.name =
      "Offsets (not ahead)";
  return all;
}

std::vector<engines::Exclusion> not_played_on_kafka() {
  std::vector<std::string_view> of_brokers{"queue.reorder-inflight", "queue.no-fence",
                                           "queue.read-above-hw",    "queue.alone-in-sync",
                                           "queue.waits-for-all",    "queue.unclean-leader"};
  for (const Scenario& one : problem().scenarios) {
    for (const Statement& line : *one.source) {
      if (line.text == "test broker") of_brokers.push_back(one.name);
    }
  }
  std::vector<engines::Exclusion> all{
      {of_brokers, "the broker is under test there, and here Kafka is the broker"},
      {{"acknowledged", "few-in-sync", "queue.acks-one"}, "it takes three brokers"},
      {{"visibility", "queue.visibility-too-short"}, "its queue is no log"},
      {{"transaction", "queue.no-transaction", "queue.read-uncommitted"},
       "dsys does not speak the transactions of Kafka's protocol"},
      {{"queue.no-commit", "queue.commit-off-by-one"},
       "only a limit of time tells a commit that is missing from one that is late"}};
  std::vector<std::string_view> others;
  for (const Scenario& one : problem().scenarios) {
    const bool has_reason =
        std::any_of(all.begin(), all.end(), [&](const engines::Exclusion& some) {
          return std::find(some.names.begin(), some.names.end(), one.name) != some.names.end();
        });
    if (!has_reason && !is_staged(one.name)) others.push_back(one.name);
  }
  all.push_back({others, "it is timed for the simulated brokers and coordinator"});
  return all;
}

std::vector<engines::RealFlaw> flaws_on_kafka() {
  return {{"queue.not-idempotent", {"QU-S5", "worker-dies"}},
          {"queue.newest-after-produce", {"QU-S7", "share"}},
          {"queue.commit-first", {"QU-S7", "worker-dies"}},
          {"queue.async-autocommit", {"QU-S7", "worker-dies"}},
          {"queue.commit-gap", {"QU-S7", "overload"}},
          {"queue.parallel-keys", {"QU-S10", "poison"}},
          {"queue.poison-loop", {"QU-L2", "poison"}},
          {"queue.unbounded-buffer", {"QU-L3", "flood"}},
          {"queue.all-partitions", {"QU-S6", "share"}},
          {"queue.zombie-consumer", {"QU-S6", "zombie"}},
          {"queue.retry-duplicate", {"QU-S2", "lost-answers"}},
          {"queue.zombie-producer", {"QU-S11", "successor"}},
          {"queue.grow-partitions", {"QU-S3", "grow"}}};
}

}  // namespace

const engines::Engine& engine() {
  static const problem::Problem fitted = problem_for_kafka();
  static const engines::Engine on_kafka{
      .problem = fitted,
      .scenarios = {{broker_dies_scenario()}},
      .default_scenario = "worker-dies",
      .not_judged = {{{"QU-S12", "QU-L5"}, "one broker has no followers"},
                     {{"QU-L8"}, "a real machine may stall for longer than three heartbeats"}},
      .not_played = not_played_on_kafka(),
      .flaws = flaws_on_kafka(),
      .make_deployment = engines::deployment_of<QueueVenue>};
  return on_kafka;
}

}  // namespace dsys::queue
