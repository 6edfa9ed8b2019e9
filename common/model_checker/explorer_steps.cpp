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
Explorer::Redundancy Explorer::is_redundant(Self& self, const Visit& at, std::uint32_t envelope,
                                            const Outcomes& branches) {
  const bool reduces = self.reduces_.orders && !self.merges();
  if (!reduces || at.before == nullptr || kind_of(at.label) != StepKind::deliver)
    return Redundancy::no;
  const std::uint32_t other = id_of(at.label);
  const std::uint32_t other_slot = self.envelope_slots_[other];
  if (envelope >= other || other_slot == self.envelope_slots_[envelope]) return Redundancy::no;
  const Words before = at.before->get();
  const Words envelopes_before = before.subspan(first_node_state + self.slots_.size());
  if (!std::binary_search(envelopes_before.begin(), envelopes_before.end(), envelope)) {
    return Redundancy::no;
  }
  const std::uint32_t node_state_before = before[first_node_state + other_slot];
  const Outcomes other_ways = outcomes(self, node_state_before, InputKind::message, other);
  if (other_ways.count == 0) return Redundancy::unknown;
  const std::uint32_t seen_other =
      self.outcome_list_[other_ways.begin + variant_of(at.label)].observation;
  for (std::uint32_t i = 0; i < branches.count; ++i) {
    const std::uint32_t seen = self.outcome_list_[branches.begin + i].observation;
    const std::uint32_t straight = judged(self, at.words[monitor_word], seen);
    const std::uint32_t first = judged(self, before[monitor_word], seen);
    if (straight == no_monitor || first == no_monitor) return Redundancy::unknown;
    const std::uint32_t exchanged = judged(self, first, seen_other);
    if (exchanged == no_monitor) return Redundancy::unknown;
    if (exchanged != straight) return Redundancy::no;
  }
  return Redundancy::yes;
}

// --- Steps ---

template <typename Self>
bool Explorer::follow_all(Self& self, const Visit& at, Successors& out) {
  const std::size_t first_envelope = first_node_state + self.slots_.size();
  for (std::size_t i = first_envelope; i < at.words.size(); ++i) {
    const bool is_repeated = i > first_envelope && at.words[i] == at.words[i - 1];
    if (!is_repeated && !follow_envelope(self, at, i, out)) return false;
  }
  const bool is_quiet = at.words.size() == first_envelope;
  for (std::uint32_t slot = 0; slot < self.slots_.size(); ++slot) {
    if (!follow_slot(self, at, slot, is_quiet, out)) return false;
  }
  return true;
}

template <typename Self>
bool Explorer::follow_envelope(Self& self, const Visit& at, std::size_t place, Successors& out) {
  const std::uint32_t envelope = at.words[place];
  const std::uint32_t slot = self.envelope_slots_[envelope];
  const std::uint32_t node_state = at.words[first_node_state + slot];
  const std::uint64_t faults = faults_of(at.words);
  if (!self.is_up_[node_state]) {
    // It comes to nobody. That is no fault of the network, and costs nothing.
    return follow(self, at, label(StepKind::lose, 0, envelope), slot, nothing_happens(node_state),
                  0, place, out);
  }
  const Outcomes branches = outcomes(self, node_state, InputKind::message, envelope);
  if (branches.count == 0) return false;
  const Redundancy redundancy = is_redundant(self, at, envelope, branches);
  if (redundancy == Redundancy::unknown) return false;
  if (redundancy == Redundancy::no) {
    for (std::uint32_t i = 0; i < branches.count; ++i) {
      const Outcome& outcome = self.outcome_list_[branches.begin + i];
      if (!follow(self, at, label(StepKind::deliver, i, envelope), slot, outcome, 0, place, out))
        return false;
    }
  }
  if (self.may(faults, duplicates)) {
    for (std::uint32_t i = 0; i < branches.count; ++i) {
      const Outcome& outcome = self.outcome_list_[branches.begin + i];
      if (!follow(self, at, label(StepKind::duplicate, i, envelope), slot, outcome,
                  one_more(duplicates), 0, out))
        return false;
    }
  }
  if (!self.may(faults, losses)) return true;
  return follow(self, at, label(StepKind::lose, 0, envelope), slot, nothing_happens(node_state),
                one_more(losses), place, out);
}

template <typename Self>
bool Explorer::follow_slot(Self& self, const Visit& at, std::uint32_t slot, bool is_quiet,
                           Successors& out) {
  const std::uint32_t node_state = at.words[first_node_state + slot];
  const std::uint64_t faults = faults_of(at.words);
  const auto take = [&](StepKind kind, InputKind input, std::uint32_t id, std::uint32_t step_id,
                        std::uint64_t cost) {
    const Outcomes branches = outcomes(self, node_state, input, id);
    if (branches.count == 0) return false;
    for (std::uint32_t i = 0; i < branches.count; ++i) {
      const Outcome& outcome = self.outcome_list_[branches.begin + i];
      if (!follow(self, at, label(kind, i, step_id), slot, outcome, cost, 0, out)) return false;
    }
    return true;
  };
  if (!self.is_up_[node_state]) {
    return take(StepKind::restart, InputKind::restart, 0, slot, 0);
  }
  for (std::size_t i = self.first_armed_timer_[node_state];
       i < self.first_armed_timer_[node_state + 1]; ++i) {
    const auto [node_timer, bound] = self.armed_timers_[i];
    const bool may_now = is_quiet || self.exploration_.timers[bound].early;
    if (!may_now || !self.may(faults, first_timer + bound)) continue;
    if (!take(StepKind::fire, InputKind::timer, node_timer, node_timer,
              one_more(first_timer + bound)))
      return false;
  }
  if (!is_under_test(self.slots_[slot].id)) return true;
  if (self.may(faults, crashes) &&
      !take(StepKind::crash, InputKind::crash, 0, slot, one_more(crashes)))
    return false;
  if (self.may(faults, power_losses) &&
      !take(StepKind::power_loss, InputKind::power_loss, 0, slot, one_more(power_losses)))
    return false;
  return !self.may(faults, waits) ||
         take(StepKind::wait, InputKind::wait, 0, slot, one_more(waits));
}

// One step: the node's life is another, `removed` (the place of a message; 0: none) is gone, and
// what the node has sent is under way.
template <typename Self>
bool Explorer::follow(Self& self, const Visit& at, std::uint32_t label, std::uint32_t slot,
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
  const std::size_t first_envelope = first_node_state + self.slots_.size();
  const std::size_t envelopes =
      at.words.size() - first_envelope - (removed > 0 ? 1 : 0) + outcome.sent_count;
  if (envelopes > self.exploration_.in_flight_most) {
    out.cut_off();
    return true;
  }
  std::array<std::uint32_t, words_most> next;  // NOLINT: filled as far as it is used
  std::copy_n(at.words.begin(), first_envelope, next.begin());
  next[monitor_word] = monitor;
  put_faults(next, faults_of(at.words) + cost + outcome.cost);
  next[first_node_state + slot] = outcome.node_state;
  const std::uint32_t* sent = self.sent_.data() + outcome.sent_begin;
  const std::uint32_t* const sent_end = sent + outcome.sent_count;
  std::uint32_t* to = next.data() + first_envelope;
  for (std::size_t i = first_envelope; i < at.words.size(); ++i) {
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
