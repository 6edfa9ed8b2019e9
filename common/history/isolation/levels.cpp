#include "common/history/isolation/levels.hpp"

#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

namespace dsys::history {
namespace {

using Level = IsolationLevel;

struct OtherName {
  std::string_view name;
  Level level{};
  std::string_view reason = "that is another name for it";
};

constexpr std::string_view only_items =
    "they differ only in reads by a predicate, and here every read is of a key. What PostgreSQL "
    "calls repeatable read is snapshot-isolation";

constexpr std::array<OtherName, 9> other_names{
    {{"repeatable-read", Level::serializable, only_items},
     {"PL-2.99", Level::serializable, only_items},
     {"strong-serializable", Level::strict_serializable},
     {"conflict-serializable", Level::serializable},
     {"PL-1", Level::read_uncommitted},
     {"PL-2", Level::read_committed},
     {"PL-3", Level::serializable},
     {"PL-SI", Level::snapshot_isolation},
     {"PL-SS", Level::strict_serializable}}};

// Levels of Elle's that are not judged, with the nearest that are.
struct LevelBetween {
  std::string_view name;
  Level stronger = Level::snapshot_isolation;
  Level weaker = Level::read_committed;
};

constexpr std::array<LevelBetween, 15> levels_between{
    {{"causal-cerone"},
     {"consistent-view"},
     {"cursor-stability"},
     {"forward-consistent-view"},
     {"monotonic-atomic-view"},
     {"monotonic-snapshot-read"},
     {"monotonic-view"},
     {"parallel-snapshot-isolation"},
     {"prefix"},
     {"read-atomic"},
     {"update-serializable", Level::serializable},
     {"strong-session-read-committed", Level::strong_session_snapshot_isolation},
     {"strong-read-committed", Level::strong_snapshot_isolation},
     {"strong-session-read-uncommitted", Level::strong_session_snapshot_isolation,
      Level::read_uncommitted},
     {"strong-read-uncommitted", Level::strong_snapshot_isolation, Level::read_uncommitted}}};

}  // namespace

std::string word_of(Level level) {
  std::string word = name(level);
  std::replace(word.begin(), word.end(), ' ', '-');
  return word;
}

NamedLevel level_named(std::string_view wanted) {
  if (wanted.starts_with(':')) wanted.remove_prefix(1);
  std::vector<std::string> words;
  for (int i = 0; i <= static_cast<int>(Level::strict_serializable); ++i) {
    words.push_back(word_of(static_cast<Level>(i)));
    if (words.back() == wanted) return {.level = static_cast<Level>(i)};
  }
  for (const OtherName& one : other_names) {
    if (one.name != wanted) continue;
    return {one.level,
            fmt::format("Level {} is judged as {}: {}.", wanted, word_of(one.level), one.reason)};
  }
  for (const LevelBetween& one : levels_between) {
    if (one.name != wanted) continue;
    throw UsageError(
        fmt::format("--level {}: is not judged here; a history that has {} has it too, and one "
                    "that lacks {} lacks it",
                    in_quotes(wanted), word_of(one.stronger), word_of(one.weaker)));
  }
  refuse_choice("--level", wanted, {words.begin(), words.end()});
}

}  // namespace dsys::history
