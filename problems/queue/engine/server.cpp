#include "problems/queue/engine/server.hpp"

#include "common/core/error.hpp"
#include "common/net/bytes.hpp"

#include <fmt/format.h>

#include <charconv>
#include <chrono>
#include <optional>

namespace dsys::queue {
namespace {

constexpr unsigned major_version_min = 4;  // for the group protocol of KIP-848
constexpr std::uintmax_t megabytes_needed = 20;
constexpr const char* settings_file = "server.properties";
constexpr const char* cluster_id = "ZHN5cy1xdWV1ZS1rYWZrYQ";  // any 16 bytes

// A broker that was killed is let in again when its session has ended, so that is short.
constexpr std::string_view server_settings = R"(process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://{broker},CONTROLLER://{controller}
controller.listener.names=CONTROLLER
controller.quorum.voters=1@{controller}
broker.heartbeat.interval.ms=250
broker.session.timeout.ms=4000
log.dirs=logs
log.index.size.max.bytes=65536
log.cleaner.dedupe.buffer.size=2097152
num.network.threads=1
num.io.threads=2
auto.create.topics.enable=false
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
group.coordinator.threads=1
group.coordinator.append.linger.ms=0
group.consumer.min.heartbeat.interval.ms=250
group.consumer.heartbeat.interval.ms=250
group.consumer.min.session.timeout.ms={session}
group.consumer.session.timeout.ms={session}
)";

void check_version(std::string_view version) {
  unsigned major = 0;
  std::from_chars(version.begin(), version.end(), major);
  if (major >= major_version_min) return;
  throw UsageError(fmt::format(
      "Kafka {} is too old: the consumers need the group protocol of {}.0; unset KAFKA_HOME, and "
      "`{}` gets a newer one",
      version, major_version_min, engines::system_named("kafka").install));
}

}  // namespace

Duration time_since_1970() {
  return std::chrono::system_clock::now().time_since_epoch();
}

KafkaServer::KafkaServer(net::RunResources& resources, const engines::Installation& installation)
    : resources_(resources), installation_(installation), address_(resources.take_address()) {
  check_version(installation.version);
  resources_.add_server(kafka_broker, java_with({"kafka.Kafka", settings_file}));
}

std::vector<std::string> KafkaServer::java_with(const std::vector<std::string>& words) const {
  std::vector<std::string> all = installation_.words;
  all.emplace_back("-Dorg.slf4j.simpleLogger.defaultLogLevel=error");
  all.insert(all.end(), words.begin(), words.end());
  return all;
}

std::unique_ptr<net::Stream> KafkaServer::connect() const {
  return std::make_unique<net::Stream>(resources_.poller(), address_);
}

// Asks until it is done: each part of a new broker is ready in its own time.
template <typename Answer>
Answer KafkaServer::insist(const wire::Call<Answer>& call) {
  constexpr Duration between_attempts = 50ms;
  Answer answer;
  resources_.wait_until_ready([&] {
    const auto stream = connect();
    stream->send(call.request);
    std::optional<std::string> frame;
    resources_.wait_until_ready([&] {
      frame = net::take_frame(stream->received());
      return frame || !stream->is_open();
    });
    if (!frame) return false;
    answer = call.read(*frame);
    const wire::Error error = answer.error;
    if (error == wire::Error::none || error == wire::Error::topic_already_exists) return true;
    resources_.wait(between_attempts);
    return false;
  });
  return answer;
}

void KafkaServer::open(std::uint32_t partitions, Offset deleted) {
  resources_.need_room(megabytes_needed);
  resources_.folder().write(
      settings_file, fmt::format(fmt::runtime(server_settings), fmt::arg("broker", address_.text),
                                 fmt::arg("controller", resources_.take_address().text),
                                 fmt::arg("session", kafka_session_timeout / 1ms)));
  resources_.run_tool(
      java_with({"kafka.tools.StorageTool", "format", "-t", cluster_id, "-c", settings_file}));
  resources_.start_servers();
  create(kafka_topic, partitions);
  for (Partition partition = 0; deleted > 0 && partition < partitions; ++partition) {
    const Produce old{.partition = partition, .acks = Acks::all};
    for (Offset i = 0; i < deleted; ++i) insist(wire::produce(kafka_topic, old, time_since_1970()));
    insist(wire::delete_records(kafka_topic, partition, deleted));
  }
  rehearse();
}

void KafkaServer::create(std::string_view topic, std::uint32_t partitions) {
  insist(wire::create_topic(topic, partitions));
  for (Partition i = 0; i < partitions; ++i) insist(wire::fetch(topic, i, 0));
}

// The first request of each kind is slow: Java loads its classes, and the coordinators make their
// topics. A scenario's clock would not wait for that.
void KafkaServer::rehearse() {
  const std::string name = "rehearsal";
  create(name, 1);
  insist(wire::metadata(name));
  insist(wire::find_coordinator(name, wire::Coordinated::producer));
  insist(wire::find_coordinator(name, wire::Coordinated::group));
  const wire::Identity identity = insist(wire::init_producer_id(name));
  const Produce first{.origin = {identity.producer, identity.epoch}, .acks = Acks::all};
  insist(wire::produce(name, first, time_since_1970()));
  const wire::Membership outsider{.id = "", .epoch = -1};  // may commit while a group is empty
  insist(wire::offset_commit(name, outsider, {}));
  insist(wire::offset_fetch(name));
  insist(wire::group_heartbeat(name, {name}, {}));
}

}  // namespace dsys::queue
