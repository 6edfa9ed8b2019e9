#include "problems/cache/commands/policies.hpp"
#include "problems/cache/commands/expiry.hpp"
#include "problems/cache/commands/made_trace.hpp"
#include "problems/cache/commands/sampled.hpp"
#include "problems/cache/commands/tiny_lfu.hpp"
#include "problems/cache/eviction.hpp"
#include "tests/support/sanitized.hpp"
#include "tests/unit/cache/oracles.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cache {
namespace {

constexpr std::uint64_t operations = is_sanitized ? 20'000 : 1'000'000;

// The key's size is the same for ever, as where a key names a file.
std::uint32_t size_of(Key key) {
  return 1 + static_cast<std::uint32_t>(key * 7 % 13);
}

// A million operations on keys of which some are popular, one in fifty an erasure.
template <typename Own, typename Oracle>
void check_agrees(std::uint64_t capacity, bool has_sizes) {
  CAPTURE(capacity);
  CAPTURE(has_sizes);
  Random random(capacity);
  const Zipf keys(static_cast<std::uint32_t>(3 * capacity), 0.8);
  Own policy(capacity);
  Oracle oracle{capacity};
  for (std::uint64_t i = 0; i < operations / 4; ++i) {
    const Key key = keys.draw(random);
    if (random.below(50) == 0) {
      policy.erase(key);
      oracle.erase(key);
      continue;
    }
    const std::uint32_t size = has_sizes ? size_of(key) : 1;
    const bool is_hit = policy.request(key, size);
    REQUIRE(policy.size() <= capacity);
    REQUIRE(is_hit == oracle.request(key, size));
  }
}

template <typename Own, typename Oracle>
void check_agrees() {
  check_agrees<Own, Oracle>(7, false);
  check_agrees<Own, Oracle>(60, false);
  check_agrees<Own, Oracle>(60, true);
  check_agrees<Own, Oracle>(211, true);
}

// So many hits has a text, each letter of which is a key.
template <typename Own>
std::vector<char> victims_of(std::uint64_t capacity, std::string_view letters) {
  Own policy(capacity);
  std::vector<char> victims;
  for (const char letter : letters) {
    policy.request(static_cast<Key>(letter));
    for (const Key key : policy.evicted()) victims.push_back(static_cast<char>(key));
  }
  return victims;
}

template <typename Own>
std::uint64_t hits_in_circles(Own policy, Key keys, int rounds) {
  std::uint64_t hits = 0;
  for (int i = 0; i < rounds; ++i) {
    for (Key key = 1; key <= keys; ++key) hits += policy.request(key) ? 1 : 0;
  }
  return hits;
}

}  // namespace

TEST_CASE("FIFO, LRU and LFU do what their descriptions say, whatever comes") {
  check_agrees<Fifo, OracleFifo>();
  check_agrees<Lru, OracleLru>();
  check_agrees<Lfu, OracleLfu>();
}

TEST_CASE("CLOCK, SIEVE and segmented LRU do what their papers say") {
  check_agrees<Clock, OracleClock>();
  check_agrees<Sieve, OracleSieve>();
  check_agrees<SegmentedLru, OracleSegmentedLru>();
}

TEST_CASE("2Q, ARC, S3-FIFO and W-TinyLFU do what their papers say") {
  check_agrees<TwoQueues, OracleTwoQueues>();
  check_agrees<Arc, OracleArc>();
  check_agrees<S3Fifo, OracleS3Fifo>();
  check_agrees<TinyLfu, OracleTinyLfu>();
}

TEST_CASE("LRU with room for three evicts B after A B C A D, and FIFO evicts A") {
  CHECK(victims_of<Lru>(3, "ABCAD") == std::vector<char>{'B'});
  CHECK(victims_of<Fifo>(3, "ABCAD") == std::vector<char>{'A'});
}

TEST_CASE("LRU has no hit on a circle that is one key too long") {
  CHECK(hits_in_circles(Lru(10), 11, 100) == 0);
  CHECK(hits_in_circles(Lru(11), 11, 100) == 99 * 11);
}

TEST_CASE("one scan of 1000 keys takes a hot set of 50 out of an LRU of 100") {
  for (const std::uint64_t capacity : std::vector<std::uint64_t>{100, 1049, 1050}) {
    Lru cache(capacity);
    for (int i = 0; i < 10; ++i) {
      for (Key key = 1; key <= 50; ++key) cache.request(key);
    }
    for (Key key = 1001; key <= 2000; ++key) cache.request(key);
    int misses = 0;
    for (Key key = 1; key <= 50; ++key) misses += cache.request(key) ? 0 : 1;
    CHECK(misses == (capacity == 1050 ? 0 : 50));
  }
}

// The figures of the reading.
TEST_CASE("when other keys become popular, LFU without ageing has no hit any more") {
  const auto hits_after_change = [](auto cache) {
    std::uint64_t hits = 0;
    for (int i = 0; i < 10'000; ++i) cache.request(static_cast<Key>(i % 10));
    for (int i = 0; i < 10'000; ++i) hits += cache.request(static_cast<Key>(100 + i % 10)) ? 1 : 0;
    return hits;
  };
  CHECK(hits_after_change(Lfu(10, 0)) == 0);
  CHECK(hits_after_change(Lfu(10, 500)) == 7'491);
  CHECK(hits_after_change(Lru(10)) == 9'990);
}

template <typename Own>
void check_keeps_its_word() {
  Random random(3);
  const Zipf keys(500, 0.8);
  Own policy(300);
  std::set<Key> there;
  for (std::uint64_t i = 0; i < operations / 10; ++i) {
    const Key key = keys.draw(random);
    if (random.below(50) == 0) {
      REQUIRE(policy.erase(key) == (there.erase(key) == 1));
      continue;
    }
    REQUIRE(policy.request(key, size_of(key)) == there.contains(key));
    there.insert(key);
    for (const Key gone : policy.evicted()) REQUIRE(there.erase(gone) == 1);
    std::uint64_t size = 0;
    for (const Key one : there) size += size_of(one);
    REQUIRE(policy.size() == size);
    REQUIRE(size <= 300);
  }
}

TEST_CASE("policies that draw hold no more than they may, and say who went") {
  check_keeps_its_word<RandomEviction>();
  check_keeps_its_word<SampledLru>();
  check_keeps_its_word<SampledLfu>();
  check_keeps_its_word<TinyLfu>();
}

TEST_CASE(
    "the sketch counts each key up to 15, hardly ever more than it was asked for, and forgets") {
  Sketch sketch(1000);
  for (Key key = 1; key <= 1000; ++key) {
    for (Key i = 0; i < key % 8; ++i) sketch.add(key);
  }
  int wrong = 0;
  for (Key key = 1; key <= 1000; ++key) {
    CHECK(sketch.count(key) >= key % 8);
    wrong += sketch.count(key) == key % 8 ? 0 : 1;
  }
  CHECK(wrong < 100);
  for (int i = 0; i < 100; ++i) sketch.add(5000);
  CHECK(sketch.count(5000) == 15);
  for (int i = 0; i < 10'000; ++i) sketch.add(static_cast<Key>(6000 + i % 7));
  CHECK(sketch.count(5000) == 7);
}

// --- Sizes that change ---

TEST_CASE_TEMPLATE("a cache keeps its bound and its sum while sizes change", Own, Fifo, Clock,
                   Sieve, Lru, Lfu, SegmentedLru, TwoQueues, Arc, S3Fifo, TinyLfu, RandomEviction,
                   SampledLru, SampledLfu) {
  constexpr Key keys = 30;
  Random random(8);
  Own cache(300);
  for (int i = 0; i < 10'000; ++i) {
    const Key key = random.below(keys);
    const auto size = static_cast<std::uint32_t>(1 + random.below(i % 20 == 0 ? 400 : 30));
    if (cache.request(key, size)) cache.resize(key, size);
    REQUIRE((cache.size_of(key) == size || cache.size_of(key) == 0));
    std::uint64_t sum = 0;
    for (Key one = 0; one < keys; ++one) sum += cache.size_of(one);
    REQUIRE(sum == cache.size());
    REQUIRE(sum <= 300);
  }
}

TEST_CASE("an entry that grows keeps its uses") {
  Lfu cache(10);
  for (const Key key : {1U, 1U, 1U, 2U, 2U}) cache.request(key, 3);
  cache.resize(1, 6);
  cache.request(3, 3);
  CHECK(cache.size_of(1) == 6);
  CHECK(cache.size_of(2) == 0);
}

// --- Time ---

TEST_CASE(
    "an entry ends with its time, and then leaves room at once or only when it is asked for") {
  Expiring<Lru> active(2, Expiry::active);
  Expiring<Lru> lazy(2, Expiry::lazy);
  for (auto* const cache : {&active, &lazy}) {
    CHECK_FALSE(cache->request(1, 1, 100, 10));
    CHECK_FALSE(cache->request(2, 1, 100, 0));
    CHECK(cache->request(1, 1, 109, 10));  // a read does not make it live longer
    CHECK(cache->request(2, 1, 109, 0));
    CHECK_FALSE(cache->request(3, 1, 110, 0));
  }
  CHECK(active.request(2, 1, 111, 0));
  CHECK(lazy.request(2, 1, 111, 0));
  CHECK_FALSE(active.request(1, 1, 112, 10));
  CHECK(active.request(1, 1, 113, 10, true));  // a write does
  CHECK(active.request(1, 1, 122, 10));
  CHECK_FALSE(active.request(1, 1, 123, 10));
}

TEST_CASE("expiry agrees with a table of all ends, whatever comes") {
  Random random(5);
  Expiring<Lru> cache(40);
  OracleLru oracle{40};
  std::map<Key, Instant> ends;
  Instant now = 0;
  for (std::uint64_t i = 0; i < operations / 4; ++i) {
    now += random.below(3);
    for (auto one = ends.begin(); one != ends.end();) {
      if (one->second > now) {
        ++one;
        continue;
      }
      oracle.erase(one->first);
      one = ends.erase(one);
    }
    const Key key = 1 + random.below(100);
    const Instant ttl = random.below(4) == 0 ? 0 : 1 + random.below(80);
    const bool is_write = random.below(10) == 0;
    const bool is_hit = oracle.request(key, 1);
    if (!is_hit || is_write) ends.erase(key);
    if ((!is_hit || is_write) && ttl > 0) ends[key] = now + ttl;
    REQUIRE(cache.request(key, 1, now, ttl, is_write) == is_hit);
  }
}

}  // namespace dsys::cache
