// Policies for requests that have a key, such as a user: the same key goes to the same backend, so
// that its cache is warm. They stand on problems/hashring.
#pragma once

#include "problems/hashring/ring.hpp"
#include "problems/loadbalancer/policies.hpp"

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace dsys::loadbalancer {

// A hash ring with bounded loads (Mirrokni et al. 2017).
class RingHash {
 public:
  explicit RingHash(std::span<const std::uint32_t> weights);

  // The first backend clockwise that may take one request more: with it, at most `percent` of its
  // fair share of all `requests` in flight.
  Place pick(std::string_view key, std::span<const Load> loads, std::uint64_t requests,
             std::uint32_t percent = 125) const;

  Place owner(std::string_view key) const;

 private:
  Place place_of(const hashring::Point& point) const;

  hashring::Ring ring_;
  std::vector<Place> places_;  // of the members of the ring, which sorts them by name
};

// A table that is filled in turns (Eisenbud et al. 2016, 3.4).
class Maglev {
 public:
  explicit Maglev(std::span<const std::uint32_t> weights);

  Place pick(std::string_view key) const;

 private:
  std::vector<Place> table_;
};

}  // namespace dsys::loadbalancer
