#include "problems/cache/engine/checkers.hpp"

#include "common/properties/checker_support.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

namespace dsys::cache {
namespace {

// For the judges of a cache: a request arrives when Redis runs it, by Redis's own clock. Otherwise
// an answer would seem to ignore the Fill that has reached the seat while it was on its way.
class AsRedisRanIt {
 public:
  static constexpr auto ids = std::to_array<std::string_view>(
      {"CA-S2", "CA-S5", "CA-S8", "CA-S9", "CA-S10", "CA-L1", "CA-L3", "CA-Q1"});

  std::optional<Event> shown(Event event) {
    // After a fault judges allow for a crooked clock, and no fault bends that of Redis.
    if (event.kind == EventKind::deliver || event.kind == EventKind::fault) return std::nullopt;
    if (const auto* const runs = output_of<RedisRuns>(event)) {
      clocks_[event.node] = std::chrono::milliseconds(runs->milliseconds);
      return std::nullopt;
    }
    const auto clock = clocks_.find(event.node);
    if (clock == clocks_.end()) return event;
    event.time = clock->second;
    if (event.kind == EventKind::emit) {
      event.kind = EventKind::deliver;
      event.message = std::exchange(event.output, nullptr);
    }
    return event;
  }

 private:
  std::map<NodeId, Time> clocks_;
};

// For the age of what users read: the clock stands still while a hop is overdue, be it a message
// or the answer of Redis or the database. At most four hops lie between a write and the last right
// answer with the old row (Stored, Invalidate, Redis, GetReply), and the judge allows 80 ms for
// them.
class WithoutStalls {
 public:
  static constexpr auto ids = std::to_array<std::string_view>({"CA-S1"});

  std::optional<Event> shown(Event event) {
    clock_ += event.time - std::exchange(world_time_, event.time);
    if (!hops_.empty()) clock_ = std::min(clock_, hops_.begin()->second + hop_max);
    follow_messages(event);
    follow_questions<Get, GetReply>(event);
    follow_questions<Load, Loaded>(event);
    if (properties::is_crash(event)) {
      for (const Question& one : std::exchange(questions_[event.node], {})) hops_.erase(one.hop);
    }
    event.time = clock_;
    return event;
  }

 private:
  static constexpr Duration hop_max = 15ms;
  using Hop = std::uint64_t;  // the number of the event with which it began

  struct Question {
    NodeId asker{};
    Call call = 0;
    Hop hop = 0;
  };

  void follow_messages(const Event& event) {
    if (const auto ended = messages_.extract(event.message)) hops_.erase(ended.mapped());
    if (event.kind != EventKind::send) return;
    messages_[event.message] = event.number;
    hops_[event.number] = clock_;
  }

  // Both answer in turn, so a question that they have passed over is lost.
  template <typename Asked, typename Answer>
  void follow_questions(const Event& event) {
    if (const auto* const asked = properties::delivered<Asked>(event)) {
      questions_[event.node].push_back({event.peer, asked->call, event.number});
      hops_[event.number] = clock_;
    }
    const auto* const answer = properties::sent<Answer>(event);
    if (answer == nullptr) return;
    for (std::deque<Question>& open = questions_[event.node]; !open.empty();) {
      const Question first = open.front();
      open.pop_front();
      hops_.erase(first.hop);
      if (first.asker == event.peer && first.call == answer->call) break;
    }
  }

  Time world_time_{};
  Time clock_{};
  std::map<Hop, Time> hops_;  // that are under way, and since when
  std::map<const AnyValue*, Hop> messages_;
  std::map<NodeId, std::deque<Question>> questions_;
};

template <typename View>
void put_behind(std::vector<Property>& all) {
  for (const std::string_view id : View::ids) {
    properties::allow(all, id,
                      [view = View{}](const Event& event, properties::Checker& strict) mutable {
                        const std::optional<Event> shown = view.shown(event);
                        return shown ? strict.observe(*shown) : std::nullopt;
                      });
  }
}

}  // namespace

std::vector<Property> properties_on_redis() {
  std::vector<Property> all = properties();
  put_behind<AsRedisRanIt>(all);
  put_behind<WithoutStalls>(all);
  return all;
}

}  // namespace dsys::cache
