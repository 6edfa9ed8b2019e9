#include "common/os/supervisor.hpp"

#include "common/os/cpu_affinity.hpp"
#include "common/os/os.hpp"

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <string_view>

#include <poll.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace dsys::bridge {
namespace {

void limit(auto resource, std::uint64_t value) {
  const rlimit both{value, value};
  (void)setrlimit(resource, &both);
}

[[noreturn]] void end_by(int signal_number) {
  limit(RLIMIT_CORE, 0);
  sigset_t none;
  (void)sigemptyset(&none);
  (void)signal(signal_number, SIG_DFL);
  (void)sigprocmask(SIG_SETMASK, &none, nullptr);
  (void)kill(getpid(), signal_number);
  _exit(exit_cannot_run);
}

// After exec has failed.
std::string_view why_not_run(const char* program) {
  const int error = errno;
  struct stat file {};
  const bool is_file = std::strchr(program, '/') != nullptr && stat(program, &file) == 0;
  if (is_file && S_ISDIR(file.st_mode)) return "this is a folder; name it without --exec: ";
  if (error == EACCES) return "this may not be run; try chmod +x: ";
  if (is_file) return "the interpreter that its first line (#!) names is missing: ";
  return "there is no such program: ";
}

[[noreturn]] void become_program(const Start& start) {
  (void)setpgid(0, 0);
  (void)os::signal_at_end_of_parent(SIGKILL);
  for (const int ignored_by_us : {SIGPIPE, SIGXFSZ, SIGINT}) (void)signal(ignored_by_us, SIG_DFL);
  (void)dup2(start.streams.input, STDIN_FILENO);
  (void)dup2(start.streams.output, STDOUT_FILENO);
  (void)dup2(start.streams.errors, STDERR_FILENO);
  limit(RLIMIT_FSIZE, start.limits.file_size_max);
  limit(RLIMIT_NOFILE, start.limits.open_files_max);
  limit(RLIMIT_CORE, 0);
  sigset_t none;
  (void)sigemptyset(&none);
  (void)sigprocmask(SIG_SETMASK, &none, nullptr);
  const bool is_there = *start.directory == '\0' || chdir(start.directory) == 0;
  if (is_there) execvp(start.words[0], start.words);
  if (errno == EAGAIN || errno == ENOMEM || errno == ENFILE) end_by(os::spare_signal());
  const std::string_view said = is_there ? why_not_run(start.words[0]) : "its folder is gone: ";
  (void)!write(STDERR_FILENO, said.data(), said.size());
  (void)!write(STDERR_FILENO, start.words[0], std::strlen(start.words[0]));
  _exit(exit_cannot_run);
}

// The children of those that are ended become ours, until there are none.
void end_descendants(pid_t program) {
  (void)kill(-program, SIGKILL);
  while (os::kill_children() && waitpid(-1, nullptr, 0) > 0) {
    while (waitpid(-1, nullptr, WNOHANG) > 0) {
    }
  }
}

// As Ctrl-C would: a compiler that is interrupted removes its temporary files, a killed one cannot.
void let_tidy(pid_t program, Duration time) {
  constexpr int pause = 5;  // milliseconds
  (void)kill(-program, SIGINT);
  for (; time > 0ns && waitpid(-1, nullptr, WNOHANG) >= 0; time -= pause * 1ms) {
    (void)poll(nullptr, 0, pause);
  }
}

// Waits for the end of the program, or of us.
[[noreturn]] void keep(pid_t program, const sigset_t& awaited, Duration time_to_tidy) {
  while (true) {
    int caught = 0;
    (void)sigwait(&awaited, &caught);
    if (caught != SIGCHLD) {
      if (time_to_tidy > 0ns) let_tidy(program, time_to_tidy);
      end_descendants(program);
      _exit(0);
    }
    int status = 0;
    for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended != program) continue;
      end_descendants(program);
      if (WIFSIGNALED(status)) end_by(WTERMSIG(status));
      _exit(WEXITSTATUS(status));
    }
  }
}

}  // namespace

void become_keeper(const Start& start) {
  (void)setpgid(0, 0);
  run_on(start.core);
  sigset_t awaited;
  (void)sigemptyset(&awaited);
  for (const int one : {SIGCHLD, SIGTERM, SIGINT, SIGHUP}) (void)sigaddset(&awaited, one);
  (void)sigprocmask(SIG_SETMASK, &awaited, nullptr);
  os::adopt_orphans();
  (void)os::signal_at_end_of_parent(SIGTERM);
  if (getppid() != start.asker) _exit(0);  // who has ended meanwhile
  const pid_t program = fork();
  if (program == 0) become_program(start);
  os::close_from(0);  // the program's pipes, which would never end
  if (program < 0) end_by(os::spare_signal());
  keep(program, awaited, start.limits.time_to_tidy);
}

void end_kept(pid_t keeper) {
  (void)kill(keeper, SIGTERM);
  (void)waitpid(keeper, nullptr, 0);
}

bool lacked_process(int status) {
  return WIFSIGNALED(status) && WTERMSIG(status) == os::spare_signal();
}

}  // namespace dsys::bridge
