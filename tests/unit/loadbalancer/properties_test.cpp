// The judges themselves, on hand-made events: each must say no when it should, and only then.
#include "problems/loadbalancer/harness/parts.hpp"
#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <string_view>
#include <vector>

namespace dsys::loadbalancer {
namespace {

constexpr NodeId one = node_id('b', 1);
constexpr NodeId two = node_id('b', 2);
constexpr NodeId three = node_id('b', 3);
constexpr NodeId lister = node_id('o', 1);

BalancerConfig equal(std::uint32_t backends) {
  BalancerConfig config;
  for (const NodeId name : node_ids('b', backends)) config.backends.push_back({name, 1});
  return config;
}

// Each deed is true if the property breaks.
class BalancerCheckerFixture : public CheckerFixture<BalancerProtocol> {
 public:
  BalancerCheckerFixture(std::string_view id, const BalancerConfig& config)
      : CheckerFixture(properties(), id) {
    emits(c1, Given{n1, config});
    happens(EventKind::start, n1);
    for (const Backend& backend : config.backends) happens(EventKind::start, backend.name);
    now = 1ms;
  }

  bool picks(NodeId backend) {
    const bool breaks = gets(n1, c1, Request{++request});
    return sends(n1, backend, Call{request, 1}) || breaks;
  }
  bool hears(NodeId backend, Status status, std::uint32_t attempt = 1) {
    return gets(n1, backend, CallReply{request, attempt, status});
  }
  bool fails(NodeId backend, int calls) {
    bool breaks = false;
    for (int i = 0; i < calls; ++i)
      breaks = picks(backend) || hears(backend, Status::failed) || breaks;
    return breaks;
  }
  bool tells(Status status) { return sends(n1, c1, Response{request, status}); }
  bool marks(NodeId backend, State state) { return emits(n1, Marked{backend, state}); }
  bool adopts(const std::vector<Backend>& list) {
    gets(n1, lister, SetBackends{++version_, list});
    return sends(n1, lister, BackendsSet{version_});
  }
  bool probes(NodeId backend, int times) {
    bool breaks = false;
    for (int i = 0; i < times; ++i) {
      now += 100ms;
      breaks = sends(n1, backend, Probe{++probe_}) || breaks;
    }
    return breaks;
  }
  bool waits(Duration time) {
    now += time;
    return happens(EventKind::sync, n1);
  }

  RequestNumber request = 0;

 private:
  ListVersion version_ = 0;
  ProbeNumber probe_ = 0;
};

}  // namespace

TEST_CASE("LB-S1 counts on over the same list, and begins anew with another") {
  for (const std::uint32_t backends : {3U, 2U}) {
    BalancerCheckerFixture fixture("LB-S1", equal(3));
    CHECK_FALSE(fixture.picks(one));
    fixture.adopts(equal(backends).backends);
    CHECK(fixture.picks(one) == (backends == 3));
  }
}

TEST_CASE("LB-S11 lets any backend have turn 0, but then not turn 1") {
  for (const std::uint64_t turn : {3U, 1U}) {
    BalancerConfig config = equal(3);
    config.first_turn = 0;
    BalancerCheckerFixture fixture("LB-S11", config);
    config.first_turn = turn;
    fixture.emits(c1, Given{n2, config});
    CHECK_FALSE(fixture.picks(two));
    CHECK(fixture.sends(n2, two, Call{2, 1}) == (turn == 1));
  }
}

TEST_CASE("LB-S3 lets a backend of weight 0 count for panic, or not") {
  for (const std::uint32_t weight : {0U, 1U}) {
    BalancerConfig config = equal(4);
    config.backends.back().weight = weight;
    BalancerCheckerFixture fixture("LB-S3", config);
    fixture.marks(one, State::down);
    fixture.marks(two, State::down);
    CHECK(fixture.picks(one) == (weight == 1));
  }
}

TEST_CASE("LB-S5 sees a version that the balancer has never had") {
  BalancerCheckerFixture fixture("LB-S5", equal(2));
  CHECK_FALSE(fixture.adopts(equal(1).backends));
  CHECK(fixture.sends(n1, lister, BackendsSet{2}));
}

TEST_CASE("LB-S6 judges two backends, and forgets a call that is not needed any more") {
  for (const bool is_served : {true, false}) {
    BalancerConfig config = equal(2);
    config.policy = Policy::least_requests;
    BalancerCheckerFixture fixture("LB-S6", config);
    fixture.now = 2s;
    CHECK_FALSE(fixture.picks(one));
    if (is_served) fixture.tells(Status::ok);
    CHECK(fixture.picks(one) == !is_served);
  }
}

TEST_CASE("LB-S7 lets a request that comes again be done again only after its answer") {
  for (const bool is_answered : {true, false}) {
    BalancerCheckerFixture fixture("LB-S7", equal(3));
    fixture.picks(one);
    if (is_answered) fixture.tells(Status::failed);
    fixture.gets(n1, c1, Request{1});
    CHECK(fixture.sends(n1, two, Call{1, 1}) == !is_answered);
  }
}

TEST_CASE("LB-S7 lets a third attempt go to any backend but the second") {
  for (const NodeId third : {one, two, three}) {
    BalancerCheckerFixture fixture("LB-S7", equal(3));
    fixture.fails(one, 1);
    CHECK_FALSE(fixture.sends(n1, two, Call{1, 2}));
    fixture.hears(two, Status::failed, 2);
    CHECK(fixture.sends(n1, third, Call{1, 3}) == (third == two));
  }
}

TEST_CASE("LB-S7 and LB-S9 hold a balancer to exactly its burst of retries") {
  BalancerConfig config = equal(3);
  config.retry_percent = 0;
  config.retry_burst = 1;
  BalancerCheckerFixture spends("LB-S7", config);
  for (const bool is_too_much : {false, true}) {
    spends.fails(one, 1);
    CHECK(spends.sends(n1, two, Call{spends.request, 2}) == is_too_much);
  }
  BalancerCheckerFixture saves("LB-S9", config);
  saves.fails(one, 1);
  CHECK(saves.tells(Status::failed));
}

TEST_CASE("LB-S9 sees a failure that is told after a late success") {
  for (const Status late : {Status::ok, Status::failed}) {
    BalancerCheckerFixture fixture("LB-S9", equal(2));
    fixture.picks(one);
    fixture.now += 100ms;
    fixture.sends(n1, two, Call{1, 2});
    fixture.hears(one, late);
    fixture.hears(two, Status::failed, 2);
    CHECK(fixture.tells(Status::failed) == (late == Status::ok));
  }
}

TEST_CASE("LB-S10 sees an answer that comes too soon, or goes to another client") {
  for (const Duration waited : {10ms, 100ms}) {
    BalancerCheckerFixture fixture("LB-S10", equal(2));
    fixture.picks(one);
    fixture.now += waited;
    CHECK(fixture.tells(Status::failed) == (waited == 10ms));
  }
  BalancerCheckerFixture fixture("LB-S10", equal(2));
  fixture.picks(one);
  fixture.hears(one, Status::ok);
  CHECK(fixture.sends(n1, c2, Response{1, Status::ok}));
}

TEST_CASE("LB-L1 does not count the probe that has just left as failed") {
  for (const int sent : {3, 4}) {
    BalancerCheckerFixture fixture("LB-L1", equal(3));
    CHECK_FALSE(fixture.probes(one, sent));
    CHECK(fixture.marks(one, State::down) == (sent == 3));
  }
}

TEST_CASE("LB-L1 sees a backend that is not probed, unless its weight is 0") {
  for (const std::uint32_t weight : {0U, 1U}) {
    BalancerConfig config = equal(2);
    config.backends.back().weight = weight;
    BalancerCheckerFixture fixture("LB-L1", config);
    fixture.probes(one, 3);
    CHECK(fixture.picks(one) == (weight == 1));
  }
}

TEST_CASE("LB-L1 rounds the cap up, and counts nobody who is only down") {
  for (const std::uint32_t backends : {3U, 4U}) {
    BalancerConfig config = equal(backends);
    config.probe_interval = 200ms;
    config.down_after = 1;
    BalancerCheckerFixture fixture("LB-L1", config);
    CHECK_FALSE(fixture.probes(three, 2));
    CHECK_FALSE(fixture.marks(three, State::down));
    CHECK_FALSE(fixture.fails(one, 5));
    CHECK_FALSE(fixture.marks(one, State::ejected));
    CHECK_FALSE(fixture.fails(two, 5));
    CHECK(fixture.waits(1ms) == (backends == 4));
  }
}

TEST_CASE("LB-L1 lets a success from before an ejection end the row of ejections, or not") {
  for (const Duration second : {500ms, 1000ms, 1500ms}) {
    BalancerConfig config = equal(3);
    config.probe_interval = 400ms;
    BalancerCheckerFixture fixture("LB-L1", config);
    fixture.picks(one);
    fixture.fails(one, 5);
    fixture.marks(one, State::ejected);
    fixture.gets(n1, one, CallReply{1, 1, Status::ok});
    fixture.now += 500ms;
    CHECK_FALSE(fixture.marks(one, State::available));
    CHECK_FALSE(fixture.fails(one, 5));
    CHECK_FALSE(fixture.marks(one, State::ejected));
    fixture.now += second;
    CHECK(fixture.marks(one, State::available) == (second == 1500ms));
  }
}

TEST_CASE("LB-L1 takes errors and calls without an answer for one row") {
  for (const int errors : {3, 4}) {
    BalancerConfig config = equal(3);
    config.probe_interval = 1s;
    BalancerCheckerFixture fixture("LB-L1", config);
    fixture.fails(one, errors);
    fixture.picks(one);
    fixture.now += 200ms;
    CHECK(fixture.picks(two) == (errors == 4));
  }
}

TEST_CASE("LB-L2 asks for no return while probes fail") {
  for (const bool is_probed : {true, false}) {
    BalancerCheckerFixture fixture("LB-L2", equal(3));
    fixture.marks(one, State::down);
    fixture.probes(is_probed ? one : two, 20);
    CHECK(fixture.picks(two) == !is_probed);
  }
}

TEST_CASE("LB-L3 wants an answer to each list") {
  BalancerCheckerFixture fixture("LB-L3", equal(2));
  fixture.adopts(equal(1).backends);
  CHECK_FALSE(fixture.ends(1s));
  fixture.now = 2s;
  fixture.gets(n1, lister, SetBackends{0, {}});
  CHECK(fixture.ends(3s));
}

TEST_CASE("LB-L2 and LB-L3 are not judged by a run that ends while something is owed") {
  const auto outcome = [](std::string_view id, std::string_view flaw, std::string_view scenario,
                          Duration lasting) {
    properties::RunOptions options;
    options.length = lasting;
    const auto result = problem().run(
        scenario_named(problem(), scenario), find_flaw(problem(), flaw)->implementation,
        problem::properties_named(problem().properties, {id}), options);
    return result.verdicts.front().outcome;
  };
  using Judged = properties::Verdict::Outcome;
  CHECK(outcome("LB-L2", "lb.no-return", "crash", 3500ms) == Judged::not_judged);
  CHECK(outcome("LB-L2", "lb.no-return", "crash", 4s) == Judged::broken);
  CHECK(outcome("LB-L3", "lb.leak-inflight", "silence", 700ms) == Judged::not_judged);
  CHECK(outcome("LB-L3", "lb.leak-inflight", "silence", 1s) == Judged::broken);
}

TEST_CASE("LB-Q5 keeps a newcomer cold when the next one joins") {
  for (const int every : {4, 2}) {
    BalancerConfig config = equal(3);
    config.policy = Policy::least_requests;
    BalancerCheckerFixture fixture("LB-Q5", config);
    fixture.adopts(equal(4).backends);
    fixture.adopts(equal(5).backends);
    bool breaks = false;
    for (int i = 0; i < 200; ++i)
      breaks = fixture.picks(i % every == 0 ? node_id('b', 4) : one) || breaks;
    CHECK(breaks == (every == 2));
  }
}

}  // namespace dsys::loadbalancer
