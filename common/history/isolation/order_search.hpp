// Searches for an order of versions in a long history, a part after the other.
#pragma once

#include "common/history/isolation/order_problem.hpp"
#include "common/history/isolation/replay.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

namespace dsys::history {

using Transactions = std::vector<TransactionId>;  // in ascending order

Transactions range(std::size_t begin, std::size_t end);

// Replays until no deadlock is left. At each one a replay chose the order of some versions wrongly.
// If it chose one alone, that is the other way round; else an order of all that ran around that
// time tells. The rest may need another one: then more is looked at.
class OrderSearch {
 public:
  explicit OrderSearch(const OrderProblem& problem);

  // Whether an order was found that explains all. If not, there may be one.
  bool run();

  // Those that it ended at; perhaps nothing explains what they read.
  const Transactions& suspects() const { return suspects_; }

 private:
  bool learn(const std::vector<Replay::Deadlock>& deadlocks);
  bool sweep();
  std::size_t together() const;
  bool look_around(const std::vector<Replay::Deadlock>& deadlocks);
  bool suppose(std::size_t begin, std::size_t end, std::size_t settled);
  Transactions with_writers(Transactions part) const;
  template <typename Writers>
  void forget(Writers are_meant);
  void spend(std::uint64_t effort);

  const OrderProblem& problem_;
  std::uint64_t effort_;
  std::set<Succession> supposed_;
  bool has_swept_ = false;
  std::map<std::size_t, std::size_t> margins_;  // by place
  Transactions suspects_;
};

}  // namespace dsys::history
