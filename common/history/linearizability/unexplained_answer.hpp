// An answer of a run that no order explains, in a few sentences: who did what to that key, and
// when.
#pragma once

#include "common/history/linearizability/missing_value.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::history {

// Of an event of a run: its time in nanoseconds, but later than that of the event before.
inline Timestamp moment_after(Timestamp last, std::chrono::nanoseconds time) {
  return std::max<Timestamp>(last + 1, time.count());
}

struct NamedWitness {
  Witness witness;
  std::string name;  // "c1's x := 2", "c2's read giving 2"
};

// "20 to 57ms"
inline std::string extent_text(const Witness& one) {
  constexpr Timestamp millisecond = 1'000'000;
  if (!one.completed) return fmt::format("from {}ms, outcome unknown", one.invoked / millisecond);
  return fmt::format("{} to {}ms", one.invoked / millisecond, *one.completed / millisecond);
}

struct UnexplainedAnswer {
  NamedWitness operation;
  std::string gave;
  std::string_view key;
  std::string needed;  // what the key must have held; "nothing"
  bool is_there_at_first = false;
  std::vector<NamedWitness> others{};  // on that key, in the order in which they began

  std::string text() const {
    std::vector<Witness> all;
    all.reserve(others.size());
    for (const NamedWitness& one : others) all.push_back(one.witness);
    const MissingValue missing = why_missing(all, is_there_at_first, operation.witness.invoked);
    const std::string need =
        fmt::format("{} gave {}. It needs {} to hold {}", told(operation), gave, key, needed);
    if (missing.replaced_by && missing.given_by) {
      return fmt::format("{}, as after {}. But {} came between the two.", need,
                         told(others[*missing.given_by]), told(others[*missing.replaced_by]));
    }
    if (missing.replaced_by) {
      return fmt::format("{}, as at the start. But {} was over before it began.", need,
                         told(others[*missing.replaced_by]));
    }
    return fmt::format("{}, but {}.{}", need,
                       missing.was_given ? "an order in which it does makes an earlier answer wrong"
                                         : "nothing that began in time gave it that value",
                       last_ones());
  }

  static std::string told(const NamedWitness& one) {
    return fmt::format("{} ({})", one.name, extent_text(one.witness));
  }

  std::string last_ones() const {
    constexpr std::size_t shown_max = 4;
    std::vector<std::string> last;
    for (const NamedWitness& one : std::span(others).last(std::min(others.size(), shown_max))) {
      last.push_back(told(one));
    }
    return last.empty() ? "" : fmt::format(" The last on {}: {}.", key, fmt::join(last, ", "));
  }
};

}  // namespace dsys::history
