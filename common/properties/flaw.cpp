#include "common/properties/flaw.hpp"

#include <algorithm>
#include <memory>
#include <span>
#include <string>
#include <utility>

namespace dsys::properties {
namespace {

class DatedNode final : public Node {
 public:
  explicit DatedNode(std::unique_ptr<Node> node) : node_(std::move(node)) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    node_->on_start(context, disk);
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    with_date(context, [&](AnyContext& dated) { node_->on_message(dated, from, message); });
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    with_date(context, [&](AnyContext& dated) { node_->on_timer(dated, timer); });
  }
  std::unique_ptr<Node> clone() const override { return around(node_->clone()); }
  void encode_to(std::string& out) const override { node_->encode_to(out); }
  void inspect(std::vector<Inspected>& out) const override { node_->inspect(out); }
  std::unique_ptr<Node> renamed(const Renaming& names) const override {
    return around(node_->renamed(names));
  }

  static std::unique_ptr<Node> around(std::unique_ptr<Node> node) {
    return node == nullptr ? nullptr : std::make_unique<DatedNode>(std::move(node));
  }

 private:
  template <typename Handler>
  static void with_date(AnyContext& context, Handler handler) {
    auto moment = context.environment();
    moment.now = moment.wall_clock.time_since_epoch();
    AnyContext dated(moment, context.random(), context.effects());
    handler(dated);
  }

  std::unique_ptr<Node> node_;
};

}  // namespace

void sync_last(const Input& /*input*/, Effects& effects) {
  std::stable_partition(effects.begin(), effects.end(),
                        [](const Effect& effect) { return !std::holds_alternative<Sync>(effect); });
}

NodeFactory by_the_date(NodeFactory node) {
  return [node = std::move(node)] { return DatedNode::around(node()); };
}

Implementation with_wrappers(Implementation original, char letter, EffectMutator mutator,
                             NodeFactory (*interceptor)(NodeFactory node)) {
  if (mutator == nullptr && interceptor == nullptr) return original;
  return Implementation([=](NodeId self, const Value& config) {
    NodeFactory node = original.make(self, config);
    if (letter != any_letter && node_letter(self) != letter) return node;
    if (interceptor != nullptr) node = interceptor(std::move(node));
    return mutator == nullptr ? node : with_mutator(std::move(node), mutator);
  });
}

}  // namespace dsys::properties
