// Has the system refuse this process more memory than it was given, so that no table goes
// uncounted: an allocation beyond it throws std::bad_alloc.
#pragma once

#include <cstdint>
#include <string>

#include <sys/resource.h>

namespace dsys {

class MemoryLimit {
 public:
  // Beyond what the process has now, and for as long as this lives.
  explicit MemoryLimit(std::uint64_t mebibytes);
  MemoryLimit(const MemoryLimit&) = delete;
  MemoryLimit& operator=(const MemoryLimit&) = delete;
  ~MemoryLimit();

 private:
  rlimit before_{RLIM_INFINITY, RLIM_INFINITY};
};

// In MiB, where the user names none: so little that neither the machine nor a container ends the
// process without a word.
std::uint64_t default_memory_limit();

// Which limit was met, this one or a lower one of the user's, and how to raise it.
std::string out_of_memory_message(std::uint64_t mebibytes);

}  // namespace dsys
