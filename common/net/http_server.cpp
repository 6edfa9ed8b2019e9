#include "common/net/http_server.hpp"

#include "common/core/text.hpp"
#include "common/os/os.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <vector>

#include <poll.h>
#include <sys/socket.h>

namespace dsys::net {
namespace {

constexpr std::size_t request_size_max = 65'536;  // a browser sends all cookies of the host
constexpr std::size_t connections_max = 64;       // in each direction; the oldest is dropped

// The head ends with the CRLF of its last line.
HttpRequest parse_request_head(std::string_view head) {
  const std::string_view line = head.substr(0, head.find("\r\n"));
  HttpRequest request{.headers = to_lower(head.substr(line.size()))};
  const std::size_t method_end = line.find(' ');
  if (method_end == std::string_view::npos) return request;
  const std::size_t target_end = line.find(' ', method_end + 1);
  if (target_end == std::string_view::npos) return request;
  request.method = line.substr(0, method_end);
  request.target = line.substr(method_end + 1, target_end - method_end - 1);
  return request;
}

// Returns nothing while the request is incomplete.
std::optional<HttpResponse> response_to(std::string_view received,
                                        const HttpServer::Handler& handler) {
  constexpr std::string_view too_large = "413 Content Too Large";
  if (received.size() > request_size_max) return HttpResponse::error(too_large);
  const std::size_t head_end = received.find("\r\n\r\n");
  if (head_end == std::string_view::npos) return std::nullopt;
  HttpRequest request = parse_request_head(received.substr(0, head_end + 2));
  const std::string_view length = request.header("content-length").value_or("0");
  std::size_t body_size = 0;
  (void)std::from_chars(length.data(), length.data() + length.size(), body_size);
  if (body_size > request_size_max) return HttpResponse::error(too_large);
  const std::string_view body = received.substr(head_end + 4);
  if (body.size() < body_size) return std::nullopt;
  request.body = body.substr(0, body_size);
  return handler(request);
}

std::string format_response(const HttpResponse& response, std::string_view extra_headers) {
  return fmt::format(
      "HTTP/1.1 {}\r\nContent-Type: {}; charset=utf-8\r\nContent-Length: {}\r\n"
      "{}Connection: close\r\n\r\n{}",
      response.status, response.content_type, response.body.size(), extra_headers, response.body);
}

}  // namespace

std::optional<std::string_view> HttpRequest::header(std::string_view name) const {
  std::string_view rest = headers;
  const std::size_t line = rest.find(fmt::format("\r\n{}:", name));
  if (line == std::string_view::npos) return std::nullopt;
  rest.remove_prefix(rest.find_first_not_of(' ', line + name.size() + 3));
  return rest.substr(0, rest.find('\r'));
}

HttpResponse HttpResponse::error(std::string_view status) {
  return {.status = std::string(status), .body = fmt::format("{}\n", status)};
}

std::optional<HttpServer> HttpServer::listen(std::uint16_t port, std::string extra_headers) {
  Port bound = take_port(port);
  if (!bound.socket.is_open() || ::listen(bound.socket.number(), SOMAXCONN) != 0) {
    return std::nullopt;
  }
  return HttpServer(std::move(bound), std::move(extra_headers));
}

bool HttpServer::serve(const Handler& handler, Duration timeout) {
  std::vector<pollfd> watched{{port_.socket.number(), POLLIN, 0}};
  for (const Connection& one : receiving_) watched.push_back({one.socket.number(), POLLIN, 0});
  for (const Connection& one : sending_) watched.push_back({one.socket.number(), POLLOUT, 0});
  const int ready = os::wait_for(watched, timeout);
  if (ready <= 0) return ready == 0 || errno == EINTR;
  if (watched[0].revents != 0) {
    Descriptor accepted(os::accept_stream(port_.socket.number()));
    if (accepted.is_open()) receiving_.push_back({std::move(accepted)});
  }
  for (Connection& one : receiving_) receive(one, handler);
  receiving_.remove_if([](const Connection& one) { return !one.socket.is_open(); });
  send_responses();
  while (receiving_.size() > connections_max) receiving_.pop_front();
  while (sending_.size() > connections_max) sending_.pop_front();
  return true;
}

void HttpServer::flush(Duration timeout) {
  while (!sending_.empty()) {
    std::vector<pollfd> watched;
    for (const Connection& one : sending_) watched.push_back({one.socket.number(), POLLOUT, 0});
    if (os::wait_for(watched, timeout) <= 0) return;
    send_responses();
  }
}

// Leaves the connection without a socket if the client has gone or the response is queued.
void HttpServer::receive(Connection& connection, const Handler& handler) {
  std::array<char, 4096> part{};
  while (true) {
    const ssize_t size = recv(connection.socket.number(), part.data(), part.size(), 0);
    if (size < 0 && errno == EAGAIN) return;
    if (size <= 0) return connection.socket.close();
    connection.buffer.append(part.data(), static_cast<std::size_t>(size));
    if (const std::optional<HttpResponse> response = response_to(connection.buffer, handler)) {
      sending_.push_back(
          {std::move(connection.socket), format_response(*response, extra_headers_)});
      return;
    }
  }
}

void HttpServer::send_responses() {
  for (Connection& one : sending_) {
    const std::string_view rest = std::string_view(one.buffer).substr(one.sent);
    const ssize_t size = send(one.socket.number(), rest.data(), rest.size(), MSG_NOSIGNAL);
    if (size > 0) one.sent += static_cast<std::size_t>(size);
    if (one.sent == one.buffer.size() || (size < 0 && errno != EAGAIN)) one.socket.close();
  }
  sending_.remove_if([](const Connection& one) { return !one.socket.is_open(); });
}

}  // namespace dsys::net
