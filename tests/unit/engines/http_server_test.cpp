// Every connection goes to the test's own server, on a free port of 127.0.0.1.
#include "common/net/http_server.hpp"

#include "common/core/time.hpp"
#include "common/net/stream.hpp"

#include <doctest/doctest.h>

#include <cerrno>
#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace dsys::net {
namespace {

struct LoopbackServer {
  HttpServer server = HttpServer::listen(0, "X-Extra: yes\r\n").value();
  Poller poller;
  std::vector<HttpRequest> requests;
  std::string response_body = "hello";

  void step() {
    poller.exchange(1ms);
    const auto handler = [this](const HttpRequest& request) {
      requests.push_back(request);
      return HttpResponse{.content_type = "text/html", .body = response_body};
    };
    REQUIRE(server.serve(handler, 1ms));
  }

  // Everything that the client receives until the server closes the connection.
  std::string response_of(Stream& client) {
    for (int i = 0; i < 10'000 && client.is_open(); ++i) step();
    REQUIRE_FALSE(client.is_open());
    return client.received();
  }

  std::string ask(std::string_view request) {
    Stream client(poller, server.address());
    client.send(request);
    return response_of(client);
  }
};

TEST_CASE("the HTTP server parses a request, responds, and closes the connection") {
  LoopbackServer test;
  CHECK(test.server.address().text.starts_with("127.0.0.1:"));
  CHECK(test.ask("GET /Path?a=1 HTTP/1.1\r\nHOST:  LocalHost\r\nEmpty:\r\n\r\n") ==
        "HTTP/1.1 200 OK\r\nContent-Type: text/html; charset=utf-8\r\nContent-Length: 5\r\n"
        "X-Extra: yes\r\nConnection: close\r\n\r\nhello");
  REQUIRE(test.requests.size() == 1);
  const HttpRequest& request = test.requests[0];
  CHECK(request.method == "GET");
  CHECK(request.target == "/Path?a=1");
  CHECK(request.header("host") == "localhost");
  CHECK(request.header("empty") == "");
  CHECK_FALSE(request.header("origin").has_value());
}

TEST_CASE("the HTTP server calls its handler only once the whole body has arrived") {
  LoopbackServer test;
  Stream client(test.poller, test.server.address());
  for (const char byte : std::string_view("POST / HTTP/1.1\r\nContent-Length: 3\r\n\r\nAb")) {
    client.send({&byte, 1});
    test.step();
  }
  CHECK(test.requests.empty());
  client.send("c and more");
  CHECK(test.response_of(client).ends_with("hello"));
  REQUIRE(test.requests.size() == 1);
  CHECK(test.requests[0].body == "Abc");
}

TEST_CASE("a malformed HTTP request line has no method") {
  LoopbackServer test;
  for (const char* const request : {"\r\n\r\n", "GET\r\n\r\n", "GET /\r\nA: b c\r\n\r\n"}) {
    (void)test.ask(request);
  }
  REQUIRE(test.requests.size() == 3);
  for (const HttpRequest& request : test.requests) CHECK(request.method.empty());
}

TEST_CASE("an HTTP request that is too large is rejected without calling the handler") {
  LoopbackServer test;
  CHECK(test.ask("POST / HTTP/1.1\r\nContent-Length: 65537\r\n\r\n").starts_with("HTTP/1.1 413 "));
  CHECK(test.ask(std::string(65'537, 'x')).starts_with("HTTP/1.1 413 "));
  CHECK(test.requests.empty());
}

TEST_CASE("the HTTP server drops the oldest of too many silent connections") {
  LoopbackServer test;
  std::list<Stream> silent;
  for (int i = 0; i < 65; ++i) {
    silent.emplace_back(test.poller, test.server.address());
    test.step();
  }
  CHECK(test.response_of(silent.front()).empty());
  CHECK(test.ask("GET / HTTP/1.1\r\n\r\n").ends_with("hello"));
  CHECK(silent.back().is_open());
}

TEST_CASE("an HTTP client that does not read delays no other, and flush completes its response") {
  constexpr std::size_t size = 12'000'000;
  LoopbackServer test;
  test.response_body.assign(size, 'x');
  Poller idle_board;
  Stream slow(idle_board, test.server.address());
  slow.send("GET / HTTP/1.1\r\n\r\n");
  while (!slow.has_sent_all() && slow.is_open()) idle_board.exchange(1ms);
  for (int i = 0; i < 10'000 && test.requests.empty(); ++i) test.step();
  test.response_body = "hello";
  CHECK(test.ask("GET / HTTP/1.1\r\n\r\n").ends_with("hello"));
  std::thread reader([&] {
    for (int i = 0; i < 10'000 && slow.is_open(); ++i) idle_board.exchange(1ms);
  });
  test.server.flush(10s);
  reader.join();
  CHECK(slow.received().size() - slow.received().find("\r\n\r\n") - 4 == size);
}

TEST_CASE("the HTTP server cannot listen on a port that is in use") {
  const LoopbackServer test;
  const bool is_listening = HttpServer::listen(test.server.address().port).has_value();
  const int error = errno;
  CHECK_FALSE(is_listening);
  CHECK(error == EADDRINUSE);
}

}  // namespace
}  // namespace dsys::net
