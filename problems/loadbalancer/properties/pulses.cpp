#include "problems/loadbalancer/properties/pulses.hpp"

#include <algorithm>
#include <cstddef>

namespace dsys::loadbalancer {
namespace {

void note_probe(Probes& probes, ProbeNumber number, const BalancerConfig& config, Time now) {
  if (probes.unanswered > 0) {
    probes.answered = 0;
    probes.missed_at = now;
  }
  if (probes.unanswered >= config.down_after) probes.say_down = true;
  ++probes.unanswered;
  probes.latest = number;
  probes.sent_at = now;
}

void note_answer(Probes& probes, ProbeNumber number, const BalancerConfig& config, Time now) {
  const bool is_in_time = number == probes.latest && probes.unanswered > 0;
  if (!is_in_time) return;
  probes.unanswered = 0;
  if (++probes.answered >= config.up_after) probes.say_down = false;
  probes.answered_at = now;
}

// To say again what it has said before changes nothing. To have been in for as long as an ejection
// lasts may end a row of them.
void note_mark(Pulse& pulse, State state, const BalancerConfig& config, Time now) {
  Marks& marks = pulse.marks;
  pulse.calls.begin_row(now);
  if (state == marks.state) return;
  if (state == State::ejected) {
    if (now - marks.latest >= config.ejection_time) marks.ejections_surely = 0;
    ++marks.ejections;
    ++marks.ejections_surely;
    marks.may_be_cut = false;
  }
  if (state == State::down) marks.was_down = true;
  marks.state = state;
  marks.latest = now;
}

}  // namespace

std::uint32_t Pulse::failed_at_most(const BalancerConfig& config, Time now) const {
  const auto overdue = std::count_if(calls.open.begin(), calls.open.end(), [&](const auto& one) {
    return now - one.second.since >= config.call_timeout / clock_error;
  });
  return calls.failed + static_cast<std::uint32_t>(overdue);
}

Time Pulse::ejected_until(const BalancerConfig& config, Time now) const {
  const std::uint32_t rows =
      std::max(marks.ejections, failed_at_most(config, now) / config.eject_after);
  if (rows == 0) return {};
  Time latest = calls.failed_at;
  for (const auto& one : calls.open) {
    latest = std::max(latest, one.second.since + clock_error * config.call_timeout);
  }
  return latest + config.ejection_time * rows + slack_of_ejection(config);
}

void Pulses::observe(const Event& event) {
  if (event.kind == EventKind::fault) is_exact = false;
  const Seen* const seen = balancers.find(event.node);
  if (seen == nullptr) return;
  if (properties::is_crash(event)) {
    erase_if(all, [&](const auto& one) { return one.first.first == event.node; });
  } else if (const auto* const probe = sent<Probe>(event)) {
    Pulse& pulse = all[{event.node, event.peer}];
    note_probe(pulse.probes, probe->probe, seen->config, event.time);
    if (pulse.probes.say_down) pulse.marks.was_down = true;
  } else if (const auto* const answer = delivered<ProbeReply>(event)) {
    note_answer(all[{event.node, event.peer}].probes, answer->probe, seen->config, event.time);
  } else if (const auto* const call = sent<Call>(event)) {
    note_call(event, *call, *seen);
  } else if (const auto* const reply = delivered<CallReply>(event)) {
    note_reply(event, *reply, *seen);
  } else if (const auto* const response = sent<Response>(event)) {
    for_each_of(event.node, [&](NodeId /*backend*/, Pulse& pulse) {
      note_needless(pulse.calls.open, *response, seen->config, event.time);
    });
  } else if (const auto* const marked = output_of<Marked>(event)) {
    note_mark(all[{event.node, marked->backend}], marked->state, seen->config, event.time);
  }
  if (std::exchange(changes[event.node], seen->changes) != seen->changes) note_change(event, *seen);
}

void Pulses::note_call(const Event& event, const Call& call, const Seen& seen) {
  for (const auto& one : seen.usable) all.try_emplace({event.node, one.first});  // all of them wait
  if (call.attempt == 1) {  // a retry passes over those that it has tried
    for_each_of(event.node, [](NodeId /*backend*/, Pulse& other) { ++other.calls.waits; });
  }
  Calls& calls = all[{event.node, event.peer}].calls;
  calls.open[{call.request, call.attempt}] = {event.time};
  calls.waits = 0;
}

void Pulses::note_reply(const Event& event, const CallReply& reply, const Seen& seen) {
  note_cap(event, seen);
  Pulse& pulse = all[{event.node, event.peer}];
  Calls& calls = pulse.calls;
  const bool is_ok = reply.status == Status::ok;
  if (is_ok) {
    calls.begin_row(event.time);
    pulse.marks.ejections_surely = 0;
  }
  const auto answered = calls.open.take({reply.request, reply.attempt});
  if (!answered) return;
  const OpenCall call = *answered;
  calls.waits = 0;  // it was busy
  const bool is_late = event.time - call.since >= seen.config.call_timeout / clock_error;
  if (!is_ok || is_late) {
    ++calls.failed;
    calls.failed_at = event.time;
  }
  if (call.is_needless) return;
  if (!is_ok && call.since > calls.counts_since) ++calls.failed_since;
  if (!is_ok && !is_late) {
    ++calls.surely_failed;
    calls.surely_failed_at = event.time;
  }
  // What it was asked before it came back may count for nothing.
  const bool is_fresh = !seen.out.contains(event.peer) && call.since >= pulse.marks.latest;
  if (!is_ok || is_late || !is_fresh) return;
  calls.failed = pulse.marks.ejections = 0;
  pulse.marks.was_down = pulse.probes.say_down;
  const Duration surely_over = clock_error * seen.config.call_timeout + seen.config.probe_interval;
  erase_if(calls.open, [&](const auto& one) {
    return is_exact && event.time - one.second.since > surely_over;
  });
}

void Pulses::note_change(const Event& event, const Seen& seen) {
  const bool are_too_many_ejected = seen.ejected() > seen.cap_among(seen.with_weight());
  for_each_of(event.node, [&](NodeId backend, Pulse& pulse) {
    pulse.calls.waits = 0;
    pulse.marks.state = value_at(seen.out, backend);
    if (are_too_many_ejected) pulse.marks.may_be_cut = true;
    if (seen.weights.contains(backend)) return;
    pulse.probes = {};
    pulse.calls = {};
  });
  note_cap(event, seen);
}

// Whoever may not be ejected because of the cap may need as many failures again.
void Pulses::note_cap(const Event& event, const Seen& seen) {
  std::size_t taken = seen.doubted.size();
  for (const auto& [backend, state] : seen.out) {
    const bool may_count =
        state == State::ejected ||
        of(event.node, backend).ejected_until(seen.config, event.time) > event.time;
    taken += may_count ? 1 : 0;
  }
  const bool was_at_cap = at_cap.erase(event.node) > 0;
  if (taken >= seen.cap_among(seen.with_weight())) at_cap.insert(event.node);
  if (!was_at_cap && !at_cap.contains(event.node)) return;
  for_each_of(event.node,
              [&](NodeId /*backend*/, Pulse& pulse) { pulse.calls.begin_row(event.time); });
}

bool Pulses::is_steady(const Seen& seen, Time now) const {
  const Time since = std::max(stability.since(), seen.marked_at);
  return seen.out.empty() && seen.doubted.empty() &&
         now - since >= clock_error * seen.config.call_timeout;
}

}  // namespace dsys::loadbalancer
