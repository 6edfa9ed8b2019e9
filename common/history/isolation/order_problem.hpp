// In which order can the versions of all keys have come? A history, or a part of one, as numbers
// without gaps.
#pragma once

#include "common/history/isolation/anomalies.hpp"
#include "common/history/isolation/transactions.hpp"
#include "common/history/isolation/versions.hpp"

#include <cstdint>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace dsys::history {

// An order explains what was read if each transaction can have started at a moment when it saw a
// state of the database, and committed later, or at once where there are no snapshots; nobody else
// wrote to its keys in the meantime; and it agrees with time, if that is asked.
struct OrderProblem {
  struct Write {  // a transaction's last one to a key: a version
    TransactionId writer = 0;
    Key key = 0;
  };

  std::vector<Transaction> transactions;  // that happened, in the order in which they began
  std::vector<Write> versions;            // by writer
  std::uint32_t key_count = 0;
  std::vector<ExternalRead> reads;  // by reader; initial states are numbered after all versions
  std::vector<Succession> order;    // what is known of it, in ascending order
  bool has_snapshots = false;
  ExtraOrder time = ExtraOrder::none;

  // The numbers that these have in what this is a part of.
  std::vector<TransactionId> transaction_names;
  std::vector<VersionId> version_names;

  State initial_state(Key key) const { return static_cast<State>(versions.size()) + key; }
  bool is_initial(State state) const { return state >= versions.size(); }
};

// The problem with some of its transactions only, in ascending order, and more that is supposed of
// the order. If nothing explains a part, nothing explains the whole.
OrderProblem part_of(const OrderProblem& problem, std::span<const TransactionId> transactions,
                     const std::set<Succession>& supposed = {});

// The start and the commit of each transaction, and what must come before what, as far as it is
// known. Who read a version started after its commit; writers of one key do not overlap.
using Event = std::uint32_t;

class EventGraph {
 public:
  explicit EventGraph(const OrderProblem& problem);

  std::uint32_t size() const { return size_; }
  bool is_waypoint(Event event) const { return event >= first_waypoint_; }
  bool is_start(Event event) const { return event < count_; }
  bool is_commit(Event event) const { return commit(0) <= event && event < first_waypoint_; }
  TransactionId transaction(Event event) const { return event < count_ ? event : event - count_; }
  static Event start(TransactionId id) { return id; }
  Event commit(TransactionId id) const { return first_waypoint_ - count_ + id; }

  const std::vector<std::pair<Event, Event>>& edges() const { return edges_; }

 private:
  void add_time(const OrderProblem& problem);

  std::uint32_t count_;  // of transactions
  Event first_waypoint_;
  std::uint32_t size_;
  std::vector<std::pair<Event, Event>> edges_;
};

}  // namespace dsys::history
