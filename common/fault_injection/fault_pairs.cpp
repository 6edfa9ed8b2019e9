#include "common/fault_injection/fault_pairs.hpp"

#include "common/core/ordered.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <string_view>
#include <tuple>

namespace dsys::fault_injection {
namespace {

// What happens at a place, whoever does it and to which key.
using Happening = std::tuple<EventKind, std::string_view, std::uint64_t>;

Happening happening_at(const InjectionPoint& point) {
  return {point.kind, point.type, point.choices};
}

int kinship(const InjectionPoint& one, const InjectionPoint& other) {
  return std::popcount(one.subjects & other.subjects);
}

class PairChooser {
 public:
  PairChooser(std::span<const InjectionPoint> undisturbed, std::span<const FaultType> fault_types,
              const FaultDurations& fault_durations)
      : fault_types_(fault_types), fault_durations_(fault_durations) {
    for (const InjectionPoint& point : undisturbed) usual_.insert(happening_at(point));
  }

  // Of each happening behind the first fault the place that is most akin to it; of equals the
  // first.
  void offer(const SingleFaultRun& run) {
    const InjectionPoint& struck = run.first->point;
    Map<Happening, const InjectionPoint*> nearest;
    for (const InjectionPoint& point : run.injection_points) {
      if (point.event <= struck.event) continue;
      const InjectionPoint*& best = nearest[happening_at(point)];
      if (best == nullptr || kinship(point, struck) > kinship(*best, struck)) best = &point;
    }
    for (const auto& [happening, point] : nearest) {
      const unsigned weight =
          (usual_.contains(happening) ? 3U : 1U) * (kinship(*point, struck) > 0 ? 1U : 2U);
      for (const FaultType fault_type : fault_types_) {
        if (!can_inject(fault_type, *point, fault_durations_)) continue;
        candidates_.push_back({run.first, point, fault_type, weight,
                               &firsts_[{run.first->fault_type, happening_at(struck)}],
                               &seconds_[{fault_type, happening}], &runs_[run.first]});
      }
    }
  }

  bool has_more() const { return !candidates_.empty(); }

  InjectedFault take() {
    const auto best = std::min_element(
        candidates_.begin(), candidates_.end(),
        [](const Candidate& one, const Candidate& other) { return one.cost() < other.cost(); });
    for (unsigned* const uses : {best->uses_of_first, best->uses_of_second, best->uses_of_run}) {
      ++*uses;
    }
    InjectedFault both = *best->first;
    const InjectedFault second =
        injected_fault_at(*best->point, best->fault_type, fault_durations_);
    both.faults.insert(both.faults.end(), second.faults.begin(), second.faults.end());
    both.sentence += "; then " + second.sentence;
    both.is_pair = true;
    candidates_.erase(best);
    return both;
  }

 private:
  struct Candidate {
    const InjectedFault* first = nullptr;
    const InjectionPoint* point = nullptr;
    FaultType fault_type{};
    unsigned weight = 1;
    unsigned* uses_of_first = nullptr;
    unsigned* uses_of_second = nullptr;
    unsigned* uses_of_run = nullptr;

    std::tuple<unsigned, unsigned, unsigned> cost() const {
      return {weight * (1 + *uses_of_second), *uses_of_first, *uses_of_run};
    }
  };

  std::span<const FaultType> fault_types_;
  const FaultDurations& fault_durations_;
  Set<Happening> usual_;
  Map<std::tuple<FaultType, Happening>, unsigned> firsts_;
  Map<std::tuple<FaultType, Happening>, unsigned> seconds_;
  Map<const InjectedFault*, unsigned> runs_;
  std::vector<Candidate> candidates_;
};

}  // namespace

std::vector<InjectedFault> pairs_of(std::span<const InjectionPoint> undisturbed,
                                    std::span<const SingleFaultRun> aftermaths,
                                    std::span<const FaultType> fault_types,
                                    const FaultDurations& fault_durations, std::size_t most) {
  PairChooser chooser(undisturbed, fault_types, fault_durations);
  for (const SingleFaultRun& one : aftermaths) chooser.offer(one);
  std::vector<InjectedFault> pairs;
  while (pairs.size() < most && chooser.has_more()) pairs.push_back(chooser.take());
  return pairs;
}

}  // namespace dsys::fault_injection
