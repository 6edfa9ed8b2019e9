// The decisions of a service framework by name. A flaw is the reference with one of them swapped;
// this is also the list to recite when an interviewer asks what exactly must be thought of.
#pragma once

#include "common/core/rule.hpp"
#include "problems/loadbalancer/policies.hpp"
#include "problems/service/messages.hpp"

#include <boost/describe.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace dsys::service {

// The retry budget is counted in hundredths of a retry.
constexpr std::uint32_t price_of_retry = 100;

struct Rules {
  // --- The registry ---

  // Whoever registers twice is there once.
  DSYS_RULE(bool, is_same, (const Instance& known, const Instance& registered)) {
    return known.id == registered.id;
  }

  // An old process must not take its successor out, which has the same address.
  DSYS_RULE(bool, is_meant, (const Instance& known, const InstanceId& removed, NodeId /*sender*/)) {
    return known.id == removed;
  }

  // Whoever reads a list in parts reads one list.
  DSYS_RULE(Revision, to_show, (Revision asked, Revision latest)) {
    return asked == 0 ? latest : asked;
  }

  // --- Whom to call ---

  // By how many calls of this caller each of them has.
  DSYS_RULE(loadbalancer::Place, pick,
            (std::span<const loadbalancer::Load> loads, Random& random)) {
    return loadbalancer::less_busy_of_two(loads, random);
  }

  // Another one may do what this one did not.
  DSYS_RULE(bool, is_worth_a_try, (std::span<const NodeId> tried, NodeId address)) {
    return std::find(tried.begin(), tried.end(), address) == tried.end();
  }

  // When most are gone at once, it is the registry that is ill.
  DSYS_RULE(bool, is_doubtful, (std::size_t missed, std::size_t listed)) { return missed > listed; }

  // --- Circuit breakers ---

  // Whoever fails again and again is left alone for a while.
  DSYS_RULE(bool, is_broken, (std::uint32_t failures, const ServiceConfig& config)) {
    return failures >= config.open_after;
  }

  // After that one call finds out whether it is well again; the others wait for that.
  DSYS_RULE(bool, may_probe, (std::uint32_t calls)) { return calls == 0; }

  // Each instance has a breaker of its own.
  DSYS_RULE(NodeId, breaker_of, (NodeId address)) { return address; }

  // --- How long, and whether again ---

  // Nobody is to work for who has left. None: it is not worth it any more.
  DSYS_RULE(std::optional<Duration>, patience, (Duration left, const ServiceConfig& config)) {
    if (left <= config.travel_time) return std::nullopt;
    return std::min(left, config.call_timeout);
  }

  // What may have been done must not be done twice.
  DSYS_RULE(bool, is_repeatable, (Action action, Status status, const ServiceConfig& config)) {
    return status == Status::refused || action != Action::charge || config.knows_keys;
  }

  // Who had to give up has tried everything: the layers above do not try again.
  DSYS_RULE(bool, is_final, (Status status)) {
    return status != Status::refused && status != Status::timed_out;
  }

  // Retries must not multiply an overload.
  DSYS_RULE(bool, can_afford_retry, (std::uint32_t budget)) { return budget >= price_of_retry; }

  // Those who failed together must not come back together. "Full jitter": anything from nothing to
  // a limit that doubles.
  DSYS_RULE(Duration, pause, (std::uint32_t attempt, const ServiceConfig& config, Random& random)) {
    Duration most = config.backoff;
    for (std::uint32_t i = 1; i < attempt && most < config.backoff_max; ++i) most *= 2;
    return random.between(Duration{0}, std::min(most, config.backoff_max));
  }

  // --- An instance ---

  // A call is refused at once if the queue is full, or if it would be done too late.
  DSYS_RULE(bool, may_wait, (std::size_t waiting, Duration to_spare, const ServiceConfig& config)) {
    return waiting < config.waiting_max && to_spare >= 0ns;
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (is_same, is_meant, to_show, pick, is_worth_a_try, is_doubtful, is_broken,
                       may_probe, breaker_of, patience, is_repeatable, is_final, can_afford_retry,
                       pause, may_wait))

inline constexpr Rules reference_rules{};

}  // namespace dsys::service
