#include "common/model_checker/node_state.hpp"

#include "common/core/encode.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace dsys::model_checker {
namespace {

bool comes_first(const SharedValue& left, const SharedValue& right) {
  return encoded(left) < encoded(right);
}

std::vector<SharedValue> all_renamed(std::vector<SharedValue> values, const Renaming& names) {
  for (SharedValue& one : values) one = dsys::renamed(one, names);
  return values;
}

class Happening {
 public:
  Happening(NodeTransition& out, const MidstepCrash& midstep_crash, const EventSink& report)
      : out_(out), midstep_crash_(midstep_crash), report_(report) {}

  // As far as the strike lets them.
  void carry_out(const Effects& effects) {
    for (const Effect& effect : effects) {
      const bool is_sync = std::holds_alternative<Sync>(effect);
      if (is_sync && ++out_.syncs == midstep_crash_.before_sync) {
        return crash_midstep(midstep_crash_.power ? EventKind::power_loss : EventKind::crash);
      }
      std::visit([&](const auto& one) { apply(one); }, effect);
    }
  }

  void crash_midstep(EventKind kind) {
    NodeState& node_state = out_.node_state;
    node_state.node = nullptr;
    node_state.timers.clear();
    if (kind == EventKind::power_loss) node_state.disk.resize(node_state.synced);
    report_({.kind = kind, .node = node_state.id});
  }

 private:
  void apply(const Send& effect) {
    report_({.kind = EventKind::send,
             .node = out_.node_state.id,
             .peer = effect.to,
             .message = effect.message.get()});
    out_.sent.push_back({out_.node_state.id, effect.to, effect.message});
  }
  void apply(const SetTimer& effect) {
    report_(
        {.kind = EventKind::set_timer, .node = out_.node_state.id, .timer = effect.timer.get()});
    auto& timers = out_.node_state.timers;
    const bool is_set = std::any_of(timers.begin(), timers.end(),
                                    [&](const SharedValue& one) { return *one == *effect.timer; });
    if (is_set) return;
    timers.insert(std::upper_bound(timers.begin(), timers.end(), effect.timer, comes_first),
                  effect.timer);
  }
  void apply(const CancelTimer& effect) {
    report_(
        {.kind = EventKind::cancel_timer, .node = out_.node_state.id, .timer = effect.timer.get()});
    std::erase_if(out_.node_state.timers,
                  [&](const SharedValue& one) { return *one == *effect.timer; });
  }
  void apply(const Write& effect) {
    out_.node_state.disk.push_back(effect.record);
    report_({.kind = EventKind::write, .node = out_.node_state.id, .record = effect.record.get()});
  }
  void apply(const Sync& /*effect*/) {
    out_.node_state.synced = out_.node_state.disk.size();
    report_({.kind = EventKind::sync, .node = out_.node_state.id});
  }
  void apply(const Emit& effect) {
    report_({.kind = EventKind::emit, .node = out_.node_state.id, .output = effect.output.get()});
  }
  void apply(const Note& effect) {
    report_({.kind = EventKind::note, .node = out_.node_state.id, .text = effect.text});
  }

  NodeTransition& out_;
  MidstepCrash midstep_crash_;
  const EventSink& report_;
};

constexpr EventKind event_of(InputKind kind) {
  switch (kind) {
    case InputKind::message:
      return EventKind::deliver;
    case InputKind::timer:
      return EventKind::timer;
    case InputKind::start:
      return EventKind::start;
    case InputKind::restart:
      return EventKind::restart;
    case InputKind::crash:
      return EventKind::crash;
    default:
      return EventKind::power_loss;
  }
}

}  // namespace

Envelope renamed(const Envelope& envelope, const Renaming& names) {
  return {.from = names.of(envelope.from),
          .to = names.of(envelope.to),
          .message = dsys::renamed(envelope.message, names)};
}

std::string NodeState::bytes() const {
  std::string out = encoded(id);
  encode(out, is_up());
  if (node) node->encode_to(out);
  encode(out, disk);
  encode(out, synced);
  encode(out, timers);
  encode(out, now);
  return out;
}

NodeState renamed(const NodeState& node_state, const Renaming& names) {
  NodeState other{.id = names.of(node_state.id),
                  .disk = all_renamed(node_state.disk, names),
                  .synced = node_state.synced,
                  .timers = all_renamed(node_state.timers, names),
                  .now = node_state.now};
  if (node_state.node) other.node = node_state.node->renamed(names);
  std::sort(other.timers.begin(), other.timers.end(), comes_first);
  return other;
}

NodeTransition transition(const NodeState& node_state, const NodeInput& input,
                          const NodeFactory& factory, const MidstepCrash& midstep_crash,
                          Choices& choices, bool notes_wanted, const EventSink& report) {
  constexpr Duration long_time = 1h;
  NodeTransition out{.node_state = node_state, .sent = {}};
  if (input.kind == InputKind::wait) {
    out.node_state.now += long_time;
    return out;
  }
  Happening happening(out, midstep_crash, report);
  const EventKind kind = event_of(input.kind);
  if (kind == EventKind::crash || kind == EventKind::power_loss) {
    happening.crash_midstep(kind);
    return out;
  }
  report({.kind = kind,
          .node = node_state.id,
          .peer = input.from,
          .message = input.message.get(),
          .timer = input.timer.get()});
  // What the node may know; history::HandlerEnvironment is the time of a history's operation.
  const dsys::HandlerEnvironment environment{
      .self = node_state.id, .now = node_state.now, .notes_wanted = notes_wanted};
  Random random(choices);
  Effects effects;
  AnyContext context(environment, random, effects);
  const bool begins = kind == EventKind::start || kind == EventKind::restart;
  std::unique_ptr<Node> node = begins ? factory() : node_state.node->clone();
  if (kind == EventKind::deliver) {
    node->on_message(context, input.from, input.message);
  } else if (kind == EventKind::timer) {
    std::erase_if(out.node_state.timers,
                  [&](const SharedValue& one) { return *one == *input.timer; });
    node->on_timer(context, input.timer);
  } else {
    node->on_start(context, node_state.disk);
  }
  out.node_state.node = std::move(node);
  happening.carry_out(effects);
  return out;
}

}  // namespace dsys::model_checker
