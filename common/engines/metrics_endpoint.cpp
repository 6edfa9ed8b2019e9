#include "common/engines/metrics_endpoint.hpp"

#include "common/core/error.hpp"
#include "common/core/time.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <optional>
#include <utility>

namespace dsys::engines {
namespace {

net::HttpServer listen_for_scrapes(std::uint16_t port) {
  if (std::optional<net::HttpServer> server = net::HttpServer::listen(port)) {
    return *std::move(server);
  }
  throw UsageError(
      fmt::format("--metrics {}: this port cannot be had ({}); name another, or 0 for any", port,
                  std::strerror(errno)));
}

}  // namespace

MetricsEndpoint::MetricsEndpoint(std::uint16_t port) : server_(listen_for_scrapes(port)) {}

void MetricsEndpoint::serve(const std::function<std::string()>& metrics) {
  const auto route = [&](const net::HttpRequest& request) -> net::HttpResponse {
    constexpr const char* type = "text/plain; version=0.0.4";
    const bool is_metrics = request.target == "/metrics" || request.target.starts_with("/metrics?");
    if (request.method == "GET" && is_metrics) return {"200 OK", type, metrics() + "\n"};
    return {"404 Not Found", type, "There is only GET /metrics.\n"};
  };
  (void)server_.serve(route, Duration{});
}

}  // namespace dsys::engines
