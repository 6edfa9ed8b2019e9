// The judges before made-up events: what no flaw does, and what a right program may do although
// the reference does not.
#include "problems/service/harness/parts.hpp"
#include "tests/support/checker_fixture.hpp"
#include "tests/unit/service/names.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace dsys::service {
namespace {

// p1.1 has registered, and c1 has been told so: revision 5.
class RegistryCheckerFixture : public CheckerFixture<ServiceProtocol> {
 public:
  explicit RegistryCheckerFixture(std::string_view id) : CheckerFixture(properties(), id) {
    emits(c1, Given{n1, {.role = Role::registry}});
    happens(EventKind::start, n1);
    gets(n1, p1, Registration{"stock", at_p1});
    sends(n1, p1, Registered{at_p1.id});
    REQUIRE_FALSE(lists({"stock", 5, {at_p1}}));
  }

  bool lists(const Instances& list) {
    return gets(n1, c1, Lookup{.service = list.service}) || sends(n1, c1, list);
  }
};

// It knows p1 and p2, and has passed request 1 on to p1.
class CallerCheckerFixture : public CheckerFixture<ServiceProtocol> {
 public:
  explicit CallerCheckerFixture(std::string_view id, ServiceConfig config = {})
      : CheckerFixture(properties(), id) {
    config.role = Role::caller;
    emits(c1, Given{n1, config});
    happens(EventKind::start, n1);
    sends(n1, r1, Lookup{});
    gets(n1, r1, Instances{"", 5, {at_p1, at_p2}});
    sends(n1, r1, Watch{"", 5});
    now = 10ms;
    REQUIRE_FALSE(passes_on(1));
  }

  bool calls(NodeId address, RequestNumber request, std::uint32_t attempt) {
    return sends(n1, address, Call{.request = request, .attempt = attempt, .within = 80ms});
  }
  bool passes_on(RequestNumber request) {
    return gets(n1, c1, Call{.request = request, .within = 1s}) || calls(p1, request, 1);
  }
  bool hears(RequestNumber request, Status status) {
    return gets(n1, p1, CallReply{request, 1, status});
  }
  bool answers(Status status) { return sends(n1, c1, CallReply{1, 1, status}); }
};

}  // namespace

TEST_CASE("a list has nobody of another service, and a question is not left open") {
  CHECK(RegistryCheckerFixture("SV-S1").lists({"mail", 5, {at_p1}}));
  RegistryCheckerFixture fixture("SV-S1");
  CHECK_FALSE(fixture.gets(n1, c1, Lookup{.service = "mail"}));
  CHECK(fixture.gets(n1, p1, Deregistration{at_p1.id}));
}

TEST_CASE("a lease may end up to 100 ms late, and never early") {
  const auto breaks = [](Time time, const Instances& list) {
    RegistryCheckerFixture fixture("SV-S13");
    fixture.now = time;
    return fixture.lists(list);
  };
  CHECK(breaks(990ms, {"stock", 6, {}}));
  CHECK_FALSE(breaks(1050ms, {"stock", 6, {}}));
  CHECK_FALSE(breaks(1050ms, {"stock", 5, {at_p1}}));
  CHECK(breaks(1110ms, {"stock", 5, {at_p1}}));
}

TEST_CASE("a registry may tell of an ended lease before it takes the registration that woke it") {
  RegistryCheckerFixture fixture("SV-S14");
  fixture.gets(n1, c1, Watch{"stock", 5});
  fixture.now = 1050ms;
  CHECK_FALSE(fixture.gets(n1, p2, Registration{"stock", at_p2}));
  CHECK_FALSE(fixture.sends(n1, c1, Changes{"stock", 5, 6, {}, {at_p1.id}}));
  CHECK_FALSE(fixture.gets(n1, c1, Watch{"stock", 6}));
  CHECK(fixture.gets(n1, p2, Registration{"stock", at_p2}));  // that one it has not told
}

TEST_CASE("after a time-out the answer is unknown, or a late ok; after a refusal unavailable") {
  const auto breaks = [](Time time, Status heard, Status said) {
    CallerCheckerFixture fixture("SV-S15");
    fixture.now = time;
    return fixture.hears(1, heard) || fixture.answers(said);
  };
  CHECK_FALSE(breaks(50ms, Status::refused, Status::unavailable));
  CHECK(breaks(50ms, Status::refused, Status::unknown));
  CHECK(breaks(50ms, Status::ok, Status::unknown));
  CHECK_FALSE(breaks(150ms, Status::ok, Status::unknown));
  CHECK_FALSE(breaks(150ms, Status::ok, Status::ok));
  CHECK(breaks(150ms, Status::ok, Status::unavailable));
}

TEST_CASE("a reply at the very moment of the time-out may be taken or not") {
  CallerCheckerFixture fixture("SV-S8");
  SUBCASE("at that moment") {
    fixture.now = 110ms;
    CHECK_FALSE((fixture.hears(1, Status::ok) || fixture.calls(p2, 1, 2)));
  }
  SUBCASE("before it") {
    fixture.now = 100ms;
    CHECK((fixture.hears(1, Status::ok) || fixture.calls(p2, 1, 2)));
  }
}

TEST_CASE("a success that was under way when the breaker opened may close it") {
  for (const Status second : {Status::ok, Status::refused}) {
    CallerCheckerFixture fixture("SV-S10", {.open_after = 1});
    fixture.passes_on(2);
    fixture.now = 20ms;
    fixture.hears(1, Status::refused);
    fixture.hears(2, second);
    CHECK(fixture.passes_on(3) == is_failure(second));
  }
}

TEST_CASE("giving up after a refusal is right only if the budget is empty") {
  for (const std::uint32_t burst : {0U, 2U}) {
    CallerCheckerFixture fixture("SV-L1", {.retry_burst = burst});
    fixture.hears(1, Status::refused);
    CHECK(fixture.answers(Status::unavailable) == (burst > 0));
  }
}

TEST_CASE("a caller does not go back to an older list") {
  CallerCheckerFixture fixture("SV-S12");
  CHECK_FALSE(fixture.gets(n1, r1, Instances{"", 4, {at_p1}}));
  CHECK(fixture.sends(n1, r1, Watch{"", 4}));
}

TEST_CASE("the first revision of a life is not the last one of the life before") {
  for (const Revision first : {6U, 7U}) {
    RegistryCheckerFixture fixture("SV-S2");
    fixture.gets(n1, p1, Deregistration{at_p1.id});
    CHECK_FALSE(fixture.lists({"stock", 6, {}}));
    fixture.happens(EventKind::restart, n1);
    CHECK(fixture.lists({"stock", first, {}}) == (first == 6));
  }
}

TEST_CASE("a watch gets Compacted once") {
  RegistryCheckerFixture fixture("SV-S14");
  fixture.gets(n1, c1, Watch{"stock", 99});
  CHECK_FALSE(fixture.sends(n1, c1, Compacted{"stock", 99}));
  CHECK(fixture.sends(n1, c1, Compacted{"stock", 99}));
}

TEST_CASE("changes name an id once") {
  for (const std::size_t times : {1U, 2U}) {
    RegistryCheckerFixture fixture("SV-S14");
    fixture.gets(n1, c1, Watch{"stock", 5});
    fixture.gets(n1, p2, Registration{"stock", at_p2});
    const Changes news{"stock", 5, 6, std::vector<Instance>(times, at_p2), {}};
    CHECK(fixture.sends(n1, c1, news) == (times == 2));
  }
}

TEST_CASE("a caller watches its own service") {
  CHECK_FALSE(CallerCheckerFixture("SV-S12").sends(n1, r1, Watch{"", 5}));
  CHECK(CallerCheckerFixture("SV-S12").sends(n1, r1, Watch{"mail", 5}));
}

TEST_CASE("a caller that gets its own list again and again must watch it, unless after Compacted") {
  for (const bool is_compacted : {false, true}) {
    CallerCheckerFixture fixture("SV-S12");
    if (is_compacted) fixture.gets(n1, r1, Compacted{"", 4});
    for (int poll = 1; poll <= 3; ++poll) {
      fixture.now = poll * 200ms;
      CHECK_FALSE(fixture.sends(n1, r1, Lookup{}));
      CHECK_FALSE(fixture.gets(n1, r1, Instances{"", 5, {at_p1, at_p2}}));
    }
    fixture.now = 800ms;
    CHECK(fixture.sends(n1, r1, Lookup{}) == !is_compacted);
  }
}

TEST_CASE("an invalid is passed on only if it came in time") {
  for (const Time time : {50ms, 150ms}) {
    CallerCheckerFixture fixture("SV-S15");
    fixture.now = time;
    fixture.hears(1, Status::invalid);
    CHECK(fixture.answers(Status::invalid) == (time == 150ms));
  }
}

TEST_CASE("a late ok ends no row of failures, unless it has cut another attempt short") {
  for (const bool is_retried : {false, true}) {
    CallerCheckerFixture fixture("SV-S10", {.open_after = 1});
    fixture.now = 120ms;
    if (is_retried) fixture.calls(p2, 1, 2);
    fixture.hears(1, Status::ok);
    fixture.answers(Status::ok);
    CHECK(fixture.passes_on(2) == !is_retried);
  }
}

TEST_CASE("what a lower layer has given up is given up at once; a retry may wait") {
  for (const Status status : {Status::unavailable, Status::refused}) {
    CallerCheckerFixture fixture("SV-L1");
    fixture.hears(1, status);
    CHECK(fixture.passes_on(2) == (status == Status::unavailable));
  }
}

TEST_CASE("the last token is spent, unless a fraction may have been rounded down") {
  for (const std::uint32_t percent : {50U, 10U}) {
    CallerCheckerFixture fixture("SV-L1", {.retry_percent = percent, .retry_burst = 1});
    fixture.hears(1, Status::refused);
    CHECK(fixture.answers(Status::unavailable) == (percent == 50));
  }
}

TEST_CASE("a retry that the budget forbids costs nothing") {
  CallerCheckerFixture fixture("SV-L1", {.retry_percent = 50, .retry_burst = 1});
  fixture.hears(1, Status::refused);
  fixture.calls(p2, 1, 2);
  fixture.gets(n1, p2, CallReply{1, 2, Status::ok});
  fixture.answers(Status::ok);
  for (const RequestNumber request : {2U, 3U}) {
    fixture.passes_on(request);
    fixture.hears(request, Status::refused);
    CHECK(fixture.sends(n1, c1, CallReply{request, 1, Status::unavailable}) == (request == 3));
  }
}

TEST_CASE("a request that was done and comes again is not unavailable while somebody is there") {
  for (const Status said : {Status::ok, Status::unavailable}) {
    CallerCheckerFixture fixture("SV-L1");
    fixture.hears(1, Status::ok);
    fixture.answers(Status::ok);
    fixture.gets(n1, c1, Call{.request = 1, .within = 1s});
    CHECK(fixture.answers(said) == (said == Status::unavailable));
  }
}

TEST_CASE("pauses after time-outs differ, too") {
  for (const Duration step : {0us, 200us}) {
    CallerCheckerFixture fixture("SV-S9");
    for (RequestNumber request = 2; request <= 25; ++request) fixture.passes_on(request);
    fixture.now = 110ms;
    for (RequestNumber request = 1; request <= 25; ++request) {
      CHECK_FALSE(fixture.calls(p2, request, 2));
      fixture.now += step;
    }
    CHECK(fixture.ends(1s) == (step == 0us));
  }
}

TEST_CASE("long pauses that a crash, a pause or the end of the run has hidden are not missed") {
  const auto holds = [](const properties::RunOptions& options) {
    const problem::RunRequest request{
        .scenario = "crowd", .properties = {"SV-S9"}, .options = options};
    return !problem().run(request).result.verdicts.at(0).is_broken();
  };
  for (const char* const fault :
       {"186.671ms crash n1", "186.671ms pause n1", "186.671ms clock n1 +5s"}) {
    CHECK(holds({.seed = 1288, .nodes = 1, .faults = {fault}, .absent = {"d1", "p2"}}));
  }
  CHECK(holds({.seed = 1288, .nodes = 1, .length = 187ms, .absent = {"d1", "p2"}}));
}

TEST_CASE("pauses that are all short are too short, if long ones would have been seen") {
  for (const Time crash : {60ms, 200ms}) {
    CallerCheckerFixture fixture("SV-S9", {.backoff = 100ms});
    for (RequestNumber request = 2; request <= 400; ++request) fixture.passes_on(request);
    for (RequestNumber request = 1; request <= 400; ++request)
      fixture.hears(request, Status::refused);
    for (RequestNumber request = 1; request <= 400; ++request) {
      fixture.now += 100us;
      fixture.calls(p2, request, 2);
    }
    fixture.now = crash;
    fixture.happens(EventKind::crash, n1);
    CHECK(fixture.ends(1s) == (crash == 200ms));
  }
}

TEST_CASE("a run that ends before the last request is due has not judged the recovery") {
  const auto outcome_after = [](Duration length) {
    const problem::RunRequest request{
        .scenario = "long-queue", .properties = {"SV-L2"}, .options = {.length = length}};
    return problem().run(request).result.verdicts.at(0).outcome;
  };
  CHECK(outcome_after(3s) == properties::Verdict::Outcome::not_judged);
  CHECK(outcome_after(7s) == properties::Verdict::Outcome::holds);
}

}  // namespace dsys::service
