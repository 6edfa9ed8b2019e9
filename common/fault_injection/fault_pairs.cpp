#include "common/fault_injection/fault_pairs.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

namespace dsys::fault_injection {
namespace {

// What happens at a place, whoever does it and to which key.
using Happening = std::tuple<EventKind, std::string_view, std::uint64_t>;

Happening happening_at(const Place& place) {
  return {place.kind, place.type, place.choices};
}

int kinship(const Place& one, const Place& other) {
  return std::popcount(one.subjects & other.subjects);
}

class PairChooser {
 public:
  PairChooser(std::span<const Place> undisturbed, std::span<const Mishap> mishaps,
              const Patience& patience)
      : mishaps_(mishaps), patience_(patience) {
    for (const Place& place : undisturbed) usual_.insert(happening_at(place));
  }

  // Of each happening behind the first fault the place that is most akin to it; of equals the
  // first.
  void offer(const Aftermath& run) {
    const Place& struck = run.first->place;
    std::map<Happening, const Place*> nearest;
    for (const Place& place : run.places) {
      if (place.event <= struck.event) continue;
      const Place*& best = nearest[happening_at(place)];
      if (best == nullptr || kinship(place, struck) > kinship(*best, struck)) best = &place;
    }
    for (const auto& [happening, place] : nearest) {
      const unsigned weight =
          (usual_.contains(happening) ? 3U : 1U) * (kinship(*place, struck) > 0 ? 1U : 2U);
      for (const Mishap mishap : mishaps_) {
        if (!can_strike(mishap, *place, patience_)) continue;
        candidates_.push_back({run.first, place, mishap, weight,
                               &firsts_[{run.first->mishap, happening_at(struck)}],
                               &seconds_[{mishap, happening}], &runs_[run.first]});
      }
    }
  }

  bool has_more() const { return !candidates_.empty(); }

  Misfortune take() {
    const auto best = std::min_element(
        candidates_.begin(), candidates_.end(),
        [](const Candidate& one, const Candidate& other) { return one.cost() < other.cost(); });
    for (unsigned* const uses : {best->uses_of_first, best->uses_of_second, best->uses_of_run}) {
      ++*uses;
    }
    Misfortune both = *best->first;
    const Misfortune second = misfortune_at(*best->place, best->mishap, patience_);
    both.faults.insert(both.faults.end(), second.faults.begin(), second.faults.end());
    both.sentence += "; then " + second.sentence;
    both.is_pair = true;
    candidates_.erase(best);
    return both;
  }

 private:
  struct Candidate {
    const Misfortune* first = nullptr;
    const Place* place = nullptr;
    Mishap mishap{};
    unsigned weight = 1;
    unsigned* uses_of_first = nullptr;
    unsigned* uses_of_second = nullptr;
    unsigned* uses_of_run = nullptr;

    std::tuple<unsigned, unsigned, unsigned> cost() const {
      return {weight * (1 + *uses_of_second), *uses_of_first, *uses_of_run};
    }
  };

  std::span<const Mishap> mishaps_;
  const Patience& patience_;
  std::set<Happening> usual_;
  std::map<std::tuple<Mishap, Happening>, unsigned> firsts_;
  std::map<std::tuple<Mishap, Happening>, unsigned> seconds_;
  std::map<const Misfortune*, unsigned> runs_;
  std::vector<Candidate> candidates_;
};

}  // namespace

std::vector<Misfortune> pairs_of(std::span<const Place> undisturbed,
                                 std::span<const Aftermath> aftermaths,
                                 std::span<const Mishap> mishaps, const Patience& patience,
                                 std::size_t most) {
  PairChooser chooser(undisturbed, mishaps, patience);
  for (const Aftermath& one : aftermaths) chooser.offer(one);
  std::vector<Misfortune> pairs;
  while (pairs.size() < most && chooser.has_more()) pairs.push_back(chooser.take());
  return pairs;
}

}  // namespace dsys::fault_injection
