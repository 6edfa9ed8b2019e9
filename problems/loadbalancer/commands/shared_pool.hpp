// Turns and two choices for many threads: how a process that sends from all of them uses the
// policies. A pick takes no lock.
//
// The list of backends is a snapshot that never changes; a change publishes the next one. Each
// thread keeps the snapshot that it uses, and looks at one number before each pick whether there is
// a newer one. Only then it takes the lock.
#pragma once

#include "problems/loadbalancer/policies.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {

struct PoolSnapshot;  // a list as it was set; only the pool looks into it

// It lives as long as its pool, so a request that is under way may end after its backend has left.
struct PooledBackend {
  explicit PooledBackend(std::string given_name) : name(std::move(given_name)) {}

  const std::string name;
  std::atomic<std::uint32_t> requests{0};  // in flight
};

// A request under way: it counts until this goes, by whichever way out.
class Picked {
 public:
  explicit Picked(PooledBackend* backend) : backend_(backend) {
    if (backend_ != nullptr) backend_->requests.fetch_add(1, std::memory_order_relaxed);
  }
  Picked(Picked&& other) noexcept : backend_(std::exchange(other.backend_, nullptr)) {}
  Picked(const Picked&) = delete;
  Picked& operator=(const Picked&) = delete;
  Picked& operator=(Picked&&) = delete;
  ~Picked() {
    if (backend_ != nullptr) backend_->requests.fetch_sub(1, std::memory_order_relaxed);
  }

  // Null: there is no backend.
  const PooledBackend* backend() const { return backend_; }

 private:
  PooledBackend* backend_;
};

class SharedPool {
 public:
  struct Member {
    std::string name;
    std::uint32_t weight = 1;
  };

  explicit SharedPool(const std::vector<Member>& members) { set(members); }

  // From any thread. What is picked after it returns is of this list.
  void set(const std::vector<Member>& members);

  // How a thread picks. It must not outlive the pool, and no other thread may use it.
  class Picker {
   public:
    explicit Picker(SharedPool& pool) : pool_(pool) {}

    // All threads share the turns: of n equal backends, n picks of theirs reach all.
    Picked take_turn();
    Picked less_busy_of_two(Random& random);

   private:
    void renew();

    SharedPool& pool_;
    std::uint64_t version_ = 0;
    std::shared_ptr<PoolSnapshot> snapshot_;
  };

 private:
  std::mutex mutex_;
  std::deque<PooledBackend> backends_;  // that there are or were
  std::shared_ptr<PoolSnapshot> snapshot_;
  std::atomic<std::uint64_t> version_{0};
};

}  // namespace dsys::loadbalancer
