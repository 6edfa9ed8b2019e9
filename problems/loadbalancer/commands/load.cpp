#include "problems/loadbalancer/commands/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstddef>
#include <functional>
#include <memory>
#include <numeric>
#include <queue>
#include <string>
#include <utility>

namespace dsys::loadbalancer {
namespace {

// --- Chance ---

// Above 0 and below 1.
double uniform(Random& random) {
  return (static_cast<double>(random.next() >> 12U) + 0.5) * 0x1p-52;
}

double exponential(Random& random) {
  return -std::log(uniform(random));
}

// With the mean 1.
double drawn(Service service, Random& random) {
  constexpr double alpha = 2.5;
  constexpr double full_turn = 6.283185307179586;
  switch (service) {
    case Service::exponential:
      return exponential(random);
    case Service::constant:
      return 1;
    case Service::lognormal: {  // Box and Muller
      const double length = std::sqrt(2 * exponential(random));
      return std::exp(length * std::cos(full_turn * uniform(random)) - 0.5);
    }
    case Service::pareto:
      return (alpha - 1) / alpha * std::exp(exponential(random) / alpha);
  }
  return 1;
}

Duration nanoseconds(double count) {
  return Duration(std::llround(count));
}

// --- Latencies ---

// Counts in buckets, 64 between a number and its double: right to one part in a hundred.
class Latencies {
 public:
  void add(Duration latency) {
    sum_ += static_cast<double>(latency.count());
    ++count_;
    ++buckets_[bucket_of(static_cast<std::uint64_t>(latency.count()))];
  }
  Duration mean() const {
    return count_ == 0 ? Duration{} : nanoseconds(sum_ / static_cast<double>(count_));
  }
  Duration quantile(double part) const {
    const double rank = part * static_cast<double>(count_);
    double below = 0;
    for (std::size_t i = 0; i < buckets_.size(); ++i) {
      below += static_cast<double>(buckets_[i]);
      if (below >= rank && below > 0) return middle_of(i);
    }
    return {};
  }

 private:
  static constexpr unsigned digits = 6;

  static std::size_t bucket_of(std::uint64_t value) {
    const std::uint64_t number = std::max<std::uint64_t>(value, 1U << digits);
    const auto power = static_cast<unsigned>(std::bit_width(number)) - 1;
    return (std::size_t{power} << digits) + ((number >> (power - digits)) & 63U);
  }
  static Duration middle_of(std::size_t bucket) {
    const double power = std::exp2(static_cast<double>(bucket >> digits));
    return nanoseconds(power * (1 + (static_cast<double>(bucket & 63U) + 0.5) / 64));
  }

  std::array<std::uint64_t, std::size_t{64} << digits> buckets_{};
  std::uint64_t count_ = 0;
  double sum_ = 0;
};

// --- The run ---

struct Served {
  Time at{};
  Time since{};
  Place picked = 0;  // by the balancer, among those that it knows
  std::uint32_t balancer = 0;

  bool operator>(const Served& other) const { return at > other.at; }
};

struct Balancing {
  std::vector<Place> backends;  // that it knows
  std::unique_ptr<Contender> policy;
  std::size_t view = 0;  // what it knows of their loads
  Time next_news{};
};

// Where a backend's load is known at once.
struct Watcher {
  std::size_t view = 0;
  Place place = 0;
};

class Run {
 public:
  Run(const Question& question, const Entrant& entrant)
      : question_(question),
        chance_(Random{question.seed}.fork(1)),
        services_(Random{question.seed}.fork(2)),
        choices_(Random{question.seed}.fork(3)) {
    for (const std::uint32_t weight : question.weights) loads_.push_back({0, weight});
    const auto backends = static_cast<std::uint32_t>(loads_.size());
    watchers_.resize(backends);
    for (std::uint32_t i = 0; i < question.balancers; ++i) {
      Balancing balancer{.backends =
                             subset_of(backends, is_subset() ? question.subset : backends, i)};
      std::vector<std::uint32_t> weights;
      weights.reserve(balancer.backends.size());
      for (const Place place : balancer.backends) weights.push_back(question.weights[place]);
      // Balancers that know everything at once share one view.
      if (i == 0 || is_subset() || is_stale()) add_view(balancer.backends, weights);
      balancer.view = views_.size() - 1;
      balancer.policy = entrant.make(weights, i);
      balancer.next_news = question.stale * i / question.balancers;
      balancers_.push_back(std::move(balancer));
    }
    free_at_.resize(loads_.size());
    outcome_.requests.resize(loads_.size());
  }

  Outcome play(const std::function<void(Time)>& progress) {
    const double capacity =
        std::accumulate(question_.weights.begin(), question_.weights.end(), 0.0) /
        static_cast<double>(question_.mean_service.count());
    const double pause = 1 / (capacity * question_.load);
    Time now = nanoseconds(pause * exponential(chance_));
    for (std::uint64_t count = 0; now < question_.length; ++count) {
      if (count % 8192 == 0 && progress) progress(now);
      finish_until(now);
      begin(now);
      now += nanoseconds(pause * exponential(chance_));
    }
    finish_until(Time::max());
    outcome_.mean = latencies_.mean();
    outcome_.median = latencies_.quantile(0.5);
    outcome_.p99 = latencies_.quantile(0.99);
    outcome_.p999 = latencies_.quantile(0.999);
    outcome_.fairness = fairness();
    return std::move(outcome_);
  }

 private:
  void add_view(const std::vector<Place>& backends, const std::vector<std::uint32_t>& weights) {
    for (Place place = 0; !is_stale() && place < backends.size(); ++place) {
      watchers_[backends[place]].push_back({views_.size(), place});
    }
    views_.emplace_back(weights);
  }

  void set_requests(Place backend, std::uint32_t requests) {
    loads_[backend].requests = requests;
    for (const Watcher& one : watchers_[backend]) views_[one.view].set(one.place, requests);
  }

  void begin(Time now) {
    const std::size_t number =
        balancers_.size() == 1 ? 0 : static_cast<std::size_t>(chance_.below(balancers_.size()));
    Balancing& balancer = balancers_[number];
    if (is_stale() && now >= balancer.next_news) hear_news(balancer, now);
    const auto key = fmt::format_int(chance_.below(keys));
    const Place picked = balancer.policy->pick(
        {.known = views_[balancer.view], .key = {key.data(), key.size()}, .random = choices_});
    const Place place = balancer.backends[picked];
    ++outcome_.requests[place];
    set_requests(place, loads_[place].requests + 1);
    outcome_.longest_queue =
        std::max<std::uint64_t>(outcome_.longest_queue, loads_[place].requests);
    under_way_.push({end_of(place, now), now, picked, static_cast<std::uint32_t>(number)});
  }

  bool is_subset() const { return question_.subset > 0; }
  bool is_stale() const { return question_.stale > Duration{}; }

  void hear_news(Balancing& balancer, Time now) {
    for (Place place = 0; place < balancer.backends.size(); ++place) {
      views_[balancer.view].set(place, loads_[balancer.backends[place]].requests);
    }
    while (balancer.next_news <= now) balancer.next_news += question_.stale;
  }

  Time end_of(Place place, Time now) {
    const double wanted = drawn(question_.service.service, services_);
    if (place < question_.failing) {
      ++outcome_.errors;
      return now + 1ms;
    }
    const bool is_slow = place >= loads_.size() - question_.slow;
    const double takes = wanted * static_cast<double>(question_.mean_service.count()) *
                         (is_slow ? question_.slowness : 1) / loads_[place].weight;
    free_at_[place] = std::max(free_at_[place], now) + nanoseconds(takes);
    return free_at_[place];
  }

  void finish_until(Time now) {
    while (!under_way_.empty() && under_way_.top().at <= now) {
      const Served done = under_way_.top();
      under_way_.pop();
      Balancing& balancer = balancers_[done.balancer];
      const Place backend = balancer.backends[done.picked];
      set_requests(backend, loads_[backend].requests - 1);
      latencies_.add(done.at - done.since);
      balancer.policy->end(done.picked, done.at - done.since, done.at);
    }
  }

  double fairness() const {
    double sum = 0;
    double squares = 0;
    for (std::size_t i = 0; i < loads_.size(); ++i) {
      const double share = static_cast<double>(outcome_.requests[i]) / loads_[i].weight;
      sum += share;
      squares += share * share;
    }
    return squares > 0 ? sum * sum / (static_cast<double>(loads_.size()) * squares) : 0;
  }

  static constexpr std::uint64_t keys = 10'000;

  const Question& question_;
  Random chance_;    // when requests come, from whom, and by which balancer
  Random services_;  // how long they take
  Random choices_;   // of the policies
  std::vector<Load> loads_;
  std::vector<Time> free_at_;
  std::vector<Balancing> balancers_;
  std::vector<KnownLoads> views_;
  std::vector<std::vector<Watcher>> watchers_;  // of each backend
  std::priority_queue<Served, std::vector<Served>, std::greater<>> under_way_;
  Latencies latencies_;
  Outcome outcome_;
};

}  // namespace

Outcome outcome_of(const Question& question, const Entrant& entrant,
                   const std::function<void(Time)>& progress) {
  return Run(question, entrant).play(progress);
}

}  // namespace dsys::loadbalancer
