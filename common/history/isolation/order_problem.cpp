#include "common/history/isolation/order_problem.hpp"

#include "common/history/isolation/dependencies.hpp"

#include <algorithm>
#include <optional>

namespace dsys::history {
namespace {

// The place of something in what is sorted, if it is there.
template <typename Item>
std::optional<std::uint32_t> place_in(std::span<const Item> sorted, const Item& item) {
  const auto at = std::lower_bound(sorted.begin(), sorted.end(), item);
  if (at == sorted.end() || *at != item) return std::nullopt;
  return static_cast<std::uint32_t>(at - sorted.begin());
}

}  // namespace

OrderProblem part_of(const OrderProblem& problem, std::span<const TransactionId> transactions,
                     const std::set<Succession>& supposed) {
  OrderProblem part{.has_snapshots = problem.has_snapshots, .time = problem.time};
  std::vector<VersionId> versions;  // in ascending order
  std::vector<Key> keys;
  for (const TransactionId id : transactions) {
    part.transactions.push_back(problem.transactions[id]);
    part.transaction_names.push_back(id);
    const auto own = std::equal_range(
        problem.versions.begin(), problem.versions.end(), OrderProblem::Write{.writer = id},
        [](const auto& one, const auto& other) { return one.writer < other.writer; });
    for (auto one = own.first; one != own.second; ++one) {
      versions.push_back(static_cast<VersionId>(one - problem.versions.begin()));
      keys.push_back(one->key);
    }
  }
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  part.key_count = static_cast<std::uint32_t>(keys.size());
  for (const VersionId id : versions) {
    const OrderProblem::Write& one = problem.versions[id];
    part.versions.push_back({.writer = *place_in(transactions, one.writer),
                             .key = *place_in(std::span<const Key>(keys), one.key)});
    part.version_names.push_back(id);
  }
  const auto state_in_part = [&](State state) -> std::optional<State> {
    if (!problem.is_initial(state)) return place_in(std::span<const VersionId>(versions), state);
    const auto key = place_in(std::span<const Key>(keys), state - problem.initial_state(0));
    return key ? std::optional(part.initial_state(*key)) : std::nullopt;
  };
  for (TransactionId place = 0; place < transactions.size(); ++place) {
    const auto own = std::equal_range(
        problem.reads.begin(), problem.reads.end(), ExternalRead{.reader = transactions[place]},
        [](const auto& one, const auto& other) { return one.reader < other.reader; });
    for (auto one = own.first; one != own.second; ++one) {
      if (const auto state = state_in_part(one->state)) part.reads.push_back({*state, place});
    }
  }
  const auto add_order = [&](const auto& order) {
    for (VersionId earlier = 0; earlier < versions.size(); ++earlier) {
      const Succession first{versions[earlier], 0};
      auto one = [&] {
        if constexpr (requires { order.lower_bound(first); }) {
          return order.lower_bound(first);
        } else {
          return std::lower_bound(order.begin(), order.end(), first);
        }
      }();
      for (; one != order.end() && one->earlier == first.earlier; ++one) {
        if (const auto later = state_in_part(one->later)) part.order.push_back({earlier, *later});
      }
    }
  };
  add_order(problem.order);
  add_order(supposed);
  std::sort(part.order.begin(), part.order.end());
  return part;
}

EventGraph::EventGraph(const OrderProblem& problem)
    : count_(static_cast<std::uint32_t>(problem.transactions.size())),
      first_waypoint_(problem.has_snapshots ? 2 * count_ : count_),
      size_(first_waypoint_) {
  if (problem.has_snapshots) {
    for (TransactionId id = 0; id < count_; ++id) edges_.emplace_back(start(id), commit(id));
  }
  for (const auto& [state, reader] : problem.reads) {
    if (problem.is_initial(state)) continue;
    edges_.emplace_back(commit(problem.versions[state].writer), start(reader));
  }
  for (const auto& [earlier, later] : problem.order) {
    edges_.emplace_back(commit(problem.versions[earlier].writer),
                        start(problem.versions[later].writer));
  }
  if (problem.time != ExtraOrder::none) add_time(problem);
}

void EventGraph::add_time(const OrderProblem& problem) {
  TransactionHistory history;
  for (const Transaction& one : problem.transactions) history.begin(one);
  const std::vector<std::uint8_t> happened(count_, 1);
  Dependencies time(history);
  if (problem.time == ExtraOrder::realtime) time.add_realtime_order(happened);
  if (problem.time == ExtraOrder::process) time.add_process_order(happened);
  const DependencyGraph graph = time.graph();
  const auto event = [&](Vertex vertex, Event own) {
    return vertex < count_ ? own : first_waypoint_ + (vertex - count_);
  };
  for (Vertex from = 0; from < graph.vertex_count(); ++from) {
    for (const DependencyEdge& edge : graph.out(from)) {
      edges_.emplace_back(event(from, commit(from)), event(edge.to, start(edge.to)));
    }
  }
  size_ = first_waypoint_ + (graph.vertex_count() - count_);
}

}  // namespace dsys::history
