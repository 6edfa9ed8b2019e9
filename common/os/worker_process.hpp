// A forked copy of this process that runs one task and can be killed at any time. The programs that
// it has started die with it.
#pragma once

#include "common/os/descriptor.hpp"

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include <sys/types.h>

namespace dsys {

class WorkerProcess {
 public:
  using Send = std::function<void(std::string_view text)>;
  using ReportError = void (*)(std::string_view message);

  // The worker runs `task`, which can send text to the parent. If the task throws, the worker calls
  // `report_error` and exits. The calling process must be single-threaded, so it must not have
  // launched a program. Throws NotJudged if no process or pipe can be created.
  WorkerProcess(ReportError report_error, const std::function<void(const Send& send)>& task);
  WorkerProcess(const WorkerProcess&) = delete;
  WorkerProcess& operator=(const WorkerProcess&) = delete;
  ~WorkerProcess();  // kills the worker

  pid_t pid() const { return pid_; }
  const std::string& output() const { return output_; }  // received so far
  bool has_ended() const { return !pipe_.is_open(); }

  // Receives what the workers have sent. Returns when a worker has sent something or has ended, on
  // timeout, or on a signal.
  static void wait_for_output(std::span<WorkerProcess* const> workers, int milliseconds);

 private:
  void read_some();

  pid_t pid_ = -1;
  Descriptor pipe_;
  std::string output_;
};

}  // namespace dsys
