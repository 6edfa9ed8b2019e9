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

namespace dsys::bridge {
namespace {

thread_local int own_core = -1;

// How many threads have each of the cores that we may use.
class Cores {
 public:
  static Cores& all() {
    static Cores cores;
    return cores;
  }

  // One that nobody has; else the one that the fewest of us have, of several the one where we are.
  int take() {
    const std::scoped_lock lock(mutex_);
    if (users_.empty()) return -1;
    for (Users& one : users_) {
      if (one.count == 0 && one.claim.take(fmt::format("dsys/core/{}", one.core)))
        return add_to(one);
    }
    const int here = os::current_core();
    return add_to(*std::min_element(users_.begin(), users_.end(),
                                    [here](const Users& left, const Users& right) {
                                      return std::pair(left.count, left.core != here) <
                                             std::pair(right.count, right.core != here);
                                    }));
  }
  void give(int core) {
    const std::scoped_lock lock(mutex_);
    for (Users& one : users_) {
      if (one.core == core && --one.count == 0) one.claim.give_up();
    }
  }
  std::span<const int> allowed() const { return allowed_; }

 private:
  struct Users {
    int core = 0;
    int count = 0;
    Claim claim;  // so that other processes of ours take other cores
  };

  static int add_to(Users& users) {
    ++users.count;
    return users.core;
  }

  Cores() {
    for (const int core : allowed_) users_.emplace_back().core = core;
  }

  std::vector<int> allowed_ = os::allowed_cores();
  std::mutex mutex_;
  std::deque<Users> users_;
};

}  // namespace

OneCore::OneCore() {
  own_core = Cores::all().take();
  run_on(own_core);
}

OneCore::~OneCore() {
  Cores::all().give(own_core);
  own_core = -1;
  run_on(-1);
}

int core_of_this_thread() {
  return own_core;
}

void run_on(int core) {
  os::confine_to(core >= 0 ? std::span<const int>(&core, 1) : Cores::all().allowed());
}

}  // namespace dsys::bridge
