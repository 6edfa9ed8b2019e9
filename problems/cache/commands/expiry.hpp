// Time for a policy that knows none: entries also end by themselves.
#pragma once

#include "problems/cache/eviction.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <vector>

namespace dsys::cache {

// In seconds, or in whatever the caller counts.
using Instant = std::uint64_t;

enum class Expiry : std::uint8_t {
  lazy,    // an entry is found to have expired when it is asked for; until then it takes a place
  active,  // it is gone as soon as its time is over
};

template <typename Own>
class Expiring {
 public:
  explicit Expiring(std::uint64_t capacity, Expiry expiry = Expiry::active)
      : policy_(capacity), expiry_(expiry) {}

  // As Policy::request, at a time that never goes back. A key that comes in, or is written anew,
  // stays for `ttl` at most; 0: as long as the policy wants.
  bool request(Key key, std::uint32_t size, Instant now, Instant ttl, bool is_write = false) {
    expire(key, now);
    const bool is_hit = policy_.request(key, size);
    if (is_hit && !is_write) return true;
    const Slot slot = policy_.find(key);
    if (slot == no_slot) return is_hit;
    if (slot >= ends_.size()) ends_.resize(slot + 1);
    ends_[slot] = ttl == 0 ? never : now + ttl;
    if (ttl > 0 && expiry_ == Expiry::active) wait_for(key, slot);
    return is_hit;
  }
  std::uint32_t size_of(Key key, Instant now) {  // 0 if it is not there any more
    expire(key, now);
    return policy_.size_of(key);
  }
  void resize(Key key, std::uint32_t size) { policy_.resize(key, size); }
  bool erase(Key key) { return policy_.erase(key); }
  std::uint64_t size() const { return policy_.size(); }

 private:
  static constexpr Instant never = std::numeric_limits<Instant>::max();
  struct End {
    Instant at = 0;
    Key key = 0;
    bool operator==(const End&) const = default;
    bool operator>(const End& other) const { return at > other.at; }
  };

  [[gnu::always_inline]] void expire(Key key, Instant now) {
    if (!waiting_.empty() && waiting_.front().at <= now) end_all(now);
    if (expiry_ == Expiry::active) return;
    const Slot slot = policy_.find(key);
    if (slot != no_slot && ends_[slot] <= now) policy_.erase(key);
  }
  // Whether it is the end of what is there now, and not of what was there before.
  bool is_due(const End& end) const {
    const Slot slot = policy_.find(end.key);
    return slot != no_slot && ends_[slot] == end.at;
  }
  void end_all(Instant now) {
    while (!waiting_.empty() && waiting_.front().at <= now) {
      const End next = waiting_.front();
      std::pop_heap(waiting_.begin(), waiting_.end(), std::greater<>{});
      waiting_.pop_back();
      if (is_due(next)) policy_.erase(next.key);
    }
  }
  // Ends of what was evicted stay in the heap until there are too many of them.
  void wait_for(Key key, Slot slot) {
    waiting_.push_back({ends_[slot], key});
    std::push_heap(waiting_.begin(), waiting_.end(), std::greater<>{});
    if (waiting_.size() < 4 * ends_.size() + 16) return;
    std::erase_if(waiting_, [this](const End& end) { return !is_due(end); });
    // A key that came back with the same end is there twice. What is sorted is a heap.
    std::sort(waiting_.begin(), waiting_.end(), [](const End& left, const End& right) {
      return left.at != right.at ? left.at < right.at : left.key < right.key;
    });
    waiting_.erase(std::unique(waiting_.begin(), waiting_.end()), waiting_.end());
  }

  Own policy_;
  Expiry expiry_;
  std::vector<Instant> ends_;  // of each slot
  std::vector<End> waiting_;   // a heap, the next one in front
};

}  // namespace dsys::cache
