#include "common/os/server_process.hpp"

#include "common/os/external_error.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <sstream>
#include <utility>

namespace dsys {

ServerProcess::ServerProcess(const TemporaryFolder& folder, const std::string& name,
                             std::vector<std::string> arguments)
    : folder_(folder),
      output_path_(folder.path() / (name + ".out")),
      arguments_(std::move(arguments)) {}

ServerProcess::~ServerProcess() {
  reap();
}

void ServerProcess::reap() {
  if (pid_ > 0) kill_group_and_wait(std::exchange(pid_, -1));
  is_killed_ = false;
  is_paused_ = false;
}

void ServerProcess::start() {
  if (is_running()) return;
  reap();
  pid_ = spawn({.arguments = arguments_,
                .directory = folder_.path(),
                .output = output_path_,
                .inherited = folder_.keep_alive_descriptor()});
  if (pid_ >= 0) return;
  throw ExternalError(
      fmt::format("{} cannot be started ({})", arguments_[0], std::strerror(errno)));
}

void ServerProcess::kill() {
  if (is_running()) (void)::kill(-pid_, SIGKILL);
  is_killed_ = true;
}

void ServerProcess::pause(bool is_paused) {
  if (!is_running() || std::exchange(is_paused_, is_paused) == is_paused) return;
  (void)::kill(-pid_, is_paused ? SIGSTOP : SIGCONT);
}

std::optional<WaitStatus> ServerProcess::poll_exit() {
  if (!is_running()) return std::nullopt;
  const WaitResult result = poll_child(pid_);
  if (result.pid != pid_) return std::nullopt;
  (void)::kill(-std::exchange(pid_, -1), SIGKILL);  // the processes that it has started
  return result.status;
}

std::string ServerProcess::output() const {
  std::ostringstream all;
  all << std::ifstream(output_path_).rdbuf();
  return all.str();
}

}  // namespace dsys
