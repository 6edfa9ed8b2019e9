// What a balancer can know of the health of its backends. Where the exercise leaves a choice, a row
// is counted twice: what a balancer may have counted, and what it surely has.
#pragma once

#include "common/core/ordered.hpp"
#include "problems/loadbalancer/properties/checkers.hpp"

#include <cstdint>
#include <utility>

namespace dsys::loadbalancer {

using Pair = std::pair<NodeId, NodeId>;  // a balancer and one of its backends

struct Probes {
  ProbeNumber latest = 0;
  Time sent_at{};
  std::uint32_t unanswered = 0;  // in a row; the latest may still be answered
  std::uint32_t answered = 0;    // in a row
  Time answered_at{};            // the latest
  Time missed_at{};              // when the latest was found to have failed
  bool say_down = false;         // enough have failed, and not enough were answered since
};

struct Calls {
  Map<CallId, OpenCall> open;  // without an answer
  std::uint32_t failed = 0;    // at most, since the last that was fine
  Time failed_at{};
  std::uint32_t surely_failed = 0;  // answers in a row that came in time and said so
  Time surely_failed_at{};          // the latest
  Time counts_since{};              // when the row may have begun anew
  std::uint32_t failed_since = 0;   // calls from after that, with an answer that says so
  std::uint64_t waits = 0;          // picks of others since it had one

  void begin_row(Time now) {
    surely_failed = failed_since = 0;
    counts_since = now;
  }
};

struct Marks {
  State state{};
  Time latest{};                       // when that began
  std::uint32_t ejections = 0;         // in a row, at most
  std::uint32_t ejections_surely = 0;  // at least
  bool was_down = false;               // since its last good call: that may hide an ejection
  bool may_be_cut = false;             // its ejection: a shorter list has left too many ejected
};

struct Pulse {
  Probes probes;
  Calls calls;
  Marks marks;

  // Calls that may have failed in a row by now, also for want of an answer.
  std::uint32_t failed_at_most(const BalancerConfig& config, Time now) const;
  // Until when it may be ejected, though it is marked down.
  Time ejected_until(const BalancerConfig& config, Time now) const;
};

struct Pulses {
  const properties::Stability& stability;
  const Balancers& balancers;
  Map<Pair, Pulse> all;
  Set<NodeId> at_cap;  // balancers that may have as many ejected as they may
  Map<NodeId, std::uint64_t> changes;
  bool is_exact = true;  // there was no fault: clocks are right, and timers ring in time

  void observe(const Event& event);

  const Pulse& of(NodeId balancer, NodeId backend) const {
    return value_at(all, {balancer, backend});
  }
  // Nobody is out, and nothing has happened for as long as a call may take.
  bool is_steady(const Seen& seen, Time now) const;

  void note_call(const Event& event, const Call& call, const Seen& seen);
  void note_reply(const Event& event, const CallReply& reply, const Seen& seen);
  void note_change(const Event& event, const Seen& seen);
  void note_cap(const Event& event, const Seen& seen);

  template <typename Visit>
  void for_each_of(NodeId balancer, Visit visit) {
    auto one = all.lower_bound({balancer, NodeId{}});
    for (; one != all.end() && one->first.first == balancer; ++one) {
      visit(one->first.second, one->second);
    }
  }
};

// A balancer may look only now and then whether an ejection is over.
inline Duration slack_of_ejection(const BalancerConfig& config) {
  return config.probe_interval + grace;
}

}  // namespace dsys::loadbalancer
