// The program: parse, call, exit status.
#include "apps/dsys/command_line.hpp"
#include "apps/dsys/left_out.hpp"
#include "apps/dsys/problems.hpp"
#include "common/core/exit_status.hpp"

#include <csignal>
#include <cstdio>
#include <exception>
#include <string>
#include <vector>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace {

// Whoever starts us may have left us little. A standard stream that is closed would be the next
// file that is opened; so it is opened, and cannot be used. Files that grow too large are told as
// an error.
void make_ourselves_at_home() {
  for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; ++stream) {
    const bool is_open = fcntl(stream, F_GETFD) >= 0;
    if (!is_open) (void)open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);
  }
  rlimit files{};
  if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    (void)setrlimit(RLIMIT_NOFILE, &files);
  }
  (void)std::signal(SIGXFSZ, SIG_IGN);
}

}  // namespace

int main(int count, char** words) {
  make_ourselves_at_home();
  try {
    const std::vector<std::string> arguments(words + 1, words + count);
    dsys::cli::remember_arguments(arguments);
    return dsys::cli::run_command_line(dsys::all_problems(), arguments);
  } catch (const std::exception& error) {
    (void)std::fprintf(stderr, "dsys: internal error: %s; please report this.\n", error.what());
    return dsys::exit_internal;
  }
}
