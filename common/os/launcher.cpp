#include "common/os/launcher.hpp"

#include "common/core/error.hpp"
#include "common/os/os.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <semaphore>
#include <span>
#include <stdexcept>
#include <system_error>
#include <thread>
#include <type_traits>

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace dsys {
namespace {

constexpr std::size_t command_size_max = 100'000;  // of a command with its directory, in bytes
constexpr std::size_t words_max = 1'000;

// The start of a message. The directory and the words follow, each null-terminated.
struct LaunchRequest {
  ProcessLimits limits;
  int core = -1;
  unsigned hash_seed = 0;
  pid_t parent = 0;
  std::size_t word_count = 0;
};
static_assert(std::is_trivially_copyable_v<LaunchRequest>);

// A message that also passes the program's three standard streams.
struct LaunchMessage {
  explicit LaunchMessage(std::span<char> text) : part{text.data(), text.size()} {
    header.msg_iov = &part;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = sizeof(control);
  }

  iovec part;
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(StandardStreams))> control{};
  msghdr header{};
};

// --- The launcher process, which may make only fork-safe calls ---

// These are part of the environment. The last character is the seed, counted from 1, because 0
// turns randomization off.
char python_hash_seed[] = "PYTHONHASHSEED=1";
char perl_hash_seed[] = "PERL_HASH_SEED=1";
const std::array<std::span<char>, 2> hash_variables{python_hash_seed, perl_hash_seed};
static_assert(hash_seeds <= 9);

pid_t fork_supervisor(std::span<char> text, const StandardStreams& streams) {
  static std::array<char*, words_max + 1> words;
  LaunchRequest request;
  std::memcpy(&request, text.data(), sizeof(request));
  char* at = text.data() + sizeof(request);
  const char* const directory = at;
  for (std::size_t i = 0; i < request.word_count; ++i) {
    at += std::strlen(at) + 1;
    words[i] = at;
  }
  words[request.word_count] = nullptr;
  for (const std::span<char> variable : hash_variables) {
    variable[variable.size() - 2] = static_cast<char>('1' + request.hash_seed);
  }
  const pid_t supervisor = os::fork_beside();
  if (supervisor == 0) {
    become_supervisor({.arguments = words.data(),
                       .directory = directory,
                       .limits = request.limits,
                       .core = request.core,
                       .streams = streams,
                       .parent = request.parent});
  }
  return supervisor;
}

// Closes the descriptors that came with the message. Returns -1 if there are none.
pid_t handle_launch_message(std::span<char> text, const LaunchMessage& message) {
  const cmsghdr* const files = CMSG_FIRSTHDR(&message.header);
  if (files == nullptr) return -1;
  StandardStreams streams;
  std::memcpy(&streams, CMSG_DATA(files), sizeof(streams));
  const std::array<int, 3> ends{streams.input, streams.output, streams.errors};
  for (const int end : ends) (void)fcntl(end, F_SETFD, FD_CLOEXEC);
  const pid_t supervisor = fork_supervisor(text, streams);
  for (const int end : ends) (void)close(end);
  return supervisor;
}

[[noreturn]] void run_launcher(int socket) {
  static std::array<char, sizeof(LaunchRequest) + command_size_max> text;
  (void)setpgid(0, 0);
  (void)os::signal_at_end_of_parent(SIGKILL);
  // Drop all inherited descriptors, but keep 0 to 2 occupied so that no received one lands there.
  silence_standard_streams();
  constexpr int kept = STDERR_FILENO + 1;
  (void)dup2(socket, kept);
  os::close_from(kept + 1);
  while (true) {
    LaunchMessage message(text);
    const ssize_t size = recvmsg(kept, &message.header, 0);
    if (size <= 0) _exit(0);
    const pid_t supervisor =
        handle_launch_message(std::span(text).first(static_cast<std::size_t>(size)), message);
    if (write(kept, &supervisor, sizeof(supervisor)) < 0) _exit(0);
  }
}

// --- The dsys process ---

class Launcher {
 public:
  static Launcher& instance() {
    static auto* const launcher = new Launcher;  // the process may end while programs run
    return *launcher;
  }

  // Returns the supervisor, or -1.
  pid_t request(std::span<char> text, const StandardStreams& streams) {
    const std::scoped_lock lock(mutex_);
    if (!os::can_fork_beside()) return fork_supervisor(text, streams);
    LaunchMessage message(text);
    cmsghdr* const files = CMSG_FIRSTHDR(&message.header);
    files->cmsg_level = SOL_SOCKET;
    files->cmsg_type = SCM_RIGHTS;
    files->cmsg_len = CMSG_LEN(sizeof(streams));
    std::memcpy(CMSG_DATA(files), &streams, sizeof(streams));
    pid_t supervisor = -1;
    const bool is_sent = sendmsg(socket_, &message.header, MSG_NOSIGNAL) > 0;
    if (!is_sent || read(socket_, &supervisor, sizeof(supervisor)) != sizeof(supervisor)) return -1;
    return supervisor;
  }

 private:
  Launcher() {
    for (const std::span<char> variable : hash_variables) {
      (void)putenv(variable.data());  // NOLINT(concurrency-mt-unsafe): once, at the first
    }
    // Writing to a program that has died must not kill dsys.
    (void)signal(SIGPIPE, SIG_IGN);
    // If SIGCHLD was inherited as ignored, waiting for a child would fail.
    (void)signal(SIGCHLD, SIG_DFL);
    std::array<int, 2> ends{-1, -1};
    if (!os::can_fork_beside() || !os::open_message_pair(ends)) return;
    socket_ = ends[0];
    // The parent-death signal is sent when the forking thread ends, so this thread never ends.
    std::binary_semaphore has_forked{0};
    std::thread([&has_forked, end = ends[1]] {
      if (fork_process() == 0) run_launcher(end);
      (void)close(end);
      has_forked.release();
      while (true) pause();
    }).detach();
    has_forked.acquire();
  }

  std::mutex mutex_;
  int socket_ = -1;
};

}  // namespace

pid_t launch_supervised(const std::vector<std::string>& words, const std::string& directory,
                        const ProcessLimits& limits, int core, unsigned hash_seed,
                        const StandardStreams& streams) {
  std::string text(sizeof(LaunchRequest), '\0');
  text.append(directory).push_back('\0');
  for (const std::string& word : words) text.append(word).push_back('\0');
  if (text.size() > sizeof(LaunchRequest) + command_size_max || words.size() > words_max) {
    throw std::length_error(
        fmt::format("the command has more than {} bytes or {} words", command_size_max, words_max));
  }
  const LaunchRequest request{.limits = limits,
                              .core = core,
                              .hash_seed = hash_seed,
                              .parent = getpid(),
                              .word_count = words.size()};
  std::memcpy(text.data(), &request, sizeof(request));
  try {
    const pid_t supervisor = Launcher::instance().request(text, streams);
    if (supervisor > 0) return supervisor;
  } catch (const std::system_error&) {  // not even a thread
  }
  throw NotJudged("no process is left for the program");
}

}  // namespace dsys
