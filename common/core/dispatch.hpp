// How a message or a timer comes to its handler. A node names what it is sent and what it sets, and
// has one handler for each:
//
//   using Messages = Handled<Ping>;
//   using Timers = Handled<Tick>;
//   void handle(Context& context, NodeId from, const Ping& message);
//   void handle(Context& context, const Tick& timer);
//
// A name without its handler does not compile, and neither does a handler without its name. A
// message that is not named is for another role on the same wire, and is dropped.
#pragma once

#include "common/core/assert.hpp"
#include "common/core/node_id.hpp"
#include "common/core/one_of.hpp"

#include <type_traits>

namespace dsys {

template <typename Node, typename... Arguments>
concept HasHandler = requires(Node& node, Arguments&... arguments) {
  node.handle(arguments...);
};

// `Before` is what a handler takes before the value: the context, and for a message its sender.
template <typename... Named>
class Handled {
 public:
  template <typename One>
  static constexpr bool has = (std::is_same_v<One, Named> || ...);

  // The node has a handler for it exactly if it is named here.
  template <typename Node, typename One, typename... Before>
  static constexpr bool agrees = has<One> == HasHandler<Node, Before..., const One>;

  // False: the value is none of the named.
  template <typename Node, typename... All, typename... Before>
  static bool dispatch([[maybe_unused]] Node& node, [[maybe_unused]] const OneOf<All...>& value,
                       [[maybe_unused]] Before&... before) {
    static_assert((is_checked<Node, All, Before...>() && ...));
    return (dispatch_if(node, value.template as<Named>(), before...) || ...);
  }

 private:
  // One type at a time, so that the compiler says which.
  template <typename Node, typename One, typename... Before>
  static constexpr bool is_checked() {
    static_assert(agrees<Node, One, Before...> || !has<One>,
                  "the node names a type and lacks its handler: write handle(context, from, "
                  "const X&) for a message, handle(context, const X&) for a timer");
    static_assert(
        agrees<Node, One, Before...> || has<One>,
        "the node has a handler that is never called: name its type in Messages or Timers");
    return true;
  }

  template <typename Node, typename One, typename... Before>
  static bool dispatch_if(Node& node, const One* one, Before&... before) {
    if (one == nullptr) return false;
    node.handle(before..., *one);
    return true;
  }
};

template <typename Node, typename Context, typename Message>
void dispatch(Node& node, Context& context, NodeId from, const Message& message) {
  Node::Messages::dispatch(node, message, context, from);
}

template <typename Node, typename Context, typename Timer>
void dispatch(Node& node, Context& context, const Timer& timer) {
  const bool is_named = Node::Timers::dispatch(node, timer, context);
  if (!is_named) invariant_broken("it names each timer that it sets");
}

// For whoever runs a node. One that has something to do before any handler, such as a look at the
// clock, does that in an `on_message` or `on_timer` of its own, which then calls `dispatch`.
template <typename Node, typename Context, typename Message>
void dispatch_input(Node& node, Context& context, NodeId from, const Message& message) {
  if constexpr (requires { &Node::on_message; }) {
    node.on_message(context, from, message);
  } else {
    dispatch(node, context, from, message);
  }
}

template <typename Node, typename Context, typename Timer>
void dispatch_input(Node& node, Context& context, const Timer& timer) {
  if constexpr (requires { &Node::on_timer; }) {
    node.on_timer(context, timer);
  } else {
    dispatch(node, context, timer);
  }
}

}  // namespace dsys
