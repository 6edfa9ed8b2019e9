// A queueing model of a retry storm. The users' apps call web, web calls orders, orders calls
// stock, and for a while stock loses servers. Users arrive at random, however the others fare.
//
// Only stock has a queue: web and orders are never the bottleneck. A million calls take part, so
// this model does not use the nodes of the exercise.
#pragma once

#include "common/core/time.hpp"

#include <array>
#include <cstdint>
#include <optional>

namespace dsys::service::storm {

constexpr int layers_max = 3;  // of callers: app, web, orders
constexpr int stock_servers = 10;
constexpr Duration mean_work = 10ms;                        // for one call to stock, exponential
constexpr int capacity = stock_servers * (1s / mean_work);  // calls a second
constexpr Duration patience = 1s;                           // of every caller, for each try
constexpr int everyday_error_percent = 1;                   // of stock: what retries are for

// Whole seconds, since they index the record of a run.
constexpr int fault_second = 10;
constexpr int run_seconds = 80;
constexpr int rescue_delay_seconds = 5;  // after the end of the fault
constexpr int turn_away_seconds = 15;

// What happens to all systems of a comparison alike: they even get the same users.
struct Incident {
  std::uint64_t seed = 1;
  int load_percent = 70;  // of stock's capacity
  int left_percent = 50;  // of stock's servers, during the fault
  int seconds = 10;

  int users_a_second() const { return capacity * load_percent / 100; }
  int servers_left() const { return stock_servers * left_percent / 100; }
  int heal_second() const { return fault_second + seconds; }
  int rescue_second() const { return heal_second() + rescue_delay_seconds; }
};

// What an operator does at the incident's `rescue_second`.
struct Rescue {
  bool restarts = false;  // all services at once: queues are gone, and waiting apps get an error
  bool ends_retries = false;
  int servers_added = 0;
  int turned_away_percent = 0;  // of new users, for `turn_away_seconds`
};

struct System {
  int tries = 1;
  int layers = layers_max;              // so many retry, counted from orders upwards
  Duration backoff{};                   // the longest first pause; it doubles, with full jitter
  std::optional<int> budget_percent{};  // retries for 100 first tries, in each layer
  bool passes_deadline = false;
  Duration margin{};  // with a deadline: stock begins no call that has less time left
  std::optional<int> queue_max{};
  bool serves_newest_first = false;
  bool has_breaker = false;  // in orders
  Rescue rescue{};
};

// What became of the users who arrived in some span of time, whenever it happened to them.
struct Tally {
  std::int64_t users = 0;
  std::int64_t answered = 0;  // without an error, while the app still waited
  std::int64_t calls = 0;     // that reached stock for them
};

struct Record {
  std::array<Tally, run_seconds> seconds{};
  std::int64_t queue_at_end = 0;

  // The seconds [from, to).
  Tally sum(int from, int to) const;
  // So many seconds after `from`, users are answered again and that lasts to the end of the run.
  std::optional<int> back_after(int from) const;
};

Record simulate(const Incident& incident, const System& system);

// In theory, the calls to stock for a user whom nobody answers in time: tries ^ layers.
int amplification(const System& system);

}  // namespace dsys::service::storm
