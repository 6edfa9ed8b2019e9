// Makes a Recording. It receives events as an observer and reads the nodes' fields by wrapping the
// nodes in their slots.
#pragma once

#include "common/core/ordered.hpp"
#include "common/narration/phrases.hpp"
#include "common/simulator/scenario.hpp"
#include "common/visualizer/recording.hpp"

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

namespace dsys::visualizer {

// What comes later is not recorded: a browser could not hold it.
constexpr std::size_t frames_max = 200'000;

class RunRecorder final : public Observer {
 public:
  explicit RunRecorder(narration::Phrases phrases) : phrases_(std::move(phrases)) {}

  // The same nodes, each inspected after each handler. They must not outlive the recorder.
  simulator::MakeTopology watching(simulator::MakeTopology topology);
  void inspect(NodeId id, const Node& node);

  void observe(const Event& event) override;
  void tell_last(bool is_told);  // whether the story has the event that was just observed

  // The recorder is then ready for another run.
  Recording take();

  const narration::Phrases& phrases() const { return phrases_; }

 private:
  // Equal messages between the same two nodes. They are taken to arrive in order.
  struct Mail {
    std::deque<std::size_t> in_flight;
    std::optional<std::size_t> last;  // that arrived: it may come once more
  };
  struct NodeSlot {
    std::size_t turn = 0;
    bool is_awaited = false;  // a search also calls handlers for ways that it does not tell
    Map<std::string, std::string> fields;
  };
  struct Buffer {
    Recording recording;
    Map<NodeId, NodeSlot> slots;
    Map<std::tuple<NodeId, NodeId, std::string>, Mail> mail;
    bool is_cut = false;
  };

  void follow_message(Frame& frame);

  narration::Phrases phrases_;
  Buffer buffer_{};
};

// Without its node: "gets the vote of n2".
std::string sentence_of(const narration::Phrases& phrases, const trace::Entry& entry);

}  // namespace dsys::visualizer
