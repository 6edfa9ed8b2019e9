// Process primitives: the only calls of fork, exec, and waitpid outside the platform layer
// (os.hpp). The policies are built on them in supervisor, launcher, sandbox, worker_process, and
// server_process.
//
// A function marked "fork-safe" neither allocates nor locks, so the child of a multithreaded
// process may call it between fork and exec.
#pragma once

#include "common/os/descriptor.hpp"

#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

namespace dsys {

// The exit status with which a shell reports a command that it cannot run.
constexpr int exit_cannot_run = 127;

struct Pipe {
  Descriptor read_end;
  Descriptor write_end;
};

// Both ends are closed on exec. On failure, errno has the reason.
std::optional<Pipe> make_pipe();

struct StandardStreams {
  int input = -1;
  int output = -1;
  int errors = -1;
};

// Makes these descriptors the standard streams of this process. Returns false if standard output
// or standard error could not be redirected. Fork-safe.
bool redirect_standard_streams(const StandardStreams& streams);

// Redirects all three standard streams to /dev/null. Fork-safe.
void silence_standard_streams();

// Strings in the form that exec takes for argv and envp. It allocates, so build it before the fork.
class ExecStrings {
 public:
  explicit ExecStrings(std::vector<std::string> strings);
  ExecStrings(const ExecStrings&) = delete;
  ExecStrings& operator=(const ExecStrings&) = delete;

  char* const* data() const { return pointers_.data(); }

 private:
  std::vector<std::string> strings_;
  std::vector<char*> pointers_;  // into strings_, followed by a null pointer
};

// Returns 0 in the child, the child's ID in the parent, or -1 with errno set. Fork-safe.
pid_t fork_process();

// Both replace this process with the program arguments[0], and return only on failure, with errno
// set. exec_file takes a path, and keeps the current environment if none is given. exec_command
// searches PATH, as a shell does. Fork-safe.
void exec_file(char* const* arguments, char* const* environment = nullptr);
void exec_command(char* const* arguments);

struct SpawnOptions {
  std::vector<std::string> arguments;  // the first is an absolute path
  std::string directory = "/";         // also the program's HOME and TMPDIR
  int input = -1;                      // -1: /dev/null
  std::string output = "/dev/null";    // the file for standard output and standard error
  int inherited = -1;                  // one more descriptor that stays open in the program
  bool dies_with_parent = true;
};

// Starts a trusted program with a minimal environment. The program leads a new process group, so
// Ctrl-C does not reach it. Returns its ID, or -1 with errno set if the fork fails. Any later
// failure shows as the exit status `exit_cannot_run`.
pid_t spawn(const SpawnOptions& options);

// How a process ended. All but describe() is fork-safe.
class WaitStatus {
 public:
  WaitStatus() = default;
  explicit WaitStatus(int raw) : raw_(raw) {}

  bool is_success() const { return raw_ == 0; }
  std::optional<int> signal() const;  // the signal that killed it, if any
  int exit_code() const;              // meaningful only if no signal killed it

  // A sentence without its subject: "ended by itself (exit status 1)" or "was ended by signal 9
  // (Killed)".
  std::string describe() const;

 private:
  int raw_ = 0;
};

struct WaitResult {
  pid_t pid =
      0;  // the child that was reaped; 0 if none has ended yet; -1 if there is no such child
  WaitStatus status{};
};

constexpr pid_t any_child = -1;

// Both reap a child that has ended. wait_for_child blocks, and resumes waiting after a signal
// handler has run. poll_child returns immediately. Fork-safe.
WaitResult wait_for_child(pid_t child);
WaitResult poll_child(pid_t child);

// Sends the signal to a child and reaps the child. Fork-safe.
void kill_and_wait(pid_t child, int signal_number);

// Sends SIGKILL to the process group that a child leads and reaps the child. Fork-safe.
void kill_group_and_wait(pid_t leader);

}  // namespace dsys
