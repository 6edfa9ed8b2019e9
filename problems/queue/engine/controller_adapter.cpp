#include "problems/queue/engine/controller_adapter.hpp"

namespace dsys::queue {

constexpr Duration metadata_interval = 250ms;

void ControllerAdapter::on_start(AnyContext& context, std::span<const SharedValue> /*disk*/) {
  QueueContext own(context);
  tell_judges(own, memory_.partitions);
  review(own);
}

void ControllerAdapter::on_timer(AnyContext& context, const SharedValue& /*timer*/) {
  QueueContext own(context);
  review(own);
}

void ControllerAdapter::review(QueueContext& context) {
  context.set_timer(ReviewInterval{}, metadata_interval);
  if (is_asking(context.self())) return;
  if (memory_.grows_at && context.now() >= *memory_.grows_at) return grow(context.self());
  const auto tell = [this](QueueContext& later, const wire::Leaders& found) {
    if (found.error != wire::Error::none) return;
    Metadata metadata;
    for (const auto& [partition, has_leader] : found.has_leader) {
      metadata.leaders.push_back(has_leader ? kafka_broker : NodeId{});
    }
    tell_judges(later, metadata.leaders.size());
    for (const NodeId one : memory_.listeners) later.send(one, metadata);
  };
  ask(context.self(), wire::metadata(kafka_topic), tell);
}

void ControllerAdapter::grow(NodeId self) {
  memory_.grows_at.reset();
  const std::uint32_t in_all = 2 * memory_.partitions;
  ask(self, wire::create_partitions(kafka_topic, in_all),
      [in_all](QueueContext& context, const wire::Outcome& outcome) {
        if (outcome.error != wire::Error::none) return;
        context.note("an operator adds partitions: there are {} now", in_all);
      });
}

// Each partition has one copy, so nobody else ever leads it or is in sync.
void ControllerAdapter::tell_judges(QueueContext& context, std::size_t partitions) {
  for (; told_ < partitions; ++told_) {
    context.emit(StateChanged{
        {.partition = told_, .epoch = 1, .leader = kafka_broker, .isr = {kafka_broker}}});
  }
}

void ControllerAdapter::serve(QueueContext& context, NodeId from, const Message& message) {
  const auto* const asked = message.as<InitProducer>();
  if (asked == nullptr) return;
  const std::pair instance{asked->name, asked->life};
  const auto known = memory_.named.find(instance);
  if (known != memory_.named.end()) return context.send(from, known->second);
  const auto answer = [this, from, instance](QueueContext& later, const wire::Identity& given) {
    if (given.error != wire::Error::none) return;
    if (is_under_test(from)) {
      later.note("{} is producer {}, in epoch {}", from, given.producer, given.epoch);
    }
    const InitProducerReply reply{instance.second, given.producer, given.epoch};
    memory_.named[instance] = reply;
    later.send(from, reply);
  };
  ask(from, wire::init_producer_id(asked->name), answer);
}

}  // namespace dsys::queue
