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

class BalancerBench : public Bench<BalancerProtocol, Balancer> {
 public:
  explicit BalancerBench(BalancerConfig config) : Bench({.config = std::move(config)}) { start(); }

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
  BalancerBench bench(three_backends());
  for (RequestNumber request = 1; request <= 6; ++request) {
    bench.deliver(c1, Request{request});
    CHECK(bench.called() == node_id('b', static_cast<std::uint32_t>((request - 1) % 3 + 1)));
  }
  bench.deliver(b2, CallReply{2, 1, Status::ok});
  CHECK(bench.told() == Status::ok);
  bench.deliver(b2, CallReply{2, 1, Status::ok});
  CHECK(bench.effects.empty());  // twice
}

TEST_CASE("a call that fails, or takes too long, goes to another backend") {
  BalancerBench bench(three_backends());
  bench.deliver(c1, Request{1});
  bench.deliver(b1, CallReply{1, 1, Status::failed});
  CHECK(bench.called() == b2);
  bench.expire(CallTimeout{1, 2});
  CHECK(bench.called() == b3);
  bench.expire(CallTimeout{1, 2});
  CHECK(bench.effects.empty());  // it has ended
  bench.deliver(b3, CallReply{1, 3, Status::failed});
  CHECK(bench.told() == Status::failed);
  for (const auto& [name, calls] : bench.node.in_flight) CHECK(calls == 0);
}

TEST_CASE("a success after its time-out is passed on, and the call behind it runs to its end") {
  BalancerBench bench(three_backends());
  bench.deliver(c1, Request{1});
  bench.expire(CallTimeout{1, 1});
  bench.deliver(b1, CallReply{1, 1, Status::ok});
  CHECK(bench.told() == Status::ok);
  CHECK(bench.node.in_flight[b2] == 1);
  bench.deliver(b2, CallReply{1, 2, Status::failed});
  CHECK_FALSE(bench.told().has_value());
  CHECK(bench.called() == NodeId{});
  CHECK(bench.node.in_flight[b2] == 0);
}

TEST_CASE("of two backends the third attempt does not go to the one that has just failed") {
  for (const Policy policy : {Policy::round_robin, Policy::least_requests}) {
    BalancerBench bench({.policy = policy, .backends = {{b1, 1}, {b2, 1}}, .first_turn = 0});
    bench.deliver(c1, Request{1});
    const NodeId first = bench.called();
    bench.deliver(first, CallReply{1, 1, Status::failed});
    const NodeId second = bench.called();
    bench.node.turn = 1;               // it is the turn of the second,
    bench.node.in_flight[first] += 5;  // and that one has less to do
    bench.deliver(second, CallReply{1, 2, Status::failed});
    CHECK(bench.called() == first);
  }
}

TEST_CASE("one backend may be ejected, however small the percentage is") {
  CHECK(reference_rules.may_eject(0, 3, 0));
  CHECK_FALSE(reference_rules.may_eject(1, 3, 0));
}

TEST_CASE("three probes without an answer take a backend out, and two answers bring it back") {
  BalancerBench bench(three_backends());
  const auto probe = [&](bool b2_answers) {
    bench.expire(ProbeInterval{});
    const auto marked = bench.marked();
    const ProbeNumber number = bench.node.probe;
    bench.deliver(b1, ProbeReply{number, 0});
    bench.deliver(b3, ProbeReply{number, 0});
    if (b2_answers) bench.deliver(b2, ProbeReply{number, 0});
    return marked;
  };
  probe(true);
  for (int i = 0; i < 3; ++i) CHECK_FALSE(probe(false).has_value());
  CHECK(probe(true) == State::down);
  for (RequestNumber request = 1; request <= 4; ++request) {
    bench.deliver(c1, Request{request});
    CHECK(bench.called() != b2);
  }
  probe(true);
  CHECK(bench.marked() == State::available);
}

TEST_CASE("below half of the backends, health is ignored") {
  BalancerConfig config = three_backends();
  config.down_after = 1;
  BalancerBench bench(config);
  bench.expire(ProbeInterval{});
  bench.deliver(b1, ProbeReply{1, 0});
  bench.expire(ProbeInterval{});  // b2 and b3 are down
  std::map<NodeId, int> calls;
  for (RequestNumber request = 1; request <= 6; ++request) {
    bench.deliver(c1, Request{request});
    ++calls[bench.called()];
  }
  CHECK(calls == std::map<NodeId, int>{{b1, 2}, {b2, 2}, {b3, 2}});
}

TEST_CASE("a list that is older than the one that it has changes nothing") {
  BalancerBench bench(three_backends());
  bench.deliver(o1, SetBackends{2, {{b1, 1}}});
  bench.deliver(o1, SetBackends{1, {{b2, 1}}});
  CHECK(bench.sent<BackendsSet>(o1) == BackendsSet{2});
  bench.deliver(c1, Request{1});
  CHECK(bench.called() == b1);
  bench.deliver(o1, SetBackends{3, {}});
  bench.deliver(c1, Request{2});
  CHECK(bench.told() == Status::unavailable);
}

TEST_CASE("a backend that has left and come back still has the requests that it had") {
  BalancerBench bench(three_backends(Policy::least_requests));
  bench.now = 10s;  // all are warm
  for (RequestNumber request = 1; request <= 9; ++request) bench.deliver(c1, Request{request});
  const std::uint32_t before = bench.node.in_flight[b1];
  bench.deliver(o1, SetBackends{1, {{b2, 1}}});
  bench.deliver(o1, SetBackends{2, {{b1, 1}, {b2, 1}}});
  CHECK(bench.node.in_flight[b1] == before);
}

}  // namespace dsys::loadbalancer
