#include "common/os/machine_lock.hpp"

#include "common/os/os.hpp"

#include <optional>
#include <utility>

#include <unistd.h>

namespace dsys::bridge {

bool Claim::take(std::string_view name) {
  give_up();
  const std::optional<int> holder = os::hold_name(name);
  socket_ = holder.value_or(-1);
  return holder.has_value();
}

void Claim::give_up() {
  if (socket_ >= 0) (void)close(std::exchange(socket_, -1));
}

}  // namespace dsys::bridge
