#include "problems/cache/commands/contestants.hpp"

#include "problems/cache/commands/expiry.hpp"
#include "problems/cache/commands/policies.hpp"
#include "problems/cache/commands/sampled.hpp"
#include "problems/cache/commands/tiny_lfu.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <limits>
#include <memory>
#include <span>

namespace dsys::cache {
namespace {

// What a request does to its entry.
struct EntryChange {
  std::uint32_t size = 0;  // from now on; 0: there is no entry
  bool renews = false;     // its end is set anew
};

// `held` is the size of the entry; 0 if there is none.
EntryChange change_by(const Request& one, std::uint32_t held, Measure measure) {
  const std::uint32_t said = measure == Measure::bytes ? one.size : 1;
  const EntryChange written{said > 0 ? said : std::max(held, 1U), true};
  const EntryChange same{held, false};
  switch (one.kind) {
    case Request::Kind::read:
      return held > 0 ? same : EntryChange{said, true};
    case Request::Kind::look:
      return same;
    case Request::Kind::write:
      return written;
    case Request::Kind::addition:
      return held > 0 ? same : written;
    case Request::Kind::replacement:
      return held > 0 ? written : same;
    case Request::Kind::change:
      if (held == 0 || measure == Measure::entries) return same;
      return {held + std::min(said, std::numeric_limits<std::uint32_t>::max() - held), false};
    case Request::Kind::removal:
      break;
  }
  return {};
}

template <typename Own>
class Plain final : public Contestant {
 public:
  explicit Plain(const Bound& bound) : policy_(bound.capacity), measure_(bound.measure) {}

  void take(std::span<const Request> requests) override {
    constexpr std::size_t near = 6;
    constexpr std::size_t far = 14;
    std::uint64_t hits = 0;
    std::uint64_t others = 0;  // which are no reads
    for (std::size_t i = 0; i < requests.size(); ++i) {
      if (i + far < requests.size()) {
        policy_.fetch_place(requests[i + far].key);
        policy_.fetch_entry(requests[i + near].key);
      }
      const Request& one = requests[i];
      const std::uint32_t size = measure_ == Measure::bytes ? one.size : 1;
      // Most requests need no look at the entry first.
      if (one.kind == Request::Kind::read && size > 0) {
        hits += policy_.request(one.key, size) ? 1 : 0;
      } else {
        hits += change(one) && one.is_read() ? 1 : 0;
        others += one.is_read() ? 0 : 1;
      }
    }
    score_.reads += requests.size() - others;
    score_.hits += hits;
  }

 private:
  // Returns whether the key was there.
  bool change(const Request& one) {
    const std::uint32_t held = policy_.size_of(one.key);
    const std::uint32_t size = change_by(one, held, measure_).size;
    if (size == 0) return held > 0 && policy_.erase(one.key);
    if (policy_.request(one.key, size) && size != held) policy_.resize(one.key, size);
    return held > 0;
  }

  Own policy_;
  Measure measure_;
};

template <typename Own>
class Timed final : public Contestant {
 public:
  explicit Timed(const Bound& bound) : policy_(bound.capacity), measure_(bound.measure) {}

  void take(std::span<const Request> requests) override {
    for (const Request& one : requests) {
      const std::uint32_t size = measure_ == Measure::bytes ? one.size : 1;
      const bool was_there = one.kind == Request::Kind::read && size > 0
                                 ? policy_.request(one.key, size, one.time, one.ttl)
                                 : change(one);
      if (!one.is_read()) continue;
      ++score_.reads;
      score_.hits += was_there ? 1 : 0;
    }
  }

 private:
  bool change(const Request& one) {
    const std::uint32_t held = policy_.size_of(one.key, one.time);
    const auto [size, renews] = change_by(one, held, measure_);
    if (size == 0) return held > 0 && policy_.erase(one.key);
    if (policy_.request(one.key, size, one.time, one.ttl, renews) && size != held) {
      policy_.resize(one.key, size);
    }
    return held > 0;
  }

  Expiring<Own> policy_;
  Measure measure_;
};

template <typename Own>
std::unique_ptr<Contestant> made(const Bound& bound) {
  if (bound.expires) return std::make_unique<Timed<Own>>(bound);
  return std::make_unique<Plain<Own>>(bound);
}

constexpr std::array<PolicyText, 13> contestants{
    {{"fifo", "in the order of arrival", made<Fifo>},
     {"clock", "in the order of arrival, with a second chance", made<Clock>},
     {"lru", "least recently used", made<Lru>},
     {"slru", "LRU with a segment for what was hit", made<SegmentedLru>},
     {"2q", "LRU, and a queue for what is new", made<TwoQueues>},
     {"lfu", "least frequently used; counts are halved now and then", made<Lfu>},
     {"arc", "a list for new keys, one for repeated ones; adapts their sizes", made<Arc>},
     {"w-tinylfu", "a key gets in only if it is wanted more than the one that goes", made<TinyLfu>},
     {"sieve", "a hand goes round, and takes what had no hit in that round", made<Sieve>},
     {"s3-fifo", "new keys wait in a small queue, and stay only if they are hit", made<S3Fifo>},
     {"random", "by chance", made<RandomEviction>},
     {"redis-lru", "the least recently used of a few that are drawn", made<SampledLru>},
     {"redis-lfu", "the least frequently used of a few that are drawn", made<SampledLfu>}}};

}  // namespace

std::span<const PolicyText> all_policies() {
  return contestants;
}

}  // namespace dsys::cache
