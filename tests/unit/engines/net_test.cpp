// What all engines stand on, without a server.
#include "common/core/error.hpp"
#include "common/engines/etcd.hpp"
#include "common/engines/metrics_endpoint.hpp"
#include "common/net/bytes.hpp"
#include "common/net/http_client.hpp"
#include "common/net/run_resources.hpp"
#include "common/os/external_error.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace dsys::net {

TEST_CASE("an answer in chunks with a trailer is read in whatever parts it comes") {
  constexpr std::string_view whole =
      "HTTP/1.1 404 Not Found\r\nTransfer-Encoding: chunked\r\n\r\n"
      "2\r\nab\r\nc\r\n\r\n\r\n01234567\r\n0\r\nGrpc-Trailer: x\r\n\r\n";
  for (std::size_t part = 1; part <= whole.size(); ++part) {
    HttpAnswer answer;
    std::string received;
    for (std::size_t at = 0; at < whole.size(); at += part) {
      REQUIRE_FALSE(answer.is_whole);
      answer.take(received += whole.substr(at, part));
    }
    CHECK(answer.is_whole);
    CHECK(answer.status == 404);
    CHECK(answer.body == "ab\r\n\r\n01234567");
  }
}

TEST_CASE("what is no HTTP is not waited for") {
  HttpAnswer answer;
  std::string received = "-ERR unknown command";
  answer.take(received);
  CHECK(answer.is_whole);
  CHECK(answer.status == -1);
}

TEST_CASE("a large page of metrics is served while another visitor says nothing") {
  RunResources resources("a test");
  engines::MetricsEndpoint server(0);
  const Stream silent(resources.poller(), server.address());
  Stream visitor(resources.poller(), server.address());
  visitor.send("GET /metrics HTTP/1.1\r\n\r\n");
  constexpr std::size_t size = 8'000'000;
  HttpAnswer answer;
  resources.wait_until_ready([&] {
    server.serve([] { return std::string(size, 'x'); });
    answer.take(visitor.received());
    return answer.is_whole;
  });
  CHECK(answer.body.size() == size + 1);
  CHECK_THROWS_AS(engines::MetricsEndpoint(server.address().port), UsageError);
}

TEST_CASE("addresses are taken as etcdctl takes them") {
  const auto all = parse_addresses("--endpoints", "http://127.0.0.1:1/, 127.0.0.2:65535");
  REQUIRE(all.size() == 2);
  CHECK(all[0].text == "127.0.0.1:1");
  CHECK(all[1].port == 65535);
  for (const char* const wrong : {"127.0.0.1", ":1", "127.0.0.1:0", "https://127.0.0.1:1", ","}) {
    CHECK_THROWS_AS(parse_addresses("--endpoints", wrong), UsageError);
  }
}

TEST_CASE("a frame is taken when it is whole, and a number only if it is there") {
  std::string content;
  put_number<std::int16_t>(content, -2);
  std::string received = framed(content) + framed(content).substr(0, 5);
  CHECK(take_frame(received) == "\xFF\xFE");
  CHECK_FALSE(take_frame(received).has_value());
  std::string_view rest = content;
  CHECK_THROWS_AS(take_number<std::int32_t>(rest), ExternalError);
  CHECK(take_number<std::int16_t>(rest) == -2);
}

TEST_CASE("a site says when its folder has too little room, and takes the folder with it") {
  std::string path;
  {
    RunResources resources("a test");
    path = resources.folder().path();
    resources.folder().write("a/b", "text");
    CHECK(resources.run_tool({"/bin/cat", "a/b"}) == "text");
    CHECK_THROWS_AS(resources.need_room(UINTMAX_MAX), ExternalError);
  }
  CHECK_FALSE(std::filesystem::exists(path));
}

TEST_CASE("base64 is that of RFC 4648, there and back") {
  CHECK(engines::base64("f") == "Zg==");
  CHECK(engines::base64("fooba") == "Zm9vYmE=");
  CHECK(engines::base64("\xFB\xFF\xFE") == "+//+");
  JsonReader reader(Syntax::json);
  REQUIRE(reader.read(R"({"key":"+//+Zm9vYg=="})", true) == JsonReader::Found::whole);
  CHECK(engines::bytes_in(reader.view(), "key") == std::string("\xFB\xFF\xFE") + "foob");
}

}  // namespace dsys::net
