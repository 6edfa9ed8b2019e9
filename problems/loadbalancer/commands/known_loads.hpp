// What a balancer knows of its backends' loads, and who is the least busy by that.
//
// LeastRequests of policies.hpp counts its own picks, among equal weights. Here weights differ, and
// news may change a count by any amount, so the places play a tournament: O(log places).
#pragma once

#include "problems/loadbalancer/policies.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace dsys::loadbalancer {

class KnownLoads {
 public:
  explicit KnownLoads(std::span<const std::uint32_t> weights);  // at least one

  void set(Place place, std::uint32_t requests);

  std::span<const Load> loads() const { return loads_; }
  std::uint64_t requests() const { return requests_; }  // of all places
  // Each of the least busy has the same chance. Only who asks pays for the tournament.
  Place least_busy(Random& random);

 private:
  struct Match {
    Load least;
    std::uint32_t winners = 1;  // so many places below it have that load
  };
  void play(std::size_t match);

  std::vector<Load> loads_;
  std::uint64_t requests_ = 0;
  std::vector<Match> matches_;  // 1 is the final, of 2 and 3; the second half are the places
};

}  // namespace dsys::loadbalancer
