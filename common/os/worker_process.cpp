#include "common/os/worker_process.hpp"

#include "common/narration/run_report.hpp"
#include "common/core/error.hpp"
#include "common/os/os.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <exception>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

namespace dsys::cli {
namespace {

void write_all(int end, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(end, text.data(), text.size());
    if (written < 0 && errno != EINTR) return;
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
}

// It never returns into what its parent was doing.
[[noreturn]] void live_as_child(const std::function<void(const Child::Say&)>& work, int end) {
  for (const int one : {SIGINT, SIGTERM, SIGHUP}) (void)std::signal(one, SIG_DFL);
  try {
    work([end](std::string_view text) { write_all(end, text); });
  } catch (const std::exception& error) {
    complain(error.what());
    _exit(exit_internal);
  }
  _exit(exit_fine);
}

}  // namespace

void end_with_parent() {
  (void)os::signal_at_end_of_parent(SIGKILL);
}

Child::Child(const std::function<void(const Say& say)>& work) {
  std::array<int, 2> ends{-1, -1};
  if (pipe(ends.data()) != 0) throw NotJudged("no more files may be open (`ulimit -n`)");
  for (const int end : ends) (void)fcntl(end, F_SETFD, FD_CLOEXEC);
  (void)std::fflush(nullptr);
  const pid_t parent = getpid();
  process_ = fork();
  if (process_ == 0) {
    end_with_parent();
    if (getppid() != parent) _exit(exit_fine);
    (void)close(ends[0]);
    live_as_child(work, ends[1]);
  }
  (void)close(ends[1]);
  pipe_ = ends[0];
  if (process_ > 0) return;
  (void)close(pipe_);
  throw NotJudged("no process is left for the grade");
}

Child::~Child() {
  if (pipe_ >= 0) (void)close(pipe_);
  (void)kill(process_, SIGKILL);
  while (waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

void Child::listen(std::span<Child* const> children, int milliseconds) {
  std::vector<pollfd> ends;
  for (const Child* const child : children) ends.push_back({child->pipe_, POLLIN, 0});
  if (poll(ends.data(), ends.size(), milliseconds) <= 0) return;
  for (std::size_t i = 0; i < ends.size(); ++i) {
    if (ends[i].revents != 0) children[i]->read_some();
  }
}

void Child::read_some() {
  std::array<char, 65'536> part{};
  const ssize_t size = read(pipe_, part.data(), part.size());
  if (size > 0) said_.append(part.data(), static_cast<std::size_t>(size));
  if (size == 0) (void)close(std::exchange(pipe_, -1));
}

}  // namespace dsys::cli
