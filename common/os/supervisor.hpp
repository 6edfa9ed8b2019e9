// Runs an untrusted program so that it can be killed together with everything that it has started.
//
// The program's parent is a supervisor, a process that does nothing else. The supervisor adopts the
// program's orphans, even those in other sessions or process groups. When dsys ends for any reason,
// the kernel signals the supervisor, which then kills all its descendants.
#pragma once

#include "common/core/time.hpp"
#include "common/os/process.hpp"

#include <cstdint>

#include <sys/types.h>

namespace dsys {

// The limits that the kernel and the supervisor enforce.
struct ProcessLimits {
  std::uint64_t file_size_max = 0;  // bytes
  std::uint64_t open_files_max = 0;
  Duration grace_period{};  // between SIGINT and SIGKILL; zero: the program is killed immediately
};

struct SupervisorOptions {
  char* const* arguments = nullptr;  // ends with a null pointer
  const char* directory = "";        // empty: the current one
  ProcessLimits limits;
  int core = -1;            // -1: any
  StandardStreams streams;  // of the program
  pid_t parent = 0;         // of the supervisor
};

// Turns this process into a supervisor and starts the program. The supervisor exits with the
// program's status. Fork-safe.
[[noreturn]] void become_supervisor(const SupervisorOptions& options);

// Kills the program and its descendants, and reaps the supervisor.
void stop_supervisor(pid_t supervisor);

// Whether a supervisor ended because the machine lacked the resources to start the program.
bool ran_out_of_processes(WaitStatus status);

}  // namespace dsys
