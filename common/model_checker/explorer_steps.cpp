// What follows a state: every step that is possible there, as a state in numbers. This is the inner
// loop of a search.
#include "common/model_checker/explorer.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

namespace dsys::model_checker {

// --- Two deliveries to different nodes ---
//
// If this state was reached first by delivering an earlier message to another node, and this
// message was under way before, then the other order comes to the same state, and that one is
// followed. Earlier is meant in a fixed order of all messages, so that not both are left out:
// of the ways to a state, the last steps only grow along the orders that are left out, hence one
// remains, and it is not longer. The properties must agree to the exchange.
//
// Messages that change their names keep no fixed order: where names are merged, all are followed.

template <typename Self>
Explorer::Redundance Explorer::is_redundant(Self& self, const Visit& at, std::uint32_t letter,
                                            const Outcomes& ways) {
  const bool reduces = self.reduces_.orders && !self.merges();
  if (!reduces || at.before == nullptr || kind_of(at.label) != StepKind::deliver)
    return Redundance::no;
  const std::uint32_t other = id_of(at.label);
  const std::uint32_t other_seat = self.letter_seats_[other];
  if (letter >= other || other_seat == self.letter_seats_[letter]) return Redundance::no;
  const Words before = at.before->get();
  const Words letters_before = before.subspan(first_life + self.seats_.size());
  if (!std::binary_search(letters_before.begin(), letters_before.end(), letter)) {
    return Redundance::no;
  }
  const std::uint32_t life_before = before[first_life + other_seat];
  const Outcomes other_ways = outcomes(self, life_before, StimulusKind::message, other);
  if (other_ways.count == 0) return Redundance::unknown;
  const std::uint32_t seen_other =
      self.outcome_list_[other_ways.begin + variant_of(at.label)].observation;
  for (std::uint32_t i = 0; i < ways.count; ++i) {
    const std::uint32_t seen = self.outcome_list_[ways.begin + i].observation;
    const std::uint32_t straight = judged(self, at.words[monitor_word], seen);
    const std::uint32_t first = judged(self, before[monitor_word], seen);
    if (straight == no_monitor || first == no_monitor) return Redundance::unknown;
    const std::uint32_t exchanged = judged(self, first, seen_other);
    if (exchanged == no_monitor) return Redundance::unknown;
    if (exchanged != straight) return Redundance::no;
  }
  return Redundance::yes;
}

// --- Steps ---

template <typename Self>
bool Explorer::follow_all(Self& self, const Visit& at, Successors& out) {
  const std::size_t first_letter = first_life + self.seats_.size();
  for (std::size_t i = first_letter; i < at.words.size(); ++i) {
    const bool is_repeated = i > first_letter && at.words[i] == at.words[i - 1];
    if (!is_repeated && !follow_letter(self, at, i, out)) return false;
  }
  const bool is_quiet = at.words.size() == first_letter;
  for (std::uint32_t seat = 0; seat < self.seats_.size(); ++seat) {
    if (!follow_seat(self, at, seat, is_quiet, out)) return false;
  }
  return true;
}

template <typename Self>
bool Explorer::follow_letter(Self& self, const Visit& at, std::size_t place, Successors& out) {
  const std::uint32_t letter = at.words[place];
  const std::uint32_t seat = self.letter_seats_[letter];
  const std::uint32_t life = at.words[first_life + seat];
  const std::uint64_t faults = faults_of(at.words);
  if (!self.is_up_[life]) {
    // It comes to nobody. That is no fault of the network, and costs nothing.
    return follow(self, at, label(StepKind::lose, 0, letter), seat, nothing_happens(life), 0, place,
                  out);
  }
  const Outcomes ways = outcomes(self, life, StimulusKind::message, letter);
  if (ways.count == 0) return false;
  const Redundance redundance = is_redundant(self, at, letter, ways);
  if (redundance == Redundance::unknown) return false;
  if (redundance == Redundance::no) {
    for (std::uint32_t i = 0; i < ways.count; ++i) {
      const Outcome& outcome = self.outcome_list_[ways.begin + i];
      if (!follow(self, at, label(StepKind::deliver, i, letter), seat, outcome, 0, place, out))
        return false;
    }
  }
  if (self.may(faults, duplicates)) {
    for (std::uint32_t i = 0; i < ways.count; ++i) {
      const Outcome& outcome = self.outcome_list_[ways.begin + i];
      if (!follow(self, at, label(StepKind::duplicate, i, letter), seat, outcome,
                  one_more(duplicates), 0, out))
        return false;
    }
  }
  if (!self.may(faults, losses)) return true;
  return follow(self, at, label(StepKind::lose, 0, letter), seat, nothing_happens(life),
                one_more(losses), place, out);
}

template <typename Self>
bool Explorer::follow_seat(Self& self, const Visit& at, std::uint32_t seat, bool is_quiet,
                           Successors& out) {
  const std::uint32_t life = at.words[first_life + seat];
  const std::uint64_t faults = faults_of(at.words);
  const auto take = [&](StepKind kind, StimulusKind stimulus, std::uint32_t id,
                        std::uint32_t step_id, std::uint64_t cost) {
    const Outcomes ways = outcomes(self, life, stimulus, id);
    if (ways.count == 0) return false;
    for (std::uint32_t i = 0; i < ways.count; ++i) {
      const Outcome& outcome = self.outcome_list_[ways.begin + i];
      if (!follow(self, at, label(kind, i, step_id), seat, outcome, cost, 0, out)) return false;
    }
    return true;
  };
  if (!self.is_up_[life]) {
    return take(StepKind::restart, StimulusKind::restart, 0, seat, 0);
  }
  for (std::size_t i = self.first_alarm_[life]; i < self.first_alarm_[life + 1]; ++i) {
    const auto [alarm, bound] = self.life_alarms_[i];
    const bool may_now = is_quiet || self.exploration_.timers[bound].early;
    if (!may_now || !self.may(faults, first_timer + bound)) continue;
    if (!take(StepKind::fire, StimulusKind::timer, alarm, alarm, one_more(first_timer + bound)))
      return false;
  }
  if (!is_under_test(self.seats_[seat].id)) return true;
  if (self.may(faults, crashes) &&
      !take(StepKind::crash, StimulusKind::crash, 0, seat, one_more(crashes)))
    return false;
  if (self.may(faults, power_losses) &&
      !take(StepKind::power_loss, StimulusKind::power_loss, 0, seat, one_more(power_losses)))
    return false;
  return !self.may(faults, waits) ||
         take(StepKind::wait, StimulusKind::wait, 0, seat, one_more(waits));
}

// One step: the node's life is another, `removed` (the place of a message; 0: none) is gone, and
// what the node has sent is under way.
template <typename Self>
bool Explorer::follow(Self& self, const Visit& at, std::uint32_t label, std::uint32_t seat,
                      const Outcome& outcome, std::uint64_t cost, std::size_t removed,
                      Successors& out) {
  if (outcome.cost == fails) {
    out.add_violation(label, node_failed);
    return true;
  }
  // A strike within the event costs a crash that must still be allowed.
  if (outcome.cost != 0 && !self.affords(faults_of(at.words), outcome.cost)) return true;
  const std::uint32_t monitor = judged(self, at.words[monitor_word], outcome.observation);
  if (monitor == no_monitor) return false;
  if (self.violations_[monitor] != no_violation) {
    out.add_violation(label, self.violations_[monitor]);
    return true;
  }
  const std::size_t first_letter = first_life + self.seats_.size();
  const std::size_t letters =
      at.words.size() - first_letter - (removed > 0 ? 1 : 0) + outcome.sent_count;
  if (letters > self.exploration_.in_flight_most) {
    out.cut_off();
    return true;
  }
  std::array<std::uint32_t, words_most> next;  // NOLINT: filled as far as it is used
  std::copy_n(at.words.begin(), first_letter, next.begin());
  next[monitor_word] = monitor;
  put_faults(next, faults_of(at.words) + cost + outcome.cost);
  next[first_life + seat] = outcome.life;
  const std::uint32_t* sent = self.sent_.data() + outcome.sent_begin;
  const std::uint32_t* const sent_end = sent + outcome.sent_count;
  std::uint32_t* to = next.data() + first_letter;
  for (std::size_t i = first_letter; i < at.words.size(); ++i) {
    if (i == removed) continue;
    while (sent != sent_end && *sent < at.words[i]) *to++ = *sent++;
    *to++ = at.words[i];
  }
  while (sent != sent_end) *to++ = *sent++;
  if (self.merges()) self.canonical({next.data(), to});
  out.add(label, {next.data(), to});
  return true;
}

std::vector<std::uint32_t> Explorer::root() const {
  std::vector<std::uint32_t> words = root_;
  if (merges()) canonical(words);
  return words;
}
bool Explorer::expand(const Visit& at, Successors& out) const {
  return follow_all(*this, at, out);
}
void Explorer::expand_alone(const Visit& at, Successors& out) {
  (void)follow_all(*this, at, out);
}

}  // namespace dsys::model_checker
