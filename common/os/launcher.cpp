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
#include <system_error>
#include <thread>
#include <type_traits>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace dsys::bridge {
namespace {

constexpr std::size_t command_size_max = 100'000;  // of a command with its directory, in bytes
constexpr std::size_t words_max = 1'000;

// What stands in a message before the directory and the words, each with its final null.
struct Request {
  Limits limits;
  int core = -1;
  unsigned hash_seed = 0;
  pid_t asker = 0;
  std::size_t word_count = 0;
};
static_assert(std::is_trivially_copyable_v<Request>);

// A message with its three open files.
struct Message {
  explicit Message(std::span<char> text) : part{text.data(), text.size()} {
    header.msg_iov = &part;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = sizeof(control);
  }

  iovec part;
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(Streams))> control{};
  msghdr header{};
};

// --- The small process: only calls that are safe behind a fork ---

// In the environment. The last letter of each is the seed, from 1 on: 0 would be none.
char python_hash_seed[] = "PYTHONHASHSEED=1";
char perl_hash_seed[] = "PERL_HASH_SEED=1";
const std::array<std::span<char>, 2> hash_variables{python_hash_seed, perl_hash_seed};
static_assert(hash_seeds <= 9);

pid_t answer(std::span<char> text, const Streams& streams) {
  static std::array<char*, words_max + 1> words;
  Request request;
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
  const pid_t keeper = os::fork_beside();
  if (keeper == 0) {
    become_keeper({.words = words.data(),
                   .directory = directory,
                   .limits = request.limits,
                   .core = request.core,
                   .streams = streams,
                   .asker = request.asker});
  }
  return keeper;
}

// With the open files of a message, which are closed here; -1 if they did not come.
pid_t answer_message(std::span<char> text, const Message& message) {
  const cmsghdr* const files = CMSG_FIRSTHDR(&message.header);
  if (files == nullptr) return -1;
  Streams streams;
  std::memcpy(&streams, CMSG_DATA(files), sizeof(streams));
  const std::array<int, 3> ends{streams.input, streams.output, streams.errors};
  for (const int end : ends) (void)fcntl(end, F_SETFD, FD_CLOEXEC);
  const pid_t keeper = answer(text, streams);
  for (const int end : ends) (void)close(end);
  return keeper;
}

[[noreturn]] void serve(int socket) {
  static std::array<char, sizeof(Request) + command_size_max> text;
  (void)setpgid(0, 0);
  (void)os::signal_at_end_of_parent(SIGKILL);
  // Nothing of what is open elsewhere stays open here. What comes is none of the three.
  const int nothing = open("/dev/null", O_RDWR);
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    (void)dup2(nothing, standard);
  }
  constexpr int kept = STDERR_FILENO + 1;
  (void)dup2(socket, kept);
  os::close_from(kept + 1);
  while (true) {
    Message message(text);
    const ssize_t size = recvmsg(kept, &message.header, 0);
    if (size <= 0) _exit(0);
    const pid_t keeper =
        answer_message(std::span(text).first(static_cast<std::size_t>(size)), message);
    if (write(kept, &keeper, sizeof(keeper)) < 0) _exit(0);
  }
}

// --- The big one ---

class Launcher {
 public:
  static Launcher& instance() {
    static auto* const launcher = new Launcher;  // the process may end while programs run
    return *launcher;
  }

  // Gives the keeper, or -1.
  pid_t ask(std::span<char> text, const Streams& streams) {
    const std::scoped_lock lock(mutex_);
    if (!os::can_fork_beside()) return answer(text, streams);
    Message message(text);
    cmsghdr* const files = CMSG_FIRSTHDR(&message.header);
    files->cmsg_level = SOL_SOCKET;
    files->cmsg_type = SCM_RIGHTS;
    files->cmsg_len = CMSG_LEN(sizeof(streams));
    std::memcpy(CMSG_DATA(files), &streams, sizeof(streams));
    pid_t keeper = -1;
    const bool is_asked = sendmsg(socket_, &message.header, MSG_NOSIGNAL) > 0;
    if (!is_asked || read(socket_, &keeper, sizeof(keeper)) != sizeof(keeper)) return -1;
    return keeper;
  }

 private:
  Launcher() {
    for (const std::span<char> variable : hash_variables) {
      (void)putenv(variable.data());  // NOLINT(concurrency-mt-unsafe): once, at the first
    }
    // A program that has died must not take us with it when it is written to.
    (void)signal(SIGPIPE, SIG_IGN);
    // Whoever started us may have ignored it; then nobody could be waited for.
    (void)signal(SIGCHLD, SIG_DFL);
    std::array<int, 2> ends{-1, -1};
    if (!os::can_fork_beside() || !os::open_message_pair(ends)) return;
    socket_ = ends[0];
    // The kernel tells the children of a thread when it ends: so this one never does.
    std::binary_semaphore is_split{0};
    std::thread([&is_split, end = ends[1]] {
      if (fork() == 0) serve(end);
      (void)close(end);
      is_split.release();
      while (true) pause();
    }).detach();
    is_split.acquire();
  }

  std::mutex mutex_;
  int socket_ = -1;
};

}  // namespace

pid_t launch(const std::vector<std::string>& words, const std::string& directory,
             const Limits& limits, int core, unsigned hash_seed, const Streams& streams) {
  std::string text(sizeof(Request), '\0');
  text.append(directory).push_back('\0');
  for (const std::string& word : words) text.append(word).push_back('\0');
  if (text.size() > sizeof(Request) + command_size_max || words.size() > words_max) {
    throw ProgramError(fmt::format("does not start: the command has more than {} bytes or {} words",
                                   command_size_max, words_max));
  }
  const Request request{.limits = limits,
                        .core = core,
                        .hash_seed = hash_seed,
                        .asker = getpid(),
                        .word_count = words.size()};
  std::memcpy(text.data(), &request, sizeof(request));
  try {
    const pid_t keeper = Launcher::instance().ask(text, streams);
    if (keeper > 0) return keeper;
  } catch (const std::system_error&) {  // not even a thread
  }
  throw NotJudged("no process is left for the program");
}

}  // namespace dsys::bridge
