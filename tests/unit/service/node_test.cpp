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

class RegistryFixture : public NodeFixture<ServiceProtocol, Registry> {
 public:
  RegistryFixture() : NodeFixture({.config = {.revisions_kept = 3}}) { start(); }

  void enter(const Instance& one) { deliver(one.address, Registration{"stock", one}); }
  Instances list(Revision revision = 0) {
    deliver(c1, Lookup{.service = "stock", .revision = revision});
    return sent<Instances>(c1).value();
  }
};

class CallerFixture : public NodeFixture<ServiceProtocol, Caller> {
 public:
  explicit CallerFixture(ServiceConfig config = {}, const InstanceList& list = {at_p1})
      : NodeFixture({.config = std::move(config)}) {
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
  RegistryFixture fixture;
  fixture.enter(at_p1);
  const Instances before = fixture.list();
  fixture.enter(at_p1);
  CHECK(fixture.timer_set<LeaseEnd>() == 1s);
  CHECK(fixture.list() == before);
}

TEST_CASE("a registration that is overtaken by its goodbye lists nobody") {
  RegistryFixture fixture;
  fixture.deliver(p1, Deregistration{at_p1.id});
  fixture.enter(at_p1);
  CHECK(fixture.list().instances.empty());
}

TEST_CASE("an old revision keeps its list until it is compacted") {
  RegistryFixture fixture;
  fixture.enter(at_p1);
  const Instances old = fixture.list();
  fixture.expire(LeaseEnd{at_p1.id});
  fixture.enter(at_p2);
  CHECK(fixture.list(old.revision) == old);
  fixture.enter(at_p1);
  fixture.deliver(c1, Watch{"stock", old.revision});
  CHECK(fixture.sent<Compacted>(c1) == Compacted{"stock", old.revision});
}

TEST_CASE("a watch outlasts changes of other services, and is answered once") {
  RegistryFixture fixture;
  const Revision since = fixture.list().revision;
  fixture.deliver(c1, Watch{"stock", since});
  for (const char* const id : {"a", "b", "c", "d"})
    fixture.deliver(p2, Registration{"mail", {id, p2}});
  fixture.enter(at_p1);
  CHECK(fixture.sent<Changes>(c1) == Changes{"stock", since, since + 5, {at_p1}, {}});
  fixture.enter(at_p2);
  CHECK_FALSE(fixture.sent<Changes>().has_value());
}

// --- The caller ---

TEST_CASE("a call is given the time that is left, less the way") {
  CallerFixture fixture;
  fixture.ask(Action::look, 70ms);
  CHECK(fixture.sent<Call>(p1).value().within == 50ms);
  CHECK(fixture.timer_set<CallTimeout>() == 70ms);
  fixture.ask(Action::look, 20ms);
  CHECK(fixture.status() == Status::unavailable);
}

TEST_CASE("a charge without an answer goes to the other instance with the same key") {
  CallerFixture fixture({}, {at_p1, at_p2});
  fixture.ask(Action::charge);
  const Call first = fixture.sent<Call>().value();
  const NodeId other = fixture.sent<Call>(p1) ? p2 : p1;
  fixture.expire(CallTimeout{1, 1});
  fixture.expire(RetryPause{1});
  CHECK_FALSE(first.key.empty());
  CHECK(fixture.sent<Call>(other).value().key == first.key);
}

TEST_CASE("without keys a charge is repeated if it was refused, and else is unknown") {
  CallerFixture fixture({.knows_keys = false});
  fixture.ask(Action::charge);
  fixture.deliver(p1, CallReply{1, 1, Status::refused});
  REQUIRE(fixture.timer_set<RetryPause>().has_value());
  fixture.expire(RetryPause{1});
  fixture.expire(CallTimeout{1, 2});
  CHECK(fixture.status() == Status::unknown);
}

TEST_CASE("a good time saves up no more retries than the burst") {
  CallerFixture fixture({.retry_burst = 1});
  for (int i = 0; i < 50; ++i) fixture.ask();
  fixture.deliver(p1, CallReply{1, 1, Status::refused});
  CHECK(fixture.timer_set<RetryPause>().has_value());
  fixture.deliver(p1, CallReply{2, 1, Status::refused});
  CHECK(fixture.status() == Status::unavailable);
}

TEST_CASE("a breaker opens, lets one probe through after its time, and closes") {
  CallerFixture fixture({.attempts = 1, .open_after = 1});
  const auto calls = [&] {
    fixture.ask();
    return fixture.sent<Call>(p1).has_value();
  };
  CHECK(calls());
  fixture.expire(CallTimeout{1, 1});
  CHECK_FALSE(calls());
  fixture.now += 500ms;
  CHECK(calls());
  CHECK_FALSE(calls());
  fixture.deliver(p1, CallReply{3, 1, Status::ok});
  CHECK(calls());
  CHECK(calls());
}

TEST_CASE("half of the instances may go; that all do is doubted for the grace time") {
  CallerFixture fixture({}, {at_p1, at_p2});
  fixture.deliver(r1, Changes{"stock", 5, 6, {}, {at_p1.id}});
  CHECK(fixture.node.believed(fixture.now) == std::set{p2});
  fixture.deliver(r1, Instances{"stock", 7, {}});
  CHECK(fixture.node.believed(fixture.now) == std::set{p1, p2});
  CHECK(fixture.node.believed(fixture.now + 2s).empty());
}

// --- An instance ---

TEST_CASE("an instance renews its lease only while it serves") {
  NodeFixture<ServiceProtocol, Provider> fixture({}, p1);
  fixture.start();
  CHECK_FALSE(fixture.sent<Registration>().has_value());
  fixture.expire(PhaseEnd{});
  CHECK(fixture.sent<Registration>().value().instance == at_p1);
  fixture.expire(Hang{});
  fixture.expire(RenewInterval{});
  CHECK_FALSE(fixture.sent<Registration>().has_value());
}

}  // namespace dsys::service
