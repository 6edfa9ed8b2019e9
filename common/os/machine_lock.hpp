// A named lock that is shared by all processes of the machine. The kernel releases it when its
// holder ends for any reason.
#pragma once

#include "common/os/descriptor.hpp"

#include <string_view>

namespace dsys {

class MachineLock {
 public:
  // Releases the name held so far, and returns false if the new name is taken. A name has at most
  // 100 bytes. On a platform without such locks, it always succeeds.
  bool try_lock(std::string_view name);
  void unlock() { socket_.close(); }

 private:
  Descriptor socket_;  // bound to the name
};

}  // namespace dsys
