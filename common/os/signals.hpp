// Scoped signal dispositions. Each destructor restores the previous disposition.
#pragma once

#include <csignal>

namespace dsys {

// The signal interrupts a blocking read instead of killing the process.
class ScopedSignalInterrupt {
 public:
  explicit ScopedSignalInterrupt(int signal) : signal_(signal) {
    struct sigaction wakes {};
    wakes.sa_handler = [](int /*signal*/) {};
    (void)sigaction(signal_, &wakes, &before_);  // without SA_RESTART
  }
  ScopedSignalInterrupt(const ScopedSignalInterrupt&) = delete;
  ScopedSignalInterrupt& operator=(const ScopedSignalInterrupt&) = delete;
  ~ScopedSignalInterrupt() { (void)sigaction(signal_, &before_, nullptr); }

 private:
  int signal_;
  struct sigaction before_ {};
};

// The signal only sets a flag. At most one instance may exist at a time.
class ScopedSignalFlag {
 public:
  explicit ScopedSignalFlag(int signal) : signal_(signal) {
    flag = 0;
    before_ = std::signal(signal, [](int /*signal*/) { flag = 1; });
  }
  ScopedSignalFlag(const ScopedSignalFlag&) = delete;
  ScopedSignalFlag& operator=(const ScopedSignalFlag&) = delete;
  ~ScopedSignalFlag() { (void)std::signal(signal_, before_); }

  bool is_set() const { return flag != 0; }

 private:
  static inline volatile std::sig_atomic_t flag = 0;
  int signal_;
  void (*before_)(int) = nullptr;
};

// The signal is ignored.
class ScopedSignalIgnore {
 public:
  explicit ScopedSignalIgnore(int signal)
      : signal_(signal), before_(std::signal(signal, SIG_IGN)) {}
  ScopedSignalIgnore(const ScopedSignalIgnore&) = delete;
  ScopedSignalIgnore& operator=(const ScopedSignalIgnore&) = delete;
  ~ScopedSignalIgnore() { (void)std::signal(signal_, before_); }

 private:
  int signal_;
  void (*before_)(int);
};

}  // namespace dsys
