// What a signal does for a while.
#pragma once

#include <csignal>

namespace dsys::screen {

// While it lives, the signal ends a read that waits, in place of the program.
class EndsRead {
 public:
  explicit EndsRead(int signal) : signal_(signal) {
    struct sigaction wakes {};
    wakes.sa_handler = [](int /*signal*/) {};
    (void)sigaction(signal_, &wakes, &before_);  // without SA_RESTART
  }
  EndsRead(const EndsRead&) = delete;
  EndsRead& operator=(const EndsRead&) = delete;
  ~EndsRead() { (void)sigaction(signal_, &before_, nullptr); }

 private:
  int signal_;
  struct sigaction before_ {};
};

// While it lives, the signal is only remembered, whenever it comes. One at a time.
class Remembered {
 public:
  explicit Remembered(int signal) : signal_(signal) {
    came = 0;
    before_ = std::signal(signal, [](int /*signal*/) { came = 1; });
  }
  Remembered(const Remembered&) = delete;
  Remembered& operator=(const Remembered&) = delete;
  ~Remembered() { (void)std::signal(signal_, before_); }

  bool has_come() const { return came != 0; }

 private:
  static inline volatile std::sig_atomic_t came = 0;
  int signal_;
  void (*before_)(int) = nullptr;
};

// While it lives, the signal does nothing to this process.
class Ignored {
 public:
  explicit Ignored(int signal) : signal_(signal), before_(std::signal(signal, SIG_IGN)) {}
  Ignored(const Ignored&) = delete;
  Ignored& operator=(const Ignored&) = delete;
  ~Ignored() { (void)std::signal(signal_, before_); }

 private:
  int signal_;
  void (*before_)(int);
};

}  // namespace dsys::screen
