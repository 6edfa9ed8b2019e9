// The wire against bytes that Redis 7.0.15 has sent, and the judges' two clocks.
#include "problems/cache/engine/checkers.hpp"
#include "problems/cache/engine/scripts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/unit/cache/names.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cache {
namespace {

RedisReply reply_in(std::string bytes) {
  return take_reply(bytes).value();
}

struct WholeProtocol : CacheProtocol {
  using Output = OneOf<Given, Committed, RedisRuns, Get, Fill>;
};

// n1 is an application, and k1 a Redis.
class RedisCheckerFixture : public CheckerFixture<WholeProtocol> {
 public:
  explicit RedisCheckerFixture(std::string_view id) : CheckerFixture(properties_on_redis(), id) {
    emits(c1, Given{k1, {.role = Role::cache}});
    emits(c1, Given{n1, {.role = Role::application}});
  }
  bool answers(std::uint64_t milliseconds, Outcome outcome, LeaseNumber lease = 0) {
    emits(k1, RedisRuns{milliseconds});
    emits(k1, Get{1, "k", 1});
    return sends(k1, n1, GetReply{1, "k", outcome, {1, true}, lease});
  }
  bool reads_first_version(RequestNumber request) {
    gets(n1, c1, ReadRequest{request, "k"});
    const CacheProtocol::Message reply = ReadReply{request, Status::ok, {1, true}};
    return sends(n1, c1, reply) || gets(c1, n1, reply);
  }
};

}  // namespace

TEST_CASE("each word of a command for Redis stands behind its length") {
  CHECK(bytes_of({"ECHO", "a\r\nb", ""}) == "*3\r\n$4\r\nECHO\r\n$4\r\na\r\nb\r\n$0\r\n\r\n");
}

TEST_CASE("a reply of Redis is taken when its last byte has come, and the next one stays") {
  const std::string hit = "*4\r\n:1798177534505\r\n$3\r\nhit\r\n$1\r\n3\r\n$1\r\n1\r\n";
  std::string received;
  for (const char byte : hit) {
    CHECK_FALSE(take_reply(received));
    received += byte;
  }
  received += "+PO";
  const ScriptResult result = script_result(take_reply(received).value()).value();
  CHECK(result.milliseconds == 1798177534505);
  CHECK(result.word == "hit");
  CHECK(result.row == Row{3, true});
  CHECK(received == "+PO");
}

TEST_CASE("Redis replies with words, numbers, nothing or an error") {
  using Words = std::vector<std::string>;
  CHECK(reply_in("+PONG\r\n").words == Words{"PONG"});
  CHECK(reply_in(":1\r\n").words == Words{"1"});
  CHECK(reply_in("$-1\r\n").words == Words{""});
  CHECK(reply_in("$4\r\na\r\nb\r\n").words == Words{"a\r\nb"});
  CHECK(reply_in("-WRONGTYPE Operation against a key holding the wrong kind of value\r\n")
            .trouble.starts_with("says: WRONGTYPE"));
}

TEST_CASE("what no Redis and no script of ours would say is not taken for a result") {
  for (const char* const bytes : {"HTTP/1.1 400", "$x\r\n", "$1\r\nabc\r\n", "*1\r\n*0\r\n"}) {
    CHECK(reply_in(bytes).trouble == "does not answer as Redis does");
  }
  CHECK_FALSE(script_result(reply_in(":1\r\n")));
  CHECK_FALSE(script_result({.words = {"soon", "hit", "3", "1"}}));
}

TEST_CASE("a fill counts from when Redis runs it, not from when it reaches the seat") {
  RedisCheckerFixture fixture("CA-S9");
  fixture.answers(0, Outcome::load, 7);
  fixture.gets(k1, n1, Fill{"k", {1, true}, 7});
  CHECK_FALSE(fixture.answers(1, Outcome::wait));
  fixture.emits(k1, Fill{"k", {1, true}, 7});
  CHECK(fixture.answers(2, Outcome::wait));
}

TEST_CASE("a row ends by the clock of Redis, however late its answer is") {
  RedisCheckerFixture fixture("CA-S5");
  fixture.answers(0, Outcome::load, 7);
  fixture.emits(k1, Fill{"k", {1, true}, 7});
  fixture.now = 5s;
  CHECK_FALSE(fixture.answers(1000, Outcome::hit));
  CHECK(fixture.answers(1001, Outcome::hit));
}

TEST_CASE("an old row does not age while a message is overdue, and does afterwards") {
  RedisCheckerFixture fixture("CA-S1");
  fixture.emits(d1, Committed{"k", {1, true}});
  fixture.emits(d1, Committed{"k", {2, true}});
  const CacheProtocol::Message stored = Stored{1, "k", 2};
  fixture.sends(d1, n1, stored);
  fixture.now = 2s;
  CHECK_FALSE(fixture.reads_first_version(1));
  fixture.gets(n1, d1, stored);
  fixture.now += 100ms;
  CHECK(fixture.reads_first_version(2));
}

}  // namespace dsys::cache
