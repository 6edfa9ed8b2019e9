// What dsys needs of the operating system beyond POSIX. os_linux.cpp has it for Linux, os_macos.cpp
// for macOS; no other file knows on which system it runs.
//
// "Fork-safe": the function neither allocates nor locks, so the child of a process with threads may
// call it.
#pragma once

#include "common/core/time.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <poll.h>
#include <sys/types.h>

namespace dsys::os {

// --- Pipes and sockets: no program that we start inherits them ---

bool open_pipe(std::array<int, 2>& ends);
// A wish: so that a writer knows how far the reader has come.
void shrink_pipe(int pipe, std::size_t bytes);

// Two connected sockets that keep the bounds of messages.
bool open_message_pair(std::array<int, 2>& ends);

// Both give a socket that never blocks, or -1.
int open_stream_socket(int family);
int accept_stream(int listener);

// As poll(2), and as exactly as the system can.
int wait_for(std::span<pollfd> files, Duration at_most);

// Closes all open files from this one on. Fork-safe.
void close_from(int first);

// A socket that holds a name of the whole machine until it is closed; none if somebody has the
// name; -1 if the system has no such names. The name has at most 100 bytes.
std::optional<int> hold_name(std::string_view name);

// --- Cores ---

// Empty if a thread cannot choose its core.
std::vector<int> allowed_cores();
int current_core();
// Of the calling thread. Fork-safe.
void confine_to(std::span<const int> cores);

// --- Parents and children: all fork-safe ---

// This process gets the signal when its parent ends, also after exec.
bool signal_at_end_of_parent(int signal_number);

// Descendants that lose their parent become children of this process, where the system can do that.
void adopt_orphans();

// Sends SIGKILL to each child of a process with one thread; false if the system does not list them.
bool kill_children();

// As fork(2), but the child is one of our parent. Where that cannot be, it is our own.
bool can_fork_beside();
pid_t fork_beside();

// One by which no program is ended in the ordinary course of things.
int spare_signal();

// --- Processes: of one that is gone, all is empty ---

struct ProcessUse {
  std::uint64_t memory = 0;   // bytes
  Duration cpu{};             // its own, and that of its children that have ended
  bool wants_to_run = false;  // some thread runs, waits for a core or the disk, or is stopped
};

ProcessUse use_of(pid_t process);
std::vector<pid_t> children_of(pid_t process);

// The whole path of the file that a process runs; empty if the system does not tell.
std::string program_of(pid_t process);
std::string own_program();

// --- Memory, in bytes ---

// As the system counts it against RLIMIT_DATA; 0 if it does not tell.
std::uint64_t allocated_memory();
// Of the machine, or of our container if that has less.
std::uint64_t installed_memory();
// A wish: small pages do as well.
void prefer_large_pages(void* block, std::size_t bytes);

}  // namespace dsys::os
