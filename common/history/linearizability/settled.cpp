#include "common/history/linearizability/settled.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <initializer_list>
#include <limits>
#include <utility>

namespace dsys::history {
namespace {

constexpr Timestamp never = std::numeric_limits<Timestamp>::max();
constexpr Timestamp before_all = -1;
constexpr std::size_t no_place = std::numeric_limits<std::size_t>::max();

// All operations on one value.
struct Cluster {
  Timestamp written = before_all;     // when the write began
  Timestamp first_end = never;        // of those that ended
  Timestamp last_begin = before_all;  // of those that happened
  // The places of these three.
  std::size_t write = no_place;
  std::size_t first_to_end = no_place;
  std::size_t last_to_begin = no_place;

  bool has_happened() const { return first_end != never; }
  bool comes_before(const Cluster& other) const { return first_end < other.last_begin; }

  void add(std::size_t place, const ObjectOperation& operation) {
    if (operation.completed < first_end) {
      first_end = operation.completed;
      first_to_end = place;
    }
    if (operation.invoked > last_begin) {
      last_begin = operation.invoked;
      last_to_begin = place;
    }
  }
};

class Settling {
 public:
  Settling(std::span<const ObjectOperation> operations, Value at_first) : operations_(operations) {
    clusters_[at_first] = {.first_end = before_all};
  }

  // False if a value was written twice, or there is more than reads and writes.
  bool gather_writes() {
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const ObjectOperation& one = operations_[i];
      if (one.call.action == Action::read) continue;
      if (one.call.action != Action::write) return false;
      const auto [found, is_new] =
          clusters_.try_emplace(one.call.value, Cluster{.written = one.invoked, .write = i});
      if (!is_new) return false;
      if (one.answer) found->second.add(i, one);
    }
    return true;
  }

  // False if one saw what was not written yet.
  bool gather_reads() {
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const ObjectOperation& one = operations_[i];
      if (one.call.action != Action::read || !one.answer) continue;
      const auto found = clusters_.find(*one.answer);
      if (found == clusters_.end() || one.completed < found->second.written) return false;
      Cluster& cluster = found->second;
      cluster.add(i, one);
      // That the write has ended is not known, but it has begun.
      if (cluster.written > cluster.last_begin) {
        cluster.last_begin = cluster.written;
        cluster.last_to_begin = cluster.write;
      }
    }
    return true;
  }

  // Whether no two values come before each other.
  bool has_order() const {
    // Of these an operation was over before another began: in between no other value was there.
    std::vector<const Cluster*> lasting;
    for (const auto& [value, one] : clusters_) {
      if (one.has_happened() && one.comes_before(one)) lasting.push_back(&one);
    }
    std::sort(lasting.begin(), lasting.end(), [](const Cluster* left, const Cluster* right) {
      return left->first_end < right->first_end;
    });
    for (std::size_t i = 1; i < lasting.size(); ++i) {
      if (lasting[i]->comes_before(*lasting[i - 1])) return false;
    }
    return std::none_of(clusters_.begin(), clusters_.end(), [&](const auto& entry) {
      const Cluster& one = entry.second;
      if (!one.has_happened() || one.comes_before(one)) return false;
      // The last one that comes before it is the only one that can also come after it.
      const auto after =
          std::partition_point(lasting.begin(), lasting.end(),
                               [&](const Cluster* other) { return other->comes_before(one); });
      return after != lasting.begin() && one.comes_before(**(after - 1));
    });
  }

  Settlement settlement(Value at_first, Timestamp open_since) const {
    // The two values that were begun last, of those that come before whatever is still to come.
    std::array<const Cluster*, 2> latest{nullptr, nullptr};
    for (const auto& [value, one] : clusters_) {
      if (one.first_end >= open_since) continue;
      const Cluster* candidate = &one;
      for (const Cluster*& known : latest) {
        if (candidate == nullptr) break;
        const bool is_later = known == nullptr || candidate->last_begin > known->last_begin;
        if (is_later) std::swap(known, candidate);
      }
    }
    // Who is read again would come after one that it comes before.
    const auto is_over = [&](const Cluster& one) {
      if (one.first_end >= open_since) return false;
      const Cluster* const other = latest[0] == &one ? latest[1] : latest[0];
      return other != nullptr && one.comes_before(*other);
    };
    Settlement found{.is_settled = std::vector<bool>(operations_.size(), true)};
    for (const auto& [value, one] : clusters_) {
      if (is_over(one)) continue;
      for (const std::size_t needed : {one.write, one.first_to_end, one.last_to_begin}) {
        if (needed != no_place) found.is_settled[needed] = false;
      }
    }
    // Who has not ended yet may still see anything.
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      if (!operations_[i].answer && operations_[i].completed == 0) found.is_settled[i] = false;
    }
    found.is_start_settled = is_over(clusters_.at(at_first));
    return found;
  }

 private:
  std::span<const ObjectOperation> operations_;
  boost::unordered_flat_map<Value, Cluster> clusters_;
};

}  // namespace

std::optional<Settlement> settle(std::span<const ObjectOperation> operations, Value at_first,
                                 Timestamp open_since) {
  Settling settling(operations, at_first);
  if (!settling.gather_writes()) return std::nullopt;
  if (!settling.gather_reads() || !settling.has_order())
    return Settlement{.is_linearizable = false};
  return settling.settlement(at_first, open_since);
}

}  // namespace dsys::history
