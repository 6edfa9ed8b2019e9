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

std::uint32_t Explorer::seat_of(NodeId id) const {
  for (std::uint32_t i = 0; i < seats_.size(); ++i) {
    if (seats_[i].id == id) return i;
  }
  throw NodeFailure(id, "sends to " + to_string(id) + ", and there is no such node");
}

std::uint32_t Explorer::letter_of(NodeId from, NodeId to, const AnyValue& message) {
  const std::size_t known = letters_.size();
  const std::uint32_t number = letter_alone(from, to, message);
  if (merges() && letters_.size() > known) {
    number_renamed(renamed_letters_, number, [&](std::uint32_t renaming) {
      const Letter other = renamed(letters_[number], renamings_[renaming]);
      return letter_alone(other.from, other.to, *other.message);
    });
  }
  return number;
}

std::uint32_t Explorer::letter_alone(NodeId from, NodeId to, const AnyValue& message) {
  std::string bytes = encoded(from);
  encode(bytes, to);
  encode(bytes, message);
  return number_of(letter_numbers_, bytes, [&] {
    letters_.push_back({from, to, &message});
    letter_seats_.push_back(seat_of(to));
    DSYS_ASSERT(letters_.size() < (std::size_t{1} << variant_shift));
  });
}

std::uint32_t Explorer::life_of(Life life) {
  const std::size_t known = lives_.size();
  const std::uint32_t number = life_alone(std::move(life));
  if (merges() && lives_.size() > known) {
    number_renamed(renamed_lives_, number, [&](std::uint32_t renaming) {
      return life_alone(renamed(lives_[number], renamings_[renaming]));
    });
  }
  return number;
}

std::uint32_t Explorer::life_alone(Life life) {
  return number_of(life_numbers_, life.bytes(), [&] {
    const std::uint32_t seat = seat_of(life.id);
    for (const auto& timer : life.timers) {
      const auto bound =
          std::find_if(exploration_.timers.begin(), exploration_.timers.end(),
                       [&](const TimerBound& one) { return one.type == timer->type_name(); });
      if (bound == exploration_.timers.end()) continue;  // it never expires
      life_alarms_.push_back(
          {alarm_of(seat, timer), static_cast<std::uint32_t>(bound - exploration_.timers.begin())});
    }
    first_alarm_.push_back(life_alarms_.size());
    is_up_.push_back(life.is_up() ? 1 : 0);
    lives_.push_back(std::move(life));
  });
}

std::uint32_t Explorer::alarm_of(std::uint32_t seat, const SharedValue& timer) {
  std::string bytes = encoded(seat);
  encode(bytes, timer);
  return number_of(alarm_numbers_, bytes, [&] { alarms_.push_back({seat, timer}); });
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

Stimulus Explorer::stimulus_of(StimulusKind kind, std::uint32_t id) const {
  Stimulus stimulus{.kind = kind};
  if (kind == StimulusKind::message) {
    stimulus.from = letters_[id].from;
    stimulus.message = letters_[id].message;
  } else if (kind == StimulusKind::timer) {
    stimulus.timer = alarms_[id].timer;
  }
  return stimulus;
}

void Explorer::for_each_way(std::uint32_t life, StimulusKind kind, const Way& way) {
  const bool strikes = kind < StimulusKind::crash && is_under_test(lives_[life].id);
  Choices choices;
  do {
    const std::size_t syncs = way(choices, Strike{});
    for (std::size_t sync = 1; strikes && sync <= syncs; ++sync) {
      for (const bool power : {false, true}) {
        if (bound_of(power ? power_losses : crashes) == 0) continue;
        choices.rewind();
        way(choices, Strike{.before_sync = sync, .power = power});
      }
    }
  } while (choices.advance());
}

Explorer::Outcomes Explorer::ask_node(std::uint32_t life, StimulusKind kind, std::uint32_t id) {
  const auto begin = static_cast<std::uint32_t>(outcome_list_.size());
  bool goes_on = true;
  try {
    add_ways(life, kind, id);
  } catch (const Unsearchable&) {
    throw;
  } catch (const NodeFailure&) {
    goes_on = false;
    outcome_list_.resize(begin);
    outcome_list_.push_back({.life = life, .cost = fails});
  }
  const auto count = static_cast<std::uint32_t>(outcome_list_.size()) - begin;
  if (count > variants_most) {
    throw Unsearchable(lives_[life].id,
                       "has more than " + std::to_string(variants_most) +
                           " ways to go on from one event, with its syncs, which may fail");
  }
  if (merges() && goes_on) compare_ways(life, kind, id, {begin, count});
  outcomes_.put(key_of(life, kind, id), {begin, count});
  return {begin, count};
}

void Explorer::add_ways(std::uint32_t life, StimulusKind kind, std::uint32_t id) {
  for_each_way(life, kind, [&](Choices& choices, const Strike& strike) {
    const Outcome outcome = one_way(life, kind, id, choices, strike);
    outcome_list_.push_back(outcome);
    return syncs_of_last_way_;
  });
}

Explorer::Outcome Explorer::one_way(std::uint32_t life, StimulusKind kind, std::uint32_t id,
                                    Choices& choices, const Strike& strike) {
  ++handler_calls_;
  std::vector<Observed> seen;
  const Life& before = lives_[life];
  Consequence after =
      consequence(before, stimulus_of(kind, id), seats_[seat_of(before.id)].factory, strike,
                  choices, telling_.is_on(), [&](const Event& event) { note(event, seen); });
  syncs_of_last_way_ = after.syncs;
  std::vector<std::uint32_t> sent;
  sent.reserve(after.sent.size());
  for (const Letter& one : after.sent) sent.push_back(letter_of(one.from, one.to, *one.message));
  in_order_ = sent;
  std::sort(sent.begin(), sent.end());
  Outcome outcome{.life = life_of(std::move(after.life)),
                  .observation = observation_of(seen),
                  .sent_begin = static_cast<std::uint32_t>(sent_.size()),
                  .sent_count = static_cast<std::uint32_t>(sent.size())};
  sent_.insert(sent_.end(), sent.begin(), sent.end());
  if (strike.before_sync > 0) outcome.cost = one_more(strike.power ? power_losses : crashes);
  return outcome;
}

void Explorer::note(const Event& event, std::vector<Observed>& seen) {
  tell(event);
  Observed one{.kind = event.kind, .node = event.node, .peer = event.peer};
  switch (event.kind) {
    case EventKind::deliver:
      one.letter = letter_of(event.peer, event.node, *event.message);
      break;
    case EventKind::send:
      one.letter = letter_of(event.node, event.peer, *event.message);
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
         .message = one.letter == UINT32_MAX ? nullptr : letters_[one.letter].message.get(),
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
