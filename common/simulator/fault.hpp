// What can go wrong in a world, in words. A script is a list of steps; a step is a fault with the
// moment at which it strikes:
//
//   300ms crash n1                              at a time since the start
//   after 50ms restart n1                       after the step before it
//   when n2 emits Applied index>=3 crash n2     when something happens
//   event 120 crash n2                          at the event of that number
//   heal                                        at once, after the step before it
//
// The faults are in the table of fault.cpp; `dsys help faults` prints them.
//
// NODE is a name such as n1, `*` for all, or a role that the problem knows, such as `leader`.
// LINK is n1->n2 or n1<->n2.
#pragma once

#include "common/core/random.hpp"
#include "common/core/time.hpp"
#include "common/trace/event.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::simulator {

enum class FaultKind : std::uint8_t {
  crash,
  restart,
  power_loss,
  pause,
  resume,
  split,
  isolate,
  heal,
  drop,
  slow,
  duplicate,
  reorder,
  hold,
  release,
  lose_message,
  repeat_message,
  delay_message,
  clock_rate,
  clock_jump,
  fire,
  say,
  random,
};

struct LinkName {
  std::string from;
  std::string to;
  bool both_ways = false;

  bool operator==(const LinkName&) const = default;
};

struct Fault {
  FaultKind kind{};
  std::string node;
  LinkName link;
  std::vector<std::vector<std::string>> groups;
  int percent = 0;
  int count = 0;
  Duration duration{};
  std::vector<std::string> types;  // message types, a timer, or kinds of random faults
  std::string text;                // as written

  bool operator==(const Fault&) const = default;
};

struct Condition {
  enum class Comparison : std::uint8_t { equal, at_least, at_most };

  std::string field;
  Comparison comparison{};
  std::string value;

  bool operator==(const Condition&) const = default;
};

// Something that happens: "n2 emits Applied index>=3", "n1 sends RequestVote to n2".
struct Pattern {
  std::string node;  // empty: any
  EventKind kind{};
  std::string type;  // empty: any
  std::string peer;  // empty: any
  std::vector<Condition> conditions;

  bool operator==(const Pattern&) const = default;
};

struct Trigger {
  enum class Kind : std::uint8_t { at_once, at, after, when, event };

  Kind kind{};
  Duration duration{};
  Pattern pattern{};
  std::uint64_t number = 0;  // of the event

  bool operator==(const Trigger&) const = default;
};

struct ScriptStep {
  Trigger trigger;
  Fault fault;

  bool operator==(const ScriptStep&) const = default;
};

// Each fault for a reader: "crash NODE", and what it does.
struct FaultText {
  std::string_view form;
  std::string_view what;
};
std::vector<FaultText> fault_texts();

// Throws UsageError with one line that says what would be right.
ScriptStep parse_step(std::string_view text);
Pattern parse_pattern(std::string_view text);

// What a world offers to faults: names that a step may use. A step that names anything else is
// refused before the run, with UsageError.
struct Vocabulary {
  using Types = std::map<std::string, std::vector<std::string>>;  // with the names of their fields

  std::vector<std::string> nodes;
  std::vector<std::string> roles;
  Types messages;
  Types timers;
  Types outputs;
  Types records;
};

void check_words(const ScriptStep& step, const Vocabulary& vocabulary);
void check_words(const Pattern& pattern, const Vocabulary& vocabulary);

// Kinds of faults that `random` may draw.
std::span<const std::string_view> drawable_kinds();

// Replaces a `random` step by steps at random times, each with its remedy, for the given nodes.
std::vector<ScriptStep> draw_faults(const Fault& random_fault, std::span<const std::string> nodes,
                                    Duration length, Random& random);

}  // namespace dsys::simulator
