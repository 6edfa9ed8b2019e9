// The controller: it says who leads each partition and who is in sync, and gives producers their
// numbers. It stands for a group of servers that agree with each other, and never crashes.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace dsys::queue {

struct BrokerLife {
  Life life = 0;  // 0: it has never said anything
  Time heard_at{};
  bool is_up = false;
};
DSYS_DESCRIBE(BrokerLife, life, heard_at, is_up)

// Of a producer: each life has an epoch, in the order in which they asked.
struct Instances {
  std::string name;
  std::vector<Life> lives{};
};
DSYS_DESCRIBE(Instances, name, lives)

struct Controller {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  std::vector<NodeId> brokers{};    // each has a copy of each partition
  std::vector<NodeId> listeners{};  // who wants to know the leaders
  std::uint32_t partitions = 1;
  Time grows_at{};          // an operator adds as many partitions; 0: never
  bool moves_lead = false;  // at each review the next one in sync leads
  Duration broker_timeout = 200ms;
  Duration review_interval = 50ms;

  // --- Its memory ---
  std::map<NodeId, BrokerLife> lives{};
  std::set<std::pair<NodeId, Life>> over{};  // lives before a crash
  std::vector<PartitionState> states{};
  std::vector<Instances> producers{};

  using Messages = Handled<BrokerHeartbeat, AlterIsr, InitProducer>;
  using Timers = Handled<ReviewInterval>;
  void on_start(QueueContext& context, Disk disk);
  void handle(QueueContext& context, const ReviewInterval& timer);
  void handle(QueueContext& context, NodeId from, const BrokerHeartbeat& message);
  void handle(QueueContext& context, NodeId from, const AlterIsr& message);
  void handle(QueueContext& context, NodeId from, const InitProducer& message);

  void add_partitions(QueueContext& context);
  void hear(QueueContext& context, NodeId broker, Life life);
  void lose(QueueContext& context, NodeId broker);
  void choose_leader(PartitionState& state) const;
  void move_lead(QueueContext& context);
  void change(QueueContext& context, PartitionState& state, const PartitionState& before) const;
  void tell_brokers(QueueContext& context) const;
  void tell_listeners(QueueContext& context) const;
};
DSYS_DESCRIBE(Controller, brokers, listeners, partitions, grows_at, moves_lead, broker_timeout,
              review_interval, lives, over, states, producers)

}  // namespace dsys::queue
