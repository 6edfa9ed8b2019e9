#include "common/os/cpu_affinity.hpp"

#include "common/os/machine_lock.hpp"
#include "common/os/os.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <mutex>
#include <span>
#include <utility>
#include <vector>

namespace dsys {
namespace {

thread_local int own_core = -1;

// How many threads have each of the cores that we may use.
class CorePool {
 public:
  static CorePool& all() {
    static CorePool cores;
    return cores;
  }

  // One that nobody has; else the one that the fewest of us have, of several the one where we are.
  int acquire() {
    const std::scoped_lock guard(mutex_);
    if (users_.empty()) return -1;
    for (Users& one : users_) {
      if (one.count == 0 && one.lock.try_lock(fmt::format("dsys/core/{}", one.core)))
        return add_to(one);
    }
    const int here = os::current_core();
    return add_to(*std::min_element(users_.begin(), users_.end(),
                                    [here](const Users& left, const Users& right) {
                                      return std::pair(left.count, left.core != here) <
                                             std::pair(right.count, right.core != here);
                                    }));
  }
  void release(int core) {
    const std::scoped_lock guard(mutex_);
    for (Users& one : users_) {
      if (one.core == core && --one.count == 0) one.lock.unlock();
    }
  }
  std::span<const int> allowed() const { return allowed_; }

 private:
  struct Users {
    int core = 0;
    int count = 0;
    MachineLock lock;  // so that other processes of ours take other cores
  };

  static int add_to(Users& users) {
    ++users.count;
    return users.core;
  }

  CorePool() {
    for (const int core : allowed_) users_.emplace_back().core = core;
  }

  std::vector<int> allowed_ = os::allowed_cores();
  std::mutex mutex_;
  std::deque<Users> users_;
};

}  // namespace

ScopedCpuPin::ScopedCpuPin() {
  own_core = CorePool::all().acquire();
  set_cpu_affinity(own_core);
}

ScopedCpuPin::~ScopedCpuPin() {
  CorePool::all().release(own_core);
  own_core = -1;
  set_cpu_affinity(-1);
}

int pinned_core() {
  return own_core;
}

void set_cpu_affinity(int core) {
  os::confine_to(core >= 0 ? std::span<const int>(&core, 1) : CorePool::all().allowed());
}

}  // namespace dsys
