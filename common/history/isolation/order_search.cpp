#include "common/history/isolation/order_search.hpp"

#include "common/history/isolation/all_orders.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>

namespace dsys::history {
namespace {

// See all_orders.hpp; 100 million take about a second.
constexpr std::uint64_t effort_at_least = 20'000'000;
constexpr std::uint64_t effort_for_each = 10'000;  // transaction
constexpr std::uint64_t effort_max = 1'000'000'000;

constexpr std::size_t part_max = 800;  // transactions
constexpr std::uint64_t part_effort = 10'000'000;

}  // namespace

Transactions range(std::size_t begin, std::size_t end) {
  Transactions all(end - begin);
  std::iota(all.begin(), all.end(), static_cast<TransactionId>(begin));
  return all;
}

OrderSearch::OrderSearch(const OrderProblem& problem)
    : problem_(problem),
      effort_(
          std::min(effort_max, effort_at_least + effort_for_each * problem.transactions.size())) {}

bool OrderSearch::run() {
  while (effort_ > 0) {
    OrderProblem supposed = problem_;
    supposed.order.insert(supposed.order.end(), supposed_.begin(), supposed_.end());
    std::sort(supposed.order.begin(), supposed.order.end());
    Replay replay(supposed);
    const bool has_ended = replay.run();
    spend(replay.steps());
    if (replay.deadlocks().empty()) return has_ended;
    const bool is_in_time = problem_.time == ExtraOrder::realtime;
    if (is_in_time && !std::exchange(has_swept_, true)) {
      if (!sweep()) return false;
      continue;
    }
    if (!is_in_time && learn(replay.deadlocks())) continue;
    if (!look_around(replay.deadlocks())) return false;
  }
  return false;
}

void OrderSearch::spend(std::uint64_t effort) {
  effort_ -= std::min(effort_, effort);
}

bool OrderSearch::learn(const std::vector<Replay::Deadlock>& deadlocks) {
  bool has_learned = false;
  for (const Replay::Deadlock& one : deadlocks) {
    if (one.chosen.size() != 1) continue;
    const Succession other{one.chosen[0].later, one.chosen[0].earlier};
    has_learned = supposed_.insert(other).second || has_learned;
  }
  return has_learned;
}

// From the first transaction to the last, a few at a time. Time keeps apart those that are not
// near each other; so an order is settled once the next ones are known, too.
bool OrderSearch::sweep() {
  supposed_.clear();
  const std::size_t near = together();
  const std::size_t count = problem_.transactions.size();
  for (std::size_t settled = 0; settled < count; settled += near) {
    for (std::size_t back = near;; back *= 2) {
      if (back > near) {  // the order so far leaves none for what comes next
        const std::size_t free = settled - std::min(settled, back - near);
        forget(
            [&](TransactionId one, TransactionId other) { return std::max(one, other) >= free; });
      }
      const std::size_t begin = settled - std::min(settled, back);
      const std::size_t end = std::min(settled + 3 * near, count);
      if (end - begin > part_max) return false;
      if (suppose(begin, end, settled + near)) break;
      if (begin == 0) return false;
    }
  }
  return true;
}

template <typename Writers>
void OrderSearch::forget(Writers are_meant) {
  std::erase_if(supposed_, [&](const Succession& one) {
    return are_meant(problem_.versions[one.earlier].writer, problem_.versions[one.later].writer);
  });
}

// How many transactions began while one ran, of nearly all.
std::size_t OrderSearch::together() const {
  const auto& all = problem_.transactions;
  std::vector<std::size_t> counts{8};
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].outcome != TransactionOutcome::committed) continue;
    std::size_t count = 0;
    while (i + count < all.size() && count < 100 && all[i + count].invoked < all[i].completed)
      ++count;
    counts.push_back(count);
  }
  const auto most = counts.begin() + static_cast<std::ptrdiff_t>(counts.size() * 9 / 10);
  std::nth_element(counts.begin(), most, counts.end());
  return std::max<std::size_t>(8, *most);
}

// More each time that the same place is looked at.
bool OrderSearch::look_around(const std::vector<Replay::Deadlock>& deadlocks) {
  std::vector<std::pair<TransactionId, TransactionId>> places;
  for (const Replay::Deadlock& one : deadlocks) {
    const auto [first, last] =
        std::minmax_element(one.transactions.begin(), one.transactions.end());
    places.emplace_back(*first, *last);
  }
  std::sort(places.begin(), places.end());
  std::size_t seen_to = 0;
  for (const auto& [first, last] : places) {
    if (first < seen_to) continue;
    std::size_t& margin = margins_[first / 16];
    margin = std::max<std::size_t>(16, 2 * margin);
    const std::size_t begin = first - std::min<std::size_t>(first, margin);
    const std::size_t end = std::min(last + margin, problem_.transactions.size());
    const auto is_in = [&](TransactionId id) { return begin <= id && id < end; };
    if (end - begin > part_max) return false;
    forget([&](TransactionId one, TransactionId other) { return is_in(one) && is_in(other); });
    if (!suppose(begin, end, end)) {
      const std::set<Succession> others = std::exchange(supposed_, {});
      if (!suppose(begin, end, end)) return false;
      for (const Succession& one : others) {
        const bool is_near = is_in(problem_.versions[one.earlier].writer) ||
                             is_in(problem_.versions[one.later].writer);
        if (!is_near) supposed_.insert(one);
      }
    }
    seen_to = end;
  }
  return true;
}

// An order of the versions of these transactions that agrees with what is supposed already; it is
// kept of those before `settled`. False: there is none, or it takes too long.
bool OrderSearch::suppose(std::size_t begin, std::size_t end, std::size_t settled) {
  std::uint64_t effort = part_effort;
  suspects_ = with_writers(range(begin, end));
  const AllOrders all = try_all_orders(part_of(problem_, suspects_, supposed_), effort);
  spend(part_effort - effort);
  if (all.explains != true) return false;
  for (const std::vector<State>& row : all.rows) {
    std::optional<State> before;
    for (const State state : row) {
      if (problem_.versions[state].writer >= settled) continue;
      if (before) supposed_.insert({*before, state});
      before = state;
    }
  }
  return true;
}

// Those, too, whose versions they read: these keep others away.
Transactions OrderSearch::with_writers(Transactions part) const {
  const auto by_reader = [](const ExternalRead& one, TransactionId reader) {
    return one.reader < reader;
  };
  const auto& reads = problem_.reads;
  const TransactionId end = part.back() + 1;
  for (auto one = std::lower_bound(reads.begin(), reads.end(), part.front(), by_reader);
       one != reads.end() && one->reader < end; ++one) {
    if (!problem_.is_initial(one->state)) {
      part.push_back(problem_.versions[one->state].writer);
    }
  }
  std::sort(part.begin(), part.end());
  part.erase(std::unique(part.begin(), part.end()), part.end());
  return part;
}

}  // namespace dsys::history
