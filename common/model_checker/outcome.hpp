// What a search may cost, and what it came to.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace dsys::model_checker {

struct SearchLimits {
  std::uint64_t states = UINT64_MAX;
  std::uint64_t transitions = UINT64_MAX;
  std::uint64_t calls = UINT64_MAX;            // of handlers: what a program costs
  std::size_t memory = std::size_t{4} << 30U;  // bytes, of the states that were seen
  std::uint32_t depth = UINT32_MAX;            // steps from the beginning
  unsigned jobs = 1;
};

struct SearchCounts {
  std::uint64_t states = 0;
  std::uint64_t transitions = 0;
  std::uint32_t depth = 0;     // of the deepest state, and of a violation
  std::uint64_t frontier = 0;  // states that were not expanded, if it stopped early
  std::uint64_t cut_off = 0;   // transitions that the model did not follow, for their size
};

enum class SearchEnd : std::uint8_t {
  complete,
  violation,
  states,
  transitions,
  calls,
  memory,
  depth
};

struct SearchOutcome {
  SearchCounts counts;
  SearchEnd end = SearchEnd::complete;
  std::vector<std::uint32_t> path;  // of a violation: the labels of its steps
  std::uint32_t violation = 0;      // as the model numbers them
  std::size_t bytes = 0;
};

}  // namespace dsys::model_checker
