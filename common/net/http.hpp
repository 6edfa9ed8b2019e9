// As much of HTTP/1.1 as etcd's gateway and Prometheus need. Nothing here waits.
#pragma once

#include "common/net/stream.hpp"

#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::net {

// An answer that may come in parts, for as long as the server likes.
struct HttpAnswer {
  int status = 0;    // 0: its head has not come; -1: it is no HTTP
  std::string body;  // so far; the reader may erase what it has read
  bool is_whole = false;
  std::optional<std::size_t> length{};  // of the body; none: it comes in chunks

  // Takes from the front what belongs to it.
  void take(std::string& received);
};

// One connection, one request at a time.
class HttpClient {
 public:
  HttpClient(Switchboard& board, const Address& address)
      : stream_(board, address), host_(address.text) {}

  void post(std::string_view path, std::string_view json);
  HttpAnswer& answer();  // as far as it has come
  bool is_open() const { return stream_.is_open(); }

 private:
  Stream stream_;
  std::string host_;
  HttpAnswer answer_;
};

// Serves one page of text, /metrics, on a port of 127.0.0.1.
class MetricsServer {
 public:
  // Throws UsageError if the port cannot be had; 0: any that is free.
  MetricsServer(Switchboard& board, std::uint16_t port);

  const Address& address() const { return port_.address; }

  // Answers whoever has asked since.
  void serve(const std::function<std::string()>& page);

 private:
  Switchboard& board_;
  Port port_;
  std::list<Stream> asking_;
  std::list<Stream> answered_;
};

}  // namespace dsys::net
