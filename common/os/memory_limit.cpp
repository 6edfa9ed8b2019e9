#include "common/os/memory_limit.hpp"

#include "common/os/os.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

namespace dsys {

MemoryLimit::MemoryLimit(std::uint64_t mebibytes) {
  (void)getrlimit(RLIMIT_DATA, &before_);
  const std::uint64_t now = os::allocated_memory();
  // A sanitizer has reserved terabytes, and ends the program where it is refused more.
  const bool is_sanitized = now > std::uint64_t{1} << 32U;
  if (is_sanitized || now == 0) return;
  const rlimit limit{std::min<rlim_t>(before_.rlim_cur, now + (mebibytes << 20U)),
                     before_.rlim_max};
  (void)setrlimit(RLIMIT_DATA, &limit);
}

MemoryLimit::~MemoryLimit() {
  (void)setrlimit(RLIMIT_DATA, &before_);
}

std::uint64_t default_memory_limit() {
  return std::clamp<std::uint64_t>((os::installed_memory() >> 20U) * 3 / 4, 1, 3072);
}

std::string out_of_memory_message(std::uint64_t mebibytes) {
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA}) {
    rlimit limit{};
    if (getrlimit(resource, &limit) != 0 || limit.rlim_cur >> 20U >= mebibytes) continue;
    return fmt::format("the {} MiB of memory that ulimit allows were not enough; allow more",
                       limit.rlim_cur >> 20U);
  }
  return fmt::format("{} MiB were not enough; give --memory more", mebibytes);
}

}  // namespace dsys
