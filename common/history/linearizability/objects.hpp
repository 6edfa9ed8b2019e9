// A history of objects as it was read, and the telling of what was found about it.
#pragma once

#include "common/history/checker.hpp"
#include "common/history/input/interned_names.hpp"
#include "common/history/linearizability/models.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::history {

struct Recorded {
  ObjectOperation operation;  // its moments are the numbers of records
  std::uint64_t process = 0;
  std::uint32_t key = 0;
  bool has_failed = false;
  bool is_delete = false;
  bool has_value_of_ok = false;  // a write that was invoked with null
};

// One key's part, judged.
struct KeyVerdict {
  std::uint32_t key = 0;
  std::vector<std::size_t> operations;  // places in the history
  ObjectVerdict found;
};

// What no operation that is left gave, and none reads.
constexpr Value forgotten_value{UINT32_MAX};

struct ObjectHistory {
  std::string_view model;  // its name
  const Origins* origins = nullptr;
  ObjectModel object = ObjectModel::single_register;
  Value at_first = null_value;
  std::uint32_t permits = 1;
  Names names;
  std::deque<Recorded> operations;
  // Of a long one, what was settled by this record is left out; 0: nothing is.
  std::uint64_t forgotten_before = 0;
  std::set<std::uint32_t> past_start;  // keys whose value at first nobody can read any more

  Value at_first_of(std::uint32_t key) const {
    return past_start.contains(key) ? forgotten_value : at_first;
  }
};

using Places = std::vector<std::size_t>;

// Where the operations on each key stand, without those that failed.
std::map<std::uint32_t, Places> places_of_keys(const ObjectHistory& history);
std::vector<ObjectOperation> operations_at(const ObjectHistory& history, const Places& places);

// Leaves out what is settled when only operations that begin at `open_since` or later are to come,
// or are open. Gives the new place of each that is left, by its old place; nothing if no order
// explains the history.
std::optional<Places> forget_settled(ObjectHistory& history, Timestamp open_since);

// The verdicts in the order in which their keys appear.
void print_object_verdicts(const ObjectHistory& history, std::span<const KeyVerdict> verdicts,
                           const HistoryCounts& counts, Terminal& terminal);
HistoryMarks marks_of(const ObjectHistory& history, std::span<const KeyVerdict> verdicts);
void print_object_verdicts_json(const ObjectHistory& history, std::span<const KeyVerdict> verdicts,
                                const HistoryCounts& counts, Terminal& terminal);

}  // namespace dsys::history
