// A consumer, a producer and a broker in a third style: the consumer commits whenever it gets
// further, the producer sends all that waits again in one go, and the broker lets a follower join
// only when that has everything.
#include "messages.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

using Name = std::string;
using dsys::Context;
using dsys::Duration;

const Name nobody = "-";

// --- A consumer's ---

struct Task {
  LogRecord record;
  std::uint32_t failures = 0;
  bool is_done = false;
  Duration due{};
};
DSYS_VALUE(Task, record, failures, is_done, due)

struct Owned {
  std::uint64_t generation = 0;
  bool is_placed = false;   // whether it is known where to read
  std::uint64_t first = 0;  // offset of the first task
  std::deque<Task> tasks;
  std::uint64_t committed = 0;
  Duration reads_at{};
};
DSYS_VALUE(Owned, generation, is_placed, first, tasks, committed, reads_at)

// --- A producer's ---

struct Waiting {
  Name client;
  LogRecord record;
  std::uint32_t sequence = 0;
};
DSYS_VALUE(Waiting, client, record, sequence)

struct Stream {
  std::deque<Waiting> waiting;
  std::uint32_t sequence = 0;  // of the next one that comes
  std::uint32_t sent = 0;      // so many of `waiting` are under way ...
  Duration since{};            // ... and the first of them since then
};
DSYS_VALUE(Stream, waiting, sequence, sent, since)

// --- A broker's ---

struct Asker {
  Name name;
  Origin origin;
  std::uint64_t offset = 0;
};
DSYS_VALUE(Asker, name, origin, offset)

struct Replica {
  std::vector<Entry> log;
  std::uint32_t epoch = 0;
  Name leader = nobody;
  std::vector<Name> isr;
  std::uint64_t committed = 0;
  std::map<Name, std::uint64_t> ends;  // of the others' logs
  std::map<Name, Duration> heard;      // when each last had everything
  std::vector<Name> wished;            // another ISR; empty: none
  std::vector<Asker> askers;
};
DSYS_VALUE(Replica, log, epoch, leader, isr, committed, ends, heard, wished, askers)

bool has(const std::vector<Name>& names, const Name& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::uint32_t epoch_at(const std::vector<Entry>& log, std::uint64_t end) {
  return end == 0 ? 0 : log[end - 1].epoch;
}

std::uint64_t end_of(const std::vector<Entry>& log, std::uint32_t epoch) {
  std::uint64_t end = log.size();
  while (end > 0 && log[end - 1].epoch > epoch) --end;
  return end;
}

struct Server {
  using Message = std::variant<Metadata, HeartbeatReply, FetchReply, Applied, Parked,
                               OffsetCommitReply, InitProducerReply, Publish, ProduceReply,
                               PartitionStates, Produce, Fetch, ReplicaFetch, ReplicaFetchReply>;
  using Timer =
      std::variant<HeartbeatInterval, PollInterval, CommitInterval, RetryInterval, FetchInterval>;
  using Record = std::variant<Appended, Truncated>;

  QueueConfig config;
  std::uint64_t life = 0;
  std::vector<Name> leaders;
  std::uint64_t assignment = 0;
  std::map<std::uint32_t, Owned> owned;
  std::uint64_t producer = 0;
  std::uint32_t epoch = 0;
  bool is_fenced = false;
  std::map<std::uint32_t, Stream> streams;
  std::map<std::uint32_t, Replica> replicas;

  void on_start(Context& context, const std::vector<Record>& disk);
  void on_message(Context& context, const Name& from, const Message& message) {
    std::visit([&](const auto& one) { handle(context, from, one); }, message);
  }
  void on_timer(Context& context, const Timer& timer) {
    std::visit([&](const auto& one) { expire(context, one); }, timer);
  }

  // --- A consumer ---
  void handle(Context& context, const Name& from, const Metadata& message);
  void handle(Context& context, const Name& from, const HeartbeatReply& message);
  void handle(Context& context, const Name& from, const FetchReply& message);
  void handle(Context& context, const Name& from, const Applied& message);
  void handle(Context& context, const Name& from, const Parked& message);
  void handle(Context& context, const Name& from, const OffsetCommitReply& message);
  void expire(Context& context, const PollInterval& timer);
  void expire(Context& context, const CommitInterval& timer);
  void read(Context& context, std::uint32_t partition, Owned& one) const;
  void work(Context& context, std::uint32_t partition, Owned& one) const;
  void commit(Context& context, std::uint32_t partition, const Owned& one) const;
  Task* task_of(std::uint32_t partition, std::uint64_t generation, std::uint64_t offset);
  void finish(Context& context, std::uint32_t partition, Task& task);

  // --- A producer ---
  void handle(Context& context, const Name& from, const InitProducerReply& message);
  void handle(Context& context, const Name& from, const Publish& message);
  void handle(Context& context, const Name& from, const ProduceReply& message);
  void expire(Context& context, const RetryInterval& timer);
  void send(Context& context, std::uint32_t partition, Stream& stream) const;

  // --- A broker ---
  void handle(Context& context, const Name& from, const PartitionStates& message);
  void handle(Context& context, const Name& from, const Produce& message);
  void handle(Context& context, const Name& from, const Fetch& message);
  void handle(Context& context, const Name& from, const ReplicaFetch& message);
  void handle(Context& context, const Name& from, const ReplicaFetchReply& message);
  void expire(Context& context, const FetchInterval& timer);
  void ask(Context& context, std::uint32_t partition) const;
  void wish(Context& context, std::uint32_t partition, std::vector<Name> isr);
  void settle(Context& context, std::uint32_t partition);

  // --- A consumer's and a broker's ---
  void expire(Context& context, const HeartbeatInterval& timer);
};
DSYS_VALUE(Server, config, life, leaders, assignment, owned, producer, epoch, is_fenced, streams,
           replicas)

void Server::on_start(Context& context, const std::vector<Record>& disk) {
  config = context.config<QueueConfig>();
  life = 1 + context.random().below(std::uint64_t{1} << 50U);
  for (const Record& record : disk) {
    if (const auto* const appended = std::get_if<Appended>(&record)) {
      replicas[appended->partition].log.push_back(appended->entry);
    } else {
      const auto& truncated = std::get<Truncated>(record);
      replicas[truncated.partition].log.resize(truncated.offset);
    }
  }
  if (config.role == Role::producer) return expire(context, RetryInterval{});
  expire(context, HeartbeatInterval{});
  if (config.role == Role::broker) return expire(context, FetchInterval{});
  expire(context, PollInterval{});
  expire(context, CommitInterval{});
}

void Server::handle(Context& context, const Name& /*from*/, const Metadata& message) {
  const bool is_new = message.leaders != leaders;
  leaders = message.leaders;
  if (!is_new) return;
  for (auto& [partition, stream] : streams) {
    stream.sent = 0;
    send(context, partition, stream);
  }
}

// --- A consumer ---

void Server::handle(Context& context, const Name& /*from*/, const HeartbeatReply& message) {
  if (message.life != life || message.assignment <= assignment) return;
  assignment = message.assignment;
  std::map<std::uint32_t, Owned> before;
  std::swap(before, owned);
  for (const Ownership& one : message.partitions) {
    const auto old = before.find(one.partition);
    if (old != before.end() && old->second.generation == one.generation) {
      owned[one.partition] = old->second;
    } else {
      const std::uint64_t first = one.committed.value_or(0);
      owned[one.partition] = {one.generation, one.committed.has_value(), first, {}, first, {}};
    }
  }
  context.send(config.coordinator, Heartbeat{life, assignment});
}

void Server::expire(Context& context, const PollInterval& timer) {
  for (auto& [partition, one] : owned) {
    read(context, partition, one);
    work(context, partition, one);
  }
  context.set_timer(timer, config.poll_interval);
}

void Server::read(Context& context, std::uint32_t partition, Owned& one) const {
  const bool has_leader = partition < leaders.size() && leaders[partition] != nobody;
  const auto room = static_cast<std::uint32_t>(config.buffer_max - one.tasks.size());
  if (!has_leader || room == 0 || context.now() < one.reads_at) return;
  context.send(leaders[partition],
               Fetch{partition, one.first + one.tasks.size(), one.is_placed ? room : 0});
  one.reads_at = context.now() + config.request_timeout;
}

void Server::handle(Context& context, const Name& /*from*/, const FetchReply& message) {
  const auto found = owned.find(message.partition);
  if (found == owned.end()) return;
  Owned& one = found->second;
  one.reads_at = context.now();
  if (message.status != Status::ok) return;
  if (!one.is_placed) {
    one.first = message.log_start;
    one.is_placed = true;
    return;
  }
  if (message.offset != one.first + one.tasks.size()) return;
  for (const LogRecord& record : message.records) one.tasks.push_back({record, 0, false, {}});
  work(context, message.partition, one);
}

void Server::work(Context& context, std::uint32_t partition, Owned& one) const {
  std::vector<std::string> busy;  // keys
  for (std::size_t i = 0; i < one.tasks.size(); ++i) {
    Task& task = one.tasks[i];
    if (task.is_done) continue;
    const bool is_free = !has(busy, task.record.key);
    busy.push_back(task.record.key);
    if (!is_free || context.now() < task.due) continue;
    const std::uint64_t offset = one.first + i;
    if (task.failures < config.attempts_max) {
      context.send(config.store,
                   Apply{task.record.number, partition, offset, one.generation, task.record});
    } else {
      context.send(config.store, Park{partition, offset, one.generation, task.record});
    }
    task.due = context.now() + config.request_timeout;
  }
}

Task* Server::task_of(std::uint32_t partition, std::uint64_t generation, std::uint64_t offset) {
  const auto found = owned.find(partition);
  if (found == owned.end() || found->second.generation != generation) return nullptr;
  Owned& one = found->second;
  const bool is_there = offset >= one.first && offset < one.first + one.tasks.size();
  return is_there ? &one.tasks[offset - one.first] : nullptr;
}

void Server::handle(Context& context, const Name& /*from*/, const Applied& message) {
  Task* const task = task_of(message.partition, message.generation, message.offset);
  if (task == nullptr || task->is_done) return;
  if (message.status == Status::ok) finish(context, message.partition, *task);
  if (message.status != Status::failed) return;
  ++task->failures;
  task->due = context.now() + config.retry_pause;
}

void Server::handle(Context& context, const Name& /*from*/, const Parked& message) {
  Task* const task = task_of(message.partition, message.generation, message.offset);
  if (task != nullptr && message.status == Status::ok) finish(context, message.partition, *task);
}

void Server::finish(Context& context, std::uint32_t partition, Task& task) {
  task.is_done = true;
  Owned& one = owned.at(partition);
  while (!one.tasks.empty() && one.tasks.front().is_done) {
    one.tasks.pop_front();
    ++one.first;
  }
  commit(context, partition, one);
  work(context, partition, one);
}

void Server::commit(Context& context, std::uint32_t partition, const Owned& one) const {
  if (!one.is_placed || one.first <= one.committed) return;
  context.send(config.coordinator, OffsetCommit{partition, one.generation, one.first});
}

void Server::handle(Context& /*context*/, const Name& /*from*/, const OffsetCommitReply& message) {
  const auto found = owned.find(message.partition);
  const bool counts = found != owned.end() && found->second.generation == message.generation &&
                      message.status == Status::ok;
  if (counts) found->second.committed = std::max(found->second.committed, message.offset);
}

// What was said was lost: once more.
void Server::expire(Context& context, const CommitInterval& timer) {
  for (const auto& [partition, one] : owned) commit(context, partition, one);
  context.set_timer(timer, 3 * config.commit_interval);
}

// --- A producer ---

void Server::handle(Context& context, const Name& /*from*/, const InitProducerReply& message) {
  if (message.life != life || producer != 0) return;
  producer = message.producer;
  epoch = message.epoch;
  for (auto& [partition, stream] : streams) send(context, partition, stream);
}

void Server::handle(Context& context, const Name& from, const Publish& message) {
  std::size_t held = 0;
  for (const auto& one : streams) held += one.second.waiting.size();
  if (is_fenced || held >= config.buffer_max) {
    return context.send(from, Published{message.number, is_fenced ? Status::fenced : Status::full});
  }
  std::uint32_t hash = 2166136261;
  for (const char letter : message.key)
    hash = (hash ^ static_cast<unsigned char>(letter)) * 16777619;
  const std::uint32_t partition = hash % config.partitions;
  Stream& stream = streams[partition];
  stream.waiting.push_back({from, {message.key, message.number}, stream.sequence++});
  send(context, partition, stream);
}

// From the first that is not under way on; when the oldest is overdue, from the beginning.
void Server::send(Context& context, std::uint32_t partition, Stream& stream) const {
  const bool can_send = producer != 0 && partition < leaders.size() && leaders[partition] != nobody;
  if (!can_send) return;
  if (context.now() - stream.since >= config.request_timeout) stream.sent = 0;
  const auto most = std::min<std::size_t>(config.in_flight_max, stream.waiting.size());
  if (stream.sent == 0 && most > 0) stream.since = context.now();
  for (; stream.sent < most; ++stream.sent) {
    const Waiting& one = stream.waiting[stream.sent];
    context.send(leaders[partition],
                 Produce{partition, {producer, epoch, one.sequence}, one.record, Acks::all});
  }
}

void Server::handle(Context& context, const Name& /*from*/, const ProduceReply& message) {
  if (message.origin.producer != producer || message.origin.epoch != epoch) return;
  if (message.status == Status::fenced) {
    is_fenced = true;
    for (auto& [partition, stream] : streams) {
      for (const Waiting& one : stream.waiting) {
        context.send(one.client, Published{one.record.number, Status::fenced});
      }
      stream.waiting.clear();
    }
  }
  if (message.status != Status::ok) return;
  Stream& stream = streams[message.partition];
  // Whatever comes before it is stored, too, or the broker would not have taken it.
  while (!stream.waiting.empty() && stream.waiting.front().sequence <= message.origin.sequence) {
    const Waiting& one = stream.waiting.front();
    context.send(one.client, Published{one.record.number, Status::ok});
    stream.waiting.pop_front();
    stream.sent -= stream.sent > 0 ? 1 : 0;
    stream.since = context.now();
  }
  send(context, message.partition, stream);
}

void Server::expire(Context& context, const RetryInterval& timer) {
  if (producer == 0) context.send(config.controller, InitProducer{config.name, life});
  for (auto& [partition, stream] : streams) send(context, partition, stream);
  context.set_timer(timer, config.request_timeout / 2);
}

// --- A broker: who leads ---

void Server::expire(Context& context, const HeartbeatInterval& timer) {
  context.set_timer(timer, config.heartbeat_interval);
  if (config.role == Role::consumer) {
    return context.send(config.coordinator, Heartbeat{life, assignment});
  }
  context.send(config.controller, BrokerHeartbeat{life});
  for (auto& [partition, replica] : replicas) {
    if (replica.leader != context.self()) continue;
    std::vector<Name> isr;
    for (const Name& name : replica.isr) {
      const Duration behind = context.now() - replica.heard[name];
      if (name == context.self() || behind <= config.replica_lag_max) isr.push_back(name);
    }
    if (isr != replica.isr || !replica.wished.empty()) wish(context, partition, isr);
  }
}

void Server::wish(Context& context, std::uint32_t partition, std::vector<Name> isr) {
  Replica& replica = replicas.at(partition);
  if (replica.wished.empty()) replica.wished = std::move(isr);
  context.send(config.controller, AlterIsr{partition, replica.epoch, replica.wished});
}

void Server::handle(Context& context, const Name& /*from*/, const PartitionStates& message) {
  if (message.life != life) return;
  for (const PartitionState& state : message.partitions) {
    Replica& replica = replicas[state.partition];
    if (state.epoch <= replica.epoch) continue;
    const bool led = replica.leader == context.self();
    replica.epoch = state.epoch;
    replica.leader = state.leader;
    replica.isr = state.isr;
    replica.wished.clear();
    if (!led || state.leader != context.self()) replica.ends.clear();
    // Who is not in sync may have started anew, with less than it had.
    std::erase_if(replica.ends, [&](const auto& one) { return !has(replica.isr, one.first); });
    if (state.leader != context.self()) replica.askers.clear();
    for (const Name& name : state.isr) {
      if (!replica.ends.contains(name)) replica.heard[name] = context.now();
    }
    ask(context, state.partition);
    settle(context, state.partition);
  }
}

// --- A broker: write and read ---

void Server::handle(Context& context, const Name& from, const Produce& message) {
  Replica& replica = replicas[message.partition];
  const Origin& origin = message.origin;
  std::optional<Origin> last;
  std::optional<std::uint64_t> offset;
  for (std::uint64_t i = replica.log.size(); i > 0; --i) {
    const Origin& one = replica.log[i - 1].origin;
    if (one.producer != origin.producer) continue;
    if (!last) last = one;
    if (one.epoch == origin.epoch && one.sequence == origin.sequence) offset = i - 1;
    if (offset || one.epoch < origin.epoch) break;
  }
  const bool is_new = !last || last->epoch < origin.epoch;
  const std::uint32_t next = is_new ? 0 : last->sequence + 1;
  ProduceReply reply{message.partition, origin, Status::ok, 0};
  if (replica.leader != context.self()) {
    reply.status = Status::not_leader;
  } else if (last && last->epoch > origin.epoch) {
    reply.status = Status::fenced;
  } else if (!offset && origin.sequence != next) {
    reply.status = Status::out_of_order;
  } else if (message.acks == Acks::all && replica.isr.size() < config.min_isr) {
    reply.status = Status::not_enough_replicas;
  }
  if (reply.status != Status::ok) return context.send(from, reply);
  if (!offset) {
    offset = replica.log.size();
    replica.log.push_back({replica.epoch, origin, message.record});
    context.write(Appended{message.partition, *offset, replica.log.back()});
  }
  reply.offset = *offset;
  if (message.acks == Acks::leader) return context.send(from, reply);
  replica.askers.push_back({from, origin, *offset});
  settle(context, message.partition);
}

void Server::handle(Context& context, const Name& from, const Fetch& message) {
  const Replica& replica = replicas[message.partition];
  FetchReply reply{message.partition, message.offset, Status::ok, {}, 0, replica.committed};
  if (replica.leader != context.self()) reply.status = Status::not_leader;
  if (message.offset > replica.log.size()) reply.status = Status::out_of_range;
  const std::uint64_t end =
      std::min<std::uint64_t>(replica.committed, message.offset + message.records_max);
  for (std::uint64_t i = message.offset; reply.status == Status::ok && i < end; ++i) {
    reply.records.push_back(replica.log[i].record);
  }
  context.send(from, reply);
}

// --- A broker: copies ---

void Server::expire(Context& context, const FetchInterval& timer) {
  for (const auto& one : replicas) ask(context, one.first);
  context.set_timer(timer, config.fetch_interval);
}

void Server::ask(Context& context, std::uint32_t partition) const {
  const Replica& replica = replicas.at(partition);
  if (replica.leader == nobody || replica.leader == context.self()) return;
  const std::uint64_t end = replica.log.size();
  context.send(replica.leader,
               ReplicaFetch{partition, replica.epoch, end, epoch_at(replica.log, end)});
}

void Server::handle(Context& context, const Name& from, const ReplicaFetch& message) {
  Replica& replica = replicas[message.partition];
  if (replica.leader != context.self() || replica.epoch != message.epoch) return;
  ReplicaFetchReply reply{
      message.partition, message.epoch, message.offset, message.last_epoch, {}, 0, {}};
  const bool agrees = message.offset <= replica.log.size() &&
                      epoch_at(replica.log, message.offset) == message.last_epoch;
  if (!agrees) {
    const std::uint64_t end = end_of(replica.log, message.last_epoch);
    reply.diverging = EpochEnd{epoch_at(replica.log, end), end};
  } else {
    std::uint64_t& end = replica.ends[from];
    end = std::max(end, message.offset);
    const bool has_all = end == replica.log.size();
    if (has_all || end > replica.committed) replica.heard[from] = context.now();
    if (has_all && !has(replica.isr, from) && replica.wished.empty()) {
      std::vector<Name> more = replica.isr;
      more.push_back(from);
      wish(context, message.partition, more);
    }
    settle(context, message.partition);
    for (std::uint64_t i = message.offset; i < replica.log.size(); ++i) {
      if (reply.entries.size() < config.entries_max) reply.entries.push_back(replica.log[i]);
    }
  }
  reply.high_watermark = replica.committed;
  context.send(from, reply);
}

void Server::handle(Context& context, const Name& /*from*/, const ReplicaFetchReply& message) {
  Replica& replica = replicas[message.partition];
  const std::uint64_t end = replica.log.size();
  const bool is_asked = message.epoch == replica.epoch && message.offset == end &&
                        message.last_epoch == epoch_at(replica.log, end);
  if (!is_asked) return;
  if (message.diverging) {
    replica.log.resize(
        std::min(message.diverging->offset, end_of(replica.log, message.diverging->epoch)));
    context.write(Truncated{message.partition, replica.log.size()});
  }
  for (const Entry& entry : message.entries) {
    context.write(Appended{message.partition, replica.log.size(), entry});
    replica.log.push_back(entry);
  }
  replica.committed = std::min<std::uint64_t>(std::max(replica.committed, message.high_watermark),
                                              replica.log.size());
  if (replica.log.size() != end) ask(context, message.partition);
}

// What all have who may lead next is committed.
void Server::settle(Context& context, std::uint32_t partition) {
  Replica& replica = replicas.at(partition);
  if (replica.leader != context.self() || replica.isr.size() < config.min_isr) return;
  std::uint64_t end = replica.log.size();
  for (const auto& names : {replica.isr, replica.wished}) {
    for (const Name& name : names) {
      if (name != context.self()) end = std::min(end, replica.ends[name]);
    }
  }
  replica.committed = std::max(replica.committed, end);
  std::vector<Asker> rest;
  for (const Asker& one : replica.askers) {
    if (one.offset >= replica.committed) {
      rest.push_back(one);
    } else {
      context.send(one.name, ProduceReply{partition, one.origin, Status::ok, one.offset});
    }
  }
  replica.askers = std::move(rest);
}

int main() {
  return dsys::run<Server>();
}
