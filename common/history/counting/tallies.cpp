#include "common/history/counting/tallies.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <map>
#include <utility>

namespace dsys::history {
namespace {

constexpr Timestamp at_no_time = std::numeric_limits<Timestamp>::max();

// --- The queue ---

// What happened to one value.
struct Visits {
  std::vector<std::size_t> enqueues;  // in the order of their invocations
  std::vector<std::size_t> dequeues;  // in the order of their completions

  // How many enqueues there are beyond the dequeues: these may be in the queue to the end.
  std::size_t left() const { return enqueues.size() - std::min(enqueues.size(), dequeues.size()); }
};

class Bag {
 public:
  explicit Bag(std::span<const ObjectOperation> operations) : operations_(operations) {
    for (std::size_t i = 0; i < operations.size(); ++i) {
      const ObjectOperation& one = operations[i];
      if (one.call.action == Action::enqueue) visits_[one.call.value].enqueues.push_back(i);
      if (one.call.action != Action::dequeue) continue;
      if (!one.answer) {
        takers_.push_back(one.invoked);
      } else if (*one.answer == null_value) {
        empties_.push_back(i);
      } else {
        visits_[*one.answer].dequeues.push_back(i);
      }
    }
    for (auto& [value, visits] : visits_) {
      sort_by(visits.enqueues, &ObjectOperation::invoked);
      sort_by(visits.dequeues, &ObjectOperation::completed);
    }
    std::sort(takers_.begin(), takers_.end());
  }

  std::vector<BagFault> faults() {
    for (const auto& [value, visits] : visits_) check_taken(visits);
    if (!empties_.empty()) check_empties();
    std::sort(faults_.begin(), faults_.end(), [&](const BagFault& left, const BagFault& right) {
      return operations_[left.operation].completed < operations_[right.operation].completed;
    });
    return std::move(faults_);
  }

 private:
  void sort_by(std::vector<std::size_t>& places, Timestamp ObjectOperation::*timestamp) const {
    std::stable_sort(places.begin(), places.end(), [&](std::size_t left, std::size_t right) {
      return operations_[left].*timestamp < operations_[right].*timestamp;
    });
  }

  // An enqueue does no harm by being early, nor a dequeue by being late.
  void check_taken(const Visits& visits) {
    std::size_t enqueued = 0;
    std::size_t dequeued = 0;
    for (std::size_t i = 0; i < visits.dequeues.size(); ++i) {
      const Timestamp end = operations_[visits.dequeues[i]].completed;
      while (enqueued < visits.enqueues.size() &&
             operations_[visits.enqueues[enqueued]].invoked < end) {
        ++enqueued;
      }
      if (dequeued < enqueued) {
        ++dequeued;
      } else if (dequeued == 0) {
        faults_.push_back({.complaint = BagComplaint::never_put, .operation = visits.dequeues[i]});
      } else {
        faults_.push_back({.complaint = BagComplaint::taken_again,
                           .operation = visits.dequeues[i],
                           .other = visits.dequeues[i - 1]});
      }
    }
  }

  // The queue is as empty as it can be if each value comes late and leaves early. What is then
  // still in it, and was never seen to leave, may have been taken by a dequeue of unknown outcome.
  struct Step {
    Timestamp at = 0;
    const Visits* visits = nullptr;
    int change = 0;  // of how many there are; 0: one more of unknown outcome begins
  };

  void check_empties() {
    std::vector<Step> steps;
    for (const auto& [value, visits] : visits_) {
      for (const std::size_t one : visits.enqueues) {
        if (!operations_[one].answer) continue;
        steps.push_back({.at = operations_[one].completed, .visits = &visits, .change = 1});
      }
      for (const std::size_t one : visits.dequeues) {
        steps.push_back({.at = operations_[one].invoked, .visits = &visits, .change = -1});
      }
    }
    for (const Timestamp at : takers_) steps.push_back({.at = at});
    std::sort(steps.begin(), steps.end(),
              [](const Step& left, const Step& right) { return left.at < right.at; });
    std::vector<std::pair<Timestamp, Timestamp>> may_be_empty{
        {std::numeric_limits<Timestamp>::min(), 0}};
    std::map<const Visits*, int> held;
    std::size_t stuck = 0;   // in it, and seen to leave only later
    std::size_t silent = 0;  // in it, and never seen to leave
    std::size_t takers = 0;
    const auto is_empty = [&] { return stuck == 0 && silent <= takers; };
    for (const Step& step : steps) {
      const bool was_empty = is_empty();
      if (step.visits == nullptr) {
        ++takers;
      } else {
        const auto count = [&](int sign) {
          const auto present = static_cast<std::size_t>(std::max(held[step.visits], 0));
          const std::size_t may_stay = std::min(present, step.visits->left());
          silent += static_cast<std::size_t>(sign) * may_stay;
          stuck += static_cast<std::size_t>(sign) * (present - may_stay);
        };
        count(-1);
        held[step.visits] += step.change;
        count(1);
      }
      if (was_empty && !is_empty()) may_be_empty.back().second = step.at;
      if (!was_empty && is_empty()) may_be_empty.emplace_back(step.at, 0);
    }
    if (is_empty()) may_be_empty.back().second = at_no_time;
    for (const std::size_t one : empties_) check_empty(one, may_be_empty);
  }

  void check_empty(std::size_t place,
                   const std::vector<std::pair<Timestamp, Timestamp>>& may_be_empty) {
    const ObjectOperation& one = operations_[place];
    const auto after =
        std::partition_point(may_be_empty.begin(), may_be_empty.end(),
                             [&](const auto& time) { return time.second <= one.invoked; });
    if (after != may_be_empty.end() && after->first < one.completed) return;
    faults_.push_back(
        {.complaint = BagComplaint::not_empty, .operation = place, .other = held_at(one.invoked)});
  }

  // The enqueue of something that the queue held at that moment.
  std::optional<std::size_t> held_at(Timestamp timestamp) const {
    for (const auto& [value, visits] : visits_) {
      std::size_t present = 0;
      std::size_t latest = 0;
      for (const std::size_t one : visits.enqueues) {
        if (!operations_[one].answer || operations_[one].completed > timestamp) continue;
        ++present;
        latest = one;
      }
      const auto gone = static_cast<std::size_t>(
          std::count_if(visits.dequeues.begin(), visits.dequeues.end(),
                        [&](std::size_t one) { return operations_[one].invoked < timestamp; }));
      if (present > gone) return latest;
    }
    return std::nullopt;
  }

  std::span<const ObjectOperation> operations_;
  std::map<Value, Visits> visits_;
  std::vector<Timestamp> takers_;     // dequeues of unknown outcome, by their invocations
  std::vector<std::size_t> empties_;  // those that found nothing
  std::vector<BagFault> faults_;
};

}  // namespace

std::vector<BagFault> judge_bag(std::span<const ObjectOperation> operations) {
  return Bag(operations).faults();
}

// --- The counter ---

std::vector<CounterFault> judge_counter(std::span<const CounterOperation> operations) {
  struct Step {
    Timestamp at = 0;
    std::size_t operation = 0;
    bool is_end = false;
  };
  std::vector<Step> steps;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    steps.push_back({.at = operations[i].invoked, .operation = i});
    if (operations[i].is_known) {
      steps.push_back({.at = operations[i].completed, .operation = i, .is_end = true});
    }
  }
  std::sort(steps.begin(), steps.end(),
            [](const Step& left, const Step& right) { return left.at < right.at; });
  // Each addition counts towards one bound from its invocation on, and towards the other from its
  // completion on.
  std::int64_t least = 0;
  std::int64_t most = 0;
  std::map<std::size_t, CounterFault> running;  // reads
  std::vector<CounterFault> faults;
  for (const Step& step : steps) {
    const CounterOperation& one = operations[step.operation];
    if (one.is_read) {
      if (!one.is_known) continue;
      if (!step.is_end) {
        running[step.operation] = {.read = step.operation, .least = least, .most = most};
        continue;
      }
      const CounterFault bounds = running.at(step.operation);
      if (one.number < bounds.least || one.number > bounds.most) faults.push_back(bounds);
      running.erase(step.operation);
      continue;
    }
    const bool raises_most = (one.number > 0) != step.is_end;
    (raises_most ? most : least) += one.number;
    for (auto& [place, bounds] : running) {
      bounds.least = std::min(bounds.least, least);
      bounds.most = std::max(bounds.most, most);
    }
  }
  return faults;
}

std::vector<SumRange> final_sums(std::span<const CounterOperation> operations) {
  // From the least sum on, each uncertain addition is a step up that may be taken.
  std::int64_t least = 0;
  std::vector<std::int64_t> steps;
  for (const CounterOperation& one : operations) {
    if (one.is_read || one.number == 0) continue;
    if (one.is_known || one.number < 0) least += one.number;
    if (!one.is_known) steps.push_back(std::abs(one.number));
  }
  std::sort(steps.begin(), steps.end());  // small steps first leave few gaps
  std::vector<SumRange> sums{{least, least}};
  for (const std::int64_t step : steps) {
    std::vector<SumRange> both = sums;
    for (const SumRange& one : sums) both.push_back({one.least + step, one.most + step});
    std::inplace_merge(
        both.begin(), both.begin() + static_cast<std::ptrdiff_t>(sums.size()), both.end(),
        [](const SumRange& one, const SumRange& other) { return one.least < other.least; });
    sums.clear();
    for (const SumRange& one : both) {
      if (sums.empty() || one.least - 1 > sums.back().most) sums.push_back(one);
      sums.back().most = std::max(sums.back().most, one.most);
    }
  }
  return sums;
}

}  // namespace dsys::history
