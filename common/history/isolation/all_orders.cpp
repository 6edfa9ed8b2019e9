#include "common/history/isolation/all_orders.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace dsys::history {
namespace {

// Which event comes before which; what follows from that is in it, too.
class Relation {
 public:
  explicit Relation(std::uint32_t events)
      : events_(events), words_((events + 63) / 64), rows_(std::size_t{events} * words_, 0) {}

  bool has(Event from, Event to) const {
    return (rows_[from * words_ + to / 64] >> (to % 64) & 1U) != 0;
  }
  bool allows(Event from, Event to) const { return from != to && !has(to, from); }

  void add(Event from, Event to, std::uint64_t& effort) {
    if (has(from, to)) return;
    for (Event one = 0; one < events_; ++one) {
      if (one != from && !has(one, from)) continue;
      effort -= std::min<std::uint64_t>(effort, words_);
      std::uint64_t* row = &rows_[one * words_];
      const std::uint64_t* more = &rows_[to * words_];
      for (std::size_t i = 0; i < words_; ++i) row[i] |= more[i];
      row[to / 64] |= std::uint64_t{1} << (to % 64);
    }
  }

 private:
  std::uint32_t events_;
  std::size_t words_;
  std::vector<std::uint64_t> rows_;
};

class Search {
 public:
  Search(const OrderProblem& problem, std::uint64_t& effort)
      : problem_(problem),
        graph_(problem),
        relation_(graph_.size()),
        readers_(problem.versions.size() + problem.key_count),
        effort_(effort) {}

  AllOrders run() {
    AllOrders all;
    std::vector<Pair> open;
    const bool is_possible = add_known(open) && deduce(relation_, open, all.deduced);
    all.explains = is_possible && choose(relation_, open);
    if (effort_ == 0) all.explains.reset();
    if (all.explains == true) all.rows = rows(all.deduced);
    for (auto& [earlier, later] : all.deduced) {
      earlier = problem_.version_names[earlier];
      later = problem_.version_names[later];
    }
    return all;
  }

 private:
  using Pair = std::pair<VersionId, VersionId>;  // of one key

  // False: it contradicts itself.
  bool add_known(std::vector<Pair>& open) {
    for (const auto& [from, to] : graph_.edges()) {
      if (!relation_.allows(from, to)) return false;
      relation_.add(from, to, effort_);
    }
    for (const auto& [state, reader] : problem_.reads) readers_[state].push_back(reader);
    std::vector<std::vector<VersionId>> others(problem_.key_count);
    for (VersionId id = 0; id < problem_.versions.size(); ++id) {
      const Key key = problem_.versions[id].key;
      const Succession first{problem_.initial_state(key), id};
      if (!allows(relation_, first)) return false;
      add(relation_, first);
      for (const VersionId other : others[key]) open.emplace_back(other, id);
      others[key].push_back(id);
    }
    return true;
  }

  // The two writers do not overlap, and who read the earlier version started before the later one
  // was there.
  template <typename Take>
  void for_each_edge(const Succession& one, Take take) const {
    const TransactionId later = problem_.versions[one.later].writer;
    if (!problem_.is_initial(one.earlier)) {
      take(graph_.commit(problem_.versions[one.earlier].writer), graph_.start(later));
    }
    for (const TransactionId reader : readers_[one.earlier]) {
      if (reader != later) take(graph_.start(reader), graph_.commit(later));
    }
  }

  bool allows(const Relation& relation, const Succession& one) const {
    bool is_allowed = true;
    for_each_edge(
        one, [&](Event from, Event to) { is_allowed = is_allowed && relation.allows(from, to); });
    return is_allowed;
  }
  void add(Relation& relation, const Succession& one) {
    for_each_edge(one, [&](Event from, Event to) { relation.add(from, to, effort_); });
  }

  // Of two orders of which one is impossible the other is known. False: both are.
  bool deduce(Relation& relation, std::vector<Pair>& open, std::vector<Succession>& deduced) {
    bool has_changed = true;
    while (has_changed && effort_ > 0) {
      has_changed = false;
      std::size_t kept = 0;
      for (const Pair& pair : open) {
        effort_ -= std::min<std::uint64_t>(effort_, 1);
        const Succession one{pair.first, pair.second};
        const Succession other{pair.second, pair.first};
        const bool may_be_one = allows(relation, one);
        const bool may_be_other = allows(relation, other);
        if (!may_be_one && !may_be_other) {
          deduced.push_back(one);  // whoever began first, first: that contradicts itself, too
          return false;
        }
        if (may_be_one && may_be_other) {
          open[kept++] = pair;
          continue;
        }
        const Succession known = may_be_one ? one : other;
        add(relation, known);
        deduced.push_back(known);
        has_changed = true;
      }
      open.resize(kept);
    }
    return true;
  }

  bool choose(const Relation& relation, const std::vector<Pair>& open) {
    if (open.empty() || effort_ == 0) return true;
    const auto [first, second] = open.front();
    const std::size_t before = chosen_.size();
    for (const Succession one : {Succession{first, second}, Succession{second, first}}) {
      Relation changed = relation;
      std::vector<Pair> rest(open.begin() + 1, open.end());
      add(changed, one);
      chosen_.push_back(one);
      if (deduce(changed, rest, chosen_) && choose(changed, rest)) return true;
      chosen_.resize(before);
    }
    return false;
  }

  // A version comes after as many as it is the later one of.
  std::vector<std::vector<State>> rows(const std::vector<Succession>& deduced) const {
    std::vector<std::size_t> places(problem_.versions.size(), 0);
    for (const auto* order : {&deduced, &chosen_}) {
      for (const Succession& one : *order) ++places[one.later];
    }
    std::vector<std::vector<State>> rows(problem_.key_count);
    for (const OrderProblem::Write& one : problem_.versions) rows[one.key].push_back(0);
    for (VersionId id = 0; id < problem_.versions.size(); ++id) {
      rows[problem_.versions[id].key][places[id]] = problem_.version_names[id];
    }
    return rows;
  }

  const OrderProblem& problem_;
  EventGraph graph_;
  Relation relation_;
  std::vector<std::vector<TransactionId>> readers_;  // by state
  std::vector<Succession> chosen_;
  std::uint64_t& effort_;
};

}  // namespace

AllOrders try_all_orders(const OrderProblem& problem, std::uint64_t& effort) {
  const std::size_t events = problem.transactions.size() * (problem.has_snapshots ? 2 : 1);
  if (events > events_max) return {};
  return Search(problem, effort).run();
}

}  // namespace dsys::history
