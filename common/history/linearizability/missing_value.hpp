// Why a register cannot hold the value that an operation needs: the few operations that show it.
// Asked only of a history that is known not to be linearizable.
#pragma once

#include "common/history/linearizability/operations.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace dsys::history {

// What an operation has to do with the value that is needed.
enum class Relevance : std::uint8_t {
  none,
  gives,    // it leaves that value there, or may
  sees,     // it has found that value
  differs,  // it leaves another one, or has found another one
};

// One that began before the operation that needs the value was over.
struct Witness {
  Relevance relevance{};
  Timestamp invoked = 0;
  std::optional<Timestamp> completed{};  // none: the outcome is unknown
};

// As places among the witnesses. If the value was given and nothing has replaced it for certain,
// it takes more than two operations to show what is wrong.
struct MissingValue {
  bool was_given = false;
  std::optional<std::size_t> given_by{};     // nothing gave it after this one; none: at first
  std::optional<std::size_t> replaced_by{};  // began after that, and was over before the need
};

inline MissingValue why_missing(std::span<const Witness> all, bool is_there_at_first,
                                Timestamp needed_from) {
  MissingValue missing;
  std::size_t givers = is_there_at_first ? 1 : 0;
  std::optional<Timestamp> given_until = 0;  // none: it may be given yet
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].relevance != Relevance::gives) continue;
    ++givers;
    if (!given_until || (all[i].completed && *all[i].completed < *given_until)) continue;
    given_until = all[i].completed;
    missing.given_by = i;
  }
  missing.was_given = givers > 0;
  // What only one can have given was given when somebody had seen it.
  for (std::size_t i = 0; givers == 1 && i < all.size(); ++i) {
    if (all[i].relevance != Relevance::sees || !all[i].completed) continue;
    if (given_until && *given_until < *all[i].completed) continue;
    given_until = all[i].completed;
    missing.given_by = i;
  }
  for (std::size_t i = 0; givers > 0 && given_until && i < all.size(); ++i) {
    const Witness& one = all[i];
    const bool is_between =
        one.invoked > *given_until && one.completed && *one.completed < needed_from;
    if (one.relevance != Relevance::differs || !is_between) continue;
    missing.replaced_by = i;
    break;
  }
  return missing;
}

}  // namespace dsys::history
