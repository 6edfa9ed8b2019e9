// The registry, the caller and the given instance, one act at a time.
#include "problems/service/node.hpp"
#include "problems/service/environment/provider.hpp"
#include "problems/service/registry.hpp"
#include "tests/support/node_fixture.hpp"
#include "tests/unit/service/names.hpp"

#include <doctest/doctest.h>

#include <set>
#include <utility>
#include <vector>

namespace dsys::service {
namespace {

class RegistryBench : public Bench<ServiceProtocol, Registry> {
 public:
  RegistryBench() : Bench({.config = {.revisions_kept = 3}}) { start(); }

  void enter(const Instance& one) { deliver(one.address, Registration{"stock", one}); }
  Instances list(Revision revision = 0) {
    deliver(c1, Lookup{.service = "stock", .revision = revision});
    return sent<Instances>(c1).value();
  }
};

class CallerBench : public Bench<ServiceProtocol, Caller> {
 public:
  explicit CallerBench(ServiceConfig config = {}, const InstanceList& list = {at_p1})
      : Bench({.config = std::move(config)}) {
    start();
    deliver(r1, Instances{"stock", 5, list});
  }

  void ask(Action action = Action::look, Duration within = 1s) {
    deliver(c1, Call{.request = ++request, .action = action, .within = within});
  }
  Status status() const { return sent<CallReply>(c1).value().status; }

  RequestNumber request = 0;
};

}  // namespace

// --- The registry ---

TEST_CASE("a renewal prolongs the lease, and makes no revision") {
  RegistryBench bench;
  bench.enter(at_p1);
  const Instances before = bench.list();
  bench.enter(at_p1);
  CHECK(bench.timer_set<LeaseEnd>() == 1s);
  CHECK(bench.list() == before);
}

TEST_CASE("a registration that is overtaken by its goodbye lists nobody") {
  RegistryBench bench;
  bench.deliver(p1, Deregistration{at_p1.id});
  bench.enter(at_p1);
  CHECK(bench.list().instances.empty());
}

TEST_CASE("an old revision keeps its list until it is compacted") {
  RegistryBench bench;
  bench.enter(at_p1);
  const Instances old = bench.list();
  bench.expire(LeaseEnd{at_p1.id});
  bench.enter(at_p2);
  CHECK(bench.list(old.revision) == old);
  bench.enter(at_p1);
  bench.deliver(c1, Watch{"stock", old.revision});
  CHECK(bench.sent<Compacted>(c1) == Compacted{"stock", old.revision});
}

TEST_CASE("a watch outlasts changes of other services, and is answered once") {
  RegistryBench bench;
  const Revision since = bench.list().revision;
  bench.deliver(c1, Watch{"stock", since});
  for (const char* const id : {"a", "b", "c", "d"})
    bench.deliver(p2, Registration{"mail", {id, p2}});
  bench.enter(at_p1);
  CHECK(bench.sent<Changes>(c1) == Changes{"stock", since, since + 5, {at_p1}, {}});
  bench.enter(at_p2);
  CHECK_FALSE(bench.sent<Changes>().has_value());
}

// --- The caller ---

TEST_CASE("a call is given the time that is left, less the way") {
  CallerBench bench;
  bench.ask(Action::look, 70ms);
  CHECK(bench.sent<Call>(p1).value().within == 50ms);
  CHECK(bench.timer_set<CallTimeout>() == 70ms);
  bench.ask(Action::look, 20ms);
  CHECK(bench.status() == Status::unavailable);
}

TEST_CASE("a charge without an answer goes to the other instance with the same key") {
  CallerBench bench({}, {at_p1, at_p2});
  bench.ask(Action::charge);
  const Call first = bench.sent<Call>().value();
  const NodeId other = bench.sent<Call>(p1) ? p2 : p1;
  bench.expire(CallTimeout{1, 1});
  bench.expire(RetryPause{1});
  CHECK_FALSE(first.key.empty());
  CHECK(bench.sent<Call>(other).value().key == first.key);
}

TEST_CASE("without keys a charge is repeated if it was refused, and else is unknown") {
  CallerBench bench({.knows_keys = false});
  bench.ask(Action::charge);
  bench.deliver(p1, CallReply{1, 1, Status::refused});
  REQUIRE(bench.timer_set<RetryPause>().has_value());
  bench.expire(RetryPause{1});
  bench.expire(CallTimeout{1, 2});
  CHECK(bench.status() == Status::unknown);
}

TEST_CASE("a good time saves up no more retries than the burst") {
  CallerBench bench({.retry_burst = 1});
  for (int i = 0; i < 50; ++i) bench.ask();
  bench.deliver(p1, CallReply{1, 1, Status::refused});
  CHECK(bench.timer_set<RetryPause>().has_value());
  bench.deliver(p1, CallReply{2, 1, Status::refused});
  CHECK(bench.status() == Status::unavailable);
}

TEST_CASE("a breaker opens, lets one probe through after its time, and closes") {
  CallerBench bench({.attempts = 1, .open_after = 1});
  const auto calls = [&] {
    bench.ask();
    return bench.sent<Call>(p1).has_value();
  };
  CHECK(calls());
  bench.expire(CallTimeout{1, 1});
  CHECK_FALSE(calls());
  bench.now += 500ms;
  CHECK(calls());
  CHECK_FALSE(calls());
  bench.deliver(p1, CallReply{3, 1, Status::ok});
  CHECK(calls());
  CHECK(calls());
}

TEST_CASE("half of the instances may go; that all do is doubted for the grace time") {
  CallerBench bench({}, {at_p1, at_p2});
  bench.deliver(r1, Changes{"stock", 5, 6, {}, {at_p1.id}});
  CHECK(bench.node.believed(bench.now) == std::set{p2});
  bench.deliver(r1, Instances{"stock", 7, {}});
  CHECK(bench.node.believed(bench.now) == std::set{p1, p2});
  CHECK(bench.node.believed(bench.now + 2s).empty());
}

// --- An instance ---

TEST_CASE("an instance renews its lease only while it serves") {
  Bench<ServiceProtocol, Provider> bench({}, p1);
  bench.start();
  CHECK_FALSE(bench.sent<Registration>().has_value());
  bench.expire(PhaseEnd{});
  CHECK(bench.sent<Registration>().value().instance == at_p1);
  bench.expire(Hang{});
  bench.expire(RenewInterval{});
  CHECK_FALSE(bench.sent<Registration>().has_value());
}

}  // namespace dsys::service
