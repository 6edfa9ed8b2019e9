#include "common/history/isolation/version_order.hpp"

#include "common/history/isolation/all_orders.hpp"
#include "common/history/isolation/order_problem.hpp"
#include "common/history/isolation/order_search.hpp"
#include "common/history/isolation/time_order.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace dsys::history {
namespace {

constexpr std::uint64_t search_effort = 500'000'000;  // see all_orders.hpp

// What happened in a history, numbered anew.
class Numbering {
 public:
  Numbering(const TransactionHistory& history, const Versions& versions, const VersionFacts& facts)
      : versions_(versions),
        transactions_(history.size()),
        version_numbers_(versions.size(), no_version) {
    for (TransactionId id = 0; id < history.size(); ++id) {
      if (facts.happened[id] != 0) problem.transaction_names.push_back(id);
    }
    std::stable_sort(problem.transaction_names.begin(), problem.transaction_names.end(),
                     [&](TransactionId one, TransactionId other) {
                       return history.transaction(one).invoked < history.transaction(other).invoked;
                     });
    for (const TransactionId id : problem.transaction_names) {
      transactions_[id] = static_cast<TransactionId>(problem.transactions.size());
      problem.transactions.push_back(history.transaction(id));
    }
    problem.key_count = static_cast<std::uint32_t>(history.key_count());
    for (VersionId id = 0; id < versions.size(); ++id) {
      if (versions[id].is_final && facts.happened[versions[id].writer] != 0) {
        problem.version_names.push_back(id);
      }
    }
    std::stable_sort(problem.version_names.begin(), problem.version_names.end(),
                     [&](VersionId one, VersionId other) {
                       return transactions_[versions[one].writer] <
                              transactions_[versions[other].writer];
                     });
    for (const VersionId id : problem.version_names) {
      version_numbers_[id] = static_cast<VersionId>(problem.versions.size());
      problem.versions.push_back(
          {.writer = transactions_[versions[id].writer], .key = versions[id].key});
    }
    for (const auto& [state, reader] : facts.reads) {
      problem.reads.push_back({number(state), transactions_[reader]});
    }
    std::sort(problem.reads.begin(), problem.reads.end(), [](const auto& one, const auto& other) {
      return std::pair(one.reader, one.state) < std::pair(other.reader, other.state);
    });
    problem.order = numbers(facts.order);
  }

  // Versions alone: what is said to come before nothing shows itself when it is replayed.
  std::vector<Succession> numbers(const std::vector<Succession>& order) const {
    std::vector<Succession> numbers;
    for (const auto& [earlier, later] : order) {
      const Succession one{number(earlier), number(later)};
      const bool has_both = std::max(one.earlier, one.later) < problem.versions.size();
      if (has_both) numbers.push_back(one);
    }
    std::sort(numbers.begin(), numbers.end());
    return numbers;
  }

  OrderProblem problem;

 private:
  State number(State state) const {
    return versions_.is_initial(state) ? problem.initial_state(versions_.key_of(state))
                                       : version_numbers_[state];
  }

  const Versions& versions_;
  std::vector<TransactionId> transactions_;
  std::vector<VersionId> version_numbers_;
};

// Of transactions that nothing explains as few as possible, in pieces that get smaller.
Transactions core_of(const OrderProblem& problem, Transactions all) {
  std::uint64_t effort = search_effort;
  for (std::size_t piece = (all.size() + 1) / 2; piece > 0; piece /= 2) {
    for (std::size_t i = 0; i < all.size();) {
      Transactions fewer = all;
      const auto begin = fewer.begin() + static_cast<std::ptrdiff_t>(i);
      fewer.erase(begin,
                  fewer.begin() + static_cast<std::ptrdiff_t>(std::min(i + piece, all.size())));
      if (try_all_orders(part_of(problem, fewer), effort).explains == false) {
        all = std::move(fewer);
      } else {
        i += piece;
      }
    }
  }
  return all;
}

}  // namespace

OrderAnswer find_order(const TransactionHistory& history, const Versions& versions,
                       const VersionFacts& facts, IsolationLevel level) {
  const Numbering numbering(history, versions, facts);
  OrderProblem problem = numbering.problem;
  const bool has_snapshots = !includes(level, IsolationLevel::serializable);
  problem.time = ExtraOrder::realtime;
  if (has_real_time(level)) {
    problem.has_snapshots = has_snapshots;
  } else {
    // Most databases do more than was asked: then time tells most of the order.
    const auto in_time = succession_in_time(history, versions, facts, ExtraOrder::realtime);
    for (const Succession& one : numbering.numbers(in_time)) problem.order.push_back(one);
    std::sort(problem.order.begin(), problem.order.end());
    if (OrderSearch(problem).run()) return {.explains = true};
    problem.has_snapshots = has_snapshots;
    if (has_snapshots && OrderSearch(problem).run()) return {.explains = true};
    problem.order = numbering.problem.order;
    problem.time = has_sessions(level) ? ExtraOrder::process : ExtraOrder::none;
  }
  OrderSearch search(problem);
  if (search.run()) return {.explains = true};
  const bool is_small = problem.transactions.size() * 2 <= events_max;
  const Transactions part = is_small ? range(0, problem.transactions.size()) : search.suspects();
  std::uint64_t effort = search_effort;
  const AllOrders all = try_all_orders(part_of(problem, part), effort);
  OrderAnswer answer;
  if (is_small || all.explains == false) answer.explains = all.explains;
  if (all.explains == false) {
    for (const auto& [earlier, later] : all.deduced) {
      answer.deduced.push_back({problem.version_names[earlier], problem.version_names[later]});
    }
    for (const TransactionId id : core_of(problem, part)) {
      answer.core.push_back(problem.transaction_names[id]);
    }
    std::sort(answer.core.begin(), answer.core.end());
  }
  return answer;
}

}  // namespace dsys::history
