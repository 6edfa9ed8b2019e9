#include "problems/cache/commands/optimum.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace dsys::cache {

Future::Future(const std::vector<std::vector<Request>>& pieces, bool expires) {
  Shelf numbers(std::numeric_limits<Slot>::max());
  for (const auto& piece : pieces) {
    for (const Request& one : piece) {
      const Slot known = numbers.find(one.key);
      keys_.push_back(known == no_slot ? numbers.add(one.key, 1) : known);
      count_ += known == no_slot ? 1 : 0;
      if (expires) times_.push_back(one.time);
    }
  }
  next_reads_.resize(keys_.size());
  std::vector<std::uint32_t> upcoming(count_, never);
  std::size_t i = keys_.size();
  for (std::size_t piece = pieces.size(); piece-- > 0;) {
    for (std::size_t place = pieces[piece].size(); place-- > 0;) {
      --i;
      next_reads_[i] = upcoming[keys_[i]];
      const bool is_read = pieces[piece][place].is_read();
      upcoming[keys_[i]] = is_read ? static_cast<std::uint32_t>(i) : never;
    }
  }
}

namespace {

// What is kept, in a heap: in front what is needed last. An entry is known by its next read.
class Foresight {
 public:
  Foresight(const Future& future, std::uint64_t capacity)
      : future_(future), capacity_(capacity), is_kept_(future.keys(), 0) {}

  bool has(Slot key) const { return is_kept_[key] != 0; }

  // From request `now` on; not at all if it is not read again.
  void keep(Slot key, std::uint32_t next, std::uint32_t now) {
    if (next == Future::never) return drop(key);
    size_ += has(key) ? 0 : 1;
    is_kept_[key] = 1;
    needed_.push_back(next);
    std::push_heap(needed_.begin(), needed_.end());
    if (size_ > capacity_) {
      drop(future_.key(needed_.front()));
      std::pop_heap(needed_.begin(), needed_.end());
      needed_.pop_back();
    }
    if (needed_.size() < 2 * capacity_ + 16) return;
    // Reads that have been lie at the bottom, and never come up.
    std::erase_if(needed_, [now](std::uint32_t read) { return read <= now; });
    std::make_heap(needed_.begin(), needed_.end());
  }

 private:
  void drop(Slot key) { size_ -= std::exchange(is_kept_[key], std::uint8_t{0}); }

  const Future& future_;
  std::uint64_t capacity_;
  std::vector<std::uint8_t> is_kept_;
  std::vector<std::uint32_t> needed_;
  std::uint64_t size_ = 0;
};

// Until when a cache may have the key after a request that is no hit; 0: it cannot have it.
std::uint64_t end_after(const Request& one, std::uint64_t end) {
  using Kind = Request::Kind;
  const std::uint64_t anew =
      one.ttl == 0 ? std::numeric_limits<std::uint64_t>::max() : one.time + one.ttl;
  if (one.kind == Kind::read || one.kind == Kind::write) return anew;
  if (one.kind == Kind::addition) return std::max(end, anew);
  if (one.kind == Kind::replacement && end > one.time) return anew;
  return one.kind == Kind::removal ? 0 : end;
}

}  // namespace

Score optimum_of(const std::vector<std::vector<Request>>& pieces, const Future& future,
                 std::uint64_t capacity) {
  Score score;
  Foresight cache(future, capacity);
  std::vector<std::uint64_t> ends(future.keys(), 0);
  std::uint32_t now = 0;
  for (const auto& piece : pieces) {
    for (const Request& one : piece) {
      const Slot key = future.key(now);
      const bool is_hit = cache.has(key) && one.is_read();
      score.reads += one.is_read() ? 1 : 0;
      score.hits += is_hit ? 1 : 0;
      if (!is_hit) ends[key] = end_after(one, ends[key]);
      const std::uint32_t next = future.next_read(now);
      const bool is_worth_it = next != Future::never && future.is_in_time(ends[key], next);
      cache.keep(key, is_worth_it ? next : Future::never, now);
      ++now;
    }
  }
  return score;
}

}  // namespace dsys::cache
