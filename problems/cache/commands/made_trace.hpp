// Traces to try policies with: each shows what some of them cannot do.
#pragma once

#include "common/core/random.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

namespace dsys::cache {

// What is popular: the key of rank r is asked for in proportion to 1 / r^skew.
class Zipf {
 public:
  // From 1 to 100 million keys; a skew from 0 to 5.
  Zipf(std::uint32_t keys, double skew);

  std::uint32_t draw(Random& random) const;  // a rank, from 1

 private:
  std::vector<double> sums_;
};

struct TraceWish {
  std::uint64_t requests = 1'000'000;
  std::uint32_t keys = 100'000;
  double skew = 0.99;
  std::uint64_t seed = 1;
};

// Gives one key after the other.
class MadeTrace {
 public:
  MadeTrace() = default;
  MadeTrace(const MadeTrace&) = delete;
  MadeTrace& operator=(const MadeTrace&) = delete;
  virtual ~MadeTrace() = default;
  virtual std::uint64_t next() = 0;
};

struct TraceText {
  std::string_view name;  // zipf
  std::string_view what;  // in one line
  std::unique_ptr<MadeTrace> (*make)(const TraceWish& wish);
};

std::span<const TraceText> all_made_traces();

}  // namespace dsys::cache
