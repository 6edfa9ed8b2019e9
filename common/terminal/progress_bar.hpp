// A line on standard error that shows how far a long piece of work has come: only on a terminal,
// and only once it has taken a second. It is gone when the work is done.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>

namespace dsys::terminal {

// "about 41 min left", when this share of the work has taken so many seconds.
std::string time_left(double share, double seconds);

class ProgressBar {
 public:
  explicit ProgressBar(std::string what);
  ProgressBar(const ProgressBar&) = delete;
  ProgressBar& operator=(const ProgressBar&) = delete;
  ~ProgressBar();

  void show(std::size_t done, std::size_t of);
  // The same for work in parts of different sizes: which part it is at, and from 0 to 1 how much of
  // all is done.
  void show_share(const std::string& where, double share);
  // The same for work whose end is not known.
  void say(const std::string& how_far);
  void say_with_time(const std::string& doing);
  // Makes room for a line of output; it comes again when it is next shown.
  void hide();

  bool is_seen() const { return on_terminal_; }

 private:
  bool is_due();
  double seconds_spent() const;
  void draw(const std::string& text);

  std::string what_;
  bool on_terminal_;
  bool shown_ = false;
  std::chrono::steady_clock::time_point begin_;
  std::chrono::steady_clock::time_point latest_;
};

}  // namespace dsys::terminal
