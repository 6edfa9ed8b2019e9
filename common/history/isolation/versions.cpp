#include "common/history/isolation/versions.hpp"

#include <algorithm>
#include <bit>

namespace dsys::history {

Versions::Versions(const TransactionHistory& history)
    : key_count_(static_cast<std::uint32_t>(history.key_count())) {
  const auto& operations = history.operations();
  const auto writes = static_cast<std::size_t>(
      std::count_if(operations.begin(), operations.end(),
                    [](const MicroOperation& operation) { return !operation.is_read(); }));
  versions_.reserve(writes);
  slots_.assign(std::bit_ceil(2 * writes + 1), no_version);
  std::vector<VersionId> newest(history.key_count(), no_version);
  for (TransactionId id = 0; id < history.size(); ++id) {
    for (auto i = history.first_operation(id); i < history.end_of_operations(id); ++i) {
      const MicroOperation& operation = operations[i];
      if (operation.is_read()) continue;
      VersionId& before = newest[operation.key];
      if (before != no_version && versions_[before].writer == id)
        versions_[before].is_final = false;
      before = static_cast<VersionId>(versions_.size());
      versions_.push_back({.value = operation.value, .writer = id, .key = operation.key});
      VersionId& slot = slots_[slot_of(operation.key, operation.value)];
      if (slot == no_version) {
        slot = before;
        continue;
      }
      versions_[slot].is_traceable = versions_[before].is_traceable = false;
      repeated_.emplace_back(versions_[slot], versions_[before]);
    }
  }
}

VersionId Versions::find(Key key, TransactionValue value) const {
  return slots_[slot_of(key, value)];
}

// Where the version is, or would be.
std::size_t Versions::slot_of(Key key, TransactionValue value) const {
  // Fibonacci hashing: the high bits of a product with 2^64 over the golden ratio are well mixed.
  constexpr std::uint64_t golden = 0x9e3779b97f4a7c15U;
  const std::uint64_t mixed =
      (static_cast<std::uint64_t>(value) + std::rotl(std::uint64_t{key} * golden, 32)) * golden;
  const std::size_t mask = slots_.size() - 1;
  for (std::size_t i = static_cast<std::size_t>(mixed >> 32U) & mask;; i = (i + 1) & mask) {
    if (slots_[i] == no_version) return i;
    const Version& version = versions_[slots_[i]];
    if (version.key == key && version.value == value) return i;
  }
}

}  // namespace dsys::history
