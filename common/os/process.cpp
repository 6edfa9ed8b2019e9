#include "common/os/process.hpp"

#include "common/os/os.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <utility>

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace dsys {
namespace {

// Variables such as ETCD_LISTEN_METRICS_URLS or JAVA_TOOL_OPTIONS could make a server listen on
// more than the loopback interface, so only an allowlist is passed on.
std::vector<std::string> minimal_environment(const std::string& directory) {
  std::vector<std::string> all{"HOME=" + directory, "TMPDIR=" + directory, "LC_ALL=C.UTF-8"};
  for (const char* const name : {"PATH", "LD_LIBRARY_PATH", "ETCD_UNSUPPORTED_ARCH"}) {
    if (const char* const value = std::getenv(name)) {
      all.push_back(fmt::format("{}={}", name, value));
    }
  }
  return all;
}

WaitResult reap_child(pid_t child, int flags) {
  int status = 0;
  pid_t reaped = waitpid(child, &status, flags);
  while (reaped < 0 && errno == EINTR) reaped = waitpid(child, &status, flags);
  return {reaped, WaitStatus(status)};
}

}  // namespace

std::optional<Pipe> make_pipe() {
  std::array<int, 2> ends{-1, -1};
  if (!os::open_pipe(ends)) return std::nullopt;
  return Pipe{Descriptor(ends[0]), Descriptor(ends[1])};
}

bool redirect_standard_streams(const StandardStreams& streams) {
  (void)dup2(streams.input, STDIN_FILENO);
  const bool has_output = dup2(streams.output, STDOUT_FILENO) >= 0;
  return dup2(streams.errors, STDERR_FILENO) >= 0 && has_output;
}

void silence_standard_streams() {
  const int null_device = open("/dev/null", O_RDWR | O_CLOEXEC);
  (void)redirect_standard_streams({null_device, null_device, null_device});
}

ExecStrings::ExecStrings(std::vector<std::string> strings) : strings_(std::move(strings)) {
  pointers_.reserve(strings_.size() + 1);
  for (std::string& one : strings_) pointers_.push_back(one.data());
  pointers_.push_back(nullptr);
}

pid_t fork_process() {
  return fork();
}

void exec_file(char* const* arguments, char* const* environment) {
  if (environment == nullptr) {
    execv(arguments[0], arguments);
  } else {
    execve(arguments[0], arguments, environment);
  }
}

void exec_command(char* const* arguments) {
  execvp(arguments[0], arguments);
}

pid_t spawn(const SpawnOptions& options) {
  const ExecStrings arguments(options.arguments);
  const ExecStrings environment(minimal_environment(options.directory));
  const pid_t parent = getpid();
  const pid_t child = fork_process();
  if (child != 0) {
    // Both processes create the group, so it exists whichever of them runs first.
    if (child > 0) (void)setpgid(child, child);
    return child;
  }
  (void)setpgid(0, 0);
  if (options.dies_with_parent && (!os::signal_at_end_of_parent(SIGKILL) || getppid() != parent)) {
    _exit(exit_cannot_run);
  }
  const int input = options.input >= 0 ? options.input : open("/dev/null", O_RDONLY | O_CLOEXEC);
  const int output = open(options.output.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (!redirect_standard_streams({input, output, output})) _exit(exit_cannot_run);
  (void)fcntl(options.inherited, F_SETFD, 0);
  if (chdir(options.directory.c_str()) == 0) exec_file(arguments.data(), environment.data());
  _exit(exit_cannot_run);
}

std::optional<int> WaitStatus::signal() const {
  if (!WIFSIGNALED(raw_)) return std::nullopt;
  return WTERMSIG(raw_);
}

int WaitStatus::exit_code() const {
  return WEXITSTATUS(raw_);
}

std::string WaitStatus::describe() const {
  if (const std::optional<int> number = signal()) {
    return fmt::format("was ended by signal {} ({})", *number, strsignal(*number));
  }
  return fmt::format("ended by itself (exit status {})", exit_code());
}

WaitResult wait_for_child(pid_t child) {
  return reap_child(child, 0);
}

WaitResult poll_child(pid_t child) {
  return reap_child(child, WNOHANG);
}

void kill_and_wait(pid_t child, int signal_number) {
  (void)kill(child, signal_number);
  (void)wait_for_child(child);
}

void kill_group_and_wait(pid_t leader) {
  (void)kill(-leader, SIGKILL);
  (void)wait_for_child(leader);
}

}  // namespace dsys
