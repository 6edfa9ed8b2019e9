// Why one version came before another where nobody read that: the other way round there would be a
// cycle. It rests only on what was read and on what was deduced earlier, so no proof is circular.
#pragma once

#include "common/history/isolation/anomalies.hpp"
#include "common/history/isolation/dependency_graph.hpp"
#include "common/history/isolation/versions.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace dsys::history {

class ReverseOrder {
 public:
  // `read` has the edges that need no deduction. The first `read_count` of the facts' order were
  // read, and the others deduced, in this order.
  ReverseOrder(DependencyGraph read, const Versions& versions, const VersionFacts& facts,
               std::size_t read_count, IsolationLevel level);

  bool is_deduced(const Succession& one) const;

  // Of a succession that is deduced: a cycle that the level forbids, whose first edge supposes the
  // opposite. Empty once all searches together have taken too long.
  Cycle cycle_without(const Succession& one);

 private:
  using Ranked = std::pair<Succession, std::size_t>;  // with its place in the facts' order
  // Twice a vertex, and one more if no rw edge may come next.
  using Stop = std::uint32_t;
  struct Arrival {
    std::uint32_t search = 0;
    Stop from = 0;
    DependencyEdge edge;
  };

  std::optional<std::size_t> rank_of(const Succession& one) const;
  std::vector<DependencyEdge> edges_from(Vertex vertex, std::size_t rank_end) const;
  bool closes(const DependencyEdge& supposed, Stop stop) const;
  std::optional<Stop> stop_after(Stop stop, const DependencyEdge& edge) const;
  Cycle search(DependencyEdge supposed, std::size_t rank_end);
  Cycle way_back(Stop end, Stop start, DependencyEdge supposed) const;

  DependencyGraph read_;
  const Versions& versions_;
  std::size_t read_count_;
  bool has_snapshots_;
  std::vector<Ranked> ranked_;                  // ascending
  std::vector<std::pair<Vertex, State>> uses_;  // ascending: who read or wrote which version
  std::vector<Arrival> arrivals_;               // by stop
  std::uint32_t searches_ = 0;
  std::int64_t effort_;  // edges that may still be followed
};

}  // namespace dsys::history
