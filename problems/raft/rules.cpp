// What can be read off a log. The decisions are in rules.hpp.
#include "problems/raft/rules.hpp"

#include "common/core/assert.hpp"

#include <algorithm>
#include <functional>

namespace dsys::raft {

Term term_at(const Log& log, Index index) {
  return index == 0 ? 0 : log[index - 1].term;
}

LogEnd end_of(const Log& log) {
  return {.term = term_at(log, log.size()), .index = log.size()};
}

Conflict conflict_at(const Log& log, Index prev_log_index) {
  if (prev_log_index > log.size()) return {.index = log.size() + 1};
  Conflict conflict{.index = prev_log_index, .term = term_at(log, prev_log_index)};
  while (term_at(log, conflict.index - 1) == conflict.term) --conflict.index;
  return conflict;
}

Index next_after_refusal(const Log& log, const Conflict& conflict, Index next_index) {
  if (conflict.term == 0) return conflict.index;
  Index index = std::min<Index>(log.size(), next_index);
  while (index > 0 && term_at(log, index) > conflict.term) --index;
  // If the leader has that term too, it begins behind its last entry of it.
  const bool has_term = index > 0 && term_at(log, index) == conflict.term;
  return has_term ? index + 1 : conflict.index;
}

Index held_by(std::size_t servers, std::vector<Index> matches) {
  DSYS_INVARIANT(servers > 0 && servers <= matches.size());
  std::sort(matches.begin(), matches.end(), std::greater<>{});
  return matches[servers - 1];
}

}  // namespace dsys::raft
