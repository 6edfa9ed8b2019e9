#include "common/core/node.hpp"

namespace dsys {
namespace {

class MutatedNode final : public Node {
 public:
  MutatedNode(std::unique_ptr<Node> original, EffectMutator mutator)
      : original_(std::move(original)), mutator_(mutator) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    original_->on_start(context, disk);
    mutator_({.self = context.self()}, context.effects());
  }
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    original_->on_message(context, from, message);
    mutator_({.self = context.self(), .from = from, .message = message.get()}, context.effects());
  }
  void on_timer(AnyContext& context, const SharedValue& timer) override {
    original_->on_timer(context, timer);
    mutator_({.self = context.self(), .timer = timer.get()}, context.effects());
  }
  std::unique_ptr<Node> clone() const override { return mutated_node(original_->clone()); }
  void encode_to(std::string& out) const override { original_->encode_to(out); }
  void inspect(std::vector<Inspected>& out) const override { original_->inspect(out); }
  std::unique_ptr<Node> renamed(const Renaming& names) const override {
    return mutated_node(original_->renamed(names));
  }

 private:
  std::unique_ptr<Node> mutated_node(std::unique_ptr<Node> original) const {
    return original == nullptr ? nullptr
                               : std::make_unique<MutatedNode>(std::move(original), mutator_);
  }

  std::unique_ptr<Node> original_;
  EffectMutator mutator_;
};

}  // namespace

void fail(NodeId self, const BrokenInvariant& broken) {
  throw NodeFailure(self, std::string("breaks an invariant: ") + broken.what());
}

NodeFactory with_mutator(NodeFactory original, EffectMutator mutator) {
  return [original = std::move(original), mutator]() -> std::unique_ptr<Node> {
    return std::make_unique<MutatedNode>(original(), mutator);
  };
}

}  // namespace dsys
