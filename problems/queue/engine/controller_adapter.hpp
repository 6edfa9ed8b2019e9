// The seat k1: it asks Kafka again and again who leads, and tells everybody; and it gets producers
// their ids, with their name as transactional.id.
#pragma once

#include "problems/queue/engine/adapter.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace dsys::queue {

class ControllerAdapter final : public KafkaAdapter {
 public:
  // What outlives a crash of the seat.
  struct Memory {
    std::vector<NodeId> listeners{};
    std::uint32_t partitions = 1;    // at the start
    std::optional<Time> grows_at{};  // an operator adds as many
    // Kafka begins an epoch at each question: who repeats its own would fence itself.
    std::map<std::pair<std::string, Life>, InitProducerReply> named{};
  };

  ControllerAdapter(const KafkaServer& server, Memory& memory)
      : KafkaAdapter(server), memory_(memory) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override;
  void on_timer(AnyContext& context, const SharedValue& timer) override;

 private:
  // One line for all: producers hear of their epochs in the order in which Kafka gave them.
  NodeId line_of(NodeId /*client*/) const override { return {}; }
  void serve(QueueContext& context, NodeId from, const Message& message) override;
  void review(QueueContext& context);
  void grow(NodeId self);
  void tell_judges(QueueContext& context, std::size_t partitions);

  Memory& memory_;
  Partition told_ = 0;  // the judges know the partitions before it
};

}  // namespace dsys::queue
