// A node of any type behind one interface, so that the reference, a flawed variant and a learner's
// program are interchangeable wherever nodes run.
#pragma once

#include "common/core/any_value.hpp"
#include "common/core/assert.hpp"
#include "common/core/context.hpp"
#include "common/core/dispatch.hpp"
#include "common/core/encode.hpp"
#include "common/core/inspect.hpp"
#include "common/core/rename.hpp"

#include <functional>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace dsys {

// A node that is a program of somebody else's cannot go on: it died, or answered what cannot be
// understood. The text says what it did, without its name: "ended by itself (exit status 1)".
class NodeFailure : public std::runtime_error {
 public:
  NodeFailure(NodeId failed, const std::string& what, std::string given_line = {},
              std::string said_last = {}, bool took_too_long = false)
      : std::runtime_error(what),
        node(failed),
        given(std::move(given_line)),
        last_words(std::move(said_last)),
        out_of_time(took_too_long) {}

  NodeId node{};
  std::string given;       // the event that it was given
  std::string last_words;  // the end of its standard error
  bool out_of_time;
};

// A search cannot be made of it: it is not to be put back into a state that it was in, or does not
// go the way with which the search opens. In a run it may well be right.
class Unsearchable : public NodeFailure {
 public:
  using NodeFailure::NodeFailure;
};

class Node {
 public:
  Node() = default;
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  virtual ~Node() = default;

  // Also called after a crash, with what the disk has kept.
  virtual void on_start(AnyContext& context, std::span<const SharedValue> disk) = 0;
  virtual void on_message(AnyContext& context, NodeId from, const SharedValue& message) = 0;
  virtual void on_timer(AnyContext& context, const SharedValue& timer) = 0;

  // For whoever tries what a node may do from one state on in many ways: a node in the same state,
  // and that state as bytes, equal exactly for equal states. Null from a node that cannot be
  // copied.
  virtual std::unique_ptr<Node> clone() const { return nullptr; }
  virtual void encode_to(std::string& /*out*/) const {}

  // The node as it would be if some had each other's names. Null from one whose state is not seen.
  virtual std::unique_ptr<Node> renamed(const Renaming& /*names*/) const { return nullptr; }

  // Adds what it holds, for a reader; nothing if its state is not seen.
  virtual void inspect(std::vector<Inspected>& /*out*/) const {}
};

// It does nothing at all.
class IdleNode final : public Node {
 public:
  void on_start(AnyContext& /*context*/, std::span<const SharedValue> /*disk*/) override {}
  void on_message(AnyContext& /*context*/, NodeId /*from*/,
                  const SharedValue& /*message*/) override {}
  void on_timer(AnyContext& /*context*/, const SharedValue& /*timer*/) override {}
};

// Makes a node as it is before its first start, knowing nothing but its configuration.
using NodeFactory = std::function<std::unique_ptr<Node>()>;

// Makes the nodes under test out of a configuration: the reference, a flaw, or a program. The
// configuration is what the task must say; it is the same for all of them.
class Implementation {
 public:
  using Make = std::function<NodeFactory(NodeId self, const Value& config)>;

  Implementation() = default;
  explicit Implementation(Make make) : make_(std::move(make)) {}

  template <Described Config>
  NodeFactory operator()(NodeId self, const Config& config) const {
    return make_(self, value_of(config));
  }
  NodeFactory make(NodeId self, const Value& config) const { return make_(self, config); }

 private:
  Make make_;
};

// Out of a function that takes the configuration of its protocol.
template <Described Config, typename Make>
Implementation implementation(Make make) {
  return Implementation([make = std::move(make)](NodeId self, const Value& config) -> NodeFactory {
    DSYS_ASSERT(config.type == &type_of_values<Config>());
    return make(self, *static_cast<const Config*>(config.address));
  });
}

// An invariant that does not hold in a node of ours is the node's failure.
[[noreturn]] void fail(NodeId self, const BrokenInvariant& broken);

// A node that is a value: an aggregate with `on_start` and its handlers (dispatch.hpp).
template <Protocol P, typename Value>
class ValueNode final : public Node {
 public:
  explicit ValueNode(Value value) : value_(std::move(value)) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    std::vector<typename P::Record> records;
    records.reserve(disk.size());
    for (const SharedValue& one : disk) records.emplace_back(one);
    Context<P> own(context);
    guarded(context.self(), [&] { value_.on_start(own, records); });
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    Context<P> own(context);
    guarded(context.self(),
            [&] { dispatch_input(value_, own, from, typename P::Message(message)); });
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    Context<P> own(context);
    guarded(context.self(), [&] { dispatch_input(value_, own, typename P::Timer(timer)); });
  }
  std::unique_ptr<Node> clone() const override { return std::make_unique<ValueNode>(value_); }
  void encode_to(std::string& out) const override { encode(out, value_); }
  void inspect(std::vector<Inspected>& out) const override { inspect_fields(value_, {}, out); }
  std::unique_ptr<Node> renamed([[maybe_unused]] const Renaming& names) const override {
    if constexpr (is_renameable<Value>()) {
      return std::make_unique<ValueNode>(dsys::renamed(value_, names));
    } else {
      return nullptr;
    }
  }

 private:
  template <typename Handler>
  static void guarded(NodeId self, Handler&& handler) {
    try {
      handler();
    } catch (const BrokenInvariant& broken) {
      fail(self, broken);
    }
  }

  Value value_;
};

template <Protocol P, typename Value>
NodeFactory factory_of(Value value) {
  return [value = std::move(value)]() -> std::unique_ptr<Node> {
    return std::make_unique<ValueNode<P, Value>>(value);
  };
}

// What a handler was called with. On a start there is neither message nor timer.
struct Input {
  NodeId self{};
  NodeId from{};
  const AnyValue* message = nullptr;
  const AnyValue* timer = nullptr;

  template <typename Message>
  const Message* message_as() const {
    return message == nullptr ? nullptr : message->as<Message>();
  }
};

// Drops, delays, changes or reorders the effects of one handler: one of the two ways to make a
// flawed node out of a correct one (the other is a swapped rule).
using EffectMutator = void (*)(const Input& input, Effects& effects);

// The node behind a crooked context.
NodeFactory with_mutator(NodeFactory original, EffectMutator mutator);

// A node behind an interceptor, which takes its messages apart on the way. An interceptor is a
// value with
//   bool arrives(Context<P>&, NodeId from, Message&)   may change what arrives; false: keeps it
//   void on_effects(Effects&)                              may change what the node asks for
template <Protocol P, typename Interceptor>
class InterceptedNode final : public Node {
 public:
  InterceptedNode(std::unique_ptr<Node> node, Interceptor interceptor)
      : node_(std::move(node)), interceptor_(std::move(interceptor)) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    node_->on_start(context, disk);
    interceptor_.on_effects(context.effects());
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    typename P::Message arrived(message);
    Context<P> own(context);
    if (!interceptor_.on_receive(own, from, arrived)) return;
    node_->on_message(context, from, arrived.shared());
    interceptor_.on_effects(context.effects());
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    node_->on_timer(context, timer);
    interceptor_.on_effects(context.effects());
  }
  std::unique_ptr<Node> clone() const override {
    auto node = node_->clone();
    return node == nullptr ? nullptr
                           : std::make_unique<InterceptedNode>(std::move(node), interceptor_);
  }
  void encode_to(std::string& out) const override {
    node_->encode_to(out);
    encode(out, interceptor_);
  }
  void inspect(std::vector<Inspected>& out) const override { node_->inspect(out); }
  std::unique_ptr<Node> renamed(const Renaming& names) const override {
    auto node = node_->renamed(names);
    if (node == nullptr) return nullptr;
    return std::make_unique<InterceptedNode>(std::move(node), dsys::renamed(interceptor_, names));
  }

 private:
  std::unique_ptr<Node> node_;
  Interceptor interceptor_;
};

template <Protocol P, typename Interceptor>
NodeFactory with_interceptor(NodeFactory node, const Interceptor& interceptor) {
  return [node = std::move(node), interceptor]() -> std::unique_ptr<Node> {
    return std::make_unique<InterceptedNode<P, Interceptor>>(node(), interceptor);
  };
}
template <Protocol P, typename Interceptor>
NodeFactory with_interceptor(NodeFactory node) {
  return with_interceptor<P>(std::move(node), Interceptor{});
}

}  // namespace dsys
