#include "common/properties/monitors.hpp"

#include <algorithm>

namespace dsys::properties {

bool Listener::heeds(EventKind kind, Phase phase) const {
  const auto& [before, after, kinds] = interest_;
  if (!(phase == Phase::before ? before : after)) return false;
  return kinds.empty() || std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
}

void Clerk::adopt(Listener* listener, const void* type, const void* state) {
  entries_.push_back({std::unique_ptr<Listener>(listener), type, state});
}

const void* Clerk::find(const void* type) const {
  for (const Entry& one : entries_) {
    if (one.type == type) return one.state;
  }
  return nullptr;
}

}  // namespace dsys::properties
