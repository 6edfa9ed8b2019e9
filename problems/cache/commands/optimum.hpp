// Belady's optimum (1966): whoever knows the future keeps what is needed soonest. No policy can
// have more hits, so it says how much there is left to win.
//
// A request that cannot bring a key in, such as `incr`, may do so here if a cache without a bound
// would have the key. For traces with those it is a bound that perhaps nobody can reach.
#pragma once

#include "problems/cache/commands/contestants.hpp"
#include "problems/cache/commands/request.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace dsys::cache {

// Of each request of a trace: who asks, and when the same key is read next.
class Future {
 public:
  static constexpr std::uint32_t never = ~std::uint32_t{0};

  // At most 2^32 - 1 requests.
  Future(const std::vector<std::vector<Request>>& pieces, bool expires);

  Slot key(std::size_t request) const { return keys_[request]; }  // numbered from 0
  // Its number; never, too, if the key is written or removed before.
  std::uint32_t next_read(std::size_t request) const { return next_reads_[request]; }
  std::size_t keys() const { return count_; }
  // Whether an entry that ends then is still there for that read.
  bool is_in_time(std::uint64_t end, std::uint32_t read) const {
    return times_.empty() ? end > 0 : times_[read] < end;
  }

 private:
  std::vector<Slot> keys_;
  std::vector<std::uint32_t> next_reads_;
  std::vector<std::uint64_t> times_;  // if entries expire
  std::size_t count_ = 0;
};

Score optimum_of(const std::vector<std::vector<Request>>& pieces, const Future& future,
                 std::uint64_t capacity);

}  // namespace dsys::cache
