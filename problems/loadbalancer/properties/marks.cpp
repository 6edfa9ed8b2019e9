// LB-L1: a backend goes out and comes back when its signs say so, and all others have their turn.
#include "common/core/ordered.hpp"
#include "problems/loadbalancer/properties/pulses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

// --- No sooner ---

Reason why_not_down(const Probes& probes, const BalancerConfig& config, const Pulses& pulses,
                    Time now) {
  const bool is_latest_new = probes.sent_at == now && probes.unanswered > 0;
  const std::uint32_t failed = probes.unanswered - (is_latest_new ? 1 : 0);
  if (failed < config.down_after) {
    return fmt::format("out after {} of the {} failed probes in a row that are needed", failed,
                       config.down_after);
  }
  const Duration row = config.down_after * config.probe_interval;
  const Duration silent = now - probes.answered_at;
  if (silent >= (pulses.is_exact ? 3 * row / 4 : row / clock_error)) return std::nullopt;
  return fmt::format("out {} after its last answer; {} probes, one every {}, take longer",
                     to_string(silent), config.down_after, to_string(config.probe_interval));
}

Reason why_ejection_is_not_over(const Pulse& pulse, const BalancerConfig& config,
                                const Pulses& pulses, Time now) {
  if (pulse.probes.say_down) {
    return fmt::format("back when its ejection ends, though {} probes in a row have failed since",
                       config.down_after);
  }
  const Marks& marks = pulse.marks;
  if (marks.was_down || !is_undisturbed(pulses.stability)) return std::nullopt;
  const std::uint32_t least = std::max(marks.ejections_surely, 1U);
  const std::uint32_t most = std::max(marks.ejections, 1U);
  const Duration was_out = now - marks.latest;
  const bool is_early = was_out < config.ejection_time * least && !marks.may_be_cut;
  const bool is_late = was_out > config.ejection_time * most + slack_of_ejection(config);
  if (!is_early && !is_late) return std::nullopt;
  const std::uint32_t row = is_early ? least : most;
  return fmt::format("back {} after ejection {} in a row; {} are due", to_string(was_out), row,
                     to_string(config.ejection_time * row));
}

// Of one that has left the list and is back, a balancer may remember anything.
Reason why_not_marked(const Event& event, const Marked& marked, const Seen& seen,
                      const Pulses& pulses) {
  const BalancerConfig& config = seen.config;
  const Pulse& pulse = pulses.of(event.node, marked.backend);
  const State before = value_at(seen.out, marked.backend);
  if (before == marked.state || seen.left.contains(marked.backend)) return std::nullopt;
  if (marked.state == State::down) {
    const bool was_hidden = before == State::ejected && pulse.probes.say_down;
    return was_hidden ? Reason{} : why_not_down(pulse.probes, config, pulses, event.time);
  }
  if (marked.state == State::ejected) {
    const std::uint32_t failed = pulse.failed_at_most(config, event.time);
    if (failed >= config.eject_after) return std::nullopt;
    return fmt::format("out after {} failed calls in a row; {} are needed", failed,
                       config.eject_after);
  }
  if (before == State::ejected) return why_ejection_is_not_over(pulse, config, pulses, event.time);
  const bool was_up = !pulse.probes.say_down && pulse.marks.ejections > 0;
  if (was_up || pulse.probes.answered >= config.up_after) return std::nullopt;
  return fmt::format("back after {} answered probes in a row; {} are needed", pulse.probes.answered,
                     config.up_after);
}

// --- What is looked at with each pick ---

// Whether one of weight 0 is probed does not matter.
Reason judge_probing(const Event& event, const Seen& seen, const Pulses& pulses) {
  const Duration interval = seen.config.probe_interval;
  for (const auto& [backend, weight] : seen.weights) {
    const Time probed = pulses.of(event.node, backend).probes.sent_at;
    const Time since = std::max({probed, value_at(seen.joined, backend), pulses.stability.since()});
    const bool is_in_step = pulses.is_exact && probed == since && probed > Time{};
    const Duration allowed = is_in_step ? 7 * interval / 4 : clock_error * interval + grace;
    if (weight == 0 || event.time - since <= allowed) continue;
    return fmt::format("{} has not probed {} since {}; a probe is due every {}", event.node,
                       backend, to_string(since), to_string(interval));
  }
  return std::nullopt;
}

// A call without an answer has failed, like one that says so.
Reason judge_silence(const Event& event, const Seen& seen, const Pulses& pulses) {
  const Duration late = clock_error * seen.config.call_timeout;
  if (!pulses.is_steady(seen, event.time)) return std::nullopt;
  for (const auto& one : seen.usable) {
    const Calls& calls = pulses.of(event.node, one.first).calls;
    const auto lost = static_cast<std::uint32_t>(
        std::count_if(calls.open.begin(), calls.open.end(), [&](const auto& open) {
          const OpenCall& call = open.second;
          return call.since > calls.counts_since && event.time - call.since >= late &&
                 !call.is_needless;
        }));
    if (lost + calls.failed_since < seen.config.eject_after) continue;
    return fmt::format(
        "{} does not take {} out after {} failed calls in a row, {} without an answer", event.node,
        one.first, lost + calls.failed_since, lost);
  }
  return std::nullopt;
}

// One that is cold may have to wait until it is warm; but not beside others that are swamped.
bool is_too_cold(NodeId backend, const Event& pick, const Seen& seen, const Pulses& pulses) {
  constexpr std::size_t swamped = 50;
  const Time joined = seen.goes_in_turns() ? Time{} : value_at(seen.joined, backend);
  const Time since = std::max(joined, pulses.of(pick.node, backend).marks.latest);
  const bool is_needed = pulses.of(pick.node, pick.peer).calls.open.size() >= swamped;
  const Duration cold = seen.config.slow_start;
  return since > Time{} && pick.time - since <= (is_needed ? cold / 2 : clock_error * cold);
}

// A backend that is available, has nothing to do and does nothing wrong gets its turn; if too few
// are available, each does.
Reason judge_waits(const Event& event, const Seen& seen, const Pulses& pulses) {
  const bool is_in_doubt = !seen.is_clear || (seen.is_panic && !seen.goes_in_turns());
  if (seen.config.policy == Policy::least_reported || is_in_doubt) return std::nullopt;
  const auto& usable = seen.usable;
  const std::uint64_t enough = seen.goes_in_turns() ? 3 * total_of(usable) : 20 * usable.size();
  for (const auto& one : usable) {
    const Calls& calls = pulses.of(event.node, one.first).calls;
    if (calls.waits <= enough) continue;
    const bool is_busy = std::any_of(calls.open.begin(), calls.open.end(), [&](const auto& open) {
      return event.time - open.second.since <= clock_error * seen.config.call_timeout;
    });
    const bool is_suspect =
        calls.failed > 0 && event.time - calls.failed_at <= 4 * seen.config.ejection_time;
    const bool is_excused = is_suspect || is_too_cold(one.first, event, seen, pulses);
    if (is_busy || (is_excused && !seen.is_panic)) continue;
    return fmt::format("{} has had nothing from {} for {} requests, and {}", one.first, event.node,
                       calls.waits, seen.is_panic ? seen.shortage() : "is available");
  }
  return std::nullopt;
}

// --- No later ---

struct WhoIsWellIsUsed {
  struct Due {
    Time since{};
    State state{};
  };
  const Pulses& pulses;
  Map<Pair, Due> due;  // what must be marked before the next moment

  Reason observe_before(const Event& event) {
    if (Reason reason = judge_due(event.time)) return reason;
    const Seen* const seen = pulses.balancers.find(event.node);
    if (seen == nullptr) return std::nullopt;
    if (properties::is_crash(event)) {
      erase_if(due, [&](const auto& one) { return one.first.first == event.node; });
    }
    if (sent<Probe>(event) != nullptr) note_probes(event, *seen);
    if (const auto* const marked = output_of<Marked>(event)) {
      const Reason why = why_not_marked(event, *marked, *seen, pulses);
      return why ? fmt::format("{} takes {} {}", event.node, marked->backend, *why) : why;
    }
    if (picked(event) == nullptr) return std::nullopt;
    if (Reason reason = judge_silence(event, *seen, pulses)) return reason;
    if (Reason reason = judge_waits(event, *seen, pulses)) return reason;
    return judge_probing(event, *seen, pulses);
  }
  // The next probe is due, so it is known whether the one before has failed.
  void note_probes(const Event& event, const Seen& seen) {
    if (!seen.weights.contains(event.peer) || seen.doubted.contains(event.peer)) return;
    const Pulse& pulse = pulses.of(event.node, event.peer);
    const State state = value_at(seen.out, event.peer);
    const bool is_up =
        pulse.probes.unanswered == 0 && pulse.probes.answered >= seen.config.up_after;
    if (state == State::available && pulse.probes.unanswered >= seen.config.down_after) {
      due[{event.node, event.peer}] = {event.time, State::down};
    } else if (state == State::down && is_up &&
               pulse.ejected_until(seen.config, event.time) < event.time) {
      due[{event.node, event.peer}] = {event.time, State::available};
    }
  }
  void observe(const Event& event) {
    if (delivered<CallReply>(event) == nullptr || pulses.at_cap.contains(event.node)) return;
    const Seen* const seen = pulses.balancers.find(event.node);
    if (seen == nullptr || !seen->is_in_list(event.peer)) return;
    const Calls& calls = pulses.of(event.node, event.peer).calls;
    if (calls.surely_failed_at != event.time) return;  // late, or for the second time
    if (calls.surely_failed < seen->config.eject_after || seen->out.contains(event.peer)) return;
    due[{event.node, event.peer}] = {event.time, State::ejected};
  }
  Reason judge_due(Time now) {
    for (auto one = due.begin(); one != due.end();) {
      const auto& [pair, wanted] = *one;
      if (wanted.since == now) {
        ++one;
        continue;
      }
      const Seen& seen = *pulses.balancers.find(pair.first);
      const bool is_done = seen.out.contains(pair.second) == (wanted.state != State::available);
      if (!is_done && seen.weights.contains(pair.second)) {
        return fmt::format("{} does not take {} {}", pair.first, pair.second,
                           text_of(wanted.state, seen));
      }
      one = due.erase(one);
    }
    return std::nullopt;
  }
  static std::string text_of(State wanted, const Seen& seen) {
    if (wanted == State::available) {
      return fmt::format("back after {} answered probes in a row", seen.config.up_after);
    }
    if (wanted == State::down) {
      return fmt::format("out after {} failed probes in a row", seen.config.down_after);
    }
    return fmt::format("out after {} failed calls in a row; {} of {} are ejected, and {} may be",
                       seen.config.eject_after, seen.ejected(), seen.weights.size(),
                       seen.cap_among(seen.with_weight()));
  }
};

}  // namespace

std::vector<Property> mark_properties() {
  return {properties::eventually<WhoIsWellIsUsed>(
      {"LB-L1", "No starvation",
       "Each backend is probed, and taken out, or back, after as many signs as agreed, no sooner "
       "and no later; all others get their turn.",
       "Envoy, health checking"})};
}

}  // namespace dsys::loadbalancer
