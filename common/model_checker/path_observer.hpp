// What happens on a path of a search, told to an observer with numbers and times.
#pragma once

#include "common/trace/event.hpp"

#include <chrono>
#include <cstdint>

namespace dsys::model_checker {

// By itself it tells nobody. The time of an event is the number of its step, in milliseconds.
class PathObserver {
 public:
  PathObserver() = default;
  explicit PathObserver(Observer& observer) : observer_(&observer) {}

  bool is_on() const { return observer_ != nullptr && !is_silent_; }
  void report(Event event) {
    if (!is_on()) return;
    event.number = ++number_;
    event.time = std::chrono::milliseconds{step_};
    observer_->observe(event);
  }
  void begin_step() { ++step_; }
  // While a way is tried that is not the one taken.
  void silence(bool is_silent) { is_silent_ = is_silent; }

 private:
  Observer* observer_ = nullptr;
  std::uint64_t number_ = 0;
  std::uint64_t step_ = 0;
  bool is_silent_ = false;
};

// Ends a telling when it goes, also if a program fails on the way.
class ScopedPathObserver {
 public:
  explicit ScopedPathObserver(PathObserver& path_observer) : path_observer_(path_observer) {}
  ScopedPathObserver(const ScopedPathObserver&) = delete;
  ScopedPathObserver& operator=(const ScopedPathObserver&) = delete;
  ~ScopedPathObserver() { path_observer_ = {}; }

 private:
  PathObserver& path_observer_;
};

}  // namespace dsys::model_checker
