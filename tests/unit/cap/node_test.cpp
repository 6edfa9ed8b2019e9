// Both replicas, one act at a time.
#include "problems/cap/node.hpp"
#include "problems/cap/available.hpp"
#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace dsys::cap {
namespace {

class RegisterFixture : public NodeFixture<StoreProtocol, ConsistentReplica> {
 public:
  RegisterFixture() : NodeFixture({.config = {.replicas = {n1, n2, n3}}}) {}

  void ask(Action action, Number value = 0) {
    deliver(c1, Request{.call = ++call, .action = action, .key = "x", .value = value});
  }
  void tell_copy(NodeId replica, const Copy& copy) { deliver(replica, QueryReply{c1, call, copy}); }

  Call call = 0;
};

class GossipFixture : public NodeFixture<StoreProtocol, AvailableReplica> {
 public:
  GossipFixture() : NodeFixture({.config = {.mode = Mode::available, .replicas = {n1, n2, n3}}}) {}

  std::vector<Number> read(const std::string& key) {
    deliver(c1, Request{.call = ++call, .key = key});
    return sent<Reply>(c1)->values;
  }
  void ask(Action action, const std::string& key, Number value) {
    deliver(c1, Request{.call = ++call, .action = action, .key = key, .value = value});
  }

  Call call = 0;
};

const Copy old_copy{{1, c2, 1}, 10};
const Copy new_copy{{2, c2, 2}, 20};

Update elsewhere(Action action, const std::string& key, Number value, const VectorClock& seen) {
  return {.origin = n2, .number = 1, .action = action, .key = key, .value = value, .seen = seen};
}

}  // namespace

// --- A consistent store ---

TEST_CASE("a write takes a larger stamp than a majority has, with its own request in it") {
  RegisterFixture fixture;
  fixture.ask(Action::put, 30);
  CHECK(fixture.all_sent<Query>().size() == 2);
  fixture.tell_copy(n2, new_copy);
  CHECK(fixture.sent<Store>(n3)->copy == Copy{{3, c1, 1}, 30});
}

TEST_CASE("a client hears that its value is stored when a majority has it, and not before") {
  RegisterFixture fixture;
  fixture.ask(Action::put, 30);
  fixture.tell_copy(n2, {});
  CHECK_FALSE(fixture.sent<Reply>(c1));
  fixture.deliver(n3, StoreReply{c1, 1});
  CHECK(fixture.sent<Reply>(c1)->outcome == Outcome::done);
}

TEST_CASE("a read whose answers agree is over after one round") {
  RegisterFixture fixture;
  fixture.start({Stored{"x", new_copy}});
  fixture.ask(Action::get);
  fixture.tell_copy(n2, new_copy);
  CHECK(fixture.sent<Reply>(c1)->values == std::vector<Number>{20});
}

TEST_CASE("a read that finds an older copy has the latest one stored before it answers") {
  RegisterFixture fixture;
  fixture.start({Stored{"x", new_copy}});
  fixture.ask(Action::get);
  fixture.tell_copy(n2, old_copy);
  CHECK_FALSE(fixture.sent<Reply>(c1));
  CHECK(fixture.sent<Store>(n2)->copy == new_copy);
  fixture.deliver(n2, StoreReply{c1, 1});
  CHECK(fixture.sent<Reply>(c1)->values == std::vector<Number>{20});
}

TEST_CASE(
    "a replica answered twice, and its older answer came last: the read skipped its second round") {
  RegisterFixture fixture;
  fixture.start({Stored{"x", old_copy}});
  fixture.ask(Action::get);
  fixture.node.config.replicas = {n1, n2, n3, node_id('n', 4), node_id('n', 5)};
  fixture.tell_copy(n2, new_copy);
  fixture.tell_copy(n2, old_copy);
  fixture.tell_copy(n3, old_copy);
  CHECK_FALSE(fixture.sent<Reply>(c1));
  CHECK(fixture.sent<Store>(n3)->copy == new_copy);
}

TEST_CASE("answers to an older request do not count") {
  RegisterFixture fixture;
  fixture.ask(Action::get);
  fixture.tell_copy(n2, {});
  fixture.ask(Action::get);
  fixture.deliver(n3, QueryReply{c1, 1, old_copy});
  CHECK(fixture.effects.empty());
}

TEST_CASE(
    "when the time is over a write is unknown once it was sent out, and all else unavailable") {
  RegisterFixture fixture;
  fixture.ask(Action::put, 30);
  fixture.expire(RequestTimeout{c1});
  CHECK(fixture.sent<Reply>(c1)->outcome == Outcome::unavailable);
  fixture.ask(Action::put, 31);
  fixture.tell_copy(n2, {});
  fixture.expire(RequestTimeout{c1});
  CHECK(fixture.sent<Reply>(c1)->outcome == Outcome::unknown);
}

TEST_CASE(
    "a copy is on the disk before another replica hears of it, and is never replaced by an older "
    "one") {
  RegisterFixture fixture;
  fixture.deliver(n2, Store{c1, 1, "x", new_copy});
  CHECK(fixture.place_of<Write>() < fixture.place_of<Sync>());
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
  fixture.deliver(n3, Store{c2, 1, "x", old_copy});
  CHECK(fixture.place_of<Write>() == fixture.effects.size());
  CHECK(fixture.sent<StoreReply>(n3) == StoreReply{c2, 1});
  CHECK(fixture.node.copies.at("x") == new_copy);
}

TEST_CASE("a request that arrives twice is done once") {
  RegisterFixture fixture;
  fixture.ask(Action::put, 30);
  fixture.deliver(c1, Request{.call = 1, .action = Action::put, .key = "x", .value = 30});
  CHECK(fixture.effects.empty());
}

TEST_CASE("who keeps no copy asks those who do, and counts only them") {
  NodeFixture<StoreProtocol, ConsistentReplica> fixture({.config = {.replicas = {n2, n3}}});
  fixture.deliver(c1, Request{.call = 1, .key = "x"});
  CHECK(fixture.all_sent<Query>().size() == 2);
  fixture.deliver(n2, QueryReply{c1, 1, old_copy});
  CHECK_FALSE(fixture.sent<Reply>(c1));
  fixture.deliver(n3, QueryReply{c1, 1, old_copy});
  CHECK(fixture.sent<Reply>(c1)->values == std::vector<Number>{10});
}

// --- An available store ---

TEST_CASE("a change is answered at once, and is on the disk by then") {
  GossipFixture fixture;
  fixture.ask(Action::add, "cart", 7);
  CHECK(fixture.sent<Reply>(c1)->outcome == Outcome::done);
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
}

TEST_CASE(
    "two values that did not know of each other both stay, and one that knew the other replaces "
    "it") {
  GossipFixture fixture;
  fixture.ask(Action::put, "x", 1);
  fixture.deliver(n2, Updates{{elsewhere(Action::put, "x", 2, {})}});
  CHECK(fixture.read("x").size() == 2);
  fixture.ask(Action::put, "x", 3);
  CHECK(fixture.read("x") == std::vector<Number>{3});
}

TEST_CASE("a removal takes only what it knew") {
  GossipFixture fixture;
  fixture.ask(Action::add, "cart", 7);
  fixture.deliver(n2, Updates{{elsewhere(Action::remove, "cart", 7, {})}});
  CHECK(fixture.read("cart") == std::vector<Number>{7});
  fixture.ask(Action::remove, "cart", 7);
  CHECK(fixture.read("cart").empty());
}

TEST_CASE("increments are added up, wherever they were made") {
  GossipFixture fixture;
  fixture.ask(Action::increment, "likes", 10);
  fixture.deliver(n2, Updates{{elsewhere(Action::increment, "likes", 1, {})}});
  CHECK(fixture.read("likes") == std::vector<Number>{11});
}

TEST_CASE("whoever tells what it knows gets what it lacks, and nothing more") {
  GossipFixture fixture;
  fixture.ask(Action::put, "x", 1);
  fixture.ask(Action::put, "x", 2);
  fixture.deliver(n2, Digest{{{n1, 1}}});
  REQUIRE(fixture.sent<Updates>(n2));
  CHECK(fixture.sent<Updates>(n2)->updates.size() == 1);
  fixture.deliver(n2, Digest{{{n1, 2}}});
  CHECK(fixture.effects.empty());
}

TEST_CASE("an update that comes before the one in front of it is not taken") {
  GossipFixture fixture;
  Update second = elsewhere(Action::put, "x", 2, {});
  second.number = 2;
  fixture.deliver(n2, Updates{{second}});
  CHECK(fixture.effects.empty());
  CHECK(fixture.read("x").empty());
}

TEST_CASE("a client that has seen more elsewhere waits for it") {
  GossipFixture fixture;
  fixture.deliver(c1, Request{.call = 1, .key = "x", .after = {{n2, 1}}});
  CHECK_FALSE(fixture.sent<Reply>(c1));
  fixture.deliver(n2, Updates{{elsewhere(Action::put, "x", 2, {})}});
  CHECK(fixture.sent<Reply>(c1)->values == std::vector<Number>{2});
}

}  // namespace dsys::cap
