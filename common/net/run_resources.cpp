#include "common/net/run_resources.hpp"

#include "common/core/text.hpp"
#include "common/formats/json_view.hpp"
#include "common/os/process.hpp"

#include <fmt/format.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <sstream>
#include <utility>

#include <poll.h>
#include <unistd.h>

namespace dsys::net {
namespace {

// Three virtual machines of Java have needed a tenth of it on two busy cores.
constexpr Duration start_within = 60s;
constexpr Duration between_looks = 20ms;

std::atomic<int> caught_signal = 0;

bool has_reader_gone() {
  pollfd output{STDOUT_FILENO, 0, 0};
  return poll(&output, 1, 0) > 0 && (output.revents & POLLERR) != 0;
}

// The last line that is not part of a stack trace. If that line is JSON, its "error" member.
std::string last_error_in(const std::string& output) {
  std::istringstream lines(output);
  std::string last;
  for (std::string line; std::getline(lines, line) && !last.starts_with("panic: ");) {
    if (!line.empty() && line[0] > ' ') last = line;
  }
  JsonReader reader(Syntax::json);
  if (reader.read(last, true) != JsonReader::Found::whole) return last;
  const auto error = reader.view().member("error");
  return error ? error->unescaped() : last;
}

// "ended by itself (exit status 1): ...", with the most likely reason.
std::string explain_exit(const ServerProcess& server, WaitStatus status,
                         const TemporaryFolder& folder) {
  if (folder.free_megabytes() == 0) {
    return "has no room left on the disk; set TMPDIR to a folder with more";
  }
  if (status.signal()) return status.describe() + ", and not by dsys";
  constexpr std::size_t reason_size_max = 200;
  const std::string reason = printable_line(last_error_in(server.output()), reason_size_max);
  return reason.empty() ? status.describe() : fmt::format("{}: {}", status.describe(), reason);
}

}  // namespace

Time real_now() {
  return std::chrono::steady_clock::now().time_since_epoch();
}

RunResources::RunResources(std::string system, std::function<void()> on_unready)
    : system_(std::move(system)), on_unready_(std::move(on_unready)) {
  (void)std::signal(SIGCHLD, SIG_DFL);  // if it is ignored, nobody can be waited for
  for (const int one : {SIGINT, SIGTERM, SIGHUP}) {
    handlers_before_[one] = std::signal(one, [](int caught) { caught_signal = caught; });
  }
  if (handlers_before_[SIGHUP] == SIG_IGN) (void)std::signal(SIGHUP, SIG_IGN);  // nohup
}

RunResources::~RunResources() {
  for (auto& [slot, server] : servers_) server.kill();  // side by side
  servers_.clear();
  folder_.reset();
  for (const auto& [one, handler] : handlers_before_) (void)std::signal(one, handler);
}

const TemporaryFolder& RunResources::folder() {
  return folder_ ? *folder_ : folder_.emplace(TemporaryFolder::Kind::server_data);
}

void RunResources::need_room(std::uintmax_t megabytes) {
  const std::uintmax_t room = folder().free_megabytes();
  if (room >= megabytes) return;
  throw ExternalError(fmt::format(
      "no room: {} needs {} MB in {}, where {} are free; set TMPDIR to a folder with more", system_,
      megabytes, folder().path().parent_path().string(), room));
}

Address RunResources::take_address() {
  const Port& port = ports_.emplace_back(take_port());
  if (port.socket.is_open()) return port.address;
  throw ExternalError(fmt::format("no port of 127.0.0.1 can be had ({})", std::strerror(errno)));
}

void RunResources::add_server(NodeId slot, const std::vector<std::string>& words) {
  servers_.try_emplace(slot, folder(), to_string(slot), words);
}

void RunResources::start_servers() {
  for (auto& [slot, server] : servers_) server.start();
}

void RunResources::wait(Duration at_most) {
  poller_.exchange(at_most);
  if (const int signal = caught_signal.exchange(0)) throw Interrupted{signal};
  if (has_reader_ && has_reader_gone()) {
    has_reader_ = false;  // told once: there may be something to tidy up yet
    throw Interrupted{SIGPIPE};
  }
  for (auto& [slot, server] : servers_) {
    const std::optional<WaitStatus> status = server.poll_exit();
    if (!status) continue;
    throw ExternalError(
        fmt::format("{} ({}) {}", system_, slot, explain_exit(server, *status, folder())));
  }
}

bool RunResources::wait_until(const std::function<bool()>& is_done, Duration at_most) {
  const Time end = real_now() + at_most;
  while (!is_done()) {
    if (real_now() >= end) return false;
    wait(between_looks);
  }
  return true;
}

void RunResources::wait_until_ready(const std::function<bool()>& is_ready) {
  const auto look = [&] {
    if (on_unready_) on_unready_();
    return is_ready();
  };
  if (wait_until(look, start_within)) return;
  throw ExternalError(
      fmt::format("{} has started, but is not ready after {}; is the machine very busy?", system_,
                  to_string(start_within)));
}

std::string RunResources::run_tool(std::vector<std::string> words) {
  ServerProcess tool(folder(), "tool", std::move(words));
  tool.start();
  std::optional<WaitStatus> status;
  wait_until_ready([&] { return (status = tool.poll_exit()).has_value(); });
  if (status->is_success()) return tool.output();
  throw ExternalError(fmt::format("{} {}", system_, explain_exit(tool, *status, folder())));
}

}  // namespace dsys::net
