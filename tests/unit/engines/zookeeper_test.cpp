// The wire against bytes that ZooKeeper 3.8.0 took and sent, and what is made of its answers.
#include "common/net/bytes.hpp"
#include "common/os/external_error.hpp"
#include "problems/zklock/engine/allowances.hpp"
#include "problems/zklock/engine/witness.hpp"
#include "tests/support/checker_fixture.hpp"
#include "tests/unit/zklock/names.hpp"

#include <doctest/doctest.h>

#include <string>
#include <variant>
#include <vector>

namespace dsys::zklock {
namespace {

std::string bytes_of(const std::string& hexadecimal) {
  std::string bytes;
  for (std::size_t i = 0; i < hexadecimal.size(); i += 2) {
    bytes += static_cast<char>(std::stoi(hexadecimal.substr(i, 2), nullptr, 16));
  }
  return bytes;
}

constexpr const char* welcome_frame =
    "000000250000000000000fa00100013a514f00010000001096236abbf4402b6d8efb983b91e0c7ce00";
constexpr const char* listing_frame =
    "0000006800000001000000000000000900000000000000010000000c6e2d3030303030303030"
    "303000000000000000060000000000000006000001a2abba8e86000001a2abba8e8600000000"
    "0000000100000000000000000000000000000000000000010000000000000007";

struct OnTheWire {
  Tenancy tenancy{"/r"};
  Wire wire{tenancy, n1};

  // Byte by byte: nothing is taken before the last.
  LockProtocol::Message hears(const std::string& hexadecimal) {
    std::string received;
    for (const char byte : bytes_of(hexadecimal)) {
      REQUIRE_FALSE(wire.take(received));
      received += byte;
    }
    return wire.take(received).value().answer;
  }
};

TEST_CASE_FIXTURE(OnTheWire, "a session has a small number, and its password is its client's") {
  wire.open({.call = 5, .timeout = 1s});
  CHECK(hears(welcome_frame) == ConnectResponse{5, 1, 4s});
  const std::string ticket = bytes_of(welcome_frame).substr(12);
  CHECK(Wire(tenancy, n1).open({.session = 1}).ends_with(ticket));
  CHECK_FALSE(Wire(tenancy, n2).open({.session = 1}).ends_with(ticket));
}

TEST_CASE_FIXTURE(OnTheWire, "a znode is created below the root of the run") {
  CHECK(wire.ask(CreateRequest{2, "/n-", "", sequential}) ==
        bytes_of("00000034000000010000000f000000052f722f6e2d00000000000000010000001f0000000577"
                 "6f726c6400000006616e796f6e6500000003"));
  const auto answer = hears(
      "00000067000000010000000000000007000000000000000f2f722f6e2d303030303030303030"
      "3000000000000000070000000000000007000001a2abba8e9f000001a2abba8e9f0000000000"
      "000000000000000100013a514f000100000000000000000000000000000007");
  CHECK(answer == CreateResponse{2, 7, Error::none, "/n-0000000000", {7, 7, 7, 0, 0, 1, 0}});
}

TEST_CASE_FIXTURE(OnTheWire, "a listing is watched, and the next ping counts its event") {
  CHECK(wire.ask(GetChildrenRequest{2, "/", true}) ==
        bytes_of("0000000f000000010000000c000000022f7201"));
  CHECK(wire.ask(PingRequest{3}) == bytes_of("00000008fffffffe0000000b"));
  CHECK(hears(listing_frame) ==
        GetChildrenResponse{2, 9, Error::none, {"n-0000000000"}, {6, 6, 7, 0, 1, 0, 1}});
  CHECK(hears("0000001effffffffffffffffffffffff000000000000000400000003000000022f72") ==
        WatchedEvent{WatchEventType::node_children_changed, "/", 0});
  CHECK(hears("00000010fffffffe000000000000001100000000") == PingResponse{3, 17, 1});
}

TEST_CASE_FIXTURE(OnTheWire, "a multi has the error of the part that failed") {
  wire.ask(MultiRequest{2, {{OperationKind::check, "/"}, {OperationKind::remove, "/"}}});
  const auto answer = hears(
      "0000003300000001000000000000000c00000000ffffffff000000000000000000ffffffff00"
      "ffffff91ffffff91ffffffff01ffffffff");
  CHECK(answer == MultiResponse{2, 12, Error::not_empty, {}});
}

TEST_CASE_FIXTURE(OnTheWire, "a frame that is too short, or answers nothing, is a failure") {
  const std::string content = bytes_of(listing_frame).substr(4);
  for (std::size_t size = 0; size < content.size(); ++size) {
    Wire fresh(tenancy, n1);
    fresh.ask(GetChildrenRequest{2, "/"});
    std::string received = net::framed(content.substr(0, size));
    CHECK_THROWS_AS(fresh.take(received), ExternalError);
  }
  CHECK_THROWS_AS(hears(listing_frame), ExternalError);
}

// n1 has asked for a znode, and its answer is lost; n2 looks.
struct AfterALostAnswer {
  using Outputs = std::vector<LockProtocol::Output>;

  Witness witness;
  Caller first{n1};
  Caller second{n2};
  std::string path = "/d/n-0000000000";

  AfterALostAnswer() {
    witness.hear_answer(first, {ConnectRequest{}, ConnectResponse{1, 1}});
    witness.hear_request(first, CreateRequest{2, "/d/n-", "", sequential});
    told();
    CHECK(lists(7, {"n-0000000000"}) == std::vector{path});
    const ExistsResponse found{.zxid = 7, .stat = {.czxid = 7, .ephemeral_owner = 1}};
    witness.hear_answer(second, {ExistsRequest{0, path}, found});
    CHECK(told() == Outputs{ZnodeCreated{path, 7, sequential, n1}});
  }

  std::vector<std::string> lists(Zxid zxid, const std::vector<std::string>& names) {
    const GetChildrenResponse answer{.zxid = zxid, .children = names, .stat = {.pzxid = zxid}};
    return witness.hear_answer(second, {GetChildrenRequest{0, "/d"}, answer});
  }

  Outputs told() {
    const HandlerEnvironment environment{.self = s1};
    Random chance(1);
    Effects effects;
    AnyContext any(environment, chance, effects);
    LockContext context(any);
    witness.tell(context);
    Outputs all;
    for (const Effect& effect : effects) {
      if (const auto* const one = std::get_if<Emit>(&effect)) all.emplace_back(one->output);
    }
    return all;
  }
};

TEST_CASE_FIXTURE(AfterALostAnswer, "a missing znode has expired, unless the server lags") {
  lists(6, {});
  CHECK(told().empty());
  lists(8, {});
  CHECK(told() ==
        Outputs{SessionEnded{1, Cause::expired}, ZnodeRemoved{path, 7, 8, Cause::expired}});
}

TEST_CASE_FIXTURE(AfterALostAnswer, "a deletion without an answer is not taken for an expiry") {
  witness.hear_request(first, DeleteRequest{3, path});
  lists(8, {});
  CHECK(told() == Outputs{ZnodeRemoved{path, 7, 8, Cause::deleted, n1}});
}

TEST_CASE("an expiry is held against an owner only from its next connection on") {
  CheckerFixture<LockProtocol> fixture(properties_with_allowances(), "ZK-S5");
  const auto connect = [&](SessionId session) {
    fixture.sends(n1, s1, ConnectRequest{1});
    fixture.emits(s1, SessionOpened{session, n1, 4s});
    fixture.gets(n1, s1, ConnectResponse{1, session, 4s});
    fixture.gets(n1, s1, ExistsResponse{2});
  };
  connect(1);
  fixture.emits(n1, Acquired{"job", 7, 1});
  fixture.emits(s2, SessionEnded{1, Cause::expired});
  CHECK_FALSE(fixture.sends(n1, r1, ReadRequest{3, 7}));
  connect(2);
  CHECK(fixture.sends(n1, r1, ReadRequest{4, 7}));
}

}  // namespace
}  // namespace dsys::zklock
