// Runs the transactions of a history once more, one event after the other.
#pragma once

#include "common/history/isolation/order_problem.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace dsys::history {

// No version is overwritten before all have started that read it, and who writes to a key has it
// from its start to its commit. Of all that may run, that runs next which must have been over
// first. A replay without a deadlock that comes to its end is a proof. Where events wait for each
// other, one runs all the same, so that one replay shows what is wrong with it in many places.
class Replay {
 public:
  explicit Replay(const OrderProblem& problem);

  // False: too much had to wait.
  bool run();

  struct Deadlock {
    std::vector<TransactionId> transactions;
    std::vector<Succession> chosen;  // what holds them, and was not known: one of it is wrong
  };
  const std::vector<Deadlock>& deadlocks() const { return deadlocks_; }
  std::uint64_t steps() const { return steps_; }

 private:
  struct Wait {
    Event on = 0;
    std::optional<Succession> chosen{};
  };

  void set_deadlines();
  void make_ready(Event event) { ready_.emplace(deadline_[event], event); }
  std::optional<Key> obstacle(Event event) const;
  bool has_other_readers(State state, TransactionId than) const;
  void run_event(Event event);
  void wake(Key key);

  void break_deadlock();
  Wait wait_at_key(Event event) const;
  std::optional<Succession> chosen(State earlier, VersionId later) const;
  VersionId version_of(TransactionId id, Key key) const;
  Key key_of(State state) const;

  const OrderProblem& problem_;
  EventGraph graph_;
  std::vector<std::uint32_t> first_after_;  // by event, and one more
  std::vector<Event> after_;
  std::vector<std::uint32_t> first_before_;  // by event, and one more
  std::vector<Event> before_;
  std::vector<Position> deadline_;            // by event
  std::vector<std::uint32_t> first_version_;  // by transaction, and one more
  std::vector<std::uint32_t> first_read_;     // by transaction, and one more
  std::vector<std::uint32_t> first_reader_;   // by state, and one more
  std::vector<ExternalRead> readers_;

  std::vector<std::uint32_t> waits_;  // by event: how many before it have not happened
  std::vector<bool> is_done_;
  std::set<std::pair<Position, Event>> ready_;
  std::vector<State> current_;               // by key
  std::vector<std::uint32_t> pending_;       // by state: readers that have not started
  std::vector<TransactionId> holder_;        // by key: who has started and will write to it
  std::vector<std::vector<Event>> waiting_;  // by key
  std::map<Event, Key> waits_at_;
  Event first_waiting_ = 0;  // all before it have happened
  std::vector<Deadlock> deadlocks_;
  std::uint64_t steps_ = 0;
};

}  // namespace dsys::history
