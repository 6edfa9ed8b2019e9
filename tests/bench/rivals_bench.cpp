// What others have made for the same purpose, on the same input: scripts/dev/side_by_side reads
// these. Items are lookups, or events that are taken out of a queue and put in again.
#include "common/core/random.hpp"
#include "common/simulator/event_queue.hpp"
#include "problems/hashring/ring.hpp"
#include "tests/bench/requests.hpp"

#include <benchmark/benchmark.h>

#ifdef DSYS_HAS_LEVELDB
#include <leveldb/cache.h>
#endif
#ifdef DSYS_HAS_NS3_CORE
#include <ns3/map-scheduler.h>
#endif
#ifdef DSYS_HAS_ROCKSDB
#include <rocksdb/cache.h>
#endif

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <queue>
#include <string>
#include <utility>
#include <vector>

namespace {

using namespace dsys;

// --- A queue of events: the next one is taken, and comes again up to a second later ---

template <typename Queue>
void hold(benchmark::State& state) {
  constexpr int pending = 4096;
  Random random(1);
  Queue queue;
  for (int i = 0; i < pending; ++i) queue.push(random.below(1'000'000'000));
  for (auto _ : state) queue.push(queue.pop() + random.below(1'000'000'000));
  state.SetItemsProcessed(state.iterations());
}

struct OfAWorld {
  simulator::Queue queue;

  void push(std::uint64_t at) { queue.push(Time(at), simulator::ItemKind::timer, 0); }
  std::uint64_t pop() { return static_cast<std::uint64_t>(queue.pop().at.count()); }
};
BENCHMARK(hold<OfAWorld>)->Name("queue/dsys");

struct OfTheStandard {
  using Item = std::pair<std::uint64_t, std::uint64_t>;  // the time, and in which order they came
  std::priority_queue<Item, std::vector<Item>, std::greater<>> queue;
  std::uint64_t number = 0;

  void push(std::uint64_t at) { queue.emplace(at, ++number); }
  std::uint64_t pop() {
    const std::uint64_t at = queue.top().first;
    queue.pop();
    return at;
  }
};
BENCHMARK(hold<OfTheStandard>)->Name("queue/std::priority_queue");

#ifdef DSYS_HAS_NS3_CORE
struct OfNs3 {
  ns3::MapScheduler queue;  // its default
  std::uint32_t number = 0;

  void push(std::uint64_t at) { queue.Insert({nullptr, {at, ++number, 0}}); }
  std::uint64_t pop() { return queue.RemoveNext().key.m_ts; }
};
BENCHMARK(hold<OfNs3>)->Name("queue/ns-3");
#endif

// --- LRU caches: those of databases also lock, and count who uses an entry ---

#if defined(DSYS_HAS_LEVELDB) || defined(DSYS_HAS_ROCKSDB)
template <typename Cache, typename Slice>
void ask_all(benchmark::State& state, Cache& cache) {
  const std::vector<cache::Request>& requests = cache::some_requests();
  for (auto _ : state) {
    for (const cache::Request& one : requests) {
      const Slice key(reinterpret_cast<const char*>(&one.key), sizeof one.key);
      if (auto* const found = cache.find(key)) {
        cache.release(found);
      } else {
        auto* const added = cache.add(key);
        if (added != nullptr) cache.release(added);
      }
    }
  }
  state.SetItemsProcessed(state.iterations() * static_cast<std::int64_t>(requests.size()));
}
#endif

#ifdef DSYS_HAS_LEVELDB
struct LevelDb {
  std::unique_ptr<leveldb::Cache> cache{leveldb::NewLRUCache(cache::room)};

  auto* find(const leveldb::Slice& key) const { return cache->Lookup(key); }
  void release(leveldb::Cache::Handle* handle) const { cache->Release(handle); }
  auto* add(const leveldb::Slice& key) const {
    return cache->Insert(key, nullptr, 1, [](const leveldb::Slice&, void*) {});
  }
};
void leveldb_cache(benchmark::State& state) {
  LevelDb cache;
  ask_all<LevelDb, leveldb::Slice>(state, cache);
}
BENCHMARK(leveldb_cache)->Name("cache/LevelDB")->Unit(benchmark::kMillisecond);
#endif

#ifdef DSYS_HAS_ROCKSDB
struct RocksDb {
  std::shared_ptr<rocksdb::Cache> cache =
      rocksdb::NewLRUCache(cache::room, 0, false, 0, nullptr, rocksdb::kDefaultToAdaptiveMutex,
                           rocksdb::kDontChargeCacheMetadata);

  auto* find(const rocksdb::Slice& key) const { return cache->Lookup(key); }
  void release(rocksdb::Cache::Handle* handle) const { cache->Release(handle); }
  rocksdb::Cache::Handle* add(const rocksdb::Slice& key) const {
    (void)cache->Insert(key, nullptr, 1, [](const rocksdb::Slice&, void*) {});
    return nullptr;
  }
};
void rocksdb_cache(benchmark::State& state) {
  RocksDb cache;
  ask_all<RocksDb, rocksdb::Slice>(state, cache);
}
BENCHMARK(rocksdb_cache)->Name("cache/RocksDB")->Unit(benchmark::kMillisecond);
#endif

// --- Who has this key? Of 1000 nodes with 100 points each ---

template <typename Find>
void look_up(benchmark::State& state, const hashring::Ring& ring, Find find) {
  std::vector<std::string> keys;
  for (int i = 0; i < 4096; ++i) keys.push_back("key" + std::to_string(i));
  std::size_t next = 0;
  for (auto _ : state) {
    benchmark::DoNotOptimize(find(ring, keys[next]));
    next = (next + 1) % keys.size();
  }
  state.SetItemsProcessed(state.iterations());
}

const hashring::Ring& large_ring() {
  static const hashring::Ring ring = [] {
    hashring::Ring made({.virtual_nodes = 100, .hash_seed = 0, .pinned = {}});
    for (int i = 1; i <= 1000; ++i) made.add("server" + std::to_string(i));
    return made;
  }();
  return ring;
}

void ring_of_dsys(benchmark::State& state) {
  look_up(state, large_ring(),
          [](const hashring::Ring& ring, const std::string& key) { return ring.successor(key); });
}
BENCHMARK(ring_of_dsys)->Name("ring/dsys");

// As everybody writes it first: the positions in order, and a binary search.
void ring_of_the_standard(benchmark::State& state) {
  const hashring::Ring& sorted = large_ring();
  std::vector<hashring::Position> positions;
  for (const hashring::Point& one : sorted.points()) positions.push_back(one.position);
  look_up(state, sorted, [&](const hashring::Ring& ring, const std::string& key) {
    return std::upper_bound(positions.begin(), positions.end(), ring.position(key));
  });
}
BENCHMARK(ring_of_the_standard)->Name("ring/std::upper_bound");

}  // namespace
