// What the three seats that Kafka plays have in common: messages wait in lines, each line has a
// connection, and on that one request is under way. Kafka would take no more at a time.
//
// Nothing is asked twice here. What a broken connection loses, its node must ask for again.
#pragma once

#include "problems/queue/engine/server.hpp"

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

namespace dsys::queue {

class KafkaAdapter : public engines::LiveNode {
 public:
  explicit KafkaAdapter(const KafkaServer& server) : server_(server) {}

  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override;
  void look(AnyContext& context) override;

 protected:
  using Message = QueueProtocol::Message;

  // The message's turn has come. It lasts until an answer has led to no further question.
  virtual void serve(QueueContext& context, NodeId from, const Message& message) = 0;
  virtual NodeId line_of(NodeId client) const { return client; }

  // Calls then(context, answer) later, unless that has an error for which our protocol has no word.
  template <typename Answer, typename Then>
  void ask(NodeId client, const wire::Call<Answer>& call, Then then) {
    send(client, call.request,
         [client, read = call.read, then](QueueContext& context, std::string_view frame) {
           const Answer answer = read(frame);
           if (wire::status_of(answer.error)) return then(context, answer);
           if (wire::is_passing(answer.error)) return;
           context.note("refuses a request of {} with Kafka's error {}", client,
                        static_cast<int>(answer.error));
         });
  }
  bool is_asking(NodeId client) { return lines_[line_of(client)].hear != nullptr; }
  void hang_up(NodeId client) { lines_.erase(line_of(client)); }

 private:
  using Hear = std::function<void(QueueContext& context, std::string_view frame)>;
  struct Line {
    std::deque<std::pair<NodeId, Message>> waiting;
    std::unique_ptr<net::Stream> stream;
    Hear hear;  // null: no request is under way
  };

  void send(NodeId client, std::string_view request, Hear hear);
  void advance(QueueContext& context, Line& line);

  const KafkaServer& server_;
  std::map<NodeId, Line> lines_;
};

}  // namespace dsys::queue
