// Which backend gets the next request: the policies of load balancers, as a library without
// messages. A backend is its place in a list.
//
//   Rotation            in turns, by weight     exact; blind to how long requests take
//   random_place,       by chance, by weight    no memory; good without news of the backends
//   WeightedRandom
//   LeastRequests       the least busy of all   best with exact counts; with old ones all
//                                               balancers run to the same backend
//   less_busy_of_two    the better of two       nearly as good, and old news does not hurt much
//   FastestOfTwo        by latency, of two      sees slow backends early
//
//   subset_of           not who gets it, but who is known to whom
//
// All of them are O(1). Counts are the caller's to keep: see Load. Hashing for affinity is in
// commands/affinity.hpp.
#pragma once

#include "common/core/random.hpp"
#include "common/core/time.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {

using Place = std::uint32_t;

// --- In turns ---

// One round of smooth weighted round robin (nginx): each place as often as its weight says, and
// spread out. {5, 1, 1} gives 0 0 1 0 2 0 0, equal weights each place once. A weight of 0 is never
// met. O(sum of the weights * places).
std::vector<Place> smooth_round(std::span<const std::uint32_t> weights);

class Rotation {
 public:
  // There must be a weight above 0. Begins somewhere in the round: two balancers that begin at the
  // same place pick the same for ever.
  explicit Rotation(std::span<const std::uint32_t> weights, std::uint64_t first_turn = 0);

  Place pick() {
    const Place picked = round_[next_];
    next_ = next_ + 1 == round_.size() ? 0 : next_ + 1;
    return picked;
  }

 private:
  std::vector<Place> round_;
  std::size_t next_ = 0;
};

// --- By chance ---

inline Place random_place(std::uint32_t places, Random& random) {
  return static_cast<Place>(random.below(places));
}

// Walker's alias method: each place is a column of the same height, shared with one other place.
class WeightedRandom {
 public:
  // There must be a weight above 0.
  explicit WeightedRandom(std::span<const std::uint32_t> weights);

  Place pick(Random& random) const {
    const auto column = static_cast<std::size_t>(random.below(columns_.size()));
    const bool is_own = random.next() < columns_[column].own_part;
    return is_own ? static_cast<Place>(column) : columns_[column].other;
  }

 private:
  struct Column {
    std::uint64_t own_part = 0;  // of 2^64
    Place other = 0;
  };
  std::vector<Column> columns_;
};

// --- By load ---

struct Load {
  std::uint32_t requests = 0;  // that it has: picked, and not ended in any way
  std::uint32_t weight = 1;    // above 0
};

// Whether it would be less busy with one request more than the other with one more.
constexpr bool is_less_busy(const Load& one, const Load& other) {
  return (std::uint64_t{one.requests} + 1) * other.weight <
         (std::uint64_t{other.requests} + 1) * one.weight;
}

// Two different places of two or more.
inline std::pair<Place, Place> two_places(std::uint32_t places, Random& random) {
  const auto [one, other] = random.below_each(places, places - 1);
  return {static_cast<Place>(one), static_cast<Place>(other + (other >= one ? 1 : 0))};
}

// The power of two choices (Azar et al. 1994, Mitzenmacher 2001). There must be a place. Inline, so
// that `service` can be built without this problem.
inline Place less_busy_of_two(std::span<const Load> loads, Random& random) {
  if (loads.size() == 1) return 0;
  const auto [one, other] = two_places(static_cast<std::uint32_t>(loads.size()), random);
  return is_less_busy(loads[other], loads[one]) ? other : one;
}

// The first of the least busy. O(places).
Place least_busy_of_all(std::span<const Load> loads);

// Keeps places of equal weight in the order of their requests, so that the least busy are in front.
class LeastRequests {
 public:
  explicit LeastRequests(std::uint32_t places);

  // One of the least busy, by chance; it has one request more from now on.
  Place pick(Random& random);
  // One of its requests has ended.
  void end(Place place);

  std::uint32_t requests(Place place) const { return requests_[place]; }

 private:
  void swap_ranks(std::uint32_t one, std::uint32_t other);

  std::vector<std::uint32_t> requests_;  // of each place
  std::vector<Place> order_;             // by requests
  std::vector<std::uint32_t> rank_;      // of each place, in `order_`
  std::vector<std::uint32_t> at_most_;   // by a number of requests: how many places have no more
  std::uint32_t least_ = 0;
};

// --- By latency ---

// Peak EWMA (Finagle): the latency that it remembers jumps up at once and comes down slowly; it
// counts for each request that the place has. It comes down without answers too, or a place that
// was slow once would never be tried again. Its clock is the latest `end` of any place.
class FastestOfTwo {
 public:
  FastestOfTwo(std::uint32_t places, Duration memory);

  Place pick(Random& random) const;
  void begin(Place place) { ++places_[place].requests; }
  void end(Place place, Duration latency, Time now);

 private:
  struct Remembered {
    double latency = 0;  // ns
    Time at{};
    std::uint32_t requests = 0;
    bool has_answered = false;
  };
  double part_kept(const Remembered& known) const;
  double cost(const Remembered& known) const;

  std::vector<Remembered> places_;
  Duration memory_;
  Time now_{};
};

// --- Some of them ---

// The places that a client knows, if each is to know only `size` of them (Google SRE book, chapter
// 20). Clients are numbered from 0: each places / size of them share all places out among them, so
// no place has many more clients than another. `size` must be from 1 to `places`.
std::vector<Place> subset_of(std::uint32_t places, std::uint32_t size, std::uint32_t client);

}  // namespace dsys::loadbalancer
