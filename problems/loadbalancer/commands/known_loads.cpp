#include "problems/loadbalancer/commands/known_loads.hpp"

namespace dsys::loadbalancer {

KnownLoads::KnownLoads(std::span<const std::uint32_t> weights) {
  for (const std::uint32_t weight : weights) loads_.push_back({0, weight});
}

void KnownLoads::set(Place place, std::uint32_t requests) {
  if (loads_[place].requests == requests) return;
  requests_ = requests_ - loads_[place].requests + requests;
  loads_[place].requests = requests;
  if (matches_.empty()) return;
  matches_[loads_.size() + place].least = loads_[place];
  for (std::size_t match = (loads_.size() + place) / 2; match > 0; match /= 2) play(match);
}

Place KnownLoads::least_busy(Random& random) {
  if (matches_.empty()) {
    matches_.resize(loads_.size());
    for (const Load& load : loads_) matches_.push_back({load});
    for (std::size_t match = loads_.size() - 1; match > 0; --match) play(match);
  }
  std::uint32_t drawn = random_place(matches_[1].winners, random);
  std::size_t match = 1;
  while (match < loads_.size()) {
    const Match& left = matches_[2 * match];
    const std::uint32_t on_left = is_less_busy(matches_[1].least, left.least) ? 0 : left.winners;
    const bool goes_right = drawn >= on_left;
    drawn -= goes_right ? on_left : 0;
    match = 2 * match + (goes_right ? 1 : 0);
  }
  return static_cast<Place>(match - loads_.size());
}

void KnownLoads::play(std::size_t match) {
  const Match& left = matches_[2 * match];
  const Match& right = matches_[2 * match + 1];
  const bool left_loses = is_less_busy(right.least, left.least);
  const bool right_loses = is_less_busy(left.least, right.least);
  matches_[match] = {left_loses ? right.least : left.least,
                     (left_loses ? 0 : left.winners) + (right_loses ? 0 : right.winners)};
}

}  // namespace dsys::loadbalancer
