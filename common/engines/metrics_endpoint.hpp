// The route that Prometheus scrapes during a run with `--metrics`: GET /metrics on 127.0.0.1.
#pragma once

#include "common/net/address.hpp"
#include "common/net/http_server.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace dsys::engines {

class MetricsEndpoint {
 public:
  // Port 0 means any free port. Throws UsageError if the port is not available.
  explicit MetricsEndpoint(std::uint16_t port);

  const net::Address& address() const { return server_.address(); }

  // Responds to pending requests without blocking.
  void serve(const std::function<std::string()>& metrics);

 private:
  net::HttpServer server_;
};

}  // namespace dsys::engines
