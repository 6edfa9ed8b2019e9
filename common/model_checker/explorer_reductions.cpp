// What an explorer does not follow because something else comes to the same: of two deliveries to
// different nodes the other order, and of states that are equal up to the names of nodes that play
// the same part all but one.
//
// That nodes play the same part is declared (Exploration::symmetric), and each time that it is used
// it is looked after. When a node is asked what it does, it is asked under all names, and its ways
// must be the same up to these names; when properties are shown what was seen, they are shown it
// under all names, and must agree. So what is left out is, step for step, what is followed under
// other names: nothing is missed, whatever the nodes are, and wherever the search begins. Where the
// comparison fails, the search begins anew without it.
#include "common/model_checker/explorer.hpp"

#include "common/core/ordered.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace dsys::model_checker {

// --- Names ---

// All permutations of the names; number 0 changes nothing.
void Explorer::take_symmetric(const Checkers& checkers) {
  std::vector<NodeId> names = exploration_.symmetric;
  if (names.size() < 2) return;
  std::sort(names.begin(), names.end());
  const Renaming nothing(names, names);
  for (const NodeSlot& slot : slots_) {
    if (slot.factory()->renamed(nothing) != nullptr) continue;
    asymmetry_ = to_string(slot.id) + " does not show which names it keeps";
    return;
  }
  for (const auto& one : checkers) {
    if (one->renamed(nothing) != nullptr) continue;
    asymmetry_ = "a property does not show which names it keeps";
    return;
  }

  Map<std::vector<NodeId>, std::uint32_t> numbers;
  std::vector<NodeId> renamed = names;
  do {
    numbers.try_emplace(renamed, static_cast<std::uint32_t>(renamings_.size()));
    renamings_.emplace_back(names, renamed);
    for (const NodeSlot& slot : slots_) {
      renamed_slots_.push_back(slot_of(renamings_.back().of(slot.id)));
    }
  } while (std::next_permutation(renamed.begin(), renamed.end()));
  DSYS_ASSERT(renamings_.size() <= renamings_most);
  for (const Renaming& last : renamings_) {
    for (const Renaming& first : renamings_) {
      for (std::size_t i = 0; i < names.size(); ++i) renamed[i] = last.of(first.of(names[i]));
      one_after_other_.push_back(numbers.at(renamed));
    }
  }
}

// Fills the table for something new, whose number under the renaming i is `number_under(i)`, and
// for all that it is renamed to. Two renamings in a row must come to what the one does that is
// both: a type that renames itself may have it wrong.
void Explorer::number_renamed(std::vector<std::uint32_t>& table, std::uint32_t number,
                              const std::function<std::uint32_t(std::uint32_t)>& number_under) {
  const auto count = static_cast<std::uint32_t>(renamings_.size());
  std::vector<std::uint32_t> numbers{number};
  numbers.reserve(count);
  for (std::uint32_t i = 1; i < count; ++i) numbers.push_back(number_under(i));
  const std::uint32_t highest = *std::max_element(numbers.begin(), numbers.end());
  constexpr std::uint32_t none = UINT32_MAX;
  table.resize(std::max(table.size(), (std::size_t{highest} + 1) * count), none);
  for (std::uint32_t first = 0; first < count; ++first) {
    for (std::uint32_t last = 0; last < count; ++last) {
      std::uint32_t& under = table[numbers[first] * count + last];
      const std::uint32_t both = numbers[one_after_other_[last * count + first]];
      if (under != none && under != both) throw Asymmetry("names that change twice do not add up");
      under = both;
    }
  }
}

// Of a state under all names, the one with the smallest words takes its place: lives first, since
// most states differ in these already. Tells which renaming led there.
std::uint32_t Explorer::canonical(std::span<std::uint32_t> words) const {
  const std::size_t slots = slots_.size();
  const auto count = static_cast<std::uint32_t>(renamings_.size());
  using NodeStates = std::array<std::uint32_t, slots_max>;
  NodeStates least{};
  std::array<std::uint32_t, renamings_most> equal;  // NOLINT: filled as far as it is used
  std::size_t equal_count = 0;
  for (std::uint32_t i = 0; i < count; ++i) {
    NodeStates node_states{};
    for (std::size_t slot = 0; slot < slots; ++slot) {
      node_states[renamed_slots_[i * slots + slot]] =
          renamed_node_states_[words[first_node_state + slot] * count + i];
    }
    if (i > 0 && least < node_states) continue;
    if (i == 0 || node_states < least) equal_count = 0;
    least = node_states;
    equal[equal_count++] = i;
  }
  if (equal_count == 1 && equal[0] == 0) return 0;

  using Rest = std::array<std::uint32_t, words_most>;  // the monitor, and the letters in order
  const std::size_t first_envelope = first_node_state + slots;
  const std::size_t rest_size = 1 + words.size() - first_envelope;
  Rest best;  // NOLINT: filled as far as it is used
  Rest rest;  // NOLINT: the same
  std::uint32_t chosen = 0;
  for (std::size_t k = 0; k < equal_count; ++k) {
    rest[0] = renamed_monitors_[words[monitor_word] * count + equal[k]];
    for (std::size_t i = 1; i < rest_size; ++i) {
      rest[i] = renamed_envelopes_[words[first_envelope + i - 1] * count + equal[k]];
    }
    std::sort(rest.begin() + 1, rest.begin() + rest_size);
    const bool is_less = std::lexicographical_compare(rest.begin(), rest.begin() + rest_size,
                                                      best.begin(), best.begin() + rest_size);
    if (k > 0 && !is_less) continue;
    std::copy_n(rest.begin(), rest_size, best.begin());
    chosen = equal[k];
  }
  words[monitor_word] = best[0];
  std::copy_n(least.begin(), slots, words.begin() + first_node_state);
  std::copy_n(best.begin() + 1, rest_size - 1,
              words.begin() + static_cast<std::ptrdiff_t>(first_envelope));
  return chosen;
}

std::uint32_t Explorer::renamed_id(InputKind kind, std::uint32_t id, std::uint32_t renaming) {
  if (kind == InputKind::message) return renamed_envelopes_[id * renamings_.size() + renaming];
  if (kind != InputKind::timer) return id;
  const NodeTimer node_timer = node_timers_[id];
  return node_timer_of(renamed_slots_[renaming * slots_.size() + node_timer.slot],
                       renamed(node_timer.timer, renamings_[renaming]));
}

// The path from the beginning with the names that the nodes really have. The search knows each step
// by the names of the state that took the place of the real one.
std::vector<std::uint32_t> Explorer::really(const std::vector<std::uint32_t>& path) {
  if (!merges()) return path;
  const auto count = static_cast<std::uint32_t>(renamings_.size());
  std::vector<std::uint32_t> words = root_;
  std::uint32_t changed = canonical(words);  // from the real names to those of `words`
  std::vector<std::uint32_t> real;
  real.reserve(path.size());
  for (std::size_t i = 0; i < path.size(); ++i) {
    const std::uint32_t step = path[i];
    std::uint32_t back = 0;
    while (one_after_other_[back * count + changed] != 0) ++back;
    const StepKind kind = kind_of(step);
    const bool has_slot = kind > StepKind::fire;
    const std::uint32_t id = has_slot ? renamed_slots_[back * slots_.size() + id_of(step)]
                                      : renamed_id(input_kind(kind), id_of(step), back);
    real.push_back(label(kind, variant_of(step), id));
    if (i + 1 == path.size()) break;  // the node may fail in the last one
    take_step(words, step);
    changed = one_after_other_[canonical(words) * count + changed];
  }
  return real;
}

// Asks the node what it does under other names; all must be the same but for these. What is seen is
// kept for all names together.
void Explorer::compare_branches(std::uint32_t node_state, InputKind kind, std::uint32_t id,
                                Outcomes branches) {
  const auto count = static_cast<std::uint32_t>(renamings_.size());
  std::vector<std::vector<std::uint32_t>> seen(branches.count);
  for (std::uint32_t i = 0; i < branches.count; ++i) {
    seen[i].push_back(outcome_list_[branches.begin + i].observation);
  }
  for (std::uint32_t renaming = 1; renaming < count; ++renaming) {
    const std::uint32_t other = renamed_node_states_[node_state * count + renaming];
    const auto differ = [&] {
      throw Asymmetry(to_string(node_states_[other].id) + " does not do what " +
                      to_string(node_states_[node_state].id) + " does in its place");
    };
    std::uint32_t i = 0;
    for_each_branch(other, kind, [&](Choices& choices, const MidstepCrash& midstep_crash) {
      const Outcome outcome =
          one_branch(other, kind, renamed_id(kind, id, renaming), choices, midstep_crash);
      if (i == branches.count) differ();
      const Outcome& known = outcome_list_[branches.begin + i];
      std::vector<std::uint32_t> sent;
      sent.reserve(known.sent_count);
      for (std::uint32_t k = 0; k < known.sent_count; ++k) {
        sent.push_back(renamed_envelopes_[sent_[known.sent_begin + k] * count + renaming]);
      }
      std::sort(sent.begin(), sent.end());
      const bool is_same =
          outcome.node_state == renamed_node_states_[known.node_state * count + renaming] &&
          outcome.cost == known.cost &&
          std::equal(sent.begin(), sent.end(), sent_.begin() + outcome.sent_begin,
                     sent_.begin() + outcome.sent_begin + outcome.sent_count);
      if (!is_same) differ();
      seen[i++].push_back(outcome.observation);
      return syncs_of_last_branch_;
    });
    if (i != branches.count) differ();
  }
  for (std::uint32_t i = 0; i < branches.count; ++i) {
    outcome_list_[branches.begin + i].observation = together(seen[i]);
  }
}

std::uint32_t Explorer::together(const std::vector<std::uint32_t>& seen) {
  const bool is_nothing =
      std::all_of(seen.begin(), seen.end(), [](std::uint32_t one) { return one == 0; });
  if (is_nothing) return 0;
  return under_all_names |
         number_of(together_numbers_, encoded(seen), [&] { together_.push_back(seen); });
}

// Whoever has a violation under one name must have one under each.
std::uint32_t Explorer::judge_together(std::uint32_t monitor, std::uint32_t observation) {
  const std::vector<std::uint32_t>& seen = together_[observation & ~under_all_names];
  const std::uint32_t next = judged(*this, monitor, seen[0]);
  const std::size_t count = renamings_.size();
  for (std::size_t i = 1; i < count; ++i) {
    const std::uint32_t other = judged(*this, renamed_monitors_[monitor * count + i], seen[i]);
    const bool is_broken = violations_[next] != no_violation;
    const bool is_same = is_broken ? violations_[other] != no_violation
                                   : other == renamed_monitors_[next * count + i];
    if (!is_same) throw Asymmetry("the properties judge by the names");
  }
  return next;
}

}  // namespace dsys::model_checker
