#include "common/visualizer/play/play_server.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/core/time.hpp"
#include "common/net/http_server.hpp"
#include "common/os/signals.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <optional>
#include <string_view>

namespace dsys::visualizer {
namespace {

// Checking Host defeats DNS rebinding, and checking Origin defeats cross-site requests.
bool is_same_origin(const net::HttpRequest& request, unsigned port) {
  const std::string_view host = request.header("host").value_or("");
  const std::string own_origin = fmt::format("http://{}", host);
  const bool is_own_host =
      host == fmt::format("127.0.0.1:{}", port) || host == fmt::format("localhost:{}", port);
  return is_own_host && request.header("origin").value_or(own_origin) == own_origin;
}

net::HttpResponse route_play_request(const net::HttpRequest& request, unsigned port,
                                     const Routes& routes) {
  if (!is_same_origin(request, port)) return net::HttpResponse::error("403 Forbidden");
  const std::string route = to_lower(request.method + " " + request.target);
  if (route == "get /") return {.content_type = "text/html", .body = routes.page()};
  if (route != "post /play") return net::HttpResponse::error("404 Not Found");
  return {.content_type = "application/json", .body = routes.post(request.body)};
}

}  // namespace

void serve(const Routes& routes, const std::function<void(const std::string& address)>& announce) {
  // A signal that arrives just before a wait does not interrupt it, so each wait is short.
  constexpr Duration poll_interval = 200ms;
  constexpr Duration send_timeout = 5s;
  std::optional<net::HttpServer> server = net::HttpServer::listen(
      0, "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\nX-Frame-Options: DENY\r\n");
  if (!server) {
    throw UsageError(fmt::format("--web: cannot listen on 127.0.0.1 ({}); play without it",
                                 std::strerror(errno)));
  }
  const unsigned port = server->address().port;
  const net::HttpServer::Handler handler = [&](const net::HttpRequest& request) {
    return route_play_request(request, port, routes);
  };
  const ScopedSignalFlag interrupt(SIGINT);
  announce(fmt::format("http://127.0.0.1:{}/", port));
  while (!routes.is_done()) {
    if (interrupt.is_set() || !server->serve(handler, poll_interval)) return;
  }
  server->flush(send_timeout);  // the response to the last move
}

}  // namespace dsys::visualizer
