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
  Happening(Consequence& out, const Strike& strike, const Tell& tell)
      : out_(out), strike_(strike), tell_(tell) {}

  // As far as the strike lets them.
  void carry_out(const Effects& effects) {
    for (const Effect& effect : effects) {
      const bool is_sync = std::holds_alternative<Sync>(effect);
      if (is_sync && ++out_.syncs == strike_.before_sync) {
        return strike_down(strike_.power ? EventKind::power_loss : EventKind::crash);
      }
      std::visit([&](const auto& one) { apply(one); }, effect);
    }
  }

  void strike_down(EventKind kind) {
    Life& life = out_.life;
    life.node = nullptr;
    life.timers.clear();
    if (kind == EventKind::power_loss) life.disk.resize(life.synced);
    tell_({.kind = kind, .node = life.id});
  }

 private:
  void apply(const Send& effect) {
    tell_({.kind = EventKind::send,
           .node = out_.life.id,
           .peer = effect.to,
           .message = effect.message.get()});
    out_.sent.push_back({out_.life.id, effect.to, effect.message});
  }
  void apply(const SetTimer& effect) {
    tell_({.kind = EventKind::set_timer, .node = out_.life.id, .timer = effect.timer.get()});
    auto& timers = out_.life.timers;
    const bool is_set = std::any_of(timers.begin(), timers.end(),
                                    [&](const SharedValue& one) { return *one == *effect.timer; });
    if (is_set) return;
    timers.insert(std::upper_bound(timers.begin(), timers.end(), effect.timer, comes_first),
                  effect.timer);
  }
  void apply(const CancelTimer& effect) {
    tell_({.kind = EventKind::cancel_timer, .node = out_.life.id, .timer = effect.timer.get()});
    std::erase_if(out_.life.timers, [&](const SharedValue& one) { return *one == *effect.timer; });
  }
  void apply(const Write& effect) {
    out_.life.disk.push_back(effect.record);
    tell_({.kind = EventKind::write, .node = out_.life.id, .record = effect.record.get()});
  }
  void apply(const Sync& /*effect*/) {
    out_.life.synced = out_.life.disk.size();
    tell_({.kind = EventKind::sync, .node = out_.life.id});
  }
  void apply(const Emit& effect) {
    tell_({.kind = EventKind::emit, .node = out_.life.id, .output = effect.output.get()});
  }
  void apply(const Note& effect) {
    tell_({.kind = EventKind::note, .node = out_.life.id, .text = effect.text});
  }

  Consequence& out_;
  Strike strike_;
  const Tell& tell_;
};

constexpr EventKind event_of(StimulusKind kind) {
  switch (kind) {
    case StimulusKind::message:
      return EventKind::deliver;
    case StimulusKind::timer:
      return EventKind::timer;
    case StimulusKind::start:
      return EventKind::start;
    case StimulusKind::restart:
      return EventKind::restart;
    case StimulusKind::crash:
      return EventKind::crash;
    default:
      return EventKind::power_loss;
  }
}

}  // namespace

Letter renamed(const Letter& letter, const Renaming& names) {
  return {.from = names.of(letter.from),
          .to = names.of(letter.to),
          .message = dsys::renamed(letter.message, names)};
}

std::string Life::bytes() const {
  std::string out = encoded(id);
  encode(out, is_up());
  if (node) node->encode_to(out);
  encode(out, disk);
  encode(out, synced);
  encode(out, timers);
  encode(out, now);
  return out;
}

Life renamed(const Life& life, const Renaming& names) {
  Life other{.id = names.of(life.id),
             .disk = all_renamed(life.disk, names),
             .synced = life.synced,
             .timers = all_renamed(life.timers, names),
             .now = life.now};
  if (life.node) other.node = life.node->renamed(names);
  std::sort(other.timers.begin(), other.timers.end(), comes_first);
  return other;
}

Consequence consequence(const Life& life, const Stimulus& stimulus, const NodeFactory& factory,
                        const Strike& strike, Choices& choices, bool notes_wanted,
                        const Tell& tell) {
  constexpr Duration long_time = 1h;
  Consequence out{.life = life, .sent = {}};
  if (stimulus.kind == StimulusKind::wait) {
    out.life.now += long_time;
    return out;
  }
  Happening happening(out, strike, tell);
  const EventKind kind = event_of(stimulus.kind);
  if (kind == EventKind::crash || kind == EventKind::power_loss) {
    happening.strike_down(kind);
    return out;
  }
  tell({.kind = kind,
        .node = life.id,
        .peer = stimulus.from,
        .message = stimulus.message.get(),
        .timer = stimulus.timer.get()});
  // What the node may know; history::HandlerEnvironment is the time of a history's operation.
  const dsys::HandlerEnvironment environment{
      .self = life.id, .now = life.now, .notes_wanted = notes_wanted};
  Random random(choices);
  Effects effects;
  AnyContext context(environment, random, effects);
  const bool begins = kind == EventKind::start || kind == EventKind::restart;
  std::unique_ptr<Node> node = begins ? factory() : life.node->clone();
  if (kind == EventKind::deliver) {
    node->on_message(context, stimulus.from, stimulus.message);
  } else if (kind == EventKind::timer) {
    std::erase_if(out.life.timers, [&](const SharedValue& one) { return *one == *stimulus.timer; });
    node->on_timer(context, stimulus.timer);
  } else {
    node->on_start(context, life.disk);
  }
  out.life.node = std::move(node);
  happening.carry_out(effects);
  return out;
}

}  // namespace dsys::model_checker
