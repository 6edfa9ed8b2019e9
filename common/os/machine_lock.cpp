#include "common/os/machine_lock.hpp"

#include "common/os/os.hpp"

#include <optional>

namespace dsys {

bool MachineLock::try_lock(std::string_view name) {
  unlock();
  const std::optional<int> holder = os::hold_name(name);
  socket_ = Descriptor(holder.value_or(-1));
  return holder.has_value();
}

}  // namespace dsys
