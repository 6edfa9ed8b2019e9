// A non-blocking client with as much of HTTP/1.1 as etcd's gateway needs.
#pragma once

#include "common/net/stream.hpp"

#include <cstddef>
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
  HttpClient(Poller& poller, const Address& address)
      : stream_(poller, address), host_(address.text) {}

  void post(std::string_view path, std::string_view json);
  HttpAnswer& answer();  // as far as it has come
  bool is_open() const { return stream_.is_open(); }

 private:
  Stream stream_;
  std::string host_;
  HttpAnswer answer_;
};

}  // namespace dsys::net
