// The names of znodes, and the queue that they make. The decisions are in rules.hpp.
#include "problems/zklock/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>

namespace dsys::zklock {

std::string child_of(const std::string& directory, const std::string& name) {
  return directory == "/" ? "/" + name : directory + "/" + name;
}

std::string name_of_path(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

std::string name_prefix(const Place& place) {
  const auto kind = place.kind == LockKind::plain ? "lock" : enumerator_name(place.kind);
  return fmt::format("{}-{}-", place.guid, kind);
}

std::int64_t number_of(const std::string& name) {
  constexpr std::size_t digits = 10;
  const std::size_t dash = name.rfind('-');
  const bool has_suffix = dash != std::string::npos && name.size() - dash - 1 == digits;
  if (!has_suffix) return -1;
  const char* const end = name.data() + name.size();
  std::int64_t number = 0;
  return std::from_chars(end - digits, end, number).ptr == end ? number : -1;
}

std::optional<Phase> next_phase(const Place& place, const Rules& rules) {
  const bool is_wanted = place.claim == Claim::wanted;
  if (!place.path.empty()) return is_wanted ? Phase::listing : Phase::deleting;
  if (rules.must_search(place.guid)) {
    return rules.must_sync(place.czxid) ? Phase::syncing : Phase::searching;
  }
  return is_wanted ? std::optional(Phase::creating) : std::nullopt;
}

Queue queue_of(const std::vector<std::string>& children, const Rules& rules) {
  Queue queue;
  for (const std::string& name : children) {
    if (number_of(name) >= 0) queue.push_back({name, number_of(name)});
  }
  std::sort(queue.begin(), queue.end(), rules.comes_before);
  return queue;
}

}  // namespace dsys::zklock
