#include "common/os/worker_process.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/os/os.hpp"
#include "common/os/process.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <exception>
#include <optional>
#include <utility>
#include <vector>

#include <poll.h>
#include <unistd.h>

namespace dsys {
namespace {

void write_all(int end, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(end, text.data(), text.size());
    if (written < 0 && errno != EINTR) return;
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
}

// Exits instead of returning into the call stack that was copied from the parent.
[[noreturn]] void run_worker(WorkerProcess::ReportError report_error,
                             const std::function<void(const WorkerProcess::Send&)>& task, int end) {
  for (const int one : {SIGINT, SIGTERM, SIGHUP}) (void)std::signal(one, SIG_DFL);
  try {
    task([end](std::string_view text) { write_all(end, text); });
  } catch (const std::exception& error) {
    report_error(error.what());
    _exit(exit_internal);
  }
  _exit(exit_fine);
}

}  // namespace

WorkerProcess::WorkerProcess(ReportError report_error,
                             const std::function<void(const Send& send)>& task) {
  std::optional<Pipe> ends = make_pipe();
  if (!ends) throw NotJudged("no more files may be open (`ulimit -n`)");
  (void)std::fflush(nullptr);
  const pid_t parent = getpid();
  pid_ = fork_process();
  if (pid_ < 0) throw NotJudged("no process is left for the grade");
  if (pid_ == 0) {
    (void)os::signal_at_end_of_parent(SIGKILL);
    if (getppid() != parent) _exit(exit_fine);
    ends->read_end.close();
    run_worker(report_error, task, ends->write_end.number());
  }
  pipe_ = std::move(ends->read_end);
}

WorkerProcess::~WorkerProcess() {
  pipe_.close();
  kill_and_wait(pid_, SIGKILL);
}

void WorkerProcess::wait_for_output(std::span<WorkerProcess* const> workers, int milliseconds) {
  std::vector<pollfd> ends;
  for (const WorkerProcess* const one : workers) ends.push_back({one->pipe_.number(), POLLIN, 0});
  if (poll(ends.data(), ends.size(), milliseconds) <= 0) return;
  for (std::size_t i = 0; i < ends.size(); ++i) {
    if (ends[i].revents != 0) workers[i]->read_some();
  }
}

void WorkerProcess::read_some() {
  std::array<char, 65'536> part{};
  const ssize_t size = read(pipe_.number(), part.data(), part.size());
  if (size > 0) output_.append(part.data(), static_cast<std::size_t>(size));
  if (size == 0) pipe_.close();
}

}  // namespace dsys
