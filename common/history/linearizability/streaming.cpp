// Long histories of registers: what is settled is left out while more comes in.
#include "common/history/linearizability/objects.hpp"
#include "common/history/linearizability/settled.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

// Marks what is settled of one key. False if no order explains it.
bool mark_settled(ObjectHistory& history, std::uint32_t key, const Places& places,
                  Timestamp open_since, std::vector<bool>& is_settled) {
  const auto settlement =
      settle(operations_at(history, places), history.at_first_of(key), open_since);
  if (!settlement) return true;  // all of it is needed
  if (!settlement->is_linearizable) return false;
  for (std::size_t i = 0; i < places.size(); ++i) is_settled[places[i]] = settlement->is_settled[i];
  if (settlement->is_start_settled) history.past_start.insert(key);
  return true;
}

// Without the names that nobody needs any more.
void rename(ObjectHistory& history) {
  Names names;
  const auto renamed = [&](Value value) {
    return Value{names.number_of(history.names.text(value))};
  };
  const auto renamed_key = [&](std::uint32_t key) {
    return static_cast<std::uint32_t>(renamed(Value{key}));
  };
  history.at_first = renamed(history.at_first);
  std::set<std::uint32_t> past_start;
  for (const std::uint32_t key : history.past_start) past_start.insert(renamed_key(key));
  history.past_start = std::move(past_start);
  for (Recorded& one : history.operations) {
    ObjectOperation& operation = one.operation;
    one.key = renamed_key(one.key);
    operation.call.value = renamed(operation.call.value);
    operation.call.expected = renamed(operation.call.expected);
    if (operation.answer) operation.answer = renamed(*operation.answer);
  }
  history.names = std::move(names);
}

}  // namespace

std::map<std::uint32_t, Places> places_of_keys(const ObjectHistory& history) {
  std::map<std::uint32_t, Places> keys;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    if (!history.operations[i].has_failed) keys[history.operations[i].key].push_back(i);
  }
  return keys;
}

std::vector<ObjectOperation> operations_at(const ObjectHistory& history, const Places& places) {
  std::vector<ObjectOperation> operations;
  operations.reserve(places.size());
  for (const std::size_t place : places) operations.push_back(history.operations[place].operation);
  return operations;
}

std::optional<Places> forget_settled(ObjectHistory& history, Timestamp open_since) {
  std::vector<bool> is_settled(history.operations.size(), true);  // what failed is in no key
  for (const auto& [key, places] : places_of_keys(history)) {
    for (const std::size_t place : places) is_settled[place] = false;
    if (!mark_settled(history, key, places, open_since, is_settled)) return std::nullopt;
  }
  Places new_places(history.operations.size(), 0);
  std::size_t kept = 0;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    if (is_settled[i]) continue;
    new_places[i] = kept;
    history.operations[kept++] = history.operations[i];
  }
  history.operations.resize(kept);
  history.forgotten_before = static_cast<std::uint64_t>(open_since);
  rename(history);
  return new_places;
}

}  // namespace dsys::history
