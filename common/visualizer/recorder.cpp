#include "common/visualizer/recorder.hpp"

#include <fmt/format.h>

#include <memory>
#include <span>
#include <vector>

namespace dsys::visualizer {
namespace {

class WatchedNode final : public Node {
 public:
  WatchedNode(std::unique_ptr<Node> node, RunRecorder& recorder)
      : node_(std::move(node)), recorder_(recorder) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    node_->on_start(context, disk);
    recorder_.inspect(context.self(), *node_);
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    node_->on_message(context, from, message);
    recorder_.inspect(context.self(), *node_);
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    node_->on_timer(context, timer);
    recorder_.inspect(context.self(), *node_);
  }
  std::unique_ptr<Node> clone() const override {
    auto node = node_->clone();
    return node == nullptr ? nullptr : std::make_unique<WatchedNode>(std::move(node), recorder_);
  }
  void encode_to(std::string& out) const override { node_->encode_to(out); }

 private:
  std::unique_ptr<Node> node_;
  RunRecorder& recorder_;
};

bool calls_handler(EventKind kind) {
  return kind == EventKind::start || kind == EventKind::restart || kind == EventKind::deliver ||
         kind == EventKind::timer;
}

bool is_effect(EventKind kind) {
  return kind >= EventKind::send && kind != EventKind::lose && kind != EventKind::fault;
}

}  // namespace

std::string sentence_of(const narration::Phrases& phrases, const trace::Entry& entry) {
  if (auto sentence = phrases.sentence_of(entry)) return *std::move(sentence);
  const std::string content = trace::content_of(entry);
  switch (entry.kind) {
    case EventKind::start:
      return "starts";
    case EventKind::restart:
      return "is up again";
    case EventKind::crash:
    case EventKind::power_loss:
      return "is down";
    case EventKind::timer:
      return "is woken by its timer " + content;
    case EventKind::set_timer:
      return "sets its timer " + content;
    case EventKind::cancel_timer:
      return "cancels its timer " + content;
    case EventKind::write:
      return "writes " + content;
    case EventKind::sync:
      return "syncs its disk";
    case EventKind::emit:
      return "reports " + content;
    case EventKind::lose:
      return fmt::format("does not get the {} of {} {}", entry.type, entry.peer,
                         entry.fields.substr(entry.fields.rfind("  (") + 2));
    default:
      return phrases.as_note(entry).fields;
  }
}

simulator::MakeTopology RunRecorder::watching(simulator::MakeTopology topology) {
  return
      [this, topology = std::move(topology)](const Implementation& implementation, unsigned nodes) {
        simulator::Topology all = topology(implementation, nodes);
        for (simulator::Participant& one : all) {
          if (!one.factory) continue;
          one.factory = [this, factory = std::move(one.factory)]() -> std::unique_ptr<Node> {
            return std::make_unique<WatchedNode>(factory(), *this);
          };
        }
        return all;
      };
}

void RunRecorder::inspect(NodeId id, const Node& node) {
  NodeSlot& slot = buffer_.slots[id];
  if (!std::exchange(slot.is_awaited, false)) return;
  std::vector<Inspected> fields;
  node.inspect(fields);
  for (Inspected& one : fields) {
    const auto [known, is_new] = slot.fields.try_emplace(one.name, one.text);
    if (!is_new && known->second == one.text) continue;
    known->second = one.text;
    buffer_.recording.changes.push_back({slot.turn, std::move(one.name), std::move(one.text)});
  }
}

void RunRecorder::observe(const Event& event) {
  std::vector<Frame>& frames = buffer_.recording.frames;
  buffer_.is_cut = frames.size() == frames_max;
  if (buffer_.is_cut) return;
  Frame frame{.entry = trace::entry_of(event),
              .turn = frames.size(),
              .is_told = trace::belongs_to(trace::Detail::story, event.kind)};
  frame.sentence = sentence_of(phrases_, frame.entry);
  if (calls_handler(event.kind)) {
    NodeSlot& slot = buffer_.slots[event.node];
    slot.turn = frames.size();
    slot.is_awaited = true;
  }
  if (is_effect(event.kind)) frame.turn = buffer_.slots[event.node].turn;
  if (event.message != nullptr) follow_message(frame);
  frames.push_back(std::move(frame));
}

void RunRecorder::tell_last(bool is_told) {
  if (!buffer_.is_cut) buffer_.recording.frames.back().is_told = is_told;
}

void RunRecorder::follow_message(Frame& frame) {
  const trace::Entry& entry = frame.entry;
  const std::size_t place = buffer_.recording.frames.size();
  if (entry.kind == EventKind::send) {
    return buffer_.mail[{entry.node, entry.peer, entry.type + entry.json}].in_flight.push_back(
        place);
  }
  Mail& mail = buffer_.mail[{entry.peer, entry.node, entry.type + entry.json}];
  if (mail.in_flight.empty()) {
    frame.sending = mail.last;
  } else if (entry.kind == EventKind::lose && mail.in_flight.back() + 2 >= place) {
    frame.sending = mail.in_flight.back();  // as it leaves; a fault may have said so in between
    mail.in_flight.pop_back();
  } else {
    frame.sending = mail.last = mail.in_flight.front();
    mail.in_flight.pop_front();
  }
}

Recording RunRecorder::take() {
  Buffer buffer = std::exchange(buffer_, {});
  if (buffer.is_cut) {
    buffer.recording.frames.back().is_told = true;
    buffer.recording.remarks.push_back(
        {frames_max - 1, Tone::plain,
         fmt::format("The run goes on; only its first {} events are drawn.", frames_max)});
  }
  return std::move(buffer.recording);
}

}  // namespace dsys::visualizer
