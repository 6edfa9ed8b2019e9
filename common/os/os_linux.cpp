// All that ties dsys to Linux.
#ifdef __linux__

#include "common/os/os.hpp"

#include "common/core/assert.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

namespace dsys::os {
namespace {

namespace files = std::filesystem;

// Calls visit(folder) for each thread of a process, as the kernel lists them.
template <typename Visit>
void for_each_thread(pid_t process, Visit&& visit) {
  std::error_code gone;
  files::directory_iterator threads(fmt::format("/proc/{}/task", process), gone);
  for (; threads != files::directory_iterator(); threads.increment(gone)) visit(threads->path());
}

std::uint64_t memory_of(pid_t process) {
  static const auto page = static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  std::ifstream file(fmt::format("/proc/{}/statm", process));
  std::uint64_t size = 0;
  std::uint64_t resident = 0;
  file >> size >> resident;
  return resident * page;
}

struct Status {
  char state = 'Z';
  Duration cpu{};
};

// From a `stat` file of a process or a thread: see proc(5). Its second field, the name in brackets,
// may hold anything.
Status status_of(const files::path& folder) {
  std::ifstream file(folder / "stat");
  std::string text;
  std::getline(file, text);
  const std::size_t name_end = text.rfind(')');
  if (name_end == std::string::npos) return {};
  std::istringstream fields(text.substr(name_end + 1));
  Status status;
  fields >> status.state;
  std::string skipped;
  for (int field = 4; field < 14; ++field) fields >> skipped;
  static const std::int64_t ticks_per_second = sysconf(_SC_CLK_TCK);
  std::int64_t ticks = 0;
  for (int field = 14; field <= 17; ++field) {  // user and system, its own and its children's
    std::int64_t more = 0;
    fields >> more;
    ticks += more;
  }
  status.cpu = Duration(1s) * ticks / ticks_per_second;
  return status;
}

bool wants_to_run(pid_t process) {
  bool wants = false;
  for_each_thread(process, [&](const files::path& thread) {
    constexpr std::string_view waiting_for_the_machine = "RDTt";
    wants =
        wants || waiting_for_the_machine.find(status_of(thread).state) != std::string_view::npos;
  });
  return wants;
}

std::string target_of(const files::path& link) {
  std::error_code gone;
  return files::read_symlink(link, gone).string();
}

}  // namespace

// --- Pipes and sockets ---

bool open_pipe(std::array<int, 2>& ends) {
  return pipe2(ends.data(), O_CLOEXEC) == 0;
}

void shrink_pipe(int pipe, std::size_t bytes) {
  (void)fcntl(pipe, F_SETPIPE_SZ, static_cast<int>(bytes));
}

bool open_message_pair(std::array<int, 2>& ends) {
  return socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) == 0;
}

int open_stream_socket(int family) {
  return socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

int accept_stream(int listener) {
  return accept4(listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
}

int wait_for(std::span<pollfd> files, Duration at_most) {
  const timespec time{at_most / 1s, (at_most % 1s).count()};
  return ppoll(files.data(), files.size(), &time, nullptr);
}

void close_from(int first) {
#ifndef SYS_close_range
  constexpr long SYS_close_range = 436;  // the same on every machine
#endif
  if (syscall(SYS_close_range, first, ~0U, 0) == 0) return;
  // Before Linux 5.9.
  rlimit open_files{};
  (void)getrlimit(RLIMIT_NOFILE, &open_files);
  const int end = static_cast<int>(std::min<rlim_t>(open_files.rlim_cur, 65'536));
  for (int one = first; one < end; ++one) (void)close(one);
}

std::optional<int> hold_name(std::string_view name) {
  const int holder = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (holder < 0) return -1;
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  DSYS_ASSERT(name.size() < sizeof(address.sun_path));
  // Behind a null byte it is no file (unix(7), abstract sockets).
  std::copy(name.begin(), name.end(), address.sun_path + 1);
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + name.size());
  const bool is_taken =
      bind(holder, reinterpret_cast<const sockaddr*>(&address), size) != 0 && errno == EADDRINUSE;
  if (!is_taken) return holder;
  (void)close(holder);
  return std::nullopt;
}

// --- Cores ---

std::vector<int> allowed_cores() {
  cpu_set_t set;
  CPU_ZERO(&set);
  (void)sched_getaffinity(0, sizeof(set), &set);
  std::vector<int> cores;
  for (int core = 0; core < CPU_SETSIZE; ++core) {
    if (CPU_ISSET(core, &set)) cores.push_back(core);
  }
  return cores;
}

int current_core() {
  return sched_getcpu();
}

void confine_to(std::span<const int> cores) {
  cpu_set_t set;
  CPU_ZERO(&set);
  for (const int core : cores) CPU_SET(core, &set);
  (void)sched_setaffinity(0, sizeof(set), &set);
}

// --- Parents and children ---

bool signal_at_end_of_parent(int signal_number) {
  return prctl(PR_SET_PDEATHSIG, signal_number) == 0;
}

void adopt_orphans() {
  (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
}

bool kill_children() {
  const int list = open("/proc/thread-self/children", O_RDONLY | O_CLOEXEC);
  if (list < 0) return false;
  std::array<char, 4096> part{};
  pid_t child = 0;
  for (ssize_t size = 0; (size = read(list, part.data(), part.size())) > 0;) {
    for (ssize_t i = 0; i < size; ++i) {
      const char letter = part[static_cast<std::size_t>(i)];
      if (letter >= '0' && letter <= '9') {
        child = child * 10 + (letter - '0');
      } else if (child > 0) {
        (void)kill(std::exchange(child, 0), SIGKILL);
      }
    }
  }
  (void)close(list);
  return true;
}

bool can_fork_beside() {
  return true;
}

pid_t fork_beside() {
  return static_cast<pid_t>(syscall(SYS_clone, CLONE_PARENT | SIGCHLD, 0, 0, 0, 0));
}

int spare_signal() {
  return SIGPWR;  // of machines that lose their power
}

// --- Processes ---

ProcessUse use_of(pid_t process) {
  return {.memory = memory_of(process),
          .cpu = status_of(fmt::format("/proc/{}", process)).cpu,
          .wants_to_run = wants_to_run(process)};
}

std::vector<pid_t> children_of(pid_t process) {
  std::vector<pid_t> children;
  for_each_thread(process, [&](const files::path& thread) {
    std::ifstream file(thread / "children");
    for (pid_t child = 0; file >> child;) children.push_back(child);
  });
  return children;
}

std::string program_of(pid_t process) {
  return target_of(fmt::format("/proc/{}/exe", process));
}

std::string own_program() {
  return target_of("/proc/self/exe");
}

// --- Memory ---

std::uint64_t allocated_memory() {
  std::ifstream status("/proc/self/status");
  std::uint64_t kibibytes = 0;
  for (std::string word; status >> word;) {
    if (word == "VmData:") status >> kibibytes;
  }
  return kibibytes << 10U;
}

std::uint64_t installed_memory() {
  auto bytes = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE));
  for (const char* const path :
       {"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"}) {
    std::ifstream file(path);
    std::uint64_t of_container = 0;
    if (file >> of_container) bytes = std::min(bytes, of_container);
  }
  return bytes;
}

void prefer_large_pages(void* block, std::size_t bytes) {
  (void)madvise(block, bytes, MADV_HUGEPAGE);
}

}  // namespace dsys::os

#endif
