// QU-S18: whom producers and consumers ask, and in which order they ask again.
#include "common/core/ordered.hpp"
#include "problems/queue/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::queue {
namespace {

// Two records that have no answer, and are sent again in one go, keep the order that they had.
class Repetitions {
 public:
  Reason judge(const Event& event) {
    if (event.kind == EventKind::deliver || event.kind == EventKind::timer) in_one_go_.clear();
    if (const auto* const reply = delivered<ProduceReply>(event)) {
      unanswered_[line_of(event.node, *reply)].erase(reply->origin.sequence);
    }
    const auto* const produce = sent<Produce>(event);
    if (produce == nullptr) return std::nullopt;
    const Line line = line_of(event.node, *produce);
    const Sequence sequence = produce->origin.sequence;
    const Sent own{sequence, std::exchange(unanswered_[line][sequence], event.number)};
    if (own.event == 0) return std::nullopt;
    const Sent other = std::exchange(in_one_go_[line], own);
    if (other.sequence <= own.sequence || other.event < own.event) return std::nullopt;
    return fmt::format(
        "{} sends sequence {} of partition {} again, and behind it {}: the first must come first",
        event.node, other.sequence, produce->partition, sequence);
  }

 private:
  using Line = std::tuple<NodeId, Partition, ProducerId, ProducerEpoch>;
  struct Sent {
    Sequence sequence = 0;
    std::uint64_t event = 0;  // at which it was sent before
  };

  template <typename Message>
  static Line line_of(NodeId node, const Message& message) {
    return {node, message.partition, message.origin.producer, message.origin.epoch};
  }

  Map<Line, Map<Sequence, std::uint64_t>> unanswered_;
  Map<Line, Sent> in_one_go_;  // the latest that was sent again
};

struct LeadersAreAskedInOrder {
  static constexpr Duration patience = 300ms;  // so long the one before may still be asked
  const properties::Stability& stability;
  Map<NodeId, std::vector<NodeId>> leaders{};
  Map<std::tuple<NodeId, Partition, NodeId>, Time> replaced_at{};
  Repetitions repetitions{};

  Reason observe(const Event& event) {
    if (!is_under_test(event.node)) return std::nullopt;
    Reason reason = repetitions.judge(event);
    if (reason) return reason;
    if (const auto* const metadata = delivered<Metadata>(event)) {
      const std::vector<NodeId> before = std::exchange(leaders[event.node], metadata->leaders);
      for (Partition i = 0; i < before.size(); ++i) {
        replaced_at[{event.node, i, before[i]}] = event.time;
      }
    } else if (const auto* const fetch = sent<Fetch>(event)) {
      return judge(event, fetch->partition);
    } else if (const auto* const produce = sent<Produce>(event)) {
      return judge(event, produce->partition);
    }
    return std::nullopt;
  }
  Reason judge(const Event& event, Partition partition) const {
    const std::vector<NodeId>& told = value_at(leaders, event.node);
    const NodeId leader = partition < told.size() ? told[partition] : NodeId{};
    const auto replaced = replaced_at.find({event.node, partition, event.peer});
    const bool has_just_led =
        replaced != replaced_at.end() &&
        event.time - std::max(replaced->second, stability.since()) <= patience;
    if (leader == event.peer || has_just_led) return std::nullopt;
    return fmt::format("{} asks {} about partition {}, and by its latest Metadata {} leads it",
                       event.node, event.peer, partition,
                       leader == NodeId{} ? "nobody" : to_string(leader));
  }
};

}  // namespace

std::vector<Property> asking_properties() {
  return {properties::always<LeadersAreAskedInOrder>(
      {"QU-S18", "Whom to ask",
       "Only the leader of a partition is asked about it, and of records that are sent again the "
       "first comes first.",
       "exercise"})};
}

}  // namespace dsys::queue
