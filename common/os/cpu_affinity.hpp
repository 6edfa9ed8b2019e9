// Pins a run to one core. A program and the thread that drives it take turns, so they are fastest
// on the same core: waking a process on another core takes several times as long as its response.
#pragma once

namespace dsys {

// For its lifetime, pins the calling thread and the programs that it starts to one core. If
// possible, no other thread of this or another dsys process is pinned to that core. It has no
// effect on a platform without CPU affinity.
class ScopedCpuPin {
 public:
  ScopedCpuPin();
  ScopedCpuPin(const ScopedCpuPin&) = delete;
  ScopedCpuPin& operator=(const ScopedCpuPin&) = delete;
  ~ScopedCpuPin();
};

// The core of the calling thread, or -1 if it is not pinned.
int pinned_core();

// Restricts the calling thread to a core; -1 allows all. It may be called between fork and exec.
void set_cpu_affinity(int core);

}  // namespace dsys
