#include "common/terminal/pager.hpp"

#include "common/os/os.hpp"
#include "common/os/signals.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace dsys::terminal {
namespace {

constexpr std::size_t pipe_size = 4096;
// What was written when the pager left, and not yet shown: a pipe full, and the blocks that less
// reads before it needs them.
constexpr std::size_t read_ahead = pipe_size + 8192;

// Says nothing if it is not installed; a $PAGER that is wrong makes the shell complain.
constexpr const char* default_pager = "command -v less >/dev/null || exit 127; exec less -R";

// What a shell answers for a command that it cannot run, or cannot find.
bool could_not_run(int status) {
  return status == -1 ||
         (WIFEXITED(status) && (WEXITSTATUS(status) == 126 || WEXITSTATUS(status) == 127));
}

// Writes as fast as it is read. Gives how much was written until the end, or until the reader left.
std::size_t fed(int pipe, std::string_view text) {
  std::size_t written = 0;
  while (written < text.size()) {
    const std::string_view part = text.substr(written, pipe_size);
    const ssize_t taken = write(pipe, part.data(), part.size());
    if (taken < 0 && errno != EINTR) break;
    written += static_cast<std::size_t>(std::max<ssize_t>(taken, 0));
  }
  return written;
}

}  // namespace

std::optional<std::size_t> shown_in_pager(const std::string& text) {
  const char* const wanted = std::getenv("PAGER");
  const std::string command = wanted == nullptr ? default_pager : wanted;
  if (command.empty()) return std::nullopt;
  // Show colours, end by itself after a short text, and say which keys go on.
  (void)setenv("LESS", "FRXPs?eThe end:Space for more., q to leave", 0);
  (void)std::fflush(stdout);
  std::FILE* const pager = popen(command.c_str(), "w");
  if (pager == nullptr) return std::nullopt;
  // Only now, so that the pager itself still hears them.
  const ScopedSignalIgnore interrupt(SIGINT);
  const ScopedSignalIgnore broken_pipe(SIGPIPE);
  os::shrink_pipe(fileno(pager), pipe_size);
  const std::size_t taken = fed(fileno(pager), text);
  if (could_not_run(pclose(pager))) return std::nullopt;
  return taken == text.size() ? taken : taken - std::min(taken, read_ahead);
}

}  // namespace dsys::terminal
