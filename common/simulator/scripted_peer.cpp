#include "common/simulator/scripted_peer.hpp"

#include "common/core/ordered.hpp"
#include "common/simulator/script.hpp"
#include "common/trace/notation.hpp"
#include "common/trace/quotation.hpp"

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

namespace dsys::simulator {
namespace {

// The timer of a speaker. It belongs to no protocol, so it has a place that none has.
struct NextLine {
  std::uint64_t number = 0;
};
DSYS_DESCRIBE(NextLine, number)
constexpr std::size_t place_of_next_line = 255;

class ScriptedPeer final : public Node {
 public:
  ScriptedPeer(std::unique_ptr<Node> usual, std::vector<ExchangeLine> lines)
      : usual_(std::move(usual)), lines_(std::move(lines)) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override {
    usual_->on_start(context, disk);
    for (const ExchangeLine& line : lines_) {
      if (line.cue || line.from < context.now()) continue;
      for (const ScriptedAction& action : line.actions) {
        plan(context, {&action, node_id('n', 1)}, line.from + action.after - context.now());
      }
    }
  }

  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override {
    latest_[message->type_name()] = message;
    for (ExchangeLine& line : lines_) {
      if (!is_cue(line, context.now(), from, *message)) continue;
      if (line.once) line.until = Time::min();
      for (const ScriptedAction& action : line.actions)
        plan(context, {&action, from, message}, action.after);
      return;
    }
    usual_->on_message(context, from, message);
  }

  void on_timer(AnyContext& context, const SharedValue& timer) override {
    const auto* const next = timer->as<NextLine>();
    if (next == nullptr) return usual_->on_timer(context, timer);
    perform(context, planned_.take(next->number).value());
  }

 private:
  struct Planned {
    const ScriptedAction* action = nullptr;
    NodeId asker{};
    SharedValue question{};
  };

  static bool is_cue(const ExchangeLine& line, Time now, NodeId from, const AnyValue& message) {
    if (!line.cue || now < line.from || now > line.until) return false;
    return is_named_by(line.cue->peer, from) && has_content({.message = &message}, *line.cue);
  }

  void plan(AnyContext& context, const Planned& planned, Duration after) {
    if (after == 0ns && planned.question != nullptr) return perform(context, planned);
    planned_.try_emplace(++plans_, planned);
    context.effects().emplace_back(
        SetTimer{new HeldValue<NextLine>({plans_}, place_of_next_line), after});
  }

  void perform(AnyContext& context, const Planned& planned) {
    const ScriptedAction& action = *planned.action;
    if (action.kind == ScriptedAction::Kind::handles) {
      return usual_->on_message(context, planned.asker, planned.question);
    }
    const SharedValue value = value_said(planned);
    if (value == nullptr) return;
    Effects& effects = context.effects();
    if (action.kind == ScriptedAction::Kind::sends) {
      effects.emplace_back(Send{action.to == NodeId{} ? planned.asker : action.to, value});
    } else if (action.kind == ScriptedAction::Kind::emits) {
      effects.emplace_back(Emit{value});
    } else {
      effects.emplace_back(Write{value});
      context.sync();
    }
  }

  // Null if it quotes what nobody has said: the talk has gone another way.
  SharedValue value_said(const Planned& planned) {
    bool is_whole = true;
    Notation text(planned.action->value);
    text.quote_by([&](std::string_view words, const Type& type, void* address) {
      const Quotation quotation(words);
      const SharedValue& source =
          quotation.source().empty() ? planned.question : latest_[quotation.source()];
      is_whole = is_whole && source != nullptr && quotation.copy(source->value(), type, address);
    });
    const SharedValue value = text.member_of(*planned.action->type_list);
    return is_whole ? value : nullptr;
  }

  std::unique_ptr<Node> usual_;
  std::vector<ExchangeLine> lines_;
  Map<std::string_view, SharedValue> latest_;  // message of each type that has arrived
  Map<std::uint64_t, Planned> planned_;
  std::uint64_t plans_ = 0;
};

}  // namespace

NodeFactory with_script(NodeFactory usual, std::vector<ExchangeLine> lines) {
  return [usual = std::move(usual), lines = std::move(lines)]() -> std::unique_ptr<Node> {
    return std::make_unique<ScriptedPeer>(usual(), lines);
  };
}

}  // namespace dsys::simulator
