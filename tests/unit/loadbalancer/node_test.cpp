// The balancer, one handler at a time.
#include "problems/loadbalancer/node.hpp"

#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace dsys::loadbalancer {
namespace {

constexpr NodeId b1 = node_id('b', 1);
constexpr NodeId b2 = node_id('b', 2);
constexpr NodeId b3 = node_id('b', 3);
constexpr NodeId o1 = node_id('o', 1);

class BalancerFixture : public NodeFixture<BalancerProtocol, Balancer> {
 public:
  explicit BalancerFixture(BalancerConfig config) : NodeFixture({.config = std::move(config)}) {
    start();
  }

  // Whom the latest call went to; nobody: there was none.
  NodeId called() const {
    for (const NodeId backend : {b1, b2, b3}) {
      if (sent<Call>(backend)) return backend;
    }
    return NodeId{};
  }
  std::optional<Status> told() const {
    const auto response = sent<Response>(c1);
    return response ? std::optional(response->status) : std::nullopt;
  }
  std::optional<State> marked() const {
    const auto one = emitted<Marked>();
    return one ? std::optional(one->state) : std::nullopt;
  }
};

BalancerConfig three_backends(Policy policy = Policy::round_robin) {
  return {.policy = policy, .backends = {{b1, 1}, {b2, 1}, {b3, 1}}, .first_turn = 0};
}

}  // namespace

TEST_CASE("requests go to the backends in turns, and the answer goes back") {
  BalancerFixture fixture(three_backends());
  for (RequestNumber request = 1; request <= 6; ++request) {
    fixture.deliver(c1, Request{request});
    CHECK(fixture.called() == node_id('b', static_cast<std::uint32_t>((request - 1) % 3 + 1)));
  }
  fixture.deliver(b2, CallReply{2, 1, Status::ok});
  CHECK(fixture.told() == Status::ok);
  fixture.deliver(b2, CallReply{2, 1, Status::ok});
  CHECK(fixture.effects.empty());  // twice
}

TEST_CASE("a call that fails, or takes too long, goes to another backend") {
  BalancerFixture fixture(three_backends());
  fixture.deliver(c1, Request{1});
  fixture.deliver(b1, CallReply{1, 1, Status::failed});
  CHECK(fixture.called() == b2);
  fixture.expire(CallTimeout{1, 2});
  CHECK(fixture.called() == b3);
  fixture.expire(CallTimeout{1, 2});
  CHECK(fixture.effects.empty());  // it has ended
  fixture.deliver(b3, CallReply{1, 3, Status::failed});
  CHECK(fixture.told() == Status::failed);
  for (const auto& [name, calls] : fixture.node.in_flight) CHECK(calls == 0);
}

TEST_CASE("a success after its time-out is passed on, and the call behind it runs to its end") {
  BalancerFixture fixture(three_backends());
  fixture.deliver(c1, Request{1});
  fixture.expire(CallTimeout{1, 1});
  fixture.deliver(b1, CallReply{1, 1, Status::ok});
  CHECK(fixture.told() == Status::ok);
  CHECK(fixture.node.in_flight[b2] == 1);
  fixture.deliver(b2, CallReply{1, 2, Status::failed});
  CHECK_FALSE(fixture.told().has_value());
  CHECK(fixture.called() == NodeId{});
  CHECK(fixture.node.in_flight[b2] == 0);
}

TEST_CASE("of two backends the third attempt does not go to the one that has just failed") {
  for (const Policy policy : {Policy::round_robin, Policy::least_requests}) {
    BalancerFixture fixture({.policy = policy, .backends = {{b1, 1}, {b2, 1}}, .first_turn = 0});
    fixture.deliver(c1, Request{1});
    const NodeId first = fixture.called();
    fixture.deliver(first, CallReply{1, 1, Status::failed});
    const NodeId second = fixture.called();
    fixture.node.turn = 1;               // it is the turn of the second,
    fixture.node.in_flight[first] += 5;  // and that one has less to do
    fixture.deliver(second, CallReply{1, 2, Status::failed});
    CHECK(fixture.called() == first);
  }
}

TEST_CASE("one backend may be ejected, however small the percentage is") {
  CHECK(reference_rules.may_eject(0, 3, 0));
  CHECK_FALSE(reference_rules.may_eject(1, 3, 0));
}

TEST_CASE("three probes without an answer take a backend out, and two answers bring it back") {
  BalancerFixture fixture(three_backends());
  const auto probe = [&](bool b2_answers) {
    fixture.expire(ProbeInterval{});
    const auto marked = fixture.marked();
    const ProbeNumber number = fixture.node.probe;
    fixture.deliver(b1, ProbeReply{number, 0});
    fixture.deliver(b3, ProbeReply{number, 0});
    if (b2_answers) fixture.deliver(b2, ProbeReply{number, 0});
    return marked;
  };
  probe(true);
  for (int i = 0; i < 3; ++i) CHECK_FALSE(probe(false).has_value());
  CHECK(probe(true) == State::down);
  for (RequestNumber request = 1; request <= 4; ++request) {
    fixture.deliver(c1, Request{request});
    CHECK(fixture.called() != b2);
  }
  probe(true);
  CHECK(fixture.marked() == State::available);
}

TEST_CASE("below half of the backends, health is ignored") {
  BalancerConfig config = three_backends();
  config.down_after = 1;
  BalancerFixture fixture(config);
  fixture.expire(ProbeInterval{});
  fixture.deliver(b1, ProbeReply{1, 0});
  fixture.expire(ProbeInterval{});  // b2 and b3 are down
  std::map<NodeId, int> calls;
  for (RequestNumber request = 1; request <= 6; ++request) {
    fixture.deliver(c1, Request{request});
    ++calls[fixture.called()];
  }
  CHECK(calls == std::map<NodeId, int>{{b1, 2}, {b2, 2}, {b3, 2}});
}

TEST_CASE("a list that is older than the one that it has changes nothing") {
  BalancerFixture fixture(three_backends());
  fixture.deliver(o1, SetBackends{2, {{b1, 1}}});
  fixture.deliver(o1, SetBackends{1, {{b2, 1}}});
  CHECK(fixture.sent<BackendsSet>(o1) == BackendsSet{2});
  fixture.deliver(c1, Request{1});
  CHECK(fixture.called() == b1);
  fixture.deliver(o1, SetBackends{3, {}});
  fixture.deliver(c1, Request{2});
  CHECK(fixture.told() == Status::unavailable);
}

TEST_CASE("a backend that has left and come back still has the requests that it had") {
  BalancerFixture fixture(three_backends(Policy::least_requests));
  fixture.now = 10s;  // all are warm
  for (RequestNumber request = 1; request <= 9; ++request) fixture.deliver(c1, Request{request});
  const std::uint32_t before = fixture.node.in_flight[b1];
  fixture.deliver(o1, SetBackends{1, {{b2, 1}}});
  fixture.deliver(o1, SetBackends{2, {{b1, 1}, {b2, 1}}});
  CHECK(fixture.node.in_flight[b1] == before);
}

}  // namespace dsys::loadbalancer
