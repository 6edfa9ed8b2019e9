// What several properties of load balancing share. Included by their files only.
#pragma once

#include "common/check/judging.hpp"
#include "problems/loadbalancer/parts.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {

using check::delivered;
using check::Reason;
using check::sent;
using check::value_at;

std::vector<Property> rotation_properties();
std::vector<Property> health_properties();
std::vector<Property> load_properties();
std::vector<Property> answer_properties();

// A balancer's clock may run half as fast or twice as fast: a time that it measures is between half
// and double of what it should be.
constexpr int clock_error = 2;

// The first call for a request: a pick. Those behind it are retries.
inline const Call* picked(const Event& event) {
  const auto* const call = sent<Call>(event);
  return call != nullptr && call->attempt == 1 ? call : nullptr;
}

// A disturbance leaves queues behind, for longer than a run has.
inline bool is_undisturbed(const check::Calm& calm) {
  return calm.since() == Time{} && calm.up_with('b') == calm.members_with('b');
}

// A balancer as it is seen from outside: what it was given, and what it has said.
struct Seen {
  BalancerConfig config;
  ListVersion version = 0;
  std::map<NodeId, std::uint32_t> weights;              // of the list that it goes by
  std::map<ListVersion, std::vector<Backend>> offered;  // that it was sent, and has not confirmed
  std::map<NodeId, State> out;                          // what it has taken out
  std::map<NodeId, std::uint32_t> usable;               // who may be picked, with its weight
  std::uint64_t changes = 0;  // grows when others may be picked than before
  Time marked_at{};           // when it has taken out or back the latest

  void take(const std::vector<Backend>& list) {
    weights.clear();
    for (const Backend& one : list) weights[one.name] = one.weight;
    std::erase_if(out, [&](const auto& one) { return !weights.contains(one.first); });
    note_change();
  }
  bool is_in_list(NodeId backend) const {
    const auto found = weights.find(backend);
    return found != weights.end() && found->second > 0;
  }
  std::size_t ejected() const {
    return static_cast<std::size_t>(std::count_if(
        out.begin(), out.end(), [](const auto& one) { return one.second == State::ejected; }));
  }
  // With too few that are available, health is ignored.
  bool is_panic() const {
    return 100 * (weights.size() - out.size()) < config.panic_percent * weights.size();
  }
  void note_change() {
    ++changes;
    usable.clear();
    for (const auto& [name, weight] : weights) {
      if (weight > 0 && (is_panic() || !out.contains(name))) usable[name] = weight;
    }
  }
  bool goes_in_turns() const { return config.policy == Policy::round_robin; }
};

// The sum of weights.
inline std::uint64_t total_of(const std::map<NodeId, std::uint32_t>& weights) {
  return std::accumulate(weights.begin(), weights.end(), std::uint64_t{0},
                         [](std::uint64_t sum, const auto& one) { return sum + one.second; });
}

// All balancers, as far as they are known.
struct Balancers {
  std::map<NodeId, Seen> all;

  const Seen* find(NodeId balancer) const {
    const auto found = all.find(balancer);
    return found == all.end() ? nullptr : &found->second;
  }
  void observe(const Event& event) {
    if (const auto* const given = output_of<Given>(event)) {
      Seen& seen = all.try_emplace(given->balancer).first->second;
      seen.config = given->config;
      seen.take(given->config.backends);
      return;
    }
    const auto found = all.find(event.node);
    if (found == all.end()) return;
    Seen& seen = found->second;
    if (event.kind == EventKind::restart) {  // it knows what it knew at its first start
      seen.version = 0;
      seen.offered.clear();
      seen.out.clear();
      seen.take(seen.config.backends);
    } else if (const auto* const list = delivered<SetBackends>(event)) {
      if (list->version > seen.version) seen.offered[list->version] = list->backends;
    } else if (const auto* const set = sent<BackendsSet>(event)) {
      const auto offer = seen.offered.find(set->version);
      if (offer == seen.offered.end()) return;
      seen.version = set->version;
      seen.take(offer->second);
      seen.offered.erase(seen.offered.begin(), std::next(offer));
    } else if (const auto* const marked = output_of<Marked>(event)) {
      seen.marked_at = event.time;
      if (marked->state == State::available) {
        seen.out.erase(marked->backend);
      } else if (seen.weights.contains(marked->backend)) {
        seen.out[marked->backend] = marked->state;
      }
      seen.note_change();
    }
  }
};

}  // namespace dsys::loadbalancer
