#include "problems/hashring/commands/measure.hpp"

#include "common/core/hash.hpp"
#include "common/terminal/progress_bar.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <memory>
#include <numeric>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace dsys::hashring {
namespace {

std::unique_ptr<Placement> placement_of(Algorithm algorithm, const Exhibit& exhibit) {
  auto placement = make_placement(algorithm, {.virtual_nodes = exhibit.virtual_nodes});
  placement->add(exhibit.members);
  return placement;
}

// Goes through the keys, the file's or made-up ones, once for each figure, and shows how far it is.
class KeyWalk {
 public:
  explicit KeyWalk(const Exhibit& exhibit)
      : keys_(exhibit.measured),
        // Counts by each algorithm, the hottest keys, changes; and shares where no circle has them.
        walks_(all_algorithms.size() + (exhibit.algorithm == Algorithm::ring ? 2 : 3)) {}

  template <typename LookAt>
  void each_key(const LookAt& look_at) {
    ++walk_;
    for (std::size_t i = 0; i < keys_.size(); ++i) {
      look_at(keys_[i]);
      if (i % 4096 != 0) continue;
      progress_.say(
          fmt::format("pass {} of {}, {}% of the keys", walk_, walks_, 100 * i / keys_.size()));
    }
  }

  template <typename LookAt>
  void each_hash(const LookAt& look_at) {
    constexpr int made_up_keys = 10'000;  // enough to tell 16.7% from 17.5%
    if (!keys_.empty()) return each_key([&](const std::string& key) { look_at(hash_text(key)); });
    std::array<char, 8> made_up{'k', 'e', 'y'};
    for (int i = 1; i <= made_up_keys; ++i) {
      const auto end = std::to_chars(made_up.begin() + 3, made_up.end(), i).ptr;
      look_at(hash_text({made_up.data(), end}));
    }
  }

 private:
  std::span<const std::string> keys_;
  std::size_t walks_;
  std::size_t walk_ = 0;
  terminal::ProgressBar progress_{"hashring"};
};

std::vector<std::uint64_t> keys_on_members(const Exhibit& exhibit, KeyWalk& walk,
                                           const Placement& placement) {
  std::vector<std::string_view> owners;
  walk.each_hash(
      [&](std::uint64_t hash) { owners.push_back(placement.owner_of(hash).value_or("")); });
  return keys_per_member(exhibit.members, owners);
}

// --- Shares ---

double weight_of(const std::vector<Member>& members) {
  double total = 0;
  for (const Member& member : members) total += member.weight;
  return total;
}

std::vector<double> shares_of_circle(const Ring& ring, const std::vector<Member>& members) {
  const std::vector<Share> shares = shares_of(ring);  // sorted by name
  std::vector<double> fractions;
  for (const Member& member : members) {
    const auto found = std::lower_bound(
        shares.begin(), shares.end(), member.name,
        [](const Share& share, const NodeName& name) { return share.node < name; });
    fractions.push_back(found->fraction());
  }
  return fractions;
}

std::vector<double> shares_of_keys(const Exhibit& exhibit, KeyWalk& walk,
                                   const Placement& placement) {
  const std::vector<std::uint64_t> counts = keys_on_members(exhibit, walk, placement);
  const auto keys = std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
  std::vector<double> fractions;
  fractions.reserve(counts.size());
  for (const std::uint64_t count : counts) {
    fractions.push_back(static_cast<double>(count) / static_cast<double>(keys));
  }
  return fractions;
}

// How evenly nodes are filled, each compared with what its weight asks for.
Balance balance_by_weight(const std::vector<Member>& members, const std::vector<double>& shares) {
  constexpr double unit = 1'000'000'000;
  const double total_weight = weight_of(members);
  std::vector<std::uint64_t> filled;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const double fair = members[i].weight / total_weight;
    filled.push_back(static_cast<std::uint64_t>(shares[i] / fair * unit));
  }
  return balance_of(filled);
}

Balance balance_with(const std::vector<Member>& members, std::uint32_t virtual_nodes,
                     std::uint64_t hash_seed) {
  Ring ring({.virtual_nodes = virtual_nodes, .hash_seed = hash_seed, .pinned = {}});
  ring.add(members);
  return balance_by_weight(members, shares_of_circle(ring, members));
}

// --- Lookups ---

Lookup look_up(const Ring& ring, const std::string& key, std::size_t replicas) {
  Lookup lookup{.key = key, .position = ring.position(key)};
  const std::size_t found = ring.successor(key);
  if (found == ring.points().size()) return lookup;
  const Point& point = ring.points()[found];
  lookup.owner = ring.member(point.node).name;
  lookup.point = fmt::format("{}#{}", lookup.owner, point.replica_index);
  lookup.point_position = point.position;
  lookup.replicas = ring.replicas(key, replicas);
  return lookup;
}

std::vector<Lookup> look_up_all(const Exhibit& exhibit, const Ring& ring,
                                const Placement& placement) {
  std::vector<Lookup> lookups;
  for (const std::string& key : exhibit.listed) {
    if (exhibit.algorithm == Algorithm::ring) {
      lookups.push_back(look_up(ring, key, exhibit.replicas));
      continue;
    }
    lookups.push_back({.key = key,
                       .position = ring.position(key),
                       .owner = std::string(placement.owner(key).value_or(""))});
  }
  return lookups;
}

// --- Changes ---

struct Changes {
  ChangeFigures join;
  ChangeFigures leave;
};

// All in one walk over the keys, and nothing kept of them: to get memory for lists of their owners
// took as long as to find them.
Changes changes_of(const Exhibit& exhibit, KeyWalk& walk, const Placement& chosen) {
  const Member joining{
      .name = fmt::format("server{}", exhibit.members.size() + 1), .weight = 1, .address = {}};
  const Member& leaving = exhibit.members[(exhibit.members.size() - 1) / 2];
  const auto with_join = [&](Algorithm algorithm) {
    auto placement = placement_of(algorithm, exhibit);
    placement->add(joining);
    return placement;
  };
  const auto with_leave = [&](Algorithm algorithm) {
    auto placement = placement_of(algorithm, exhibit);
    placement->remove(leaving.name);
    return placement;
  };
  const auto joined = with_join(exhibit.algorithm);
  const auto left = with_leave(exhibit.algorithm);
  const auto modulo = placement_of(Algorithm::modulo, exhibit);
  const auto modulo_joined = with_join(Algorithm::modulo);
  const auto modulo_left = with_leave(Algorithm::modulo);

  Changes changes;
  std::size_t moved_by_join = 0;
  std::size_t moved_by_leave = 0;
  walk.each_hash([&](std::uint64_t hash) {
    const std::string_view owner = *chosen.owner_of(hash);
    changes.join.moved.count(owner, *joined->owner_of(hash));
    changes.leave.moved.count(owner, left->owner_of(hash).value_or(""));
    const auto by_modulo = modulo->owner_of(hash);
    moved_by_join += modulo_joined->owner_of(hash) != by_modulo ? 1 : 0;
    moved_by_leave += modulo_left->owner_of(hash) != by_modulo ? 1 : 0;
  });
  const auto keys = static_cast<double>(changes.join.moved.keys);
  changes.join.node = joining.name;
  changes.join.least = 1 / (weight_of(exhibit.members) + 1);
  changes.join.modulo = static_cast<double>(moved_by_join) / keys;
  changes.leave.node = leaving.name;
  changes.leave.joins = false;
  for (const auto& [route, count] : changes.leave.moved.routes) {
    if (route.from == leaving.name) changes.leave.least += static_cast<double>(count) / keys;
  }
  changes.leave.modulo = static_cast<double>(moved_by_leave) / keys;
  return changes;
}

// --- The keys of a file ---

std::vector<HotKey> hottest_of(KeyWalk& walk, const Placement& placement) {
  constexpr std::size_t shown_max = 10;
  std::unordered_map<std::string_view, std::uint64_t> times;
  walk.each_key([&](const std::string& key) { ++times[key]; });
  std::vector<std::pair<std::string_view, std::uint64_t>> sorted(times.begin(), times.end());
  const auto end = sorted.begin() + static_cast<std::ptrdiff_t>(std::min(shown_max, sorted.size()));
  std::partial_sort(sorted.begin(), end, sorted.end(), [](const auto& left, const auto& right) {
    return left.second != right.second ? left.second > right.second : left.first < right.first;
  });
  std::vector<HotKey> hottest;
  for (const auto& [key, count] : std::span(sorted.begin(), end)) {
    hottest.push_back({.key = std::string(key),
                       .times = count,
                       .owner = std::string(placement.owner(key).value_or(""))});
  }
  return hottest;
}

KeyCounts counts_of(const Exhibit& exhibit, KeyWalk& walk, const Placement& chosen) {
  KeyCounts counts{.nodes = {}, .hottest = hottest_of(walk, chosen)};
  for (const Algorithm algorithm : all_algorithms) {
    counts.nodes.push_back(keys_on_members(exhibit, walk, *placement_of(algorithm, exhibit)));
  }
  return counts;
}

}  // namespace

Ring ring_of(const Exhibit& exhibit) {
  Ring ring({.virtual_nodes = exhibit.virtual_nodes, .hash_seed = 0, .pinned = {}});
  ring.add(exhibit.members);
  return ring;
}

Figures measure(const Exhibit& exhibit, const Ring& ring) {
  const bool has_ring = exhibit.algorithm == Algorithm::ring;
  const auto placement = placement_of(exhibit.algorithm, exhibit);
  KeyWalk walk(exhibit);
  Figures figures;
  const std::vector<double> shares = has_ring ? shares_of_circle(ring, exhibit.members)
                                              : shares_of_keys(exhibit, walk, *placement);
  const double total_weight = weight_of(exhibit.members);
  for (std::size_t i = 0; i < exhibit.members.size(); ++i) {
    const Member& member = exhibit.members[i];
    const std::size_t points = has_ring ? std::size_t{exhibit.virtual_nodes} * member.weight : 0;
    figures.nodes.push_back({.member = member,
                             .points = points,
                             .share = shares[i],
                             .fair = member.weight / total_weight});
  }
  figures.balance = balance_by_weight(exhibit.members, shares);
  figures.theory = expected_deviation(exhibit.members.size(), exhibit.virtual_nodes);
  const bool has_contrast = has_ring && exhibit.virtual_nodes > 1 && exhibit.members.size() > 1;
  if (has_contrast) figures.with_one_point = balance_with(exhibit.members, 1, 0);
  figures.lookups = look_up_all(exhibit, ring, *placement);
  if (!exhibit.measured_from.empty()) figures.counts = counts_of(exhibit, walk, *placement);
  Changes changes = changes_of(exhibit, walk, *placement);
  figures.join = std::move(changes.join);
  if (exhibit.members.size() > 1) figures.leave = std::move(changes.leave);
  return figures;
}

std::optional<Luck> luck_of(const Exhibit& exhibit, const Balance& balance) {
  constexpr std::size_t rings_min = 20;
  constexpr std::size_t rings_max = 100;
  constexpr std::size_t points_max = 200'000;  // of all together
  const auto points = static_cast<std::size_t>(weight_of(exhibit.members)) * exhibit.virtual_nodes;
  Luck luck{.rings = std::min(rings_max, points_max / points)};
  if (luck.rings < rings_min) return std::nullopt;
  for (std::uint64_t i = 1; i <= luck.rings; ++i) {
    // Seeds that differ only in their last bits would make much the same points.
    const double deviation =
        balance_with(exhibit.members, exhibit.virtual_nodes, mix(i)).relative_deviation;
    luck.more_even += deviation < balance.relative_deviation ? 1 : 0;
    luck.mean_deviation += deviation / static_cast<double>(luck.rings);
  }
  return luck;
}

}  // namespace dsys::hashring
