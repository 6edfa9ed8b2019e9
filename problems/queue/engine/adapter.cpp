#include "problems/queue/engine/adapter.hpp"

#include "common/net/bytes.hpp"

#include <algorithm>

namespace dsys::queue {

constexpr std::size_t waiting_max = 200;  // what a program sends beyond them is lost

void KafkaAdapter::on_message(AnyContext& context, NodeId from, const SharedValue& message) {
  const std::pair next{from, Message(message)};
  if (!wire::fits(next.second)) {
    return context.note("drops the {} of {}: a field is too large for Kafka", message->type_name(),
                        from);
  }
  Line& line = lines_[line_of(from)];
  // Repeated questions would pile up before a slow broker. A repeated record is for Kafka to find.
  const bool waits_already =
      !next.second.is<Produce>() && std::count(line.waiting.begin(), line.waiting.end(), next) > 0;
  if (waits_already || line.waiting.size() >= waiting_max) return;
  line.waiting.push_back(next);
  QueueContext own(context);
  advance(own, line);
}

void KafkaAdapter::look(AnyContext& context) {
  QueueContext own(context);
  for (auto& [name, line] : lines_) {
    if (line.hear == nullptr) continue;
    if (const auto frame = net::take_frame(line.stream->received())) {
      std::exchange(line.hear, nullptr)(own, *frame);
    } else if (!line.stream->is_open()) {
      line = {};
    }
    advance(own, line);
  }
}

void KafkaAdapter::advance(QueueContext& context, Line& line) {
  while (line.hear == nullptr && !line.waiting.empty()) {
    const auto [from, message] = line.waiting.front();
    line.waiting.pop_front();
    serve(context, from, message);
  }
}

void KafkaAdapter::send(NodeId client, std::string_view request, Hear hear) {
  Line& line = lines_[line_of(client)];
  if (line.stream == nullptr || !line.stream->is_open()) line.stream = server_.connect();
  line.stream->send(request);
  line.hear = std::move(hear);
}

}  // namespace dsys::queue
