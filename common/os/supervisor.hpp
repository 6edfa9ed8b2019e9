// How a program of somebody else's is ended with all that it has started.
//
// Between us and the program stands its keeper, a process that does nothing else. Whatever the
// program leaves behind becomes the keeper's child, sessions and groups of its own or not. When we
// end, in whatever way, the kernel tells the keeper, and the keeper ends them all.
#pragma once

#include "common/node_protocol/program.hpp"

#include <sys/types.h>

namespace dsys::bridge {

// What a shell answers for a command that it cannot run.
constexpr int exit_cannot_run = 127;

// The program's ends of three pipes.
struct Streams {
  int input = -1;
  int output = -1;
  int errors = -1;
};

struct Start {
  char* const* words = nullptr;  // ends with a null pointer
  const char* directory = "";    // empty: here
  Limits limits;
  int core = -1;
  Streams streams;
  pid_t asker = 0;  // the process that the keeper serves, its parent
};

// Makes this process a keeper, and starts the program. Calls only what is safe behind a fork. The
// keeper's status is that of the program.
[[noreturn]] void become_keeper(const Start& start);

// Ends the program and all that it has started.
void end_kept(pid_t keeper);

// Whether a keeper ended because the machine had no process for the program.
bool lacked_process(int status);

}  // namespace dsys::bridge
