#include "problems/cache/commands/simulation.hpp"

#include "common/core/error.hpp"
#include "common/os/parallel_for.hpp"
#include "problems/cache/commands/optimum.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <filesystem>
#include <limits>
#include <memory>
#include <mutex>
#include <system_error>
#include <utility>

namespace dsys::cache {
namespace {

constexpr std::uint64_t kept_max = 30'000'000;  // requests: a gigabyte

using Requests = std::vector<Request>;

// Requests that were read, as long as there are not too many.
class Memory {
 public:
  void add(Requests&& requests) {
    count_ += requests.size();
    if (is_whole()) {
      pieces_.push_back(std::move(requests));
    } else {
      pieces_.clear();
    }
  }
  bool is_whole() const { return count_ <= kept_max; }
  const std::vector<Requests>& pieces() const { return pieces_; }

 private:
  std::vector<Requests> pieces_;
  std::uint64_t count_ = 0;
};

// Each policy at each size.
class Field {
 public:
  Field(const Simulation& simulation, const std::vector<Bound>& bounds) {
    for (const PolicyText* const policy : simulation.policies) {
      for (const Bound& bound : bounds) caches_.push_back(policy->make(bound));
    }
  }
  std::size_t size() const { return caches_.size(); }
  Contestant& operator[](std::size_t i) { return *caches_[i]; }

  std::vector<std::vector<Score>> scores(std::size_t sizes) const {
    std::vector<std::vector<Score>> scores;
    for (std::size_t i = 0; i < caches_.size(); ++i) {
      if (i % sizes == 0) scores.emplace_back();
      scores.back().push_back(caches_[i]->score());
    }
    return scores;
  }

 private:
  std::vector<std::unique_ptr<Contestant>> caches_;
};

class Run {
 public:
  explicit Run(const Simulation& simulation) : simulation_(simulation) {}

  Measurement measure() {
    const bool is_relative = std::any_of(simulation_.sizes.begin(), simulation_.sizes.end(),
                                         [](const SizeWish& one) { return one.part > 0; });
    is_relative ? count_first() : read_once();
    if (memory_.is_whole()) find_optimum();
    doubt_result();
    return std::move(result_);
  }

 private:
  void read_once() {
    TraceReader reader(simulation_.source);
    set_bounds(reader.expires());
    run_all(reader);
  }

  // So many keys there are: only then it is known how large the caches are.
  void count_first() {
    bool expires = false;
    {
      TraceReader reader(simulation_.source);
      expires = reader.expires();
      Shelf seen(std::numeric_limits<Slot>::max());
      for (Requests next; reader.read(next);) {
        note(next);
        for (const Request& one : next) {
          if (seen.find(one.key) != no_slot) continue;
          (void)seen.add(one.key, 1);
          ++result_.keys;
        }
        memory_.add(std::move(next));
        if (!memory_.is_whole() && !can_read_again()) refuse_length();
      }
      keep_remarks(reader);
    }
    set_bounds(expires);
    if (!memory_.is_whole()) {
      result_.requests = result_.reads = 0;
      TraceReader again(simulation_.source);
      return run_all(again);
    }
    Field field(simulation_, result_.bounds);
    std::atomic<std::size_t> done = 0;
    parallel_for(0, field.size(), simulation_.jobs, [&](std::size_t i) {
      for (const Requests& piece : memory_.pieces()) {
        field[i].take(piece);
        report(fmt::format("{}% of {} requests through {} caches",
                           100 * ++done / (field.size() * memory_.pieces().size()),
                           result_.requests, field.size()));
      }
      return true;
    });
    result_.scores = field.scores(result_.bounds.size());
  }

  bool can_read_again() const {
    const std::vector<std::string>& paths = simulation_.source.paths;
    return std::all_of(paths.begin(), paths.end(), [](const std::string& path) {
      std::error_code error;
      return path != "-" && std::filesystem::is_regular_file(path, error);
    });
  }

  [[noreturn]] static void refuse_length() {
    throw UsageError(
        fmt::format("--size: more than {} requests come through a pipe, and how many keys they "
                    "have is known only in the end; give sizes in entries, or a file",
                    kept_max));
  }

  // One thread reads on while the others let the caches have what was read before.
  void run_all(TraceReader& reader) {
    Field field(simulation_, result_.bounds);
    Requests now;
    Requests next;
    bool goes_on = reader.read(now);
    while (goes_on) {
      note(now);
      parallel_for(0, field.size() + 1, simulation_.jobs, [&](std::size_t i) {
        if (i == 0) {
          goes_on = reader.read(next);
        } else {
          field[i - 1].take(now);
        }
        return true;
      });
      memory_.add(std::exchange(now, std::exchange(next, {})));
    }
    keep_remarks(reader);
    result_.scores = field.scores(result_.bounds.size());
  }

  void note(const Requests& requests) {
    result_.requests += requests.size();
    result_.reads += static_cast<std::uint64_t>(std::count_if(
        requests.begin(), requests.end(), [](const Request& one) { return one.is_read(); }));
    report(fmt::format("{} requests read", result_.requests));
  }

  void report(const std::string& how_far) {
    const std::scoped_lock lock(reporting_);
    if (simulation_.progress) simulation_.progress(how_far);
  }

  void keep_remarks(const TraceReader& reader) {
    result_.remarks = reader.remarks();
    const auto is_in_bytes = [](const SizeWish& one) {
      return one.bound.measure == Measure::bytes;
    };
    if (!reader.has_sizes() &&
        std::any_of(simulation_.sizes.begin(), simulation_.sizes.end(), is_in_bytes)) {
      result_.remarks.emplace_back("no column has the size, so each value counts as one byte");
    }
  }

  void doubt_result() {
    if (result_.reads == 0) result_.remarks.emplace_back("no request is a read, so none can miss");
    if (result_.requests > 1 && 10 * result_.keys >= 9 * result_.requests) {
      result_.remarks.emplace_back(
          "nearly every key comes once: are these lines keys? See --columns");
    }
  }

  void set_bounds(bool expires) {
    for (const SizeWish& one : simulation_.sizes) {
      Bound bound = one.bound;
      if (one.part > 0) {
        const double entries = one.part * static_cast<double>(result_.keys);
        bound.capacity = std::max<std::uint64_t>(1, static_cast<std::uint64_t>(entries));
      }
      bound.expires = expires;
      result_.bounds.push_back(bound);
    }
  }

  void find_optimum() {
    result_.optimum.resize(result_.bounds.size());
    report("looking ahead, for the optimum");
    const Future future(memory_.pieces(), result_.bounds.front().expires);
    result_.keys = future.keys();
    parallel_for(0, result_.bounds.size(), simulation_.jobs, [&](std::size_t i) {
      if (result_.bounds[i].measure == Measure::entries) {
        report(fmt::format("the optimum, size {} of {}", i + 1, result_.bounds.size()));
        result_.optimum[i] = optimum_of(memory_.pieces(), future, result_.bounds[i].capacity);
      }
      return true;
    });
  }

  const Simulation& simulation_;
  Memory memory_;
  Measurement result_;
  std::mutex reporting_;
};

}  // namespace

Measurement measure(const Simulation& simulation) {
  return Run(simulation).measure();
}

}  // namespace dsys::cache
