// The same as os_linux.cpp, for macOS. UNTRIED: it follows kqueue(2) and <libproc.h>, and has never
// run on a Mac.
//
// What macOS cannot do: give a run a core of its own; end a process that has left both its parent
// and its group; tell how much of RLIMIT_DATA is used.
#ifdef __APPLE__

#include "common/os/os.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <climits>
#include <csignal>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fcntl.h>
#include <libproc.h>
#include <mach/mach_time.h>
#include <sys/event.h>
#include <sys/proc.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace dsys::os {
namespace {

using Children = std::array<pid_t, 1024>;

// In a second step, so a program that another thread starts just now may still inherit it.
void keep_from_programs(int file) {
  (void)fcntl(file, F_SETFD, FD_CLOEXEC);
}

int as_stream(int socket) {
  if (socket < 0) return -1;
  keep_from_programs(socket);
  (void)fcntl(socket, F_SETFL, fcntl(socket, F_GETFL) | O_NONBLOCK);
  const int yes = 1;
  (void)setsockopt(socket, SOL_SOCKET, SO_NOSIGPIPE, &yes, sizeof(yes));
  return socket;
}

std::span<const pid_t> list_children(pid_t process, Children& room) {
  const int bytes =
      proc_listpids(PROC_PPID_ONLY, static_cast<std::uint32_t>(process), room.data(), sizeof(room));
  return std::span(room).first(static_cast<std::size_t>(std::max(bytes, 0)) / sizeof(pid_t));
}

bool await_end_of(pid_t process, int queue) {
  struct kevent change {};
  EV_SET(&change, static_cast<std::uintptr_t>(process), EVFILT_PROC, EV_ADD, NOTE_EXIT, 0, nullptr);
  return kevent(queue, &change, 1, nullptr, 0, nullptr) == 0;
}

// The whole life of a process that ends with the first of the two.
[[noreturn]] void watch(pid_t parent, pid_t child, int signal_number) {
  (void)setsid();  // what is sent to the child's group is not for the watcher
  close_from(0);
  const int queue = kqueue();
  if (!await_end_of(child, queue)) _exit(0);
  if (await_end_of(parent, queue)) {
    struct kevent ended {};
    while (kevent(queue, nullptr, 0, &ended, 1, nullptr) < 0 && errno == EINTR) {
    }
    if (ended.ident != static_cast<std::uintptr_t>(parent)) _exit(0);
  }
  (void)kill(child, signal_number);
  _exit(0);
}

// A tick is a nanosecond on Intel's processors only.
Duration time_of(std::uint64_t ticks) {
  mach_timebase_info_data_t tick{};
  (void)mach_timebase_info(&tick);
  return Duration(static_cast<Duration::rep>(ticks * tick.numer / tick.denom));
}

bool wants_to_run(pid_t process) {
  proc_taskallinfo all{};
  if (proc_pidinfo(process, PROC_PIDTASKALLINFO, 0, &all, sizeof(all)) <= 0) return false;
  return all.ptinfo.pti_numrunning > 0 || all.pbsd.pbi_status == SSTOP;
}

}  // namespace

// --- Pipes and sockets ---

bool open_pipe(std::array<int, 2>& ends) {
  if (pipe(ends.data()) != 0) return false;
  for (const int end : ends) keep_from_programs(end);
  return true;
}

void shrink_pipe(int /*pipe*/, std::size_t /*bytes*/) {}

bool open_message_pair(std::array<int, 2>& ends) {
  if (socketpair(AF_UNIX, SOCK_DGRAM, 0, ends.data()) != 0) return false;
  for (const int end : ends) keep_from_programs(end);
  return true;
}

int open_stream_socket(int family) {
  return as_stream(socket(family, SOCK_STREAM, 0));
}

int accept_stream(int listener) {
  return as_stream(accept(listener, nullptr, nullptr));
}

int wait_for(std::span<pollfd> files, Duration at_most) {
  const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(at_most).count();
  return poll(files.data(), static_cast<nfds_t>(files.size()), static_cast<int>(milliseconds));
}

void close_from(int first) {
  const int end = std::min(getdtablesize(), OPEN_MAX);
  for (int one = first; one < end; ++one) (void)close(one);
}

std::optional<int> hold_name(std::string_view /*name*/) {
  return -1;
}

// --- Cores ---

std::vector<int> allowed_cores() {
  return {};
}

int current_core() {
  return -1;
}

void confine_to(std::span<const int> /*cores*/) {}

// --- Parents and children ---

// The watcher is split off twice, so that it is no child of ours: nobody counts or waits for it.
bool signal_at_end_of_parent(int signal_number) {
  const pid_t parent = getppid();
  const pid_t child = getpid();
  const pid_t between = fork();
  if (between == 0) {
    const pid_t watcher = fork();
    if (watcher == 0) watch(parent, child, signal_number);
    _exit(watcher > 0 ? 0 : 1);
  }
  int status = 1;
  return between > 0 && waitpid(between, &status, 0) == between && status == 0;
}

void adopt_orphans() {}

bool kill_children() {
  Children room{};
  for (const pid_t child : list_children(getpid(), room)) {
    if (child > 0) (void)kill(child, SIGKILL);
  }
  return true;
}

bool can_fork_beside() {
  return false;
}

pid_t fork_beside() {
  return fork();
}

int spare_signal() {
  return SIGEMT;  // of instructions that a machine only emulates
}

// --- Processes ---

ProcessUse use_of(pid_t process) {
  rusage_info_v2 used{};
  if (proc_pid_rusage(process, RUSAGE_INFO_V2, reinterpret_cast<rusage_info_t*>(&used)) != 0) {
    return {};
  }
  return {.memory = used.ri_resident_size,
          .cpu = time_of(used.ri_user_time + used.ri_system_time + used.ri_child_user_time +
                         used.ri_child_system_time),
          .wants_to_run = wants_to_run(process)};
}

std::vector<pid_t> children_of(pid_t process) {
  Children room{};
  const std::span<const pid_t> children = list_children(process, room);
  return {children.begin(), children.end()};
}

std::string program_of(pid_t process) {
  std::array<char, PROC_PIDPATHINFO_MAXSIZE> path{};
  return proc_pidpath(process, path.data(), sizeof(path)) > 0 ? path.data() : "";
}

std::string own_program() {
  return program_of(getpid());
}

// --- Memory ---

std::uint64_t allocated_memory() {
  return 0;
}

std::uint64_t installed_memory() {
  return static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE));
}

void prefer_large_pages(void* /*block*/, std::size_t /*bytes*/) {}

}  // namespace dsys::os

#endif
