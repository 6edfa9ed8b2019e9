#include "problems/queue/engine/broker_adapter.hpp"

namespace dsys::queue {

void BrokerAdapter::on_message(AnyContext& context, NodeId from, const SharedValue& message) {
  end_old_connections();
  KafkaAdapter::on_message(context, from, message);
}

void BrokerAdapter::look(AnyContext& context) {
  end_old_connections();
  KafkaAdapter::look(context);
}

// However slow Kafka is, a new process does not get the answers for the one before it.
void BrokerAdapter::end_old_connections() {
  for (const NodeId client : std::exchange(memory_.started, {})) hang_up(client);
}

void BrokerAdapter::serve(QueueContext& /*context*/, NodeId from, const Message& message) {
  if (const auto* const one = message.as<Produce>()) produce(from, *one);
  if (const auto* const one = message.as<Fetch>()) fetch(from, *one);
}

void BrokerAdapter::produce(NodeId from, const Produce& message) {
  const auto answer = [this, from, message](QueueContext& context, const wire::Position& stored) {
    const Status status = *wire::status_of(stored.error);
    if (status == Status::fenced) {
      context.note("refuses a record of {}: its epoch {} is over", from, message.origin.epoch);
    } else if (status == Status::ok) {
      const bool is_new = memory_.acknowledged.emplace(message.partition, stored.offset).second;
      if (!is_new) {
        context.note("has this record of {} already: at offset {} of partition {}", from,
                     stored.offset, message.partition);
      }
    }
    context.send(from, ProduceReply{message.partition, message.origin, status, stored.offset});
  };
  ask(from, wire::produce(kafka_topic, message, time_since_1970()), answer);
}

// Kafka limits an answer by bytes; a client counts the records by itself (max.poll.records).
void BrokerAdapter::fetch(NodeId from, const Fetch& message) {
  const auto answer = [this, from, message](QueueContext& context, const wire::Fetched& fetched) {
    if (fetched.error == wire::Error::offset_out_of_range) return tell_bounds(from, message);
    FetchReply reply{.partition = message.partition,
                     .offset = message.offset,
                     .status = *wire::status_of(fetched.error),
                     .log_start = fetched.log_start,
                     .high_watermark = fetched.high_watermark};
    for (auto next = fetched.records.find(message.offset);
         next != fetched.records.end() && reply.records.size() < message.records_max; ++next) {
      reply.records.push_back(next->second);
    }
    context.send(from, reply);
  };
  ask(from, wire::fetch(kafka_topic, message.partition, message.offset), answer);
}

// Kafka refuses an offset without saying which it has: each bound is a question of its own.
void BrokerAdapter::tell_bounds(NodeId from, const Fetch& message) {
  const auto go_on = [this, from, message](QueueContext& /*context*/, const wire::Position& start) {
    const auto answer = [from, message, start](QueueContext& context, const wire::Position& end) {
      if (start.error != wire::Error::none || end.error != wire::Error::none) return;
      const Status status = message.records_max == 0 ? Status::ok : Status::out_of_range;
      if (is_under_test(from)) {
        context.note("tells {} that partition {} begins at offset {} and ends at {}", from,
                     message.partition, start.offset, end.offset);
      }
      context.send(from, FetchReply{.partition = message.partition,
                                    .offset = message.offset,
                                    .status = status,
                                    .log_start = start.offset,
                                    .high_watermark = end.offset});
    };
    ask(from, wire::list_offsets(kafka_topic, message.partition, wire::Bound::latest), answer);
  };
  ask(from, wire::list_offsets(kafka_topic, message.partition, wire::Bound::earliest), go_on);
}

}  // namespace dsys::queue
