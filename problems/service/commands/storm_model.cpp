#include "problems/service/commands/storm_model.hpp"

#include "common/core/random.hpp"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <utility>
#include <vector>

namespace dsys::service::storm {
namespace {

constexpr Duration hop = 1ms;             // a message, with what web or orders do for it
constexpr Duration refusal_work = 100us;  // saying no is cheap, but not free
constexpr int retry_price = 100;          // a budget counts in hundredths of a retry
constexpr int savings_max = 10 * retry_price;
constexpr std::uint8_t app = 0;
constexpr std::uint8_t orders = layers_max - 1;
constexpr Time run_end = run_seconds * 1s;

// Judges whole windows: under overload, a few calls in a row fail by chance.
class WindowBreaker {
 public:
  bool admits(Time now) {
    if (phase_ == Phase::open && now - since_ >= open_for) enter(Phase::half_open, now);
    if (phase_ == Phase::half_open) return ++asked_ <= probes;
    return phase_ == Phase::closed;
  }

  void count_success(Time now) {
    ++successes_;
    judge(now);
  }

  void count_failure(Time now) {
    ++failures_;
    judge(now);
  }

 private:
  enum class Phase : std::uint8_t { closed, open, half_open };
  static constexpr Duration window = 1s;
  static constexpr Duration open_for = 5s;
  static constexpr int calls_min = 20;
  static constexpr int probes = 10;

  void judge(Time now) {
    if (phase_ == Phase::open) return;
    const int calls = successes_ + failures_;
    const bool knows_enough =
        phase_ == Phase::half_open ? calls >= probes : calls >= calls_min && now - since_ >= window;
    if (knows_enough) enter(failures_ > successes_ ? Phase::open : Phase::closed, now);
  }

  void enter(Phase phase, Time now) {
    *this = {};
    phase_ = phase;
    since_ = now;
  }

  Phase phase_ = Phase::closed;
  Time since_{};
  int successes_ = 0;
  int failures_ = 0;
  int asked_ = 0;
};

// One try of a job. Its number is unique in the run, so a late answer matches no other try.
struct Try {
  Time deadline{};
  std::uint32_t job = 0;
  std::uint32_t number = 0;
};

// A request that an app, web or orders works on. It goes on when its caller has left.
struct Job {
  Try caller{};
  std::uint32_t awaited = 0;  // the number of a try; 0 if it waits for none
  std::uint8_t layer = app;
  std::uint8_t tries = 0;
  std::uint8_t second = 0;  // in which its user arrived
};

enum class Kind : std::uint8_t { tick, user, call, served, success, failure, pause_end };

struct Step {
  Time at{};
  Try about{};
  Kind kind{};
  std::uint8_t layer = app;  // of a call: who sends it
  std::uint8_t second = 0;   // of a call: when its user arrived
};

// The steps to come. Messages and timeouts, nearly all of them, arise in the order in which they
// are due, and so need no heap.
class Agenda {
 public:
  void add_message(const Step& step) { messages_.push_back(step); }

  void add_timeout(const Step& step) {
    if (!timeouts_.empty() && timeouts_.back().at > step.at) return add(step);
    timeouts_.push_back(step);
  }

  void add(const Step& step) {
    heap_.push_back(step);
    std::push_heap(heap_.begin(), heap_.end(), is_later);
  }

  // The heap is never empty: it holds the next tick and the next user.
  Step take() {
    std::deque<Step>& line = due(messages_) <= due(timeouts_) ? messages_ : timeouts_;
    if (due(line) < heap_.front().at) {
      const Step step = line.front();
      line.pop_front();
      return step;
    }
    std::pop_heap(heap_.begin(), heap_.end(), is_later);
    const Step step = heap_.back();
    heap_.pop_back();
    return step;
  }

  void lose_messages() { messages_.clear(); }

 private:
  static Time due(const std::deque<Step>& line) {
    return line.empty() ? Time::max() : line.front().at;
  }

  // Leaves no ties to the heap, whose order differs between standard libraries.
  static bool is_later(const Step& one, const Step& other) {
    if (one.at != other.at) return one.at > other.at;
    if (one.kind != other.kind) return one.kind > other.kind;
    return one.about.number > other.about.number;
  }

  std::deque<Step> messages_;
  std::deque<Step> timeouts_;
  std::vector<Step> heap_;
};

// Stock's queue. Calls whose callers have left cost the same work as others, but nobody can tell
// them apart any more: millions of them are kept as one number.
class Backlog {
 public:
  std::int64_t size() const { return abandoned_ + static_cast<std::int64_t>(calls_.size()); }

  void add(const Step& call) {
    while (!calls_.empty() && calls_.front().about.deadline < call.at) {
      calls_.pop_front();
      ++abandoned_;
    }
    calls_.push_back(call);
  }

  Try take_oldest() {
    if (abandoned_ > 0) return take_abandoned();
    const Try oldest = calls_.front().about;
    calls_.pop_front();
    return oldest;
  }

  Try take_newest() {
    if (calls_.empty()) return take_abandoned();
    const Try newest = calls_.back().about;
    calls_.pop_back();
    return newest;
  }

  void clear() {
    calls_.clear();
    abandoned_ = 0;
  }

 private:
  Try take_abandoned() {
    --abandoned_;
    return {};
  }

  std::deque<Step> calls_;
  std::int64_t abandoned_ = 0;
};

class Simulation {
 public:
  Simulation(const Incident& incident, const System& system)
      : incident_(incident), system_(system), arrivals_(incident.seed), luck_(arrivals_.fork(1)) {}

  // Users keep arriving after the end, uncounted, until the fate of those before them is known.
  Record run() {
    agenda_.add({.kind = Kind::tick});
    expect_user();
    while (now_ <= run_end || counted_jobs_ > 0) {
      const Step step = agenda_.take();
      now_ = step.at;
      handle(step);
    }
    return record_;
  }

 private:
  void handle(const Step& step) {
    switch (step.kind) {
      case Kind::tick:
        return on_tick();
      case Kind::user:
        return on_user();
      case Kind::call:
        return on_call(step);
      case Kind::served:
        return on_served(step.about);
      case Kind::success:
        return on_success(step.about);
      case Kind::failure:
        return on_failure(step.about);
      case Kind::pause_end:
        if (is_awaited(step.about)) try_once(step.about.job);
        return;
    }
  }

  // --- Users, the fault and the operator ---

  void expect_user() {
    const Duration gap = arrivals_.exponential(Duration{1s} / incident_.users_a_second());
    agenda_.add({.at = now_ + gap, .kind = Kind::user});
  }

  void on_user() {
    expect_user();
    const auto second = static_cast<std::uint8_t>(now_ / 1s);
    ++tally(second).users;
    if (!luck_.chance(turned_away_percent_)) begin({.second = second});
  }

  void on_tick() {
    agenda_.add({.at = now_ + 1s, .kind = Kind::tick});
    const auto second = now_ / 1s;
    if (second == fault_second) servers_ = incident_.servers_left();
    if (second == incident_.heal_second()) servers_ = stock_servers;
    if (second == incident_.rescue_second()) rescue();
    if (second == incident_.rescue_second() + turn_away_seconds) turned_away_percent_ = 0;
    if (second == run_seconds) record_.queue_at_end = backlog_.size();
    serve();
  }

  void rescue() {
    servers_ += system_.rescue.servers_added;
    turned_away_percent_ = system_.rescue.turned_away_percent;
    if (system_.rescue.ends_retries) system_.tries = 1;
    if (!system_.rescue.restarts) return;
    backlog_.clear();
    agenda_.lose_messages();
    for (std::uint32_t job = 0; job < jobs_.size(); ++job) {
      if (jobs_[job].awaited == 0) continue;
      if (jobs_[job].layer == app) {
        answer({.job = job, .number = jobs_[job].awaited}, Kind::failure);
      } else {
        forget(job);
      }
    }
  }

  Tally& tally(std::uint8_t second) {
    return second < run_seconds ? record_.seconds[second] : uncounted_;
  }

  // --- Callers ---

  void on_call(const Step& call) {
    if (call.layer == orders) return enqueue(call);
    begin({.caller = call.about,
           .layer = static_cast<std::uint8_t>(call.layer + 1),
           .second = call.second});
  }

  void begin(const Job& fresh) {
    if (unused_.empty()) {
      unused_.push_back(static_cast<std::uint32_t>(jobs_.size()));
      jobs_.push_back(fresh);
    }
    const std::uint32_t job = unused_.back();
    unused_.pop_back();
    jobs_[job] = fresh;
    if (fresh.second < run_seconds) ++counted_jobs_;
    int& savings = savings_[fresh.layer];
    savings = std::min(savings_max, savings + system_.budget_percent.value_or(0));
    try_once(job);
  }

  void try_once(std::uint32_t job) {
    Job& own = jobs_[job];
    const Time deadline = knows_deadline(own) ? own.caller.deadline : now_ + patience;
    if (deadline <= now_) return finish(job, Kind::failure);
    if (has_breaker(own) && !breaker_.admits(now_)) return finish(job, Kind::failure);
    ++own.tries;
    own.awaited = ++last_number_;
    const Try next{.deadline = deadline, .job = job, .number = own.awaited};
    agenda_.add_timeout({.at = deadline, .about = next, .kind = Kind::failure});
    agenda_.add_message({now_ + hop, next, Kind::call, own.layer, own.second});
  }

  void on_success(const Try& done) {
    if (!is_awaited(done)) return;
    if (has_breaker(jobs_[done.job])) breaker_.count_success(now_);
    finish(done.job, Kind::success);
  }

  void on_failure(const Try& failed) {
    if (!is_awaited(failed)) return;
    Job& own = jobs_[failed.job];
    if (has_breaker(own)) breaker_.count_failure(now_);
    if (!may_retry(own)) return finish(failed.job, Kind::failure);
    if (system_.budget_percent) savings_[own.layer] -= retry_price;
    if (system_.backoff == 0ms) return try_once(failed.job);
    own.awaited = ++last_number_;
    agenda_.add({.at = now_ + luck_.between(0ms, system_.backoff * (1 << (own.tries - 1))),
                 .about = {.job = failed.job, .number = own.awaited},
                 .kind = Kind::pause_end});
  }

  void finish(std::uint32_t job, Kind outcome) {
    const Job& own = jobs_[job];
    if (own.layer != app) answer(own.caller, outcome);
    if (own.layer == app && outcome == Kind::success) ++tally(own.second).answered;
    forget(job);
  }

  void forget(std::uint32_t job) {
    if (jobs_[job].second < run_seconds) --counted_jobs_;
    jobs_[job].awaited = 0;
    unused_.push_back(job);
  }

  void answer(const Try& asked, Kind outcome) {
    agenda_.add_message({.at = now_ + hop, .about = asked, .kind = outcome});
  }

  bool may_retry(const Job& job) const {
    if (job.layer < layers_max - system_.layers || job.tries >= system_.tries) return false;
    if (knows_deadline(job) && job.caller.deadline <= now_) return false;
    return !system_.budget_percent || savings_[job.layer] >= retry_price;
  }

  bool is_awaited(const Try& one) const {
    return one.number != 0 && jobs_[one.job].awaited == one.number;
  }
  bool knows_deadline(const Job& job) const { return system_.passes_deadline && job.layer != app; }
  bool has_breaker(const Job& job) const { return system_.has_breaker && job.layer == orders; }

  // --- Stock ---

  void enqueue(const Step& call) {
    ++tally(call.second).calls;
    if (system_.queue_max && backlog_.size() >= *system_.queue_max) return refuse(call.about);
    backlog_.add(call);
    serve();
  }

  void serve() {
    while (busy_ < servers_ && backlog_.size() > 0) {
      const Try next =
          system_.serves_newest_first ? backlog_.take_newest() : backlog_.take_oldest();
      if (system_.passes_deadline && now_ + system_.margin >= next.deadline) {
        refuse(next);
        continue;
      }
      ++busy_;
      const Duration work = std::exchange(owed_, 0ms) + luck_.exponential(mean_work);
      agenda_.add({.at = now_ + work, .about = next, .kind = Kind::served});
    }
  }

  void refuse(const Try& call) {
    if (servers_ > 0) owed_ += refusal_work;
    answer(call, Kind::failure);
  }

  void on_served(const Try& call) {
    --busy_;
    answer(call, luck_.chance(everyday_error_percent) ? Kind::failure : Kind::success);
    serve();
  }

  Incident incident_;
  System system_;
  Random arrivals_;
  Random luck_;
  Time now_{};
  Agenda agenda_;
  Record record_;
  Tally uncounted_;
  int turned_away_percent_ = 0;

  std::vector<Job> jobs_;
  std::vector<std::uint32_t> unused_;  // places in `jobs_`
  int counted_jobs_ = 0;               // unfinished, of users who arrived before the end
  std::uint32_t last_number_ = 0;
  std::array<int, layers_max> savings_{};
  WindowBreaker breaker_;

  Backlog backlog_;
  int servers_ = stock_servers;
  int busy_ = 0;
  Duration owed_{};  // for refusals: the next server that begins a call pays it
};

// 95% are answered. Among few users a handful of everyday errors is no outage either.
bool is_well(const Tally& tally) {
  const std::int64_t lost = tally.users - tally.answered;
  return lost <= tally.users / 20 + 4 && lost <= tally.answered;
}

}  // namespace

Tally Record::sum(int from, int to) const {
  Tally all;
  for (int second = from; second < to; ++second) {
    const Tally& one = seconds.at(static_cast<std::size_t>(second));
    all.users += one.users;
    all.answered += one.answered;
    all.calls += one.calls;
  }
  return all;
}

std::optional<int> Record::back_after(int from) const {
  constexpr int lasting_min = 5;  // a few good seconds at the very end prove nothing
  int since = run_seconds;
  while (since > from && is_well(sum(since - 1, since))) --since;
  if (run_seconds - since < lasting_min) return std::nullopt;
  return since - from;
}

Record simulate(const Incident& incident, const System& system) {
  return Simulation(incident, system).run();
}

int amplification(const System& system) {
  int calls = 1;
  for (int layer = 0; layer < system.layers; ++layer) calls *= system.tries;
  return calls;
}

}  // namespace dsys::service::storm
