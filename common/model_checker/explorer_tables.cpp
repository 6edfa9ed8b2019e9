// How an explorer numbers what it meets, asks nodes what they do, and properties what they say.
#include "common/model_checker/explorer.hpp"

#include "common/core/assert.hpp"
#include "common/core/encode.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace dsys::model_checker {

std::uint32_t Explorer::slot_of(NodeId id) const {
  for (std::uint32_t i = 0; i < slots_.size(); ++i) {
    if (slots_[i].id == id) return i;
  }
  throw NodeFailure(id, "sends to " + to_string(id) + ", and there is no such node");
}

std::uint32_t Explorer::envelope_of(NodeId from, NodeId to, const AnyValue& message) {
  const std::size_t known = envelopes_.size();
  const std::uint32_t number = envelope_alone(from, to, message);
  if (merges() && envelopes_.size() > known) {
    number_renamed(renamed_envelopes_, number, [&](std::uint32_t renaming) {
      const Envelope other = renamed(envelopes_[number], renamings_[renaming]);
      return envelope_alone(other.from, other.to, *other.message);
    });
  }
  return number;
}

std::uint32_t Explorer::envelope_alone(NodeId from, NodeId to, const AnyValue& message) {
  std::string bytes = encoded(from);
  encode(bytes, to);
  encode(bytes, message);
  return number_of(envelope_numbers_, bytes, [&] {
    envelopes_.push_back({from, to, &message});
    envelope_slots_.push_back(slot_of(to));
    DSYS_ASSERT(envelopes_.size() < (std::size_t{1} << variant_shift));
  });
}

std::uint32_t Explorer::node_state_of(NodeState node_state) {
  const std::size_t known = node_states_.size();
  const std::uint32_t number = node_state_alone(std::move(node_state));
  if (merges() && node_states_.size() > known) {
    number_renamed(renamed_node_states_, number, [&](std::uint32_t renaming) {
      return node_state_alone(renamed(node_states_[number], renamings_[renaming]));
    });
  }
  return number;
}

std::uint32_t Explorer::node_state_alone(NodeState node_state) {
  return number_of(node_state_numbers_, node_state.bytes(), [&] {
    const std::uint32_t slot = slot_of(node_state.id);
    for (const auto& timer : node_state.timers) {
      const auto bound =
          std::find_if(exploration_.timers.begin(), exploration_.timers.end(),
                       [&](const TimerBound& one) { return one.type == timer->type_name(); });
      if (bound == exploration_.timers.end()) continue;  // it never expires
      armed_timers_.push_back({node_timer_of(slot, timer),
                               static_cast<std::uint32_t>(bound - exploration_.timers.begin())});
    }
    first_armed_timer_.push_back(armed_timers_.size());
    is_up_.push_back(node_state.is_up() ? 1 : 0);
    node_states_.push_back(std::move(node_state));
  });
}

std::uint32_t Explorer::node_timer_of(std::uint32_t slot, const SharedValue& timer) {
  std::string bytes = encoded(slot);
  encode(bytes, timer);
  return number_of(node_timer_numbers_, bytes, [&] { node_timers_.push_back({slot, timer}); });
}

std::uint32_t Explorer::monitor_of(Monitor states, std::uint32_t violation) {
  const std::size_t known = monitors_.size();
  const std::uint32_t number = monitor_alone(std::move(states), violation);
  if (merges() && monitors_.size() > known) {
    number_renamed(renamed_monitors_, number, [&](std::uint32_t renaming) {
      Monitor renamed = monitors_[number];
      for (std::uint32_t& state : renamed) {
        state = checker_states_.rename(state, renamings_[renaming], renaming);
      }
      return monitor_alone(std::move(renamed), violation);
    });
  }
  return number;
}

std::uint32_t Explorer::monitor_alone(Monitor states, std::uint32_t violation) {
  std::string bytes = encoded(violation);
  for (const std::uint32_t state : states) encode(bytes, state);
  return number_of(monitor_numbers_, bytes, [&] {
    monitors_.push_back(std::move(states));
    violations_.push_back(violation);
  });
}

NodeInput Explorer::input_of(InputKind kind, std::uint32_t id) const {
  NodeInput input{.kind = kind};
  if (kind == InputKind::message) {
    input.from = envelopes_[id].from;
    input.message = envelopes_[id].message;
  } else if (kind == InputKind::timer) {
    input.timer = node_timers_[id].timer;
  }
  return input;
}

void Explorer::for_each_branch(std::uint32_t node_state, InputKind kind, const Branch& branch) {
  const bool midstep_crashes =
      kind < InputKind::crash && is_under_test(node_states_[node_state].id);
  Choices choices;
  do {
    const std::size_t syncs = branch(choices, MidstepCrash{});
    for (std::size_t sync = 1; midstep_crashes && sync <= syncs; ++sync) {
      for (const bool power : {false, true}) {
        if (bound_of(power ? power_losses : crashes) == 0) continue;
        choices.rewind();
        branch(choices, MidstepCrash{.before_sync = sync, .power = power});
      }
    }
  } while (choices.advance());
}

Explorer::Outcomes Explorer::ask_node(std::uint32_t node_state, InputKind kind, std::uint32_t id) {
  const auto begin = static_cast<std::uint32_t>(outcome_list_.size());
  bool goes_on = true;
  try {
    add_branches(node_state, kind, id);
  } catch (const Unsearchable&) {
    throw;
  } catch (const NodeFailure&) {
    goes_on = false;
    outcome_list_.resize(begin);
    outcome_list_.push_back({.node_state = node_state, .cost = fails});
  }
  const auto count = static_cast<std::uint32_t>(outcome_list_.size()) - begin;
  if (count > variants_most) {
    throw Unsearchable(node_states_[node_state].id,
                       "has more than " + std::to_string(variants_most) +
                           " ways to go on from one event, with its syncs, which may fail");
  }
  if (merges() && goes_on) compare_branches(node_state, kind, id, {begin, count});
  outcomes_.put(key_of(node_state, kind, id), {begin, count});
  return {begin, count};
}

void Explorer::add_branches(std::uint32_t node_state, InputKind kind, std::uint32_t id) {
  for_each_branch(node_state, kind, [&](Choices& choices, const MidstepCrash& midstep_crash) {
    const Outcome outcome = one_branch(node_state, kind, id, choices, midstep_crash);
    outcome_list_.push_back(outcome);
    return syncs_of_last_branch_;
  });
}

Explorer::Outcome Explorer::one_branch(std::uint32_t node_state, InputKind kind, std::uint32_t id,
                                       Choices& choices, const MidstepCrash& midstep_crash) {
  ++handler_calls_;
  std::vector<Observed> seen;
  const NodeState& before = node_states_[node_state];
  NodeTransition after =
      transition(before, input_of(kind, id), slots_[slot_of(before.id)].factory, midstep_crash,
                 choices, path_observer_.is_on(), [&](const Event& event) { note(event, seen); });
  syncs_of_last_branch_ = after.syncs;
  std::vector<std::uint32_t> sent;
  sent.reserve(after.sent.size());
  for (const Envelope& one : after.sent)
    sent.push_back(envelope_of(one.from, one.to, *one.message));
  in_order_ = sent;
  std::sort(sent.begin(), sent.end());
  Outcome outcome{.node_state = node_state_of(std::move(after.node_state)),
                  .observation = observation_of(seen),
                  .sent_begin = static_cast<std::uint32_t>(sent_.size()),
                  .sent_count = static_cast<std::uint32_t>(sent.size())};
  sent_.insert(sent_.end(), sent.begin(), sent.end());
  if (midstep_crash.before_sync > 0)
    outcome.cost = one_more(midstep_crash.power ? power_losses : crashes);
  return outcome;
}

void Explorer::note(const Event& event, std::vector<Observed>& seen) {
  report(event);
  Observed one{.kind = event.kind, .node = event.node, .peer = event.peer};
  switch (event.kind) {
    case EventKind::deliver:
      one.envelope = envelope_of(event.peer, event.node, *event.message);
      break;
    case EventKind::send:
      one.envelope = envelope_of(event.node, event.peer, *event.message);
      break;
    case EventKind::emit:
      one.output = output_of_event(*event.output);
      break;
    case EventKind::start:
    case EventKind::restart:
    case EventKind::crash:
    case EventKind::power_loss:
      break;
    default:
      return;
  }
  seen.push_back(one);
}

std::uint32_t Explorer::output_of_event(const AnyValue& output) {
  return number_of(output_numbers_, encoded(output), [&] { outputs_.emplace_back(&output); });
}

std::uint32_t Explorer::judge(std::uint32_t monitor, std::uint32_t observation) {
  if (violations_[monitor] != no_violation) return monitor;
  std::vector<Event> events;
  events.reserve(observations_[observation].size());
  for (const Observed& one : observations_[observation]) {
    events.push_back(
        {.kind = one.kind,
         .node = one.node,
         .peer = one.peer,
         .message = one.envelope == UINT32_MAX ? nullptr : envelopes_[one.envelope].message.get(),
         .output = one.output == UINT32_MAX ? nullptr : outputs_[one.output].get()});
  }
  Monitor states = monitors_[monitor];
  std::uint32_t violation = no_violation;
  std::size_t accepted = events.size();
  for (std::uint32_t i = 0; i < states.size(); ++i) {
    const CheckerStates::Transition step = checker_states_.observe(states[i], events, observation);
    states[i] = step.next;
    if (step.accepted >= accepted) continue;
    accepted = step.accepted;
    violation = i;
  }
  if (violation == no_violation) return monitor_of(std::move(states), violation);
  // Checking stops at the first violation: later properties do not see the event that causes it.
  for (std::uint32_t i = 0; i < states.size(); ++i) {
    const std::size_t seen = i <= violation ? accepted + 1 : accepted;
    states[i] = checker_states_.observe(monitors_[monitor][i], {events.data(), seen}).next;
  }
  return monitor_of(std::move(states), violation);
}

unsigned Explorer::bound_of(std::uint32_t kind) const {
  switch (kind) {
    case crashes:
      return exploration_.faults.crashes;
    case power_losses:
      return exploration_.faults.power_losses;
    case losses:
      return exploration_.faults.losses;
    case duplicates:
      return exploration_.faults.duplicates;
    case waits:
      return exploration_.faults.waits;
    default:
      return exploration_.timers[kind - first_timer].most;
  }
}

}  // namespace dsys::model_checker
