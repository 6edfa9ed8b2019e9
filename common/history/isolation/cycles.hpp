// The cycles of a dependency graph, named by Adya's phenomena.
#pragma once

#include "common/history/isolation/anomalies.hpp"
#include "common/history/isolation/dependency_graph.hpp"

#include <cstdint>
#include <vector>

namespace dsys::history {

struct FoundCycle {
  Anomaly anomaly = Anomaly::g0;
  ExtraOrder order = ExtraOrder::none;
  Cycle edges{};  // from transaction to transaction, without waypoints
};

// The edge into a waypoint and those out of it become the one edge that they stand for.
Cycle without_waypoints(const Cycle& cycle);

// The worst cycle of each strongly connected part of the graph, and the shortest of that kind.
// Milder ones among the same transactions are not sought: they would rule out no further level.
// Snapshot isolation allows cycles with two anti-dependencies in a row, and these could hide
// others: without G2 they are passed over.
enum class CycleRange : std::uint8_t { all, without_g2 };
std::vector<FoundCycle> find_cycles(const DependencyGraph& graph,
                                    CycleRange range = CycleRange::all);

}  // namespace dsys::history
