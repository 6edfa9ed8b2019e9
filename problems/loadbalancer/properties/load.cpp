// LB-S6, LB-Q1, LB-Q2 and LB-Q5: what policies that look at loads come to, and many balancers.
#include "common/core/ordered.hpp"
#include "problems/loadbalancer/policies.hpp"
#include "problems/loadbalancer/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

// --- LB-S6 ---

// The calls of each balancer to each backend that have not ended, as far as that can be seen.
struct OpenCalls {
  const Balancers& balancers;
  Map<NodeId, Map<NodeId, Map<CallId, OpenCall>>> all;

  void observe(const Event& event) {
    if (properties::is_crash(event)) all.erase(event.node);
    if (const auto* const call = sent<Call>(event)) {
      all[event.node][event.peer][{call->request, call->attempt}] = {event.time};
    } else if (const auto* const reply = delivered<CallReply>(event)) {
      all[event.node][event.peer].erase({reply->request, reply->attempt});
    } else if (const auto* const response = sent<Response>(event)) {
      const BalancerConfig& config = value_at(balancers.all, event.node).config;
      for (auto& one : all[event.node]) note_needless(one.second, *response, config, event.time);
    } else if (event.kind == EventKind::timer) {
      const auto* const timeout = event.timer->as<CallTimeout>();
      if (timeout == nullptr) return;
      for (auto& one : all[event.node]) one.second.erase({timeout->request, timeout->attempt});
    }
  }
};

// Whether it has more for its weight, with one request more and without: some count the one that is
// to come, and others do not.
bool is_busier(const Load& one, const Load& other) {
  return std::uint64_t{one.requests} * other.weight > std::uint64_t{other.requests} * one.weight &&
         is_less_busy(other, one);
}

struct TheBusiestIsSpared {
  const properties::Stability& stability;
  const Balancers& balancers;
  const OpenCalls& calls;
  Map<std::pair<NodeId, NodeId>, std::uint32_t> reported;  // to a balancer, by a backend
  Map<NodeId, std::pair<std::uint64_t, Time>> changes;     // of each balancer, and since when

  void observe(const Event& event) {
    if (const auto* const probed = delivered<ProbeReply>(event)) {
      reported[{event.node, event.peer}] = probed->requests;
    }
    const Seen* const seen = balancers.find(event.node);
    if (seen != nullptr && changes[event.node].first != seen->changes) {
      changes[event.node] = {seen->changes, event.time};
    }
  }
  Reason observe_before(const Event& event) {
    const auto* const call = picked(event);
    const Seen* const seen = call == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || seen->goes_in_turns()) return std::nullopt;
    const bool is_by_calls = seen->config.policy == Policy::least_requests;
    const auto& usable = seen->usable;
    const bool is_clear = seen->is_clear && usable.contains(event.peer) &&
                          are_all_warm(event, *seen) && (is_by_calls || is_undisturbed(stability));
    // Of two, all balancers would spare the same one: by old news they need not.
    if (!is_clear || usable.size() < (is_by_calls ? 2U : 3U)) return std::nullopt;
    // In doubt the one that is picked has less to do, and the others have more.
    const auto load_of = [&](NodeId backend, std::uint32_t weight) -> Load {
      if (!is_by_calls) return {reported[{event.node, backend}], weight};
      const Duration sure = seen->config.call_timeout / clock_error;
      const auto& open = value_at(value_at(calls.all, event.node), backend);
      const auto count = std::count_if(open.begin(), open.end(), [&](const auto& one) {
        const bool is_sure = event.time - one.second.since < sure && !one.second.is_needless;
        return backend != event.peer || is_sure;
      });
      return {static_cast<std::uint32_t>(count), weight};
    };
    const Load own = load_of(event.peer, usable.at(event.peer));
    for (const auto& [name, weight] : usable) {
      if (name != event.peer && !is_busier(own, load_of(name, weight))) return std::nullopt;
    }
    return fmt::format(
        "{} gives request {} to {}, which has {}; all others have fewer for their "
        "weight",
        event.node, call->request, event.peer, own.requests);
  }
  // Two that are both cold may have to share alike.
  bool are_all_warm(const Event& event, const Seen& seen) const {
    const Time changed = value_at(changes, event.node).second;
    const Duration cold = seen.config.slow_start;
    if (changed == Time{} && seen.usable.size() >= 3) return true;
    return event.time - changed > std::max(clock_error * cold, cold + seen.config.probe_interval);
  }
};

// --- LB-Q1 ---

struct NoQueueGrows {
  static constexpr int most = 10;  // seen in 200 runs of 20,000 requests: 4 to 6
  const properties::Stability& stability;
  Map<NodeId, int> queues;

  Reason observe(const Event& event) {
    if (delivered<Call>(event) != nullptr && ++queues[event.node] > most &&
        is_undisturbed(stability)) {
      return fmt::format("{} has {} requests at once", event.node, queues[event.node]);
    }
    if (sent<CallReply>(event) != nullptr) --queues[event.node];
    return std::nullopt;
  }
};

// --- LB-Q2 ---

// One moment after the other, at which each balancer picks.
struct BalancersDiffer {
  static constexpr std::array event_filter{EventKind::send};
  static constexpr Duration moment = 20ms;
  static constexpr std::size_t enough = 10;  // of balancers, and of backends
  const Balancers& balancers;
  Time begin{};
  Map<NodeId, std::size_t> picks;
  std::size_t total = 0;
  std::optional<Time> herd;  // the first moment at which most picked the same: it can be chance

  Reason observe(const Event& event) {
    const Seen* const seen = picked(event) == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || seen->weights.size() < enough || balancers.all.size() < enough) {
      return std::nullopt;
    }
    if (event.time - begin > moment) {
      begin = event.time;
      picks.clear();
      total = 0;
    }
    const std::size_t own = ++picks[event.peer];
    if (++total < enough || 4 * own <= 3 * total) return std::nullopt;
    if (!herd) herd = begin;
    if (*herd == begin) return std::nullopt;
    return fmt::format(
        "{} of {} balancers pick {} at once, and not for the first time; there are {} "
        "backends",
        own, total, event.peer, seen->weights.size());
  }
};

// --- LB-Q5 ---

struct NewcomersWarmUp {
  struct Start {
    Time since{};
    double picks = 0;
    double own = 0;
    double share = 0;  // of these picks, if all had the same
  };
  const properties::Stability& stability;
  const Balancers& balancers;
  Map<std::pair<NodeId, NodeId>, Start> young;
  Map<NodeId, std::uint32_t> known;  // usable before this event

  // One that only gets a weight again need not be cold.
  void observe_before(const Event& event) {
    const Seen& seen = value_at(balancers.all, event.node);
    known = seen.usable;
    for (const auto& [name, weight] : seen.weights) {
      if (weight == 0) known[name] = 0;
    }
  }

  Reason observe(const Event& event) {
    const Seen* const seen = balancers.find(event.node);
    if (seen == nullptr || seen->goes_in_turns()) return std::nullopt;
    if (!known.empty()) {
      for (const auto& one : seen->usable) {
        if (!known.contains(one.first)) young[{event.node, one.first}] = {.since = event.time};
      }
    }
    return sent<Call>(event) == nullptr ? std::nullopt : judge(event, *seen);
  }
  Reason judge(const Event& event, const Seen& seen) {
    const auto all = static_cast<double>(seen.usable.size());
    for (auto& [pair, start] : young) {
      const bool is_over = event.time - start.since > seen.config.slow_start / clock_error;
      if (pair.first != event.node || is_over || !is_undisturbed(stability)) continue;
      start.picks += 1;
      start.own += pair.second == event.peer ? 1 : 0;
      start.share += 1 / all;
      if (start.picks < 100 * std::max(all, 3.0) / 3) continue;  // before that a few are many
      // Chance is not to blame; the more backends there are, the more room it has.
      const double allowed = 1.5 * start.share;
      if (start.own <= allowed + std::clamp(all - 2, 1.0, 2.5) * std::sqrt(allowed)) continue;
      return fmt::format("{} is new since {}, and has had {} of {} requests", pair.second,
                         to_string(start.since), start.own, start.picks);
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> load_properties() {
  return {
      properties::always<TheBusiestIsSpared>(
          {"LB-S6", "An exact account",
           "By load, no request goes to the one backend that has the most for its weight: one in "
           "flight counts until it ends, and however it ends.",
           "Mitzenmacher 2001"}),
      properties::eventually<NoQueueGrows>({"LB-Q1", "Slow backends",
                                            "The queue of a slow backend stays short.",
                                            "Mitzenmacher 2001"}),
      properties::eventually<BalancersDiffer>(
          {"LB-Q2", "Independence",
           "Of many balancers that pick at the same moment, no more than three quarters pick "
           "the same backend; once may be chance.",
           "Envoy, load balancers"}),
      properties::eventually<NewcomersWarmUp>(
          {"LB-Q5", "Slow start",
           "A backend that is new, or back, gets its share and half of it at most, until it is "
           "warm.",
           "Envoy, slow start mode"})};
}

}  // namespace dsys::loadbalancer
