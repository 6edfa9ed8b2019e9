#include "common/properties/monitors.hpp"

#include <algorithm>

namespace dsys::properties {

bool Monitor::observes(EventKind kind, Phase phase) const {
  const auto& [before, after, kinds] = interest_;
  if (!(phase == Phase::before ? before : after)) return false;
  return kinds.empty() || std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
}

void MonitorRegistry::adopt(Monitor* monitor, const void* type, const void* state) {
  entries_.push_back({std::unique_ptr<Monitor>(monitor), type, state});
}

const void* MonitorRegistry::find(const void* type) const {
  for (const Entry& one : entries_) {
    if (one.type == type) return one.state;
  }
  return nullptr;
}

}  // namespace dsys::properties
