#include "problems/loadbalancer/commands/shared_pool.hpp"

#include <algorithm>
#include <iterator>

namespace dsys::loadbalancer {

struct PoolSnapshot {
  std::vector<PooledBackend*> backends;  // with a weight above 0
  std::vector<std::uint32_t> weights;
  std::vector<Place> round;
  std::atomic<std::uint64_t> turn{0};  // of this list: each has its own
};

void SharedPool::set(const std::vector<Member>& members) {
  const std::lock_guard<std::mutex> lock(mutex_);
  auto next = std::make_shared<PoolSnapshot>();
  for (const Member& one : members) {
    if (one.weight == 0) continue;
    auto known = std::find_if(backends_.begin(), backends_.end(),
                              [&](const auto& other) { return other.name == one.name; });
    if (known == backends_.end()) {
      backends_.emplace_back(one.name);
      known = std::prev(backends_.end());
    }
    next->backends.push_back(&*known);
    next->weights.push_back(one.weight);
  }
  next->round = smooth_round(next->weights);
  snapshot_ = std::move(next);
  version_.fetch_add(1, std::memory_order_release);
}

void SharedPool::Picker::renew() {
  const std::lock_guard<std::mutex> lock(pool_.mutex_);
  snapshot_ = pool_.snapshot_;
  version_ = pool_.version_.load(std::memory_order_relaxed);
}

Picked SharedPool::Picker::take_turn() {
  if (pool_.version_.load(std::memory_order_acquire) != version_) renew();
  PoolSnapshot& list = *snapshot_;
  if (list.round.empty()) return Picked(nullptr);
  const std::uint64_t turn = list.turn.fetch_add(1, std::memory_order_relaxed);
  return Picked(list.backends[list.round[static_cast<std::size_t>(turn % list.round.size())]]);
}

Picked SharedPool::Picker::less_busy_of_two(Random& random) {
  if (pool_.version_.load(std::memory_order_acquire) != version_) renew();
  const PoolSnapshot& list = *snapshot_;
  const auto places = static_cast<std::uint32_t>(list.backends.size());
  if (places < 2) return Picked(places == 0 ? nullptr : list.backends.front());
  const auto [one, other] = two_places(places, random);
  const auto load_of = [&](Place place) {
    return Load{list.backends[place]->requests.load(std::memory_order_relaxed),
                list.weights[place]};
  };
  return Picked(list.backends[is_less_busy(load_of(other), load_of(one)) ? other : one]);
}

}  // namespace dsys::loadbalancer
