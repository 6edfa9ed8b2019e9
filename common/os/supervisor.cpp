#include "common/os/supervisor.hpp"

#include "common/os/cpu_affinity.hpp"
#include "common/os/os.hpp"

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

#include <poll.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

namespace dsys {
namespace {

void set_resource_limit(auto resource, std::uint64_t value) {
  const rlimit both{value, value};
  (void)setrlimit(resource, &both);
}

void unblock_all_signals() {
  sigset_t none;
  (void)sigemptyset(&none);
  (void)sigprocmask(SIG_SETMASK, &none, nullptr);
}

[[noreturn]] void die_by_signal(int signal_number) {
  set_resource_limit(RLIMIT_CORE, 0);
  (void)signal(signal_number, SIG_DFL);
  unblock_all_signals();
  (void)kill(getpid(), signal_number);
  _exit(exit_cannot_run);
}

// Explains the errno of a failed exec.
std::string_view exec_failure_reason(const char* program) {
  const int error = errno;
  struct stat file {};
  const bool is_file = std::strchr(program, '/') != nullptr && stat(program, &file) == 0;
  if (is_file && S_ISDIR(file.st_mode)) return "this is a folder; name it without --exec: ";
  if (error == EACCES) return "this may not be run; try chmod +x: ";
  if (is_file) return "the interpreter that its first line (#!) names is missing: ";
  return "there is no such program: ";
}

[[noreturn]] void become_program(const SupervisorOptions& options) {
  (void)setpgid(0, 0);
  (void)os::signal_at_end_of_parent(SIGKILL);
  for (const int ignored_by_us : {SIGPIPE, SIGXFSZ, SIGINT}) (void)signal(ignored_by_us, SIG_DFL);
  (void)redirect_standard_streams(options.streams);
  set_resource_limit(RLIMIT_FSIZE, options.limits.file_size_max);
  set_resource_limit(RLIMIT_NOFILE, options.limits.open_files_max);
  set_resource_limit(RLIMIT_CORE, 0);
  unblock_all_signals();
  const bool is_there = *options.directory == '\0' || chdir(options.directory) == 0;
  if (is_there) exec_command(options.arguments);
  if (errno == EAGAIN || errno == ENOMEM || errno == ENFILE) die_by_signal(os::spare_signal());
  const std::string_view reason =
      is_there ? exec_failure_reason(options.arguments[0]) : "its folder is gone: ";
  (void)!write(STDERR_FILENO, reason.data(), reason.size());
  (void)!write(STDERR_FILENO, options.arguments[0], std::strlen(options.arguments[0]));
  _exit(exit_cannot_run);
}

// The supervisor adopts the children of each process that it kills, so it repeats until none is
// left.
void kill_descendants(pid_t program) {
  (void)kill(-program, SIGKILL);
  while (os::kill_children() && wait_for_child(any_child).pid > 0) {
    while (poll_child(any_child).pid > 0) {
    }
  }
}

// Acts like Ctrl-C: an interrupted compiler removes its temporary files, but a killed one cannot.
void interrupt_and_wait(pid_t program, Duration time) {
  constexpr int pause = 5;  // milliseconds
  (void)kill(-program, SIGINT);
  for (; time > 0ns && poll_child(any_child).pid >= 0; time -= pause * 1ms) {
    (void)poll(nullptr, 0, pause);
  }
}

// Waits until the program ends or the supervisor is told to stop.
[[noreturn]] void supervise(pid_t program, const sigset_t& awaited, Duration grace_period) {
  while (true) {
    int caught = 0;
    (void)sigwait(&awaited, &caught);
    if (caught != SIGCHLD) {
      if (grace_period > 0ns) interrupt_and_wait(program, grace_period);
      kill_descendants(program);
      _exit(0);
    }
    for (WaitResult ended; (ended = poll_child(any_child)).pid > 0;) {
      if (ended.pid != program) continue;
      kill_descendants(program);
      if (const std::optional<int> signal_number = ended.status.signal()) {
        die_by_signal(*signal_number);
      }
      _exit(ended.status.exit_code());
    }
  }
}

}  // namespace

void become_supervisor(const SupervisorOptions& options) {
  (void)setpgid(0, 0);
  set_cpu_affinity(options.core);
  sigset_t awaited;
  (void)sigemptyset(&awaited);
  for (const int one : {SIGCHLD, SIGTERM, SIGINT, SIGHUP}) (void)sigaddset(&awaited, one);
  (void)sigprocmask(SIG_SETMASK, &awaited, nullptr);
  os::adopt_orphans();
  (void)os::signal_at_end_of_parent(SIGTERM);
  if (getppid() != options.parent) _exit(0);  // the parent has already ended
  const pid_t program = fork_process();
  if (program == 0) become_program(options);
  os::close_from(0);  // otherwise the program's pipes would never reach end of file
  if (program < 0) die_by_signal(os::spare_signal());
  supervise(program, awaited, options.limits.grace_period);
}

void stop_supervisor(pid_t supervisor) {
  kill_and_wait(supervisor, SIGTERM);
}

bool ran_out_of_processes(WaitStatus status) {
  return status.signal() == os::spare_signal();
}

}  // namespace dsys
