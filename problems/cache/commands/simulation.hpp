// The same trace through many policies and sizes of a cache, side by side.
#pragma once

#include "problems/cache/commands/contestants.hpp"
#include "problems/cache/commands/trace.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace dsys::cache {

// "5%" of the different keys, "1000" entries, or "64MiB".
struct SizeWish {
  std::string text;
  double part = 0;  // of the keys; 0: `bound` says it
  Bound bound{};
};

struct Simulation {
  TraceSource source;
  std::vector<SizeWish> sizes;
  std::vector<const PolicyText*> policies;
  unsigned jobs = 1;
  // How far it has come, in a few words. Called by one thread at a time.
  std::function<void(const std::string&)> progress{};
};

struct Measurement {
  std::uint64_t requests = 0;
  std::uint64_t reads = 0;
  std::uint64_t keys = 0;                  // different ones; 0: they were not counted
  std::vector<Bound> bounds;               // of each size
  std::vector<std::vector<Score>> scores;  // of each policy, at each size
  // Nobody can do better (Belady 1966); none where it is not known: for bytes, and for a trace that
  // is too long to be kept.
  std::vector<std::optional<Score>> optimum;
  std::vector<std::string> remarks;  // how the trace was read, and what is doubtful about it
};

// Reads a trace once, while it comes; twice if sizes are a part of its keys and it is too long to
// be kept. Throws UsageError.
Measurement measure(const Simulation& simulation);

}  // namespace dsys::cache
