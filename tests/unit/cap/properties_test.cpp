// The judges themselves, on hand-made events: each must say no when it should, and only then.
#include "common/problem/implementation_choice.hpp"
#include "problems/cap/harness/parts.hpp"
#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

namespace dsys::cap {
namespace {

class StoreCheckerFixture : public CheckerFixture<StoreProtocol> {
 public:
  StoreCheckerFixture(std::string_view id, Mode mode) : CheckerFixture(properties(), id) {
    for (const NodeId one : {n1, n2, n3, c1, c2}) happens(EventKind::start, one);
    emits(c1, Connected{mode, 3});
  }

  // A whole request of a client; true if the property breaks.
  bool asks(NodeId client, NodeId replica, Action action, const std::string& key, Number value,
            const std::vector<Number>& values = {}, Outcome outcome = Outcome::done) {
    bool breaks = emits(client, Requested{++call_, replica, action, key, value});
    const Request request{.call = call_, .action = action, .key = key, .value = value};
    breaks = gets(replica, client, request) || breaks;
    breaks = sends(replica, client, Reply{call_, outcome, values, {}}) || breaks;
    return emits(client, Answered{call_, outcome, values}) || breaks;
  }

 private:
  Call call_ = 0;
};

const Copy copy{{1, c1, 1}, 10};

}  // namespace

TEST_CASE("CP-S1 sees new and then old, and forgives a write that may never have happened") {
  StoreCheckerFixture fixture("CP-S1", Mode::consistent);
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 1, {}, Outcome::unknown));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "x", 0));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "x", 0, {1}));
  CHECK(fixture.asks(c2, n3, Action::get, "x", 0));
}

TEST_CASE("CP-S1 lets an old value be read only until a newer one is known") {
  StoreCheckerFixture fixture("CP-S1", Mode::consistent);
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 1));
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 2, {}, Outcome::unknown));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "x", 0, {1}));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "x", 0, {2}));
  CHECK(fixture.asks(c2, n3, Action::get, "x", 0, {1}));
  CHECK(fixture.asks(c2, n3, Action::get, "y", 0, {1}));
}

TEST_CASE("CP-S1 says nothing about an available store") {
  StoreCheckerFixture fixture("CP-S1", Mode::available);
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 1));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "x", 0));
}

TEST_CASE("CP-S2 sees a value that was refused, before or after") {
  StoreCheckerFixture fixture("CP-S2", Mode::consistent);
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 1, {}, Outcome::unavailable));
  CHECK(fixture.asks(c2, n2, Action::get, "x", 0, {1}));
  StoreCheckerFixture both("CP-S2", Mode::consistent);
  CHECK(both.asks(c1, n1, Action::get, "x", 0, {1}, Outcome::unavailable));
  StoreCheckerFixture early("CP-S2", Mode::consistent);
  early.emits(c1, Requested{9, n1, Action::put, "x", 1});
  CHECK_FALSE(early.asks(c2, n2, Action::get, "x", 0, {1}));
  CHECK(early.emits(c1, Answered{9, Outcome::unavailable, {}}));
}

TEST_CASE("CP-S3 sees a client that does not find its own, and forgives what was replaced") {
  StoreCheckerFixture fixture("CP-S3", Mode::available);
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 1));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "x", 0));  // another client may be late
  CHECK(fixture.asks(c1, n2, Action::get, "x", 0));
  StoreCheckerFixture replaced("CP-S3", Mode::available);
  CHECK_FALSE(replaced.asks(c1, n1, Action::put, "x", 1));
  CHECK_FALSE(replaced.asks(c2, n1, Action::put, "x", 2));
  CHECK_FALSE(replaced.asks(c1, n1, Action::get, "x", 0, {2}));
  StoreCheckerFixture count("CP-S3", Mode::available);
  CHECK_FALSE(count.asks(c1, n1, Action::increment, "likes", 1));
  CHECK_FALSE(count.asks(c1, n1, Action::get, "likes", 0, {3}));
  CHECK(count.asks(c1, n2, Action::get, "likes", 0, {2}));
}

TEST_CASE("CP-S3 sees an item that a client has found, has missed, and finds again") {
  StoreCheckerFixture fixture("CP-S3", Mode::available);
  CHECK_FALSE(fixture.asks(c1, n1, Action::add, "cart", 7));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "cart", 0, {7}));
  CHECK_FALSE(fixture.asks(c1, n1, Action::remove, "cart", 7));
  CHECK_FALSE(fixture.asks(c2, n1, Action::get, "cart", 0));
  CHECK(fixture.asks(c2, n2, Action::get, "cart", 0, {7}));
}

TEST_CASE("CP-S3 lets a client miss an item that another one has added anew") {
  StoreCheckerFixture fixture("CP-S3", Mode::available);
  CHECK_FALSE(fixture.asks(c1, n1, Action::add, "cart", 7));
  CHECK_FALSE(fixture.asks(c2, n1, Action::remove, "cart", 7));
  CHECK_FALSE(fixture.asks(c2, n2, Action::add, "cart", 7));
  CHECK_FALSE(fixture.asks(c1, n1, Action::get, "cart", 0));
  CHECK(fixture.asks(c2, n1, Action::get, "cart", 0));
}

TEST_CASE("CP-S4 sees two replicas that differ when all could know all, and not before") {
  StoreCheckerFixture fixture("CP-S4", Mode::available);
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 1));
  CHECK_FALSE(fixture.asks(c1, n1, Action::get, "x", 0, {1}));
  CHECK_FALSE(fixture.asks(c2, n2, Action::get, "x", 0));
  fixture.now = 2s;
  CHECK_FALSE(fixture.asks(c1, n1, Action::get, "x", 0, {1}));
  CHECK(fixture.asks(c2, n2, Action::get, "x", 0));
}

TEST_CASE("CP-S5 sees a loss, an invention and what comes back") {
  const auto late_read = [](const std::vector<Number>& values) {
    StoreCheckerFixture fixture("CP-S5", Mode::available);
    CHECK_FALSE(fixture.asks(c1, n1, Action::add, "cart", 7));
    CHECK_FALSE(fixture.asks(c1, n1, Action::add, "cart", 8));
    CHECK_FALSE(fixture.asks(c1, n1, Action::remove, "cart", 8));
    fixture.now = 2s;
    return fixture.asks(c2, n2, Action::get, "cart", 0, values);
  };
  CHECK_FALSE(late_read({7}));
  CHECK(late_read({}));
  CHECK(late_read({7, 9}));
  CHECK(late_read({7, 8}));
}

TEST_CASE("CP-S5 wants a value gone that another replica surely knew when it took a new one") {
  const auto both_stay_in_vain = [](const std::vector<Number>& shown, Time replaced) {
    StoreCheckerFixture fixture("CP-S5", Mode::available);
    fixture.asks(c1, n1, Action::put, "x", 1);
    fixture.asks(c1, n2, Action::get, "x", 0, shown);
    fixture.now = replaced;
    fixture.asks(c2, n2, Action::put, "x", 2);
    fixture.now += 2s;
    return fixture.asks(c2, n3, Action::get, "x", 0, {1, 2});
  };
  CHECK_FALSE(both_stay_in_vain({}, 1s));
  CHECK(both_stay_in_vain({1}, 1s));
  CHECK(both_stay_in_vain({}, 2s));
}

TEST_CASE("CP-S5 tells an addition that a removal knew from a later one of the same item") {
  const auto misses_it = [](bool has_heard_of_both) {
    StoreCheckerFixture fixture("CP-S5", Mode::available);
    Update addition{.origin = n2, .number = 1, .action = Action::add, .key = "cart", .value = 7};
    fixture.asks(c2, n2, Action::add, "cart", 7);
    fixture.gets(n1, n2, Updates{{addition}});
    fixture.now = 100ms;
    fixture.asks(c2, n2, Action::add, "cart", 7);
    if (has_heard_of_both) addition.number = 2;
    fixture.gets(n1, n2, Updates{{addition}});
    fixture.asks(c1, n1, Action::remove, "cart", 7);
    fixture.now = 2s;
    return fixture.asks(c1, n1, Action::get, "cart", 0);
  };
  CHECK(misses_it(false));
  CHECK_FALSE(misses_it(true));
}

TEST_CASE("CP-S5 counts what was done, and at most what may have been") {
  const auto late_read = [](Number count) {
    StoreCheckerFixture fixture("CP-S5", Mode::available);
    CHECK_FALSE(fixture.asks(c1, n1, Action::increment, "likes", 1));
    CHECK_FALSE(fixture.asks(c2, n2, Action::increment, "likes", 1, {}, Outcome::unknown));
    fixture.now = 2s;
    return fixture.asks(c2, n2, Action::get, "likes", 0, {count});
  };
  CHECK(late_read(0));
  CHECK_FALSE(late_read(1));
  CHECK_FALSE(late_read(2));
  CHECK(late_read(3));
}

TEST_CASE("CP-S6 wants a copy on the disk before anybody hears of it") {
  StoreCheckerFixture fixture("CP-S6", Mode::consistent);
  fixture.sends(n1, n2, Store{c1, 1, "x", copy});
  fixture.writes(n2, Stored{"x", copy});
  CHECK(fixture.sends(n2, n1, StoreReply{c1, 1}));
  StoreCheckerFixture synced("CP-S6", Mode::consistent);
  synced.sends(n1, n2, Store{c1, 1, "x", copy});
  synced.writes(n2, Stored{"x", copy});
  synced.happens(EventKind::sync, n2);
  CHECK_FALSE(synced.sends(n2, n1, StoreReply{c1, 1}));
  synced.sends(n1, n3, Query{c2, 1, "x"});
  CHECK(synced.sends(n3, n1, QueryReply{c2, 1, copy}));
}

TEST_CASE("CP-S6 wants what a client is told to be seen on the disk, whoever made it") {
  const Update update{.origin = n2, .number = 1, .action = Action::put, .key = "x", .value = 1};
  StoreCheckerFixture fixture("CP-S6", Mode::available);
  const Reply reply{.call = 1, .seen = {{n2, 1}}};
  fixture.gets(n1, c1, Request{.call = 1, .key = "x"});
  fixture.writes(n1, Accepted{update});
  CHECK(fixture.sends(n1, c1, reply));
  StoreCheckerFixture synced("CP-S6", Mode::available);
  synced.gets(n1, c1, Request{.call = 1, .key = "x"});
  synced.writes(n1, Accepted{update});
  synced.happens(EventKind::sync, n1);
  CHECK_FALSE(synced.sends(n1, c1, reply));
}

TEST_CASE("CP-S6 tells an update from an equal one before it") {
  StoreCheckerFixture fixture("CP-S6", Mode::available);
  Update update{.origin = n1, .number = 1, .action = Action::increment, .key = "likes", .value = 1};
  fixture.writes(n1, Accepted{update});
  fixture.happens(EventKind::sync, n1);
  CHECK_FALSE(fixture.sends(n1, n2, Updates{{update}}));
  update.number = 2;
  CHECK(fixture.sends(n1, n2, Updates{{update}}));
}

TEST_CASE("CP-S7 and CP-S9 do not count a node that keeps no copies") {
  for (const std::string_view id : {"CP-S7", "CP-S9"}) {
    StoreCheckerFixture fixture(id, Mode::consistent);
    for (const NodeId one : {n1, node_id('n', 4)}) {
      fixture.writes(one, Stored{"x", copy});
      fixture.happens(EventKind::sync, one);
    }
    CHECK(fixture.asks(c1, n1, Action::put, "x", 10));
  }
}

TEST_CASE("CP-S7 counts the disks that have a value") {
  StoreCheckerFixture fixture("CP-S7", Mode::consistent);
  fixture.sends(n1, n2, Store{c1, 1, "x", copy});
  for (const NodeId one : {n1, n2}) {
    StoreCheckerFixture few("CP-S7", Mode::consistent);
    few.sends(n1, n2, Store{c1, 1, "x", copy});
    few.writes(one, Stored{"x", copy});
    few.happens(EventKind::sync, one);
    CHECK(few.asks(c1, n1, Action::put, "x", 10));
    fixture.writes(one, Stored{"x", copy});
    fixture.happens(EventKind::sync, one);
  }
  CHECK_FALSE(fixture.asks(c1, n1, Action::put, "x", 10));
}

TEST_CASE("CP-S8 allows doubt about a write that was sent out, and about nothing else") {
  StoreCheckerFixture fixture("CP-S8", Mode::consistent);
  CHECK(fixture.asks(c1, n1, Action::put, "x", 10, {}, Outcome::unknown));
  StoreCheckerFixture reading("CP-S8", Mode::consistent);
  CHECK(reading.asks(c1, n1, Action::get, "x", 0, {}, Outcome::unknown));
  StoreCheckerFixture sent("CP-S8", Mode::consistent);
  sent.sends(n1, n2, Store{c1, 1, "x", copy});
  CHECK_FALSE(sent.asks(c1, n1, Action::put, "x", 10, {}, Outcome::unknown));
}

TEST_CASE("CP-S8 does not take a write for the read before it, which has come once more") {
  StoreCheckerFixture fixture("CP-S8", Mode::consistent);
  fixture.gets(n1, c1, Request{.call = 2, .action = Action::put, .key = "x", .value = 10});
  fixture.sends(n1, n2, Store{c1, 2, "x", copy});
  fixture.gets(n1, c1, Request{.call = 1, .key = "x"});
  CHECK_FALSE(fixture.sends(n1, c1, Reply{.call = 2, .outcome = Outcome::unknown}));
}

TEST_CASE("CP-S9 counts the replicas that a value has reached, and asks for no disk") {
  StoreCheckerFixture fixture("CP-S9", Mode::consistent);
  fixture.sends(n1, n2, Store{c1, 1, "x", copy});
  CHECK(fixture.asks(c1, n1, Action::put, "x", 10));
  fixture.gets(n2, n1, Store{c1, 1, "x", copy});
  CHECK_FALSE(fixture.asks(c2, n1, Action::get, "x", 0, {10}));
}

TEST_CASE("CP-S10 sees a confirmed copy give way to one with a smaller stamp") {
  StoreCheckerFixture fixture("CP-S10", Mode::consistent);
  const NodeId c10 = node_id('c', 10);
  const Copy smaller{{1, c2, 1}, 2};
  fixture.gets(n2, n1, Query{c1, 1, "x"});
  fixture.gets(n2, n1, Store{c10, 1, "x", {{1, c10, 1}, 10}});
  fixture.sends(n2, n1, StoreReply{c10, 1});
  CHECK_FALSE(fixture.sends(n2, n1, QueryReply{c1, 1, smaller}));  // it was asked before
  fixture.gets(n2, n1, Query{c1, 2, "x"});
  CHECK(fixture.sends(n2, n1, QueryReply{c1, 2, smaller}));
}

TEST_CASE("CP-S10 wants a write's own client and call in its stamp") {
  StoreCheckerFixture fixture("CP-S10", Mode::consistent);
  fixture.gets(n1, c1, Request{.call = 1, .action = Action::put, .key = "x", .value = 10});
  CHECK_FALSE(fixture.sends(n1, n2, Store{c1, 1, "x", copy}));
  CHECK(fixture.sends(n1, n2, Store{c1, 1, "x", {{1, n1, 1}, 10}}));
}

TEST_CASE("CP-S10 lets an answered write be sent again, but not be made again") {
  StoreCheckerFixture fixture("CP-S10", Mode::consistent);
  fixture.gets(n1, c1, Request{.call = 1, .action = Action::put, .key = "x", .value = 10});
  fixture.sends(n1, n2, Store{c1, 1, "x", copy});
  fixture.sends(n1, c1, Reply{.call = 1});
  CHECK_FALSE(fixture.sends(n1, n3, Store{c1, 1, "x", copy}));
  CHECK(fixture.sends(n1, n3, Store{c1, 1, "x", {{2, c1, 1}, 10}}));
}

TEST_CASE("CP-S11 goes through what a client has seen origin by origin") {
  StoreCheckerFixture fixture("CP-S11", Mode::available);
  fixture.gets(n1, c1, Request{.call = 1, .after = {{n2, 1}, {n3, 1}}});
  fixture.gets(n1, n2, Updates{{{.origin = n2, .number = 1}, {.origin = n2, .number = 2}}});
  CHECK(fixture.sends(n1, c1, Reply{.call = 1}));
  fixture.gets(n1, n2, Updates{{{.origin = n3, .number = 1}}});
  CHECK_FALSE(fixture.sends(n1, c1, Reply{.call = 1}));
}

TEST_CASE("CP-L1 owes nothing for a waiting request whose client has gone on") {
  StoreCheckerFixture fixture("CP-L1", Mode::available);
  fixture.now = 1s;
  fixture.gets(n1, c1, Request{.call = 1, .after = {{n2, 1}}});
  fixture.gets(n1, c1, Request{.call = 2, .after = {{n2, 1}}});
  fixture.gets(n1, n2, Updates{{{.origin = n2, .number = 1}}});
  CHECK(fixture.ends(2s));
  fixture.sends(n1, c1, Reply{.call = 2});
  CHECK_FALSE(fixture.ends(2s));
}

TEST_CASE("CP-L2 lets a replica refuse whose answers are held up, and none that had them") {
  for (const bool arrive : {true, false}) {
    StoreCheckerFixture fixture("CP-L2", Mode::consistent);
    const StoreProtocol::Message answer = QueryReply{c1, 1, {}};
    fixture.now = 1s;
    fixture.gets(n1, c1, Request{.call = 1});
    for (const NodeId one : {n2, n3}) fixture.sends(one, n1, answer);
    if (arrive) fixture.gets(n1, n2, answer);
    fixture.now = 2s;
    CHECK(fixture.sends(n1, c1, Reply{.call = 1, .outcome = Outcome::unavailable}) == arrive);
  }
}

TEST_CASE("CP-L1 takes an error for no answer, and sees none at all") {
  StoreCheckerFixture fixture("CP-L1", Mode::available);
  fixture.now = 1s;
  CHECK(fixture.asks(c1, n1, Action::get, "x", 0, {}, Outcome::unavailable));
  StoreCheckerFixture silent("CP-L1", Mode::available);
  silent.now = 1s;
  CHECK_FALSE(silent.gets(n1, c1, Request{.call = 1}));
  CHECK(silent.ends(2s));
}

TEST_CASE("CP-L3 lets the smaller side refuse without asking, until the network heals") {
  problem::RunRequest request{.scenario = "proof", .properties = {"CP-L3"}};
  problem::implementation_named(problem(), "flaw:stays-closed").play_in(request);
  const properties::Verdict verdict = problem().run(request).result.verdicts.at(0);
  CHECK(verdict.is_broken());
  constexpr Time healed = 3500ms;
  CHECK(verdict.time > healed);
}

TEST_CASE("CP-L4 gives a consistent store time for an answer, and no more") {
  StoreCheckerFixture fixture("CP-L4", Mode::consistent);
  fixture.now = 1s;
  CHECK_FALSE(fixture.gets(n1, c1, Request{.call = 1}));
  CHECK_FALSE(fixture.ends(2s));
  CHECK(fixture.ends(2500ms));
}

TEST_CASE(
    "CP-L4 is not judged by a run that ends while a request has time, and minds a slow clock") {
  const auto outcome = [](const properties::RunOptions& options) {
    const problem::RunRequest request{
        .scenario = "too-late", .properties = {"CP-L4"}, .options = options};
    return problem().run(request).result.verdicts.at(0).outcome;
  };
  CHECK(outcome({.length = 1s}) == properties::Verdict::Outcome::not_judged);
  CHECK(outcome({.faults = {"10ms clock n1 50%"}}) == properties::Verdict::Outcome::holds);
}

}  // namespace dsys::cap
