// The seat b1: records go into Kafka's log, and come out of it.
#pragma once

#include "problems/queue/engine/adapter.hpp"

#include <set>
#include <utility>

namespace dsys::queue {

class BrokerAdapter final : public KafkaAdapter {
 public:
  // What outlives a crash of the seat.
  struct Memory {
    std::set<NodeId> started{};                             // anew, since the seat has last looked
    std::set<std::pair<Partition, Offset>> acknowledged{};  // for the story only
  };

  BrokerAdapter(const KafkaServer& server, Memory& memory)
      : KafkaAdapter(server), memory_(memory) {}

  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override;
  void look(AnyContext& context) override;

 private:
  void end_old_connections();
  void serve(QueueContext& context, NodeId from, const Message& message) override;
  void produce(NodeId from, const Produce& message);
  void fetch(NodeId from, const Fetch& message);
  void tell_bounds(NodeId from, const Fetch& message);

  Memory& memory_;
};

}  // namespace dsys::queue
