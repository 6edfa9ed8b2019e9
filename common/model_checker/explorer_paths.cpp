// What an explorer does before a search and after it: the opening, and a path told or found again.
#include "common/model_checker/explorer.hpp"

#include "common/core/assert.hpp"
#include "common/core/error.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::model_checker {

// What stands before a mark, and behind it.
inline std::pair<std::string_view, std::string_view> cut(std::string_view text,
                                                         std::string_view mark) {
  const std::size_t place = std::min(text.find(mark), text.size());
  return {text.substr(0, place), text.substr(std::min(place + mark.size(), text.size()))};
}

// An opening may come from a file.
[[noreturn]] inline void refuse_prefix(std::string_view step) {
  throw UsageError("the opening has " + in_quotes(step) + ", which is no step such as 'crash n1'");
}

SearchOutcome Explorer::search(const SearchLimits& limits,
                               const std::function<void(const SearchCounts&)>& progress) {
  Search<Explorer> search(*this, limits);
  search.progress = progress;
  SearchOutcome outcome = search.run();
  outcome.path = really(outcome.path);
  return outcome;
}

void Explorer::report(const std::vector<std::uint32_t>& path, Observer& observer) {
  path_observer_ = PathObserver(observer);
  const ScopedPathObserver end(path_observer_);
  (void)after(path);
}

PathStep Explorer::step_of(std::uint32_t label) const {
  const StepKind kind = kind_of(label);
  const std::uint32_t id = id_of(label);
  PathStep step{.kind = kind, .variant = variant_of(label)};
  if (kind == StepKind::fire) {
    step.node = slots_[node_timers_[id].slot].id;
    step.timer = node_timers_[id].timer.get();
  } else if (kind < StepKind::fire) {
    step.node = envelopes_[id].to;
    step.from = envelopes_[id].from;
    step.message = envelopes_[id].message.get();
  } else {
    step.node = slots_[id].id;
  }
  return step;
}

std::vector<std::uint32_t> Explorer::labels_behind(const std::vector<std::uint32_t>& path) {
  const std::vector<std::uint32_t> words = after(path);
  std::vector<std::uint32_t> labels;
  Successors next(labels);
  expand_alone({.words = words}, next);
  return labels;
}

std::optional<std::uint32_t> Explorer::label_of(const std::vector<std::uint32_t>& path,
                                                const PathStep& wanted) {
  for (const std::uint32_t label : labels_behind(path)) {
    if (is_same(step_of(label), wanted)) return label;
  }
  return std::nullopt;
}

void Explorer::say_input(InputKind kind, NodeId node, const MidstepCrash& midstep_crash) {
  if (!path_observer_.is_on()) return;
  const std::string name = to_string(node);
  if (kind == InputKind::crash) say(name + " crashes: its memory is gone, its disk stays");
  if (kind == InputKind::power_loss) {
    say(name + " loses power: its memory is gone, and what it has not synced");
  }
  if (kind == InputKind::restart) say(name + " restarts with what its disk kept");
  if (kind == InputKind::wait) say("a long time passes for " + name);
  if (midstep_crash.before_sync > 0) {
    say(name + (midstep_crash.power ? " is about to lose power before a sync"
                                    : " is about to crash before a sync"));
  }
}

std::vector<std::uint32_t> Explorer::open() {
  std::vector<std::uint32_t> words(first_node_state + slots_.size(), 0);
  std::vector<std::uint32_t> queue;  // in the order in which they were sent
  for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
    words[first_node_state + slot] = node_state_of({.id = slots_[slot].id});
  }
  for (std::uint32_t slot = 0; slot < slots_.size(); ++slot) {
    happen(words, slot, InputKind::start, 0, queue);
  }
  for (const std::string_view step : exploration_.prefix) open_step(step, words, queue);
  std::sort(queue.begin(), queue.end());
  words.insert(words.end(), queue.begin(), queue.end());
  return words;
}

std::vector<std::uint32_t> Explorer::after(const std::vector<std::uint32_t>& path) {
  std::vector<std::uint32_t> words = open();
  for (const std::uint32_t label : path) take_step(words, label);
  return words;
}

void Explorer::open_step(std::string_view text, std::vector<std::uint32_t>& words,
                         std::vector<std::uint32_t>& queue) {
  const auto [verb, rest] = cut(text, " ");
  const auto is_of_type = [&](std::string_view type) {
    return [this, type](std::uint32_t one) { return envelopes_[one].message->type_name() == type; };
  };
  if (verb == "settle") return settle(cut(rest, "but ").second, words, queue);
  if (rest.find("->") != std::string_view::npos) return open_link(text, words, queue);
  if (verb == "lose") {
    queue.erase(std::remove_if(queue.begin(), queue.end(), is_of_type(rest)), queue.end());
    return;
  }
  const auto [node, timer] = cut(rest, " ");
  const auto id = parse_node_id(node);
  const auto is_it = [&](const NodeSlot& one) { return one.id == id; };
  if (std::none_of(slots_.begin(), slots_.end(), is_it)) refuse_prefix(text);
  const std::uint32_t slot = slot_of(*id);
  if (verb == "fire") {
    for (const auto& one : node_states_[words[first_node_state + slot]].timers) {
      if (one->type_name() != timer) continue;
      return happen(words, slot, InputKind::timer, node_timer_of(slot, one), queue);
    }
    throw Unsearchable(
        *id, "has not set the timer " + std::string(timer) + ", with which the search opens");
  }
  constexpr std::array<std::pair<std::string_view, InputKind>, 4> verbs{
      {{"crash", InputKind::crash},
       {"power-loss", InputKind::power_loss},
       {"restart", InputKind::restart},
       {"wait", InputKind::wait}}};
  for (const auto& known : verbs) {
    if (known.first == verb) return happen(words, slot, known.second, 0, queue);
  }
  refuse_prefix(text);
}

// "deliver n1->n2" or "lose n1->n2": the oldest message under way between the two.
void Explorer::open_link(std::string_view text, std::vector<std::uint32_t>& words,
                         std::vector<std::uint32_t>& queue) {
  const auto [verb, link] = cut(text, " ");
  const auto [from_name, to_name] = cut(link, "->");
  const auto from = parse_node_id(from_name);
  const auto to = parse_node_id(to_name);
  if (!from || !to || (verb != "deliver" && verb != "lose")) refuse_prefix(text);
  const auto found = std::find_if(queue.begin(), queue.end(), [&](std::uint32_t one) {
    return envelopes_[one].from == from && envelopes_[one].to == to;
  });
  if (found == queue.end()) {
    throw Unsearchable(*from, "has sent no message that the opening could " + std::string(text));
  }
  const std::uint32_t envelope = *found;
  queue.erase(found);
  if (verb == "deliver" &&
      node_states_[words[first_node_state + envelope_slots_[envelope]]].is_up()) {
    happen(words, envelope_slots_[envelope], InputKind::message, envelope, queue);
  }
}

// Delivers messages in the order in which they were sent, until only those of the type `but` are
// left.
void Explorer::settle(std::string_view but, std::vector<std::uint32_t>& words,
                      std::vector<std::uint32_t>& queue) {
  std::vector<std::uint32_t> left;
  for (std::size_t i = 0; i < queue.size(); ++i) {
    const std::uint32_t envelope = queue[i];
    const std::uint32_t slot = envelope_slots_[envelope];
    if (i == settling_most) throw Unsearchable(envelopes_[envelope].from, "never stops sending");
    if (envelopes_[envelope].message->type_name() == but) {
      left.push_back(envelope);
    } else if (node_states_[words[first_node_state + slot]].is_up()) {
      happen(words, slot, InputKind::message, envelope, queue);
    }
  }
  queue = std::move(left);
}

void Explorer::happen(std::vector<std::uint32_t>& words, std::uint32_t slot, InputKind kind,
                      std::uint32_t id, std::vector<std::uint32_t>& queue) {
  say_input(kind, slots_[slot].id, MidstepCrash{});
  Choices choices;
  const Outcome outcome = one_branch(words[first_node_state + slot], kind, id, choices, {});
  words[first_node_state + slot] = outcome.node_state;
  words[monitor_word] = judged(*this, words[monitor_word], outcome.observation);
  queue.insert(queue.end(), in_order_.begin(), in_order_.end());
}

void Explorer::take_step(std::vector<std::uint32_t>& words, std::uint32_t label) {
  const StepKind kind = kind_of(label);
  const std::uint32_t id = id_of(label);
  path_observer_.begin_step();
  const bool is_message = kind < StepKind::fire;
  const std::uint32_t slot = is_message               ? envelope_slots_[id]
                             : kind == StepKind::fire ? node_timers_[id].slot
                                                      : id;
  const auto envelopes =
      words.begin() + static_cast<std::ptrdiff_t>(first_node_state + slots_.size());
  if (is_message) {
    const auto place = std::lower_bound(envelopes, words.end(), id);
    DSYS_ASSERT(place != words.end() && *place == id);
    if (kind != StepKind::duplicate) words.erase(place);
  }
  if (kind == StepKind::duplicate) say("the network delivers this message, and keeps a copy");
  if (kind == StepKind::lose) {
    report({.kind = EventKind::lose,
            .node = envelopes_[id].to,
            .peer = envelopes_[id].from,
            .message = envelopes_[id].message.get(),
            .text = node_states_[words[first_node_state + slot]].is_up() ? "the network loses it"
                                                                         : "the node is down"});
    return;
  }
  const Outcome outcome =
      take_branch(words[first_node_state + slot], input_kind(kind),
                  is_message || kind == StepKind::fire ? id : 0, variant_of(label));
  words[first_node_state + slot] = outcome.node_state;
  words[monitor_word] = judged(*this, words[monitor_word], outcome.observation);
  for (std::uint32_t i = 0; i < outcome.sent_count; ++i) {
    const std::uint32_t sent = sent_[outcome.sent_begin + i];
    const auto begin =
        words.begin() + static_cast<std::ptrdiff_t>(first_node_state + slots_.size());
    words.insert(std::upper_bound(begin, words.end(), sent), sent);
  }
}

Explorer::Outcome Explorer::take_branch(std::uint32_t node_state, InputKind kind, std::uint32_t id,
                                        std::uint32_t variant) {
  Outcome taken;
  std::uint32_t number = 0;
  for_each_branch(node_state, kind, [&](Choices& choices, const MidstepCrash& midstep_crash) {
    path_observer_.silence(number != variant);
    say_input(kind, node_states_[node_state].id, midstep_crash);
    const Outcome outcome = one_branch(node_state, kind, id, choices, midstep_crash);
    if (number++ == variant) taken = outcome;
    return syncs_of_last_branch_;
  });
  path_observer_.silence(false);
  // A program of somebody else's may have looked at a clock.
  const Outcomes* const known = outcomes_.find(key_of(node_state, kind, id));
  const bool is_known = known != nullptr && variant < known->count;
  const Outcome& before = is_known ? outcome_list_[known->begin + variant] : taken;
  const bool all_names = (before.observation & under_all_names) != 0;
  const std::uint32_t seen =
      all_names ? together_[before.observation & ~under_all_names][0] : before.observation;
  const bool is_same = before.node_state == taken.node_state && seen == taken.observation;
  if (variant < number && is_same) return taken;
  throw Unsearchable(node_states_[node_state].id,
                     "answers differently when it is given the same state and event again");
}

InputKind Explorer::input_kind(StepKind kind) {
  switch (kind) {
    case StepKind::fire:
      return InputKind::timer;
    case StepKind::crash:
      return InputKind::crash;
    case StepKind::power_loss:
      return InputKind::power_loss;
    case StepKind::restart:
      return InputKind::restart;
    case StepKind::wait:
      return InputKind::wait;
    default:
      return InputKind::message;
  }
}

}  // namespace dsys::model_checker
