// Shows on a terminal that a long check goes on. A thread does it, because the searches know
// neither a screen nor how far they have to go; without a terminal there is no thread.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>

namespace dsys::history {

class Ticker {
 public:
  Ticker() = default;
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;
  ~Ticker() { stop(); }

  void start();
  void have_read(std::uint64_t records) { records_.store(records, std::memory_order_relaxed); }
  void have_read_all() { has_read_all_ = true; }
  // Takes its line off the screen.
  void stop();

 private:
  void show_until_stopped();

  std::atomic<std::uint64_t> records_ = 0;
  std::atomic<bool> has_read_all_ = false;
  std::mutex mutex_;
  std::condition_variable stopped_;
  bool is_stopped_ = false;
  std::thread thread_;
};

}  // namespace dsys::history
