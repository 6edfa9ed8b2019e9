#include "problems/zklock/engine/adapter.hpp"

#include <string>
#include <utility>

namespace dsys::zklock {

constexpr Call witness_call = 0;  // a client's is higher than that of its ConnectRequest
constexpr std::size_t unanswered_max = 1000;  // a program that asks more loses its connection

void ServerAdapter::on_message(AnyContext& context, NodeId from, const SharedValue& message) {
  LockContext own(context);
  const LockProtocol::Message request(message);
  const Call call = call_of(request);
  const auto found = lines_.find(from);
  // The world's network may repeat and reorder; a connection does neither.
  if (found != lines_.end() && call <= found->second.last_call) return;
  if (const auto* const first = request.as<ConnectRequest>()) return open(own.self(), from, *first);
  if (found == lines_.end()) return own.send(from, ConnectionClosed{call});
  Line& line = found->second;
  const std::string frame = line.wire.ask(request);
  if (frame.empty()) return;
  line.last_call = call;
  if (line.wire.unanswered() > unanswered_max) return line.stream->close();
  witness_.hear_request(line.caller, request);
  line.stream->send(frame);
}

void ServerAdapter::open(NodeId self, NodeId client, const ConnectRequest& request) {
  Line line{servers_.connect(self), Wire(servers_.tenancy(), client), {client}, request.call};
  line.stream->send(line.wire.open(request));
  lines_.erase(client);
  lines_.emplace(client, std::move(line));
}

void ServerAdapter::look(AnyContext& context) {
  LockContext own(context);
  servers_.look(own);
  for (auto& [client, line] : lines_) hear(line);
  witness_.tell(own);
  for (auto& [client, line] : lines_) {
    if (line.questions == 0) {
      for (const auto& answer : std::exchange(line.answers, {})) own.send(client, answer);
    }
    if (!line.stream->is_open()) own.send(client, ConnectionClosed{line.last_call});
  }
  std::erase_if(lines_, [](const auto& one) { return !one.second.stream->is_open(); });
}

// The witness asks over the same connection: there it is shown no older state than the client was.
void ServerAdapter::hear(Line& line) {
  while (const auto exchange = line.wire.take(line.stream->received())) {
    if (exchange->answer.is<ConnectionClosed>()) return line.stream->close();
    for (const std::string& path : witness_.hear_answer(line.caller, *exchange)) {
      line.stream->send(line.wire.ask(ExistsRequest{witness_call, path}));
      ++line.questions;
    }
    if (exchange->answer.is<ExistsResponse>() && call_of(exchange->answer) == witness_call) {
      --line.questions;
    } else {
      line.answers.push_back(exchange->answer);
    }
  }
}

}  // namespace dsys::zklock
