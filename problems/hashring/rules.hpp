// The decisions of a hash ring by name, and the facts on which they are made.
//
// The ring itself (ring.hpp) is bookkeeping: it keeps lists and asks these functions. So a wrong
// ring is the right one with one of them replaced.
#pragma once

#include "common/core/describe.hpp"
#include "common/core/hash.hpp"
#include "common/core/rule.hpp"
#include "problems/hashring/points.hpp"

#include <boost/describe.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::hashring {

using NodeName = std::string;

struct Member {
  NodeName name;             // stable: it decides the points
  std::uint32_t weight = 1;  // how many times the points of an ordinary node
  std::string address;       // where to connect; it may change at a restart, so it decides nothing
};
DSYS_DESCRIBE(Member, name, weight, address)

// Lookups see `published` only; the points of an unfinished join wait in `staged`.
struct PointLists {
  std::vector<Point> published;  // sorted
  std::vector<Point> staged;     // in the order of arrival, perhaps with duplicates
};
DSYS_DESCRIBE(PointLists, published, staged)

// What decides how much one node may carry.
struct LoadShare {
  std::uint64_t assigned = 0;  // over all nodes, with the one that is being placed
  std::uint64_t percent = 0;   // the load factor c: 125 lets a node carry 1.25 times its share
  std::uint64_t weight = 1;
  std::uint64_t total_weight = 1;
};

// A write as it reaches a node: by which ring it was sent here, and what the node's own ring says.
struct WriteClaim {
  std::uint64_t client_version = 0;
  std::uint64_t own_version = 0;
  bool is_owner = false;
};

struct Rules {
  // Where a label or a key lies: FNV-1a with a finaliser. FNV-1a alone leaves `name#1` and `name#2`
  // side by side, because a single multiplication mixes the last byte. The seed belongs to the
  // whole cluster: with another one in each process, no two agree. It is no defence against chosen
  // keys (SipHash is). With seed 0 this is `hash_text`, the function that the task publishes.
  DSYS_RULE(Position, hash, (std::string_view text, std::uint64_t seed)) {
    return mix(fnv1a(text) ^ seed);
  }

  // How many points a member has.
  DSYS_RULE(std::uint32_t, point_count, (std::uint32_t virtual_nodes, std::uint32_t weight)) {
    return virtual_nodes * weight;
  }

  // The text whose hash is the position of a point: `name#i`, of the stable name, so that a node
  // that returns finds its old points (HR-S5).
  DSYS_RULE(std::string, label, (const Member& member, std::uint32_t replica_index)) {
    return member.name + "#" + std::to_string(replica_index);
  }

  // Where arriving points of a join wait: out of sight of the lookups, which must never meet half a
  // join or an unsorted list.
  DSYS_RULE(void, stage, (PointLists & lists, std::span<const Point> arrived)) {
    lists.staged.insert(lists.staged.end(), arrived.begin(), arrived.end());
  }

  // How they become visible: all points of the node at once, merged into the total order; one that
  // arrived twice counts once.
  DSYS_RULE(void, publish, (PointLists & lists, NodeIndex joined)) {
    std::vector<Point>& points = lists.published;
    const auto seam = static_cast<std::ptrdiff_t>(points.size());
    const auto is_joined = [joined](const Point& point) { return point.node == joined; };
    std::copy_if(lists.staged.begin(), lists.staged.end(), std::back_inserter(points), is_joined);
    std::erase_if(lists.staged, is_joined);
    std::sort(points.begin() + seam, points.end());
    points.erase(std::unique(points.begin() + seam, points.end()), points.end());
    std::inplace_merge(points.begin(), points.begin() + seam, points.end());
  }

  // Which points go when a node leaves: all of its own, and no neighbour's on the same position.
  DSYS_RULE(void, remove, (std::vector<Point> & points, NodeIndex leaving)) {
    std::erase_if(points, [leaving](const Point& point) { return point.node == leaving; });
  }

  // Which point owns a position: the first at or after it (`>=`); past the last point the circle
  // closes, and the first one owns it. `sorted.size()` would be none. There is a point.
  DSYS_RULE(std::size_t, successor, (const SortedPoints& sorted, Position position)) {
    return sorted.at_or_after(position);
  }

  // Whether a node met on the way clockwise may hold the next copy: not if it holds one already,
  // for both would die together (HR-S7).
  DSYS_RULE(bool, may_hold_copy, (std::span<const NodeIndex> chosen, NodeIndex candidate)) {
    return std::find(chosen.begin(), chosen.end(), candidate) == chosen.end();
  }

  // How much a node may carry before the next one is asked: ceil(c * m * weight / total weight),
  // which is ceil(c * m / n) for equal nodes (Mirrokni, Thorup, Zadimoghaddam 2017). For c >= 1 the
  // capacities add up to m or more, so someone has room.
  DSYS_RULE(std::uint64_t, capacity, (const LoadShare& share)) {
    const std::uint64_t dividend = share.percent * share.assigned * share.weight;
    const std::uint64_t divisor = 100 * share.total_weight;
    return (dividend + divisor - 1) / divisor;
  }

  // Whether a node takes a write: as the owner, and from who goes by the same ring. A client with
  // an older one would write where nobody reads; one with a newer one knows of a change that this
  // node has yet to hear of.
  DSYS_RULE(bool, takes_write, (const WriteClaim& claim)) {
    return claim.is_owner && claim.client_version == claim.own_version;
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (hash, point_count, label, stage, publish, remove, successor, may_hold_copy,
                       capacity, takes_write))

inline constexpr Rules reference_rules{};

}  // namespace dsys::hashring
