// Which nodes `give` accepts, and what comes to their handlers.
#include "common/core/dispatch.hpp"
#include "common/core/describe.hpp"

#include <doctest/doctest.h>

#include <string>

namespace dsys::dispatch_test {
namespace {

DSYS_EMPTY(Ping)
DSYS_EMPTY(Pong)
DSYS_EMPTY(Tick)
DSYS_EMPTY(Tock)
using Message = OneOf<Ping, Pong>;
using Timer = OneOf<Tick, Tock>;
using Heard = std::string;  // stands in for a context

constexpr NodeId sender = node_id('n', 2);

struct Careful {
  using Messages = Handled<Ping>;
  using Timers = Handled<Tick>;
  static void handle(Heard& heard, NodeId from, const Ping&) { heard += to_string(from); }
  static void handle(Heard& heard, const Tick&) { heard += " tick"; }
};

// What `give` asserts of each type of the wire.
template <typename Node, typename One>
constexpr bool accepts_message = Node::Messages::template agrees<Node, One, Heard, NodeId>;
template <typename Node, typename One>
constexpr bool accepts_timer = Node::Timers::template agrees<Node, One, Heard>;

static_assert(accepts_message<Careful, Ping> && accepts_message<Careful, Pong>);
static_assert(accepts_timer<Careful, Tick> && accepts_timer<Careful, Tock>);

struct ForgetsHandlers : Careful {
  using Messages = Handled<Ping, Pong>;
  using Timers = Handled<Tick, Tock>;
};
static_assert(!accepts_message<ForgetsHandlers, Pong> && !accepts_timer<ForgetsHandlers, Tock>);

struct ForgetsNames : Careful {
  using Messages = Handled<>;
  using Timers = Handled<>;
};
static_assert(!accepts_message<ForgetsNames, Ping> && !accepts_timer<ForgetsNames, Tick>);

struct HasWrongParameters {
  using Messages = Handled<Ping, Pong>;
  void handle(Heard&, const Ping&) {}
  void handle(Heard&, NodeId, Pong&) {}
};
static_assert(!accepts_message<HasWrongParameters, Ping>);
static_assert(!accepts_message<HasWrongParameters, Pong>);

struct CatchesAll {
  using Messages = Handled<Ping>;
  template <typename Any>
  void handle(Heard&, NodeId, const Any&) {}
};
static_assert(!accepts_message<CatchesAll, Pong>);

struct LooksFirst : Careful {
  void on_message(Heard& heard, NodeId from, const Message& message) {
    heard += "looks at ";
    dispatch(*this, heard, from, message);
  }
  void on_timer(Heard& heard, const Timer& timer) {
    heard += ", then at";
    dispatch(*this, heard, timer);
  }
};

TEST_CASE("what a node names comes to its handler, and a message for another role is dropped") {
  Careful node;
  Heard heard;
  dispatch_input(node, heard, sender, Message(Ping{}));
  dispatch_input(node, heard, sender, Message(Pong{}));
  dispatch_input(node, heard, Timer(Tick{}));
  CHECK(heard == "n2 tick");
}

TEST_CASE("a node fails when a timer expires that it has not named") {
  Careful node;
  Heard heard;
  CHECK_THROWS_AS(dispatch_input(node, heard, Timer(Tock{})), BrokenInvariant);
}

TEST_CASE("what a node does before any handler is done first") {
  LooksFirst node;
  Heard heard;
  dispatch_input(node, heard, sender, Message(Ping{}));
  dispatch_input(node, heard, Timer(Tick{}));
  CHECK(heard == "looks at n2, then at tick");
}

}  // namespace
}  // namespace dsys::dispatch_test
