// A snapshot of a process and its descendants, and the resources that they use.
#pragma once

#include "common/core/time.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

#include <sys/types.h>

namespace dsys {

class ProcessTree {
 public:
  struct Usage {
    std::size_t processes = 0;
    std::uint64_t memory = 0;   // bytes
    Duration cpu{};             // of the live processes and the children that they have reaped
    bool wants_to_run = false;  // some thread runs, waits for a core or the disk, or is stopped
  };

  // The search for descendants stops once it has found more than `size_max` processes.
  ProcessTree(pid_t root, std::size_t size_max);

  Usage usage() const;
  Usage usage_without_root() const;

  // Whether one of the processes is an interpreter that takes its hash seed from the environment.
  bool uses_hash_seed() const;

 private:
  std::vector<pid_t> processes_;  // in breadth-first order
};

}  // namespace dsys
