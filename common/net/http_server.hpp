// A minimal HTTP/1.1 server on 127.0.0.1, for `play --web` and `--metrics`. It has no threads: its
// owner calls serve() in a loop. It handles one request per connection, and a slow or silent client
// does not delay the others. It supports neither chunked requests nor TLS.
#pragma once

#include "common/core/time.hpp"
#include "common/net/address.hpp"
#include "common/os/descriptor.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::net {

struct HttpRequest {
  std::string method;   // empty if the request line is malformed
  std::string target;   // the path, with the query if there is one
  std::string headers;  // in lowercase, with CRLF before and after each
  std::string body;

  // The name must be in lowercase, and the value is returned in lowercase.
  std::optional<std::string_view> header(std::string_view name) const;
};

struct HttpResponse {
  std::string status = "200 OK";
  std::string content_type = "text/plain";  // the server appends the charset, which is UTF-8
  std::string body;

  // A response whose body repeats the status, such as "404 Not Found".
  static HttpResponse error(std::string_view status);
};

class HttpServer {
 public:
  using Handler = std::function<HttpResponse(const HttpRequest& request)>;

  // Listens on the port, or on any free one if it is 0. On failure, errno has the reason. Every
  // response includes `extra_headers`, in which each line ends with CRLF.
  static std::optional<HttpServer> listen(std::uint16_t port, std::string extra_headers = "");

  const Address& address() const { return port_.address; }

  // Waits for activity, a signal, or the timeout. Then it does what is possible without blocking:
  // it accepts a connection, passes complete requests to the handler, and sends responses. A
  // request that is too large gets status 413 instead. Returns false if the system cannot wait.
  bool serve(const Handler& handler, Duration timeout);

  // Finishes sending the responses. It gives up on a signal, or if no client reads for `timeout`.
  void flush(Duration timeout);

 private:
  struct Connection {
    Descriptor socket;
    std::string buffer{};  // the request so far, and later the response
    std::size_t sent = 0;  // bytes of the response
  };

  HttpServer(Port port, std::string extra_headers)
      : port_(std::move(port)), extra_headers_(std::move(extra_headers)) {}

  void receive(Connection& connection, const Handler& handler);
  void send_responses();

  Port port_;
  std::string extra_headers_;
  std::list<Connection> receiving_;  // oldest first
  std::list<Connection> sending_;    // oldest first
};

}  // namespace dsys::net
