#include "common/history/isolation/reverse_order.hpp"

#include "common/history/isolation/cycles.hpp"

#include <algorithm>
#include <deque>
#include <initializer_list>

namespace dsys::history {

ReverseOrder::ReverseOrder(DependencyGraph read, const Versions& versions,
                           const VersionFacts& facts, std::size_t read_count, IsolationLevel level)
    : read_(std::move(read)),
      versions_(versions),
      read_count_(read_count),
      has_snapshots_(!includes(level, IsolationLevel::serializable)),
      arrivals_(std::size_t{2} * read_.vertex_count()),
      effort_(20'000'000 + std::int64_t{20} * read_.vertex_count()) {
  for (std::size_t rank = 0; rank < facts.order.size(); ++rank) {
    const Succession& one = facts.order[rank];
    if (!versions.is_initial(std::max(one.earlier, one.later))) ranked_.emplace_back(one, rank);
  }
  std::sort(ranked_.begin(), ranked_.end());
  for (const ExternalRead& one : facts.reads) uses_.emplace_back(one.reader, one.state);
  for (VersionId id = 0; id < versions.size(); ++id) uses_.emplace_back(versions[id].writer, id);
  std::sort(uses_.begin(), uses_.end());
}

std::optional<std::size_t> ReverseOrder::rank_of(const Succession& one) const {
  const auto found = std::lower_bound(ranked_.begin(), ranked_.end(), Ranked{one, 0});
  if (found == ranked_.end() || found->first != one) return std::nullopt;
  return found->second;
}

bool ReverseOrder::is_deduced(const Succession& one) const {
  const auto rank = rank_of(one);
  return rank && *rank >= read_count_;
}

// A cycle that needs no further deduction is preferred, then the shorter one.
Cycle ReverseOrder::cycle_without(const Succession& one) {
  Cycle best;
  for (const std::size_t rank_end : {std::size_t{0}, *rank_of(one)}) {
    for (const DependencyKind kind : {DependencyKind::ww, DependencyKind::rw}) {
      Cycle found = search({.to = versions_[one.earlier].writer,
                            .earlier = one.later,
                            .later = one.earlier,
                            .kind = kind},
                           rank_end);
      if (!found.empty() && (best.empty() || found.size() < best.size())) best = std::move(found);
      if (best.size() == 2) return best;
    }
    if (!best.empty()) break;
  }
  return best;
}

std::vector<DependencyEdge> ReverseOrder::edges_from(Vertex vertex, std::size_t rank_end) const {
  std::vector<DependencyEdge> edges(read_.out(vertex).begin(), read_.out(vertex).end());
  if (rank_end == 0) return edges;
  for (auto use = std::lower_bound(uses_.begin(), uses_.end(), std::pair(vertex, State{0}));
       use != uses_.end() && use->first == vertex; ++use) {
    const State state = use->second;
    for (auto one = std::lower_bound(ranked_.begin(), ranked_.end(), Ranked{{state, 0}, 0});
         one != ranked_.end() && one->first.earlier == state; ++one) {
      const Vertex next = versions_[one->first.later].writer;
      if (one->second >= rank_end || next == vertex) continue;
      const bool wrote = versions_[state].writer == vertex;
      edges.push_back(
          {vertex, next, state, one->first.later, wrote ? DependencyKind::ww : DependencyKind::rw});
    }
  }
  return edges;
}

// Whether the supposed edge can begin here.
bool ReverseOrder::closes(const DependencyEdge& supposed, Stop stop) const {
  const Vertex vertex = stop / 2;
  const bool wrote = vertex == versions_[supposed.earlier].writer;
  if (vertex == supposed.to) return false;
  if (supposed.kind == DependencyKind::ww) return wrote;
  return !wrote && stop % 2 == 0 &&
         std::binary_search(uses_.begin(), uses_.end(), std::pair(vertex, supposed.earlier));
}

// Snapshots allow a cycle with two rw edges in a row, so such a one proves nothing there.
std::optional<ReverseOrder::Stop> ReverseOrder::stop_after(Stop stop,
                                                           const DependencyEdge& edge) const {
  if (edge.kind == DependencyKind::onward) return 2 * edge.to + stop % 2;
  if (edge.kind != DependencyKind::rw || !has_snapshots_) return 2 * edge.to;
  return stop % 2 == 0 ? std::optional(2 * edge.to + 1) : std::nullopt;
}

// Breadth first from the end of the supposed edge; waypoints cost nothing, and go to the front.
Cycle ReverseOrder::search(DependencyEdge supposed, std::size_t rank_end) {
  const Stop start = *stop_after(0, supposed);
  arrivals_[start].search = ++searches_;
  for (std::deque<Stop> waiting{start}; !waiting.empty() && effort_ > 0;) {
    const Stop stop = waiting.front();
    waiting.pop_front();
    for (const DependencyEdge& edge : edges_from(stop / 2, rank_end)) {
      --effort_;
      const auto next = stop_after(stop, edge);
      if (!next || arrivals_[*next].search == searches_) continue;
      arrivals_[*next] = {.search = searches_, .from = stop, .edge = edge};
      if (closes(supposed, *next)) return way_back(*next, start, supposed);
      read_.is_waypoint(edge.to) ? waiting.push_front(*next) : waiting.push_back(*next);
    }
  }
  return {};
}

Cycle ReverseOrder::way_back(Stop end, Stop start, DependencyEdge supposed) const {
  Cycle cycle;
  for (Stop stop = end; stop != start; stop = arrivals_[stop].from) {
    cycle.push_back(arrivals_[stop].edge);
  }
  supposed.from = end / 2;
  cycle.push_back(supposed);
  std::reverse(cycle.begin(), cycle.end());
  return without_waypoints(cycle);
}

}  // namespace dsys::history
