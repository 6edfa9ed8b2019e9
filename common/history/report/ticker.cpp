#include "common/history/report/ticker.hpp"

#include "common/terminal/progress_bar.hpp"

#include <fmt/format.h>

#include <chrono>
#include <new>
#include <system_error>

#include <unistd.h>

namespace dsys::history {

void Ticker::start() {
  if (isatty(STDERR_FILENO) == 0) return;
  try {
    thread_ = std::thread([this] { show_until_stopped(); });
  } catch (const std::system_error&) {
    // Where no thread can be had, the check does without its progress.
  }
}

void Ticker::stop() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  stopped_.notify_one();
  thread_.join();
}

void Ticker::show_until_stopped() {
  using namespace std::chrono_literals;
  const auto begin = std::chrono::steady_clock::now();
  std::unique_lock lock(mutex_);
  try {
    terminal::ProgressBar bar("history check");
    while (!stopped_.wait_for(lock, 250ms, [this] { return is_stopped_; })) {
      bar.say(fmt::format("{} records read{}, {} s", records_.load(),
                          has_read_all_ ? ", judging" : "",
                          (std::chrono::steady_clock::now() - begin) / 1s));
    }
  } catch (const std::bad_alloc&) {
    // The checker has taken all that there is, and tells the user if it needs more.
  }
}

}  // namespace dsys::history
