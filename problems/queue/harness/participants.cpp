#include "problems/queue/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"
#include "problems/queue/environment/outbox.hpp"
#include "problems/queue/environment/reader.hpp"
#include "problems/queue/environment/transactions.hpp"
#include "problems/queue/environment/work_queue.hpp"
#include "problems/queue/node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

namespace dsys::queue {
namespace {

constexpr NodeId controller_name = node_id('k', 1);
constexpr NodeId coordinator_name = node_id('g', 1);
constexpr NodeId store_name = node_id('s', 1);
constexpr NodeId reader_name = node_id('r', 1);

// --- Nodes that differ from the reference ---

// The first records of each partition are deleted.
struct OldTopic {
  Offset deleted = 0;

  bool on_receive(QueueContext& context, NodeId from, const QueueProtocol::Message& message) const {
    const auto* const fetch = message.as<Fetch>();
    const bool is_gone = fetch != nullptr && fetch->records_max > 0 && fetch->offset < deleted;
    if (!is_gone) return true;
    context.send(from, FetchReply{.partition = fetch->partition,
                                  .offset = fetch->offset,
                                  .status = Status::out_of_range,
                                  .log_start = deleted});
    return false;
  }
  void on_effects(Effects& effects) const {
    properties::change_sent<FetchReply>(effects,
                                        [&](FetchReply& reply) { reply.log_start = deleted; });
  }
};
DSYS_DESCRIBE(OldTopic, deleted)

struct Hasty {
  static bool on_receive(QueueContext& /*context*/, NodeId /*from*/,
                         const QueueProtocol::Message& /*message*/) {
    return true;
  }
  static void on_effects(Effects& effects) {
    properties::change_sent<Produce>(effects,
                                     [](Produce& produce) { produce.acks = Acks::leader; });
  }
};
BOOST_DESCRIBE_STRUCT(Hasty, (), ())

// The deleted ones keep their offsets: nobody sees what is there instead.
NodeFactory old_broker(const QueueConfig& config, Offset deleted) {
  Broker broker{.config = config};
  for (Partition i = 0; i < config.partitions; ++i) {
    broker.replicas[i] = {.log = Log(deleted), .high_watermark = deleted};
  }
  return with_interceptor<QueueProtocol>(factory_of<QueueProtocol>(broker), OldTopic{deleted});
}

// --- The log ---

struct Lineup {
  std::vector<NodeId> brokers;
  std::vector<NodeId> producers;
  std::vector<NodeId> consumers;
};

Lineup lineup_of(const ScenarioConfig& setup, unsigned nodes) {
  const auto names = [&](Role role, char letter, std::optional<unsigned> count, std::size_t usual) {
    if (role != setup.under_test) return node_ids(letter, count ? *count : usual);
    if (!count) return node_ids('n', nodes);
    throw UsageError(fmt::format("given {0}s={1}: they are under test; write `run nodes={1}`",
                                 enumerator_name(role), *count));
  };
  const std::size_t clients = std::max<std::size_t>(setup.clients.size(), 1);
  return {names(Role::broker, 'b', setup.given.brokers, 1),
          names(Role::producer, 'p', setup.given.producers, clients),
          names(Role::consumer, 'm', setup.given.consumers, 0)};
}

void check_fits(const ScenarioConfig& setup, const Lineup& lineup) {
  if (setup.hasty != NodeId{} && node_letter(setup.hasty) != 'p') {
    throw UsageError(fmt::format("hasty {}: must be a given producer, such as p1", setup.hasty));
  }
  if (setup.deleted > 0 && setup.under_test == Role::broker) {
    throw UsageError("deleted: needs given brokers; write `test consumer` or `test producer`");
  }
  if (lineup.consumers.empty() && (setup.store != Store{} || setup.coordinator != Coordinator{})) {
    throw UsageError("store, poison and coordinator need a consumer; write `given consumers=1`");
  }
}

std::vector<Given> configs_of(const ScenarioConfig& setup, const Lineup& lineup) {
  QueueConfig config = setup.config;
  config.controller = controller_name;
  config.coordinator = coordinator_name;
  config.store = store_name;
  config.min_isr = std::min(config.min_isr, static_cast<std::uint32_t>(lineup.brokers.size()));
  std::vector<Given> given;
  const auto add = [&](const std::vector<NodeId>& names, Role role) {
    config.role = role;
    for (const NodeId name : names) {
      if (setup.config.name.empty()) config.name = to_string(name);
      given.push_back({name, config});
    }
  };
  add(lineup.brokers, Role::broker);
  add(lineup.producers, Role::producer);
  add(lineup.consumers, Role::consumer);
  return given;
}

// There is always a first one, if only to tell the judges what the nodes were given.
Topology clients_of(const ScenarioConfig& setup, const Lineup& lineup,
                    const std::vector<Given>& given) {
  std::vector<Client> clients = setup.clients;
  if (setup.crowd) clients.insert(clients.end(), lineup.producers.size(), *setup.crowd);
  if (clients.empty()) clients.emplace_back();
  clients[0].given = given;
  Topology topology;
  for (std::uint32_t i = 0; i < clients.size(); ++i) {
    clients[i].producer = lineup.producers[i % lineup.producers.size()];
    clients[i].number = i + 1;
    clients[i].stride = clients.size();
    topology.push_back({node_id('c', i + 1), factory_of<QueueProtocol>(clients[i])});
  }
  return topology;
}

// Clients come first: what a node was given is known before it does anything.
Topology log_cast(const Implementation& implementation, unsigned nodes,
                  const ScenarioConfig& setup) {
  const Lineup lineup = lineup_of(setup, nodes);
  check_fits(setup, lineup);
  const std::vector<Given> given = configs_of(setup, lineup);
  Topology topology = clients_of(setup, lineup, given);
  // Where heartbeats are rarer, those who wait for them wait longer.
  const Duration slower_by = setup.config.heartbeat_interval - QueueConfig{}.heartbeat_interval;
  Controller controller = setup.controller;
  controller.brokers = lineup.brokers;
  controller.partitions = setup.config.partitions;
  controller.broker_timeout += slower_by;
  controller.listeners = lineup.producers;
  for (const NodeId name : lineup.consumers) controller.listeners.push_back(name);
  controller.listeners.push_back(reader_name);
  topology.push_back({controller_name, factory_of<QueueProtocol>(controller)});
  for (const Given& one : given) {
    const bool is_old = setup.deleted > 0 && one.config.role == Role::broker;
    NodeFactory factory =
        is_old ? old_broker(one.config, setup.deleted) : implementation(one.node, one.config);
    if (one.node == setup.hasty) factory = with_interceptor<QueueProtocol, Hasty>(factory);
    topology.push_back({one.node, std::move(factory)});
  }
  if (!lineup.consumers.empty()) {
    Coordinator coordinator = setup.coordinator;
    coordinator.partitions = setup.config.partitions;
    coordinator.session_timeout += slower_by;
    topology.push_back({coordinator_name, factory_of<QueueProtocol>(coordinator)});
    topology.push_back({store_name, factory_of<QueueProtocol>(setup.store)});
  }
  topology.push_back({reader_name, factory_of<QueueProtocol>(Reader{})});
  return topology;
}

// --- Beside the log ---

Topology outbox_cast(const Implementation& implementation) {
  Topology topology = log_cast(implementation, 0, {});
  topology.push_back({node_id('d', 1), factory_of<QueueProtocol>(Database{})});
  for (simulator::Participant& one : topology) one.is_scripted = true;
  topology.push_back({node_id('a', 1), implementation(node_id('a', 1), QueueConfig{})});
  return topology;
}

Topology queue_cast(const Implementation& implementation, unsigned workers, const QueuePlan& plan) {
  WorkQueue queue{.hidden = plan.hidden};
  for (const Duration work : plan.tasks) queue.tasks.push_back({.work = work});
  Topology topology{{node_id('q', 1), factory_of<QueueProtocol>(queue), true}};
  for (const NodeId name : node_ids('w', workers)) {
    topology.push_back({name, implementation(name, QueueConfig{})});
  }
  return topology;
}

Topology processor_cast(const Implementation& implementation, const ProcessorPlan& plan) {
  Topics topics;
  for (Number i = 1; i <= plan.records; ++i) topics.source.push_back({"k1", i});
  return {{node_id('b', 1), factory_of<QueueProtocol>(topics), true},
          {reader_name, implementation(reader_name, QueueConfig{}), true},
          {node_id('x', 1), implementation(node_id('x', 1), QueueConfig{})}};
}

// --- The words ---

void read_poison(ScenarioConfig& setup, Notation& rest) {
  do {
    setup.store.poison.insert(rest.next<Number>("poison"));
  } while (rest.has_more());
}

void read_outbox(ScenarioConfig& setup, Notation& /*rest*/) {
  setup.outbox = true;
}

// Who leads partition 0 now, for faults that strike the `leader`.
void track_leader(const Event& event, simulator::Roles& roles) {
  const auto* const changed = output_of<StateChanged>(event);
  if (changed != nullptr && changed->state.partition == 0) roles["leader"] = changed->state.leader;
}

constexpr std::string_view client_form =
    "records:0..10000 pause:1ms.. keys:1.. burst:1..1000 begins_after";
constexpr std::string_view config_form =
    "partitions:1..25 name buffer_max:1.. request_timeout poll_interval:1ms.. "
    "commit_interval:1ms.. min_isr:1..25 replica_lag_max:1ms.. fetch_interval:1ms.. "
    "entries_max:1.. heartbeat_interval:1ms.. retry_pause attempts_max:1.. in_flight_max:1..";

std::vector<problem::TopologyKeyword> log_words() {
  using problem::word;
  return {
      word<&ScenarioConfig::under_test>("test",
                                        "what n1, n2, ... are; consumers if nothing is said"),
      word<&ScenarioConfig::given>(
          "given",
          "the other roles: consumers m1, ... (else none), producers p1, ... (else one for each "
          "client), brokers b1, ... (else one); r1 reads all that is stored",
          "consumers:0..25 producers:1..25 brokers:1..25"),
      word<&ScenarioConfig::config>(
          "config",
          "of all three roles; of producers with one `name` the last fences the others. A "
          "request_timeout of 0ms is only for searches: a run would stand still",
          config_form),
      word<&ScenarioConfig::clients>(
          "client", "c1 publishes through the first producer, c2 through the next, and so on",
          client_form),
      word<&ScenarioConfig::crowd>("crowd", "such a client at each producer", client_form),
      word<&ScenarioConfig::controller>(
          "controller", "k1 says who leads; it may double the partitions, or keep moving the lead",
          "grows_at moves_lead"),
      word<&ScenarioConfig::coordinator>(
          "coordinator",
          "g1 shares partitions out; if eager, it first takes all back at each change", "is_eager"),
      word<&ScenarioConfig::store>(
          "store", "s1 has the effects; `hiccups` of 100 records fail at their first attempt",
          "work_time hiccups:0..100 tells"),
      problem::word_read_by<ScenarioConfig, read_poison>(
          "poison NUMBER...", "these records always fail", ".poison:1.."),
      word<&ScenarioConfig::deleted>("deleted",
                                     "so many records were in each partition before, and are gone",
                                     ".deleted:0..1000"),
      word<&ScenarioConfig::hasty>("hasty", "this given producer waits for the leader only")};
}

std::vector<problem::TopologyKeyword> cast_words() {
  std::vector<problem::TopologyKeyword> all = log_words();
  all.push_back(problem::word<&ScenarioConfig::queue>(
      "queue", "a whole cast: q1 hides a task while one of the workers w1, w2, ... has it",
      "tasks hidden:10ms.."));
  all.push_back(problem::word_read_by<ScenarioConfig, read_outbox>(
      "outbox", "a whole cast: a1 writes rows into d1, which publishes them through p1 to b1"));
  all.push_back(problem::word<&ScenarioConfig::processor>(
      "processor", "a whole cast: in transactions x1 turns records of b1 into results for r1",
      "records:1..10000"));
  return all;
}

}  // namespace

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  if (!setup.queue && !setup.outbox && !setup.processor)
    return log_cast(implementation, nodes, setup);
  const bool is_alone = setup == ScenarioConfig{.queue = setup.queue} ||
                        setup == ScenarioConfig{.outbox = true} ||
                        setup == ScenarioConfig{.processor = setup.processor};
  if (!is_alone) {
    throw UsageError("queue, outbox and processor are a whole cast each; leave the others out");
  }
  if (setup.queue) return queue_cast(implementation, nodes, *setup.queue);
  if (nodes != 1) throw UsageError("there is only one outbox or processor; write `run nodes=1`");
  return setup.processor ? processor_cast(implementation, *setup.processor)
                         : outbox_cast(implementation);
}

const problem::TopologySyntax& topology_syntax() {
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      topology_of, cast_words(), {.roles = {"leader"}, .track_roles = track_leader});
  return words;
}

}  // namespace dsys::queue
