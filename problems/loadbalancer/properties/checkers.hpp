// What several properties of load balancing share. Included by their files only.
#pragma once

#include "common/core/ordered.hpp"
#include "common/properties/checker_support.hpp"
#include "problems/loadbalancer/harness/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {

using properties::delivered;
using properties::Reason;
using properties::sent;
using properties::value_at;

std::vector<Property> rotation_properties();
std::vector<Property> health_properties();
std::vector<Property> mark_properties();
std::vector<Property> load_properties();
std::vector<Property> answer_properties();

// A balancer's clock may run half as fast or twice as fast: a time that it measures is between half
// and double of what it should be.
constexpr int clock_error = 2;

// For a balancer that looks only now and then what is due.
constexpr Duration grace = 50ms;

using CallId = std::pair<RequestNumber, std::uint32_t>;  // with the attempt

struct OpenCall {
  Time since{};
  bool is_needless = false;  // an earlier one has served its request: a balancer may forget it
};

// A client has this answer: marks which of these calls it makes needless.
void note_needless(Map<CallId, OpenCall>& calls, const Response& response,
                   const BalancerConfig& config, Time now);

// The first call for a request: a pick. Those behind it are retries.
inline const Call* picked(const Event& event) {
  const auto* const call = sent<Call>(event);
  return call != nullptr && call->attempt == 1 ? call : nullptr;
}

// A disturbance leaves queues behind, for longer than a run has.
inline bool is_undisturbed(const properties::Stability& stability) {
  return stability.since() == Time{} && stability.up_with('b') == stability.members_with('b');
}

// A balancer as it is seen from outside: what it was given, and what it has said.
struct Seen {
  BalancerConfig config;
  ListVersion version = 0;
  std::vector<Backend> list;                       // that it goes by
  Map<NodeId, std::uint32_t> weights;              // of these
  Map<ListVersion, std::vector<Backend>> offered;  // that it was sent, and has not confirmed
  Map<NodeId, State> out;                          // what it has taken out
  Map<NodeId, Time> joined;                        // when each began to have a weight
  Map<NodeId, bool> left;     // who has ever left the list, and whether it was out then
  Map<NodeId, Time> doubted;  // of those who is back, until it shows whether it is still out
  Time marked_at{};           // when it has taken out or back the latest

  // What follows from that.
  Map<NodeId, std::uint32_t> usable;  // who surely may be picked, with its weight
  bool is_clear = true;               // nobody else may
  bool is_panic = false;              // too few are available, however they are counted
  bool may_panic = false;             // by some way to count
  std::uint64_t changes = 0;          // grows when the list or a mark changes

  void take(const std::vector<Backend>& next, Time now);
  void note_mark(const Marked& marked, Time now);
  void note_change();

  bool is_in_list(NodeId backend) const;
  std::size_t with_weight() const;
  std::size_t ejected() const;
  std::size_t cap_among(std::size_t backends) const;
  std::string shortage() const {
    return fmt::format("{} of {} are available; below {}% all are used",
                       weights.size() - out.size(), weights.size(), config.panic_percent);
  }
  bool goes_in_turns() const { return config.policy == Policy::round_robin; }
};

// The sum of weights.
inline std::uint64_t total_of(const Map<NodeId, std::uint32_t>& weights) {
  return std::accumulate(weights.begin(), weights.end(), std::uint64_t{0},
                         [](std::uint64_t sum, const auto& one) { return sum + one.second; });
}

// All balancers, as far as they are known.
struct Balancers {
  Map<NodeId, Seen> all;

  const Seen* find(NodeId balancer) const {
    const auto found = all.find(balancer);
    return found == all.end() ? nullptr : &found->second;
  }
  void observe(const Event& event);
};

}  // namespace dsys::loadbalancer
