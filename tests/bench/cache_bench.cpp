// What a request costs each policy of eviction: a million keys by Zipf's law, and room for a tenth
// of them (`items`), beside a list and a map of the standard library.
#include "problems/cache/commands/policies.hpp"
#include "problems/cache/commands/sampled.hpp"
#include "problems/cache/commands/tiny_lfu.hpp"
#include "problems/cache/eviction.hpp"
#include "tests/bench/requests.hpp"

#include <benchmark/benchmark.h>

#include <cstddef>
#include <cstdint>
#include <list>
#include <unordered_map>
#include <vector>

namespace dsys::cache {
namespace {

// As whoever has many requests at hand uses it: the memory of those that come is fetched ahead.
template <typename Own>
std::size_t hits_of(Own& cache, const std::vector<Request>& requests) {
  constexpr std::size_t near = 6;
  constexpr std::size_t far = 14;
  std::size_t hits = 0;
  for (std::size_t i = 0; i + far < requests.size(); ++i) {
    cache.fetch_place(requests[i + far].key);
    cache.fetch_entry(requests[i + near].key);
    hits += cache.request(requests[i].key) ? 1 : 0;
  }
  return hits;
}

template <typename Own>
void eviction(benchmark::State& state) {
  const std::vector<Request>& requests = some_requests();
  const auto count = static_cast<double>(requests.size());
  Own cache(room);
  std::size_t hits = hits_of(cache, requests);  // it is full, and knows who is popular
  for (auto _ : state) hits = hits_of(cache, requests);
  state.SetItemsProcessed(state.iterations() * static_cast<std::int64_t>(requests.size()));
  state.counters["miss"] = 1 - static_cast<double>(hits) / count;
}
BENCHMARK(eviction<Fifo>)->Name("eviction/fifo")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<Clock>)->Name("eviction/clock")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<Lru>)->Name("eviction/lru")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<SegmentedLru>)->Name("eviction/slru")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<TwoQueues>)->Name("eviction/2q")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<Lfu>)->Name("eviction/lfu")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<Arc>)->Name("eviction/arc")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<TinyLfu>)->Name("eviction/w-tinylfu")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<Sieve>)->Name("eviction/sieve")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<S3Fifo>)->Name("eviction/s3-fifo")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<RandomEviction>)->Name("eviction/random")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<SampledLru>)->Name("eviction/redis-lru")->Unit(benchmark::kMillisecond);
BENCHMARK(eviction<SampledLfu>)->Name("eviction/redis-lfu")->Unit(benchmark::kMillisecond);

// As everybody writes it first.
void list_and_map(benchmark::State& state) {
  const std::vector<Request>& requests = some_requests();
  std::list<Key> order;
  std::unordered_map<Key, std::list<Key>::iterator> places;
  const auto take = [&] {
    for (const Request& one : requests) {
      const auto found = places.find(one.key);
      if (found != places.end()) {
        order.splice(order.begin(), order, found->second);
        continue;
      }
      if (places.size() == room) {
        places.erase(order.back());
        order.pop_back();
      }
      order.push_front(one.key);
      places[one.key] = order.begin();
    }
  };
  take();
  for (auto _ : state) take();
  state.SetItemsProcessed(state.iterations() * static_cast<std::int64_t>(requests.size()));
}
BENCHMARK(list_and_map)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace dsys::cache
