// Both replicas, one act at a time.
#include "problems/cap/node.hpp"
#include "problems/cap/available.hpp"
#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace dsys::cap {
namespace {

class RegisterBench : public Bench<StoreProtocol, ConsistentReplica> {
 public:
  RegisterBench() : Bench({.config = {.replicas = {n1, n2, n3}}}) {}

  void ask(Action action, Number value = 0) {
    deliver(c1, Request{.call = ++call, .action = action, .key = "x", .value = value});
  }
  void tell_copy(NodeId replica, const Copy& copy) { deliver(replica, QueryReply{c1, call, copy}); }

  Call call = 0;
};

class GossipBench : public Bench<StoreProtocol, AvailableReplica> {
 public:
  GossipBench() : Bench({.config = {.mode = Mode::available, .replicas = {n1, n2, n3}}}) {}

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
  RegisterBench bench;
  bench.ask(Action::put, 30);
  CHECK(bench.all_sent<Query>().size() == 2);
  bench.tell_copy(n2, new_copy);
  CHECK(bench.sent<Store>(n3)->copy == Copy{{3, c1, 1}, 30});
}

TEST_CASE("a client hears that its value is stored when a majority has it, and not before") {
  RegisterBench bench;
  bench.ask(Action::put, 30);
  bench.tell_copy(n2, {});
  CHECK_FALSE(bench.sent<Reply>(c1));
  bench.deliver(n3, StoreReply{c1, 1});
  CHECK(bench.sent<Reply>(c1)->outcome == Outcome::done);
}

TEST_CASE("a read whose answers agree is over after one round") {
  RegisterBench bench;
  bench.start({Stored{"x", new_copy}});
  bench.ask(Action::get);
  bench.tell_copy(n2, new_copy);
  CHECK(bench.sent<Reply>(c1)->values == std::vector<Number>{20});
}

TEST_CASE("a read that finds an older copy has the latest one stored before it answers") {
  RegisterBench bench;
  bench.start({Stored{"x", new_copy}});
  bench.ask(Action::get);
  bench.tell_copy(n2, old_copy);
  CHECK_FALSE(bench.sent<Reply>(c1));
  CHECK(bench.sent<Store>(n2)->copy == new_copy);
  bench.deliver(n2, StoreReply{c1, 1});
  CHECK(bench.sent<Reply>(c1)->values == std::vector<Number>{20});
}

TEST_CASE(
    "a replica answered twice, and its older answer came last: the read skipped its second round") {
  RegisterBench bench;
  bench.start({Stored{"x", old_copy}});
  bench.ask(Action::get);
  bench.node.config.replicas = {n1, n2, n3, node_id('n', 4), node_id('n', 5)};
  bench.tell_copy(n2, new_copy);
  bench.tell_copy(n2, old_copy);
  bench.tell_copy(n3, old_copy);
  CHECK_FALSE(bench.sent<Reply>(c1));
  CHECK(bench.sent<Store>(n3)->copy == new_copy);
}

TEST_CASE("answers to an older request do not count") {
  RegisterBench bench;
  bench.ask(Action::get);
  bench.tell_copy(n2, {});
  bench.ask(Action::get);
  bench.deliver(n3, QueryReply{c1, 1, old_copy});
  CHECK(bench.effects.empty());
}

TEST_CASE(
    "when the time is over a write is unknown once it was sent out, and all else unavailable") {
  RegisterBench bench;
  bench.ask(Action::put, 30);
  bench.expire(RequestTimeout{c1});
  CHECK(bench.sent<Reply>(c1)->outcome == Outcome::unavailable);
  bench.ask(Action::put, 31);
  bench.tell_copy(n2, {});
  bench.expire(RequestTimeout{c1});
  CHECK(bench.sent<Reply>(c1)->outcome == Outcome::unknown);
}

TEST_CASE(
    "a copy is on the disk before another replica hears of it, and is never replaced by an older "
    "one") {
  RegisterBench bench;
  bench.deliver(n2, Store{c1, 1, "x", new_copy});
  CHECK(bench.place_of<Write>() < bench.place_of<Sync>());
  CHECK(bench.place_of<Sync>() < bench.place_of<Send>());
  bench.deliver(n3, Store{c2, 1, "x", old_copy});
  CHECK(bench.place_of<Write>() == bench.effects.size());
  CHECK(bench.sent<StoreReply>(n3) == StoreReply{c2, 1});
  CHECK(bench.node.copies.at("x") == new_copy);
}

TEST_CASE("a request that arrives twice is done once") {
  RegisterBench bench;
  bench.ask(Action::put, 30);
  bench.deliver(c1, Request{.call = 1, .action = Action::put, .key = "x", .value = 30});
  CHECK(bench.effects.empty());
}

TEST_CASE("who keeps no copy asks those who do, and counts only them") {
  Bench<StoreProtocol, ConsistentReplica> bench({.config = {.replicas = {n2, n3}}});
  bench.deliver(c1, Request{.call = 1, .key = "x"});
  CHECK(bench.all_sent<Query>().size() == 2);
  bench.deliver(n2, QueryReply{c1, 1, old_copy});
  CHECK_FALSE(bench.sent<Reply>(c1));
  bench.deliver(n3, QueryReply{c1, 1, old_copy});
  CHECK(bench.sent<Reply>(c1)->values == std::vector<Number>{10});
}

// --- An available store ---

TEST_CASE("a change is answered at once, and is on the disk by then") {
  GossipBench bench;
  bench.ask(Action::add, "cart", 7);
  CHECK(bench.sent<Reply>(c1)->outcome == Outcome::done);
  CHECK(bench.place_of<Sync>() < bench.place_of<Send>());
}

TEST_CASE(
    "two values that did not know of each other both stay, and one that knew the other replaces "
    "it") {
  GossipBench bench;
  bench.ask(Action::put, "x", 1);
  bench.deliver(n2, Updates{{elsewhere(Action::put, "x", 2, {})}});
  CHECK(bench.read("x").size() == 2);
  bench.ask(Action::put, "x", 3);
  CHECK(bench.read("x") == std::vector<Number>{3});
}

TEST_CASE("a removal takes only what it knew") {
  GossipBench bench;
  bench.ask(Action::add, "cart", 7);
  bench.deliver(n2, Updates{{elsewhere(Action::remove, "cart", 7, {})}});
  CHECK(bench.read("cart") == std::vector<Number>{7});
  bench.ask(Action::remove, "cart", 7);
  CHECK(bench.read("cart").empty());
}

TEST_CASE("increments are added up, wherever they were made") {
  GossipBench bench;
  bench.ask(Action::increment, "likes", 10);
  bench.deliver(n2, Updates{{elsewhere(Action::increment, "likes", 1, {})}});
  CHECK(bench.read("likes") == std::vector<Number>{11});
}

TEST_CASE("whoever tells what it knows gets what it lacks, and nothing more") {
  GossipBench bench;
  bench.ask(Action::put, "x", 1);
  bench.ask(Action::put, "x", 2);
  bench.deliver(n2, Digest{{{n1, 1}}});
  REQUIRE(bench.sent<Updates>(n2));
  CHECK(bench.sent<Updates>(n2)->updates.size() == 1);
  bench.deliver(n2, Digest{{{n1, 2}}});
  CHECK(bench.effects.empty());
}

TEST_CASE("an update that comes before the one in front of it is not taken") {
  GossipBench bench;
  Update second = elsewhere(Action::put, "x", 2, {});
  second.number = 2;
  bench.deliver(n2, Updates{{second}});
  CHECK(bench.effects.empty());
  CHECK(bench.read("x").empty());
}

TEST_CASE("a client that has seen more elsewhere waits for it") {
  GossipBench bench;
  bench.deliver(c1, Request{.call = 1, .key = "x", .after = {{n2, 1}}});
  CHECK_FALSE(bench.sent<Reply>(c1));
  bench.deliver(n2, Updates{{elsewhere(Action::put, "x", 2, {})}});
  CHECK(bench.sent<Reply>(c1)->values == std::vector<Number>{2});
}

}  // namespace dsys::cap
