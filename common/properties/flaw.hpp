// A deliberate mistake with a name: the reference with one thing replaced, and the schedules that
// expose it.
#pragma once

#include "common/core/describe.hpp"
#include "common/simulator/scenario.hpp"

#include <boost/describe.hpp>
#include <boost/mp11.hpp>

#include <cstdint>
#include <string_view>
#include <variant>
#include <vector>

namespace dsys::properties {

// Under this scenario and seed, the flaw breaks this property.
struct Exposure {
  std::string_view property;  // RF-S5
  std::string_view scenario;  // figure-8
  std::uint64_t seed = 1;
};

struct Flaw {
  std::string_view id;              // raft.commit-old-term
  std::string_view story;           // what it does wrong, in one line
  std::vector<Exposure> exposures;  // the first is the one that `break` shows
  std::string_view exploration;     // whose search finds it; empty: none does
  std::string_view part{};          // what is flawed, such as "the store"; empty: nodes under test
  int decisions = 1;  // that it gets wrong: more than one where one mistake shows in several
  int replaced = 0;   // in so many it differs from the reference
  Implementation implementation;

  std::string_view name() const { return id.substr(id.find('.') + 1); }  // commit-old-term
};

// For a role that has one letter under test, and another beside the nodes under test.
constexpr char any_letter = '*';

// A row of a problem's flaws.cpp: what is told of a flaw, and the one thing that is replaced.
template <typename Rules>
struct FlawRow {
  std::string_view id;
  std::string_view story;
  std::vector<Exposure> exposures;
  std::string_view exploration{};
  std::string_view part{};
  // What is replaced, most often one of these: rules, with one of them swapped; effects that are
  // bent; or an interceptor that takes the node's messages apart.
  const Rules* rules = nullptr;
  EffectMutator mutator = nullptr;
  NodeFactory (*interceptor)(NodeFactory node) = nullptr;
  int decisions = 1;  // that it gets wrong: more than one where one mistake shows in several
  // The nodes that have the mutator or the interceptor: those whose names begin with this.
  char letter = 'n';
};

// In how many decisions two tables of rules differ. Rules are described.
template <typename Rules>
int count_swapped(const Rules& rules, const Rules& reference) {
  int swapped = 0;
  boost::mp11::mp_for_each<Members<Rules>>(
      [&](auto member) { swapped += rules.*member.pointer != reference.*member.pointer ? 1 : 0; });
  return swapped;
}

// --- What an effect does, for crooked contexts; null if it does something else ---

template <typename Message>
const Message* sent_message(const Effect& effect) {
  const auto* const sent = std::get_if<Send>(&effect);
  return sent == nullptr ? nullptr : sent->message->as<Message>();
}
template <typename Timer>
const Timer* timer_set(const Effect& effect) {
  const auto* const set = std::get_if<SetTimer>(&effect);
  return set == nullptr ? nullptr : set->timer->as<Timer>();
}
template <typename Output>
const Output* emitted(const Effect& effect) {
  const auto* const emit = std::get_if<Emit>(&effect);
  return emit == nullptr ? nullptr : emit->output->as<Output>();
}

// Changes each message of that type that is sent, or each record that is written.
template <typename Message, typename Change>
void change_sent(Effects& effects, Change change) {
  for (Effect& effect : effects) {
    if (sent_message<Message>(effect) == nullptr) continue;
    auto& message = std::get<Send>(effect).message;
    const auto changed = message->copy();
    change(*changed->as<Message>());
    message = changed;
  }
}
template <typename Record, typename Change>
void change_written(Effects& effects, Change change) {
  for (Effect& effect : effects) {
    auto* const write = std::get_if<Write>(&effect);
    if (write == nullptr || write->record->as<Record>() == nullptr) continue;
    const auto changed = write->record->copy();
    change(*changed->as<Record>());
    write->record = changed;
  }
}

// Drops each message of that type that is sent, or each timer that is set.
template <typename Message>
void drop_sent(Effects& effects) {
  std::erase_if(effects, [](const Effect& one) { return sent_message<Message>(one) != nullptr; });
}
template <typename Timer>
void drop_set(Effects& effects) {
  std::erase_if(effects, [](const Effect& one) { return timer_set<Timer>(one) != nullptr; });
}

// --- Mistakes that several problems have ---

// An effect mutator: what should come after the sync comes before it.
void sync_last(const Input& input, Effects& effects);

// An interceptor: once it has started, the node is told the date when it asks what time it is.
NodeFactory by_the_date(NodeFactory node);

// --- Nodes out of rules ---

// Makes a node of the problem, whichever its name says, that decides by these rules.
template <typename Config, typename Rules>
using NodeMaker = NodeFactory (*)(NodeId self, const Config& config, const Rules& rules);

template <typename Config, typename Rules>
Implementation implementation_of(NodeMaker<Config, Rules> make, const Rules& rules) {
  return implementation<Config>(
      [make, &rules](NodeId self, const Config& config) { return make(self, config, rules); });
}

// The implementation in which the nodes with this letter have an effect mutator or an interceptor,
// or neither.
Implementation with_wrappers(Implementation original, char letter, EffectMutator mutator,
                             NodeFactory (*interceptor)(NodeFactory node));

// The flaws of these rows.
template <typename Config, typename Rules>
std::vector<Flaw> flaws_of(const std::vector<FlawRow<Rules>>& rows, NodeMaker<Config, Rules> make,
                           const Rules& reference) {
  std::vector<Flaw> flaws;
  for (const FlawRow<Rules>& row : rows) {
    const Rules& rules = row.rules == nullptr ? reference : *row.rules;
    flaws.push_back({.id = row.id,
                     .story = row.story,
                     .exposures = row.exposures,
                     .exploration = row.exploration,
                     .part = row.part,
                     .decisions = row.decisions,
                     .replaced = count_swapped(rules, reference) +
                                 (row.mutator != nullptr ? 1 : 0) +
                                 (row.interceptor != nullptr ? 1 : 0),
                     .implementation = with_wrappers(implementation_of(make, rules), row.letter,
                                                     row.mutator, row.interceptor)});
  }
  return flaws;
}

}  // namespace dsys::properties
