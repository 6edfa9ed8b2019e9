// The decisions of a load balancer by name. A flaw is the reference with one of them swapped; this
// is also the list to recite when an interviewer asks what exactly must be thought of.
#pragma once

#include "common/core/rule.hpp"
#include "problems/loadbalancer/messages.hpp"
#include "problems/loadbalancer/policies.hpp"

#include <boost/describe.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <vector>

namespace dsys::loadbalancer {

// A backend in the list, and whether it may be picked.
struct Listed {
  NodeId name{};
  std::uint32_t weight = 1;
  bool is_available = true;
};

// What a balancer has spent on retries so far.
struct Spending {
  std::uint64_t requests = 0;
  std::uint64_t retries = 0;
};
DSYS_DESCRIBE(Spending, requests, retries)

struct Rules {
  // --- In turns ---

  // Turns go to those that are available, each by its weight, and spread out.
  DSYS_RULE(std::vector<NodeId>, round_of, (const std::vector<Listed>& backends)) {
    std::vector<std::uint32_t> weights;
    weights.reserve(backends.size());
    for (const Listed& one : backends) weights.push_back(one.is_available ? one.weight : 0);
    std::vector<NodeId> round;
    for (const Place place : smooth_round(weights)) round.push_back(backends[place].name);
    return round;
  }

  // Each pick takes a turn of its own; the place is counted anew in the round as it is now. 64
  // bits: a counter that wraps would repeat or skip a turn.
  DSYS_RULE(std::optional<NodeId>, take_turn,
            (const std::vector<NodeId>& round, std::uint64_t& turn)) {
    if (round.empty()) return std::nullopt;
    return round[static_cast<std::size_t>(turn++ % round.size())];
  }

  // Balancers that begin at the same place pick the same for ever.
  DSYS_RULE(std::uint64_t, first_turn, (Random & random)) {
    return random.below(std::numeric_limits<std::uint32_t>::max());
  }

  // --- By load ---

  // The better of two: with old news the least busy of all is the same one for everybody.
  DSYS_RULE(Place, less_busy, (std::span<const Load> loads, Random& random)) {
    return less_busy_of_two(loads, random);
  }

  // A backend that is new is cold: for a while it counts as smaller than it is. In percent.
  DSYS_RULE(std::uint32_t, warmth, (Duration age, Duration slow_start)) {
    constexpr std::uint32_t least = 10;  // or it would never warm up
    if (age >= slow_start) return 100;
    return std::max(least, static_cast<std::uint32_t>(100 * age / slow_start));
  }

  // --- Health ---

  // One lost probe says nothing.
  DSYS_RULE(bool, is_down, (std::uint32_t failed_probes, std::uint32_t down_after)) {
    return failed_probes >= down_after;
  }

  // One answered probe says nothing either.
  DSYS_RULE(bool, is_up_again, (std::uint32_t answered_probes, std::uint32_t up_after)) {
    return answered_probes >= up_after;
  }

  // A backend that fails at once looks idle.
  DSYS_RULE(bool, is_outlier, (std::uint32_t failed_calls, std::uint32_t eject_after)) {
    return failed_calls >= eject_after;
  }

  // When all fail it is not the backends' fault, and somebody must serve. Rounded up, or a short
  // list could not get rid of a single one.
  DSYS_RULE(bool, may_eject, (std::size_t ejected, std::size_t backends, std::uint32_t percent)) {
    return ejected == 0 || 100 * ejected < percent * backends;
  }

  // --- Retries ---

  // Another backend may do what this one did not.
  DSYS_RULE(bool, is_worth_a_try, (std::span<const NodeId> tried, NodeId backend)) {
    return std::find(tried.begin(), tried.end(), backend) == tried.end();
  }

  // Retries must not multiply an overload.
  DSYS_RULE(bool, can_afford_retry, (const Spending& spending, const BalancerConfig& config)) {
    return 100 * spending.retries <
           config.retry_percent * spending.requests + std::uint64_t{100} * config.retry_burst;
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (round_of, take_turn, first_turn, less_busy, warmth, is_down, is_up_again,
                       is_outlier, may_eject, is_worth_a_try, can_afford_retry))

inline constexpr Rules reference_rules{};

}  // namespace dsys::loadbalancer
