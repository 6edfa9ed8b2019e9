// Every policy by its name, behind one interface, to be shown the same trace.
#pragma once

#include "problems/cache/commands/request.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

namespace dsys::cache {

// What became of the reads. Writes bring a key in, and count for nothing.
struct Score {
  std::uint64_t reads = 0;
  std::uint64_t hits = 0;

  double miss_ratio() const {
    return reads == 0 ? 0 : 1 - static_cast<double>(hits) / static_cast<double>(reads);
  }
};

class Contestant {
 public:
  Contestant() = default;
  Contestant(const Contestant&) = delete;
  Contestant& operator=(const Contestant&) = delete;
  virtual ~Contestant() = default;

  virtual void take(std::span<const Request> requests) = 0;
  const Score& score() const { return score_; }

 protected:
  Score score_;
};

// How a capacity is meant: then a request's size counts, or each is 1.
enum class Measure : std::uint8_t { entries, bytes };

struct Bound {
  std::uint64_t capacity = 0;
  Measure measure = Measure::entries;
  bool expires = false;  // entries have a time to live
};

struct PolicyText {
  std::string_view name;  // s3-fifo
  std::string_view what;  // in a few words
  std::unique_ptr<Contestant> (*make)(const Bound& bound);
};

std::span<const PolicyText> all_policies();

}  // namespace dsys::cache
