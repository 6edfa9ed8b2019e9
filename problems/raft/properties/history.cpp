// RF-S8: what clients see could have happened one command at a time.
#include "problems/raft/properties/checkers.hpp"

#include "common/core/hash.hpp"
#include "common/core/ordered.hpp"
#include "common/history/linearizability/linearizability.hpp"
#include "common/history/linearizability/unexplained_answer.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::raft {
namespace {

// One key of the map. Keys are independent, so each is judged on its own.
struct OneKey {
  using Call = Command;
  using Answer = Result;
  using State = Result;

  static State initial() { return {}; }
  static bool step(State& state, const Command& call, const std::optional<Result>& answer) {
    if (call.operation == Operation::put) state = call.value;
    if (call.operation == Operation::add) state = state.value_or(0) + call.value;
    return !answer || *answer == state;
  }
  static bool only_reads(const Command& call, const std::optional<Result>& /*answer*/) {
    return call.operation == Operation::get || call.operation == Operation::noop;
  }
  static std::uint64_t hash(const State& state) {
    return state ? mix(static_cast<std::uint64_t>(*state) + 1) : 0;
  }
  static bool same(const State& left, const State& right) { return left == right; }
};

using KeyOperation = history::Operation<Command, Result>;
using KeyHistory = std::vector<KeyOperation>;

std::string held_text(const Result& value) {
  return value ? std::to_string(*value) : "nothing";
}

// `has_it` says whether a value is the one that is needed.
template <typename HasIt>
history::NamedWitness witness_of(const KeyOperation& one, HasIt has_it) {
  using history::Relevance;
  const Command& call = one.call;
  history::NamedWitness named{.witness = {.invoked = one.invoked}, .name = to_string(call.client)};
  if (one.answer) named.witness.completed = one.completed;
  Relevance& relevance = named.witness.relevance;
  if (call.operation == Operation::put) {
    named.name += fmt::format("'s {} := {}", call.key, call.value);
    relevance = has_it(call.value) ? Relevance::gives : Relevance::differs;
  } else if (call.operation == Operation::add) {
    named.name += fmt::format("'s {} += {}", call.key, call.value);
    if (one.answer) named.name += fmt::format(" giving {}", held_text(*one.answer));
    relevance = !one.answer || has_it(*one.answer) ? Relevance::gives : Relevance::differs;
  } else if (one.answer) {
    named.name += fmt::format("'s read giving {}", held_text(*one.answer));
    relevance = has_it(*one.answer) ? Relevance::sees : Relevance::differs;
  }
  return named;
}

// Of a read or an addition. To add to nothing is to add to 0.
std::string why_unexplained(const KeyOperation& wrong, const KeyHistory& all) {
  const Command& call = wrong.call;
  const Result& answer = *wrong.answer;
  const bool adds = call.operation == Operation::add;
  history::UnexplainedAnswer story{
      .operation = {{.invoked = wrong.invoked, .completed = wrong.completed},
                    adds ? fmt::format("{}'s {} += {}", call.client, call.key, call.value)
                         : fmt::format("{}'s read of {}", call.client, call.key)},
      .gave = held_text(answer),
      .key = call.key,
      .needed = {}};
  if (adds && !answer) {
    return history::UnexplainedAnswer::told(story.operation) + " gave nothing, and not a sum";
  }
  Result needed = answer;
  if (adds) {  // unsigned, since a program may answer anything
    needed = static_cast<std::int64_t>(static_cast<std::uint64_t>(*answer) -
                                       static_cast<std::uint64_t>(call.value));
  }
  const auto has_it = [&](const Result& value) {
    return value == needed || (adds && !value && needed == 0);
  };
  story.needed = held_text(needed);
  story.is_there_at_first = has_it(std::nullopt);
  for (const KeyOperation& one : all) {
    const bool says_nothing = one.call.operation == Operation::get && !one.answer;
    if (&one != &wrong && !says_nothing) story.others.push_back(witness_of(one, has_it));
  }
  return story.text();
}

struct ClientsSeeOneMachine {
  struct Outstanding {
    std::string key;
    std::size_t place = 0;
  };
  Map<std::string, KeyHistory> history_of;
  Map<NodeId, Outstanding> outstanding;
  history::Timestamp now = 0;

  Reason observe(const Event& event) {
    if (const auto* const invoked = output_of<Invoked>(event)) {
      KeyHistory& history = history_of[invoked->command.key];
      outstanding[event.node] = {invoked->command.key, history.size()};
      now = history::moment_after(now, event.time);
      history.push_back({.call = invoked->command, .answer = {}, .invoked = now});
      return std::nullopt;
    }
    const auto* const completed = output_of<Completed>(event);
    const auto open = outstanding.find(event.node);
    if (completed == nullptr || open == outstanding.end()) return std::nullopt;
    KeyHistory& history = history_of[open->second.key];
    auto& operation = history[open->second.place];
    outstanding.erase(open);
    operation.answer = completed->value;
    operation.completed = now = history::moment_after(now, event.time);
    // A put always explains itself; only an answer that tells of the state can be wrong.
    if (operation.call.operation == Operation::put) return std::nullopt;
    const bool is_wrong = history::judge(OneKey{}, history) == history::Outcome::not_linearizable;
    return is_wrong ? Reason(why_unexplained(operation, history)) : std::nullopt;
  }
};

}  // namespace

Property linearizable_clients() {
  return properties::always<ClientsSeeOneMachine, properties::Searched::yes>(
      {"RF-S8", "Linearizability",
       "What clients see could have happened one command at a time, each between its request and "
       "its answer.",
       "Herlihy and Wing 1990; Ongaro thesis 6.3, 6.4"});
}

}  // namespace dsys::raft
