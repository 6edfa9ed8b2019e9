#include "problems/loadbalancer/commands/contenders.hpp"

#include "common/core/suggestion.hpp"
#include "problems/loadbalancer/commands/affinity.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

namespace dsys::loadbalancer {
namespace {

using Weights = std::span<const std::uint32_t>;

template <typename Policy>
std::unique_ptr<Contender> made(Weights weights, std::uint64_t number) {
  return std::make_unique<Policy>(weights, number);
}

class InTurns final : public Contender {
 public:
  InTurns(Weights weights, std::uint64_t number) : rotation_(weights, number) {}
  Place pick(const Sight& /*sight*/) override { return rotation_.pick(); }

 private:
  Rotation rotation_;
};

class ByChance final : public Contender {
 public:
  ByChance(Weights weights, std::uint64_t /*number*/) : drawn_(weights) {}
  Place pick(const Sight& sight) override { return drawn_.pick(sight.random); }

 private:
  WeightedRandom drawn_;
};

class LeastBusy final : public Contender {
 public:
  LeastBusy(Weights /*weights*/, std::uint64_t /*number*/) {}
  Place pick(const Sight& sight) override { return sight.known.least_busy(sight.random); }
};

class TwoChoices final : public Contender {
 public:
  TwoChoices(Weights /*weights*/, std::uint64_t /*number*/) {}
  Place pick(const Sight& sight) override {
    return less_busy_of_two(sight.known.loads(), sight.random);
  }
};

class LeastLatency final : public Contender {
 public:
  LeastLatency(Weights weights, std::uint64_t /*number*/)
      : fastest_(static_cast<std::uint32_t>(weights.size()), 10s) {}
  Place pick(const Sight& sight) override {
    const Place picked = fastest_.pick(sight.random);
    fastest_.begin(picked);
    return picked;
  }
  void end(Place place, Duration latency, Time now) override { fastest_.end(place, latency, now); }

 private:
  FastestOfTwo fastest_;
};

class ByKey final : public Contender {
 public:
  ByKey(Weights weights, std::uint64_t /*number*/) : ring_(weights) {}
  Place pick(const Sight& sight) override {
    return ring_.pick(sight.key, sight.known.loads(), sight.known.requests());
  }

 private:
  RingHash ring_;
};

class ByTable final : public Contender {
 public:
  ByTable(Weights weights, std::uint64_t /*number*/) : table_(weights) {}
  Place pick(const Sight& sight) override { return table_.pick(sight.key); }

 private:
  Maglev table_;
};

class TheFirst final : public Contender {
 public:
  TheFirst(Weights /*weights*/, std::uint64_t /*number*/) {}
  Place pick(const Sight& /*sight*/) override { return 0; }
};

constexpr std::array<Entrant, 8> entrants{
    {{"round-robin", "in turns, by weight", made<InTurns>},
     {"random", "by chance, by weight", made<ByChance>},
     {"least-requests", "the least busy of all", made<LeastBusy>, true},
     {"two-choices", "the less busy of two drawn", made<TwoChoices>, true},
     {"least-latency", "the faster of two (peak EWMA)", made<LeastLatency>, true},
     {"hash", "by key; if busy, the next one", made<ByKey>, true},
     {"maglev", "by key, however busy that is", made<ByTable>},
     {"pick-first", "the first one: gRPC's default", made<TheFirst>}}};

}  // namespace

std::span<const Entrant> all_entrants() {
  return entrants;
}

const Entrant& entrant_named(std::string_view name) {
  const auto found = std::find_if(entrants.begin(), entrants.end(),
                                  [&](const Entrant& one) { return one.name == name; });
  if (found != entrants.end()) return *found;
  std::vector<std::string_view> names = names_of(entrants, &Entrant::name);
  names.emplace_back("all");
  refuse_choice("--policy", name, names);
}

}  // namespace dsys::loadbalancer
