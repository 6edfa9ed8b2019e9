#include "common/visualizer/play_server.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/os/os.hpp"
#include "common/os/signals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstddef>
#include <cstring>
#include <list>
#include <optional>
#include <string_view>
#include <vector>

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace dsys::page {
namespace {

constexpr std::size_t request_size_max = 65'536;  // a browser sends all cookies of the host
constexpr std::size_t callers_max = 32;

struct Socket {
  explicit Socket(int opened) : number(opened) {}
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket() {
    if (number >= 0) (void)close(number);
  }

  int number;
  std::string received{};
};

unsigned listen_on_loopback(const Socket& socket) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  if (bind(socket.number, any, size) != 0 || listen(socket.number, 16) != 0 ||
      getsockname(socket.number, any, &size) != 0) {
    throw UsageError(fmt::format("--web: cannot listen on 127.0.0.1 ({}); play without it",
                                 std::strerror(errno)));
  }
  return ntohs(address.sin_port);
}

// The head is in small letters, and ends with the end of a line.
std::optional<std::string_view> header_in(std::string_view head, std::string_view name) {
  const std::size_t line = head.find(fmt::format("\r\n{}:", name));
  if (line == std::string_view::npos) return std::nullopt;
  head.remove_prefix(head.find_first_not_of(' ', line + name.size() + 3));
  return head.substr(0, head.find('\r'));
}

std::string http_answer(std::string_view status, std::string_view type, std::string_view body) {
  return fmt::format(
      "HTTP/1.1 {}\r\nContent-Type: {}; charset=utf-8\r\nContent-Length: {}\r\n"
      "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nX-Frame-Options: DENY\r\n"
      "Connection: close\r\n\r\n{}",
      status, type, body.size(), body);
}

std::string refusal(std::string_view status) {
  return http_answer(status, "text/plain", fmt::format("{}\n", status));
}

// None while the request is not whole.
std::optional<std::string> answer_to(const std::string& request, unsigned port, const Site& site) {
  if (request.size() > request_size_max) return refusal("413 Content Too Large");
  const std::size_t gap = request.find("\r\n\r\n");
  if (gap == std::string::npos) return std::nullopt;
  const std::string head = in_small_letters(request.substr(0, gap + 2));
  const std::string_view length = header_in(head, "content-length").value_or("0");
  std::size_t size = 0;
  (void)std::from_chars(length.data(), length.data() + length.size(), size);
  if (size > request_size_max) return refusal("413 Content Too Large");
  if (request.size() < gap + 4 + size) return std::nullopt;
  const std::string_view host = header_in(head, "host").value_or("");
  const std::string own = fmt::format("http://{}", host);
  const bool is_ours =
      host == fmt::format("127.0.0.1:{}", port) || host == fmt::format("localhost:{}", port);
  if (!is_ours || header_in(head, "origin").value_or(own) != own) return refusal("403 Forbidden");
  if (head.starts_with("get / ")) return http_answer("200 OK", "text/html", site.page());
  if (!head.starts_with("post /play ")) return refusal("404 Not Found");
  return http_answer("200 OK", "application/json", site.post(request.substr(gap + 4, size)));
}

void send_all(const Socket& caller, std::string_view text) {
  constexpr int patience = 5000;  // ms, with one who does not read
  pollfd watched{caller.number, POLLOUT, 0};
  while (!text.empty() && poll(&watched, 1, patience) > 0) {
    const ssize_t count = send(caller.number, text.data(), text.size(), MSG_NOSIGNAL);
    if (count <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(count));
  }
}

// False once the caller is done with.
bool hear(Socket& caller, unsigned port, const Site& site) {
  std::array<char, 4096> part{};
  const ssize_t count = recv(caller.number, part.data(), part.size(), 0);
  if (count <= 0) return false;
  caller.received.append(part.data(), static_cast<std::size_t>(count));
  const std::optional<std::string> answer = answer_to(caller.received, port, site);
  if (!answer) return true;
  send_all(caller, *answer);
  return false;
}

}  // namespace

void serve(const Site& site, const std::function<void(const std::string& address)>& announce) {
  const Socket door(os::open_stream_socket(AF_INET));
  const unsigned port = listen_on_loopback(door);
  const ScopedSignalFlag interrupt(SIGINT);
  announce(fmt::format("http://127.0.0.1:{}/", port));
  std::list<Socket> callers;  // a browser opens connections on which it says nothing yet
  while (!site.is_done() && !interrupt.is_set()) {
    std::vector<pollfd> watched{{door.number, POLLIN, 0}};
    for (const Socket& one : callers) watched.push_back({one.number, POLLIN, 0});
    constexpr int patience = 200;  // ms: a signal just before the wait does not end it
    if (poll(watched.data(), watched.size(), patience) < 0 && errno != EINTR) return;
    std::size_t place = 0;
    callers.remove_if(
        [&](Socket& one) { return watched[++place].revents != 0 && !hear(one, port, site); });
    if (watched[0].revents == 0) continue;
    const int caller = os::accept_stream(door.number);
    if (caller >= 0) callers.emplace_back(caller);
    if (callers.size() > callers_max) callers.pop_front();
  }
}

}  // namespace dsys::page
