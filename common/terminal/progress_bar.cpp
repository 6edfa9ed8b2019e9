#include "common/terminal/progress_bar.hpp"

#include "common/core/time.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <utility>

#include <unistd.h>

namespace dsys::terminal {
namespace {

std::string gauge(double share, std::size_t width) {
  const auto full = static_cast<std::size_t>(std::min(share, 1.0) * static_cast<double>(width));
  return fmt::format("[{:<{}}]", std::string(full, '='), width);
}

}  // namespace

std::string time_left(double share, double seconds) {
  const double left = seconds * std::max(1 - share, 0.0) / share;
  if (left < 120) return fmt::format("about {:.0f} s left", left);
  if (left < 7200) return fmt::format("about {:.0f} min left", left / 60);
  return fmt::format("about {:.0f} h left", left / 3600);
}

ProgressBar::ProgressBar(std::string what)
    : what_(std::move(what)),
      on_terminal_(isatty(STDERR_FILENO) != 0),
      begin_(std::chrono::steady_clock::now()) {}

ProgressBar::~ProgressBar() {
  hide();
}

void ProgressBar::hide() {
  if (std::exchange(shown_, false)) (void)std::fputs("\r\033[K", stderr);
}

bool ProgressBar::is_due() {
  const auto now = std::chrono::steady_clock::now();
  if (!on_terminal_ || now - begin_ <= 1s || now - latest_ <= 100ms) return false;
  latest_ = now;
  shown_ = true;
  return true;
}

void ProgressBar::draw(const std::string& text) {
  (void)std::fputs(fmt::format("\r{}{}\033[K", what_, text).c_str(), stderr);
  (void)std::fflush(stderr);
}

double ProgressBar::seconds_spent() const {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin_).count();
}

void ProgressBar::show(std::size_t done, std::size_t of) {
  constexpr std::size_t width = 20;
  if (done == 0 || !is_due()) return;
  const double share = static_cast<double>(done) / static_cast<double>(of);
  draw(fmt::format(" {} {} of {}, {}", gauge(share, width), done, of,
                   time_left(share, seconds_spent())));
}

void ProgressBar::show_share(const std::string& where, double share) {
  constexpr std::size_t width = 10;
  if (share <= 0 || !is_due()) return;
  draw(fmt::format("{} {} {} in all", where, gauge(share, width),
                   time_left(share, seconds_spent())));
}

void ProgressBar::say_with_time(const std::string& doing) {
  if (is_due()) draw(fmt::format(": {}, {:.0f} s", doing, seconds_spent()));
}

void ProgressBar::say(const std::string& how_far) {
  if (is_due()) draw(": " + how_far);
}

}  // namespace dsys::terminal
