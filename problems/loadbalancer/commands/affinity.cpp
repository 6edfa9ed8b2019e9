#include "problems/loadbalancer/commands/affinity.hpp"

#include "common/core/hash.hpp"
#include "problems/hashring/commands/alternatives.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace dsys::loadbalancer {
namespace {

std::vector<hashring::Member> members_of(std::span<const std::uint32_t> weights) {
  std::vector<hashring::Member> members;
  for (std::size_t i = 0; i < weights.size(); ++i) {
    members.push_back({.name = fmt::format("b{}", i + 1), .weight = weights[i], .address = {}});
  }
  return members;
}

}  // namespace

RingHash::RingHash(std::span<const std::uint32_t> weights) {
  const std::vector<hashring::Member> members = members_of(weights);
  ring_.add(members);
  for (const hashring::Member& listed : ring_.members()) {
    const auto found = std::find_if(members.begin(), members.end(),
                                    [&](const auto& one) { return one.name == listed.name; });
    places_.push_back(static_cast<Place>(found - members.begin()));
  }
}

Place RingHash::pick(std::string_view key, std::span<const Load> loads, std::uint64_t requests,
                     std::uint32_t percent) const {
  const std::span<const hashring::Point> points = ring_.points();
  const std::size_t start = ring_.successor(key);
  std::size_t point = start;
  do {
    const Place place = place_of(points[point]);
    // Below hashring's capacity of it, which is a quotient rounded up: without the division.
    const bool has_room = std::uint64_t{100} * loads[place].requests * ring_.total_weight() <
                          percent * (requests + 1) * loads[place].weight;
    if (has_room) return place;
    point = point + 1 == points.size() ? 0 : point + 1;
  } while (point != start);
  return place_of(points[start]);
}

Place RingHash::owner(std::string_view key) const {
  return place_of(ring_.points()[ring_.successor(key)]);
}

Place RingHash::place_of(const hashring::Point& point) const {
  return places_[static_cast<std::size_t>(point.node)];
}

Maglev::Maglev(std::span<const std::uint32_t> weights)
    : table_(hashring::maglev_table(
          members_of(weights), hashring::prime_at_least(std::max(
                                   65'537U, 100 * static_cast<std::uint32_t>(weights.size()))))) {}

Place Maglev::pick(std::string_view key) const {
  return table_[static_cast<std::size_t>(hash_text(key) % table_.size())];
}

}  // namespace dsys::loadbalancer
