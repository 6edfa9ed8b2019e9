// What a world does with scripts and faults.
#include "common/simulator/world.hpp"

#include "common/core/assert.hpp"
#include "common/trace/value_text.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace dsys::simulator {

// --- Scripts ---

void World::advance_script(std::size_t index) {
  Script& script = scripts_[index];
  if (script.advancing) return;
  script.advancing = true;
  while (script.next < script.steps.size() && !script.awaits_time) {
    const Trigger& trigger = script.steps[script.next].trigger;
    if (trigger.kind == Trigger::Kind::when || trigger.kind == Trigger::Kind::event) {
      script.awaits_event = true;
      ++scripts_waiting_;
      break;
    }
    const Time at = trigger.kind == Trigger::Kind::at      ? trigger.duration
                    : trigger.kind == Trigger::Kind::after ? now_ + trigger.duration
                                                           : now_;
    if (at > now_) {
      script.awaits_time = true;
      queue_.push(at, ItemKind::script, static_cast<std::uint32_t>(index));
      break;
    }
    take_step(index);
  }
  scripts_[index].advancing = false;
}

void World::take_step(std::size_t index) {
  const Fault& fault = scripts_[index].steps[scripts_[index].next++].fault;
  apply(fault);
}

void World::trigger_scripts(const Event& event) {
  for (std::size_t i = 0; i < scripts_.size(); ++i) {
    Script& script = scripts_[i];
    if (!script.awaits_event || script.advancing) continue;
    const Trigger& trigger = script.steps[script.next].trigger;
    const bool is_due = trigger.kind == Trigger::Kind::event ? trigger.number == event.number
                                                             : matches(trigger.pattern, event);
    if (!is_due) continue;
    script.awaits_event = false;
    --scripts_waiting_;
    script.advancing = true;
    take_step(i);
    scripts_[i].advancing = false;
    advance_script(i);
  }
}

bool World::matches(const Pattern& pattern, const Event& event) const {
  if (event.kind != pattern.kind) return false;
  return names(pattern.node, event.node) && names(pattern.peer, event.peer) &&
         has_content(event, pattern);
}

bool World::names(const std::string& word, NodeId node) const {
  if (word.empty() || word == "*") return true;
  const auto role = roles_.find(word);
  return role != roles_.end() ? role->second == node : to_string(node) == word;
}

// Who plays a role now; any other word is a name.
std::string World::played_by(const std::string& word) const {
  const auto role = roles_.find(word);
  return role == roles_.end() ? word : to_string(role->second);
}

// --- Who can work together ---

unsigned World::connected_servers() const {
  std::vector<std::uint32_t> servers;
  for (std::uint32_t i = 0; i < slots_.size(); ++i) {
    if (is_server(i) && slots_[i].node != nullptr && !slots_[i].paused) servers.push_back(i);
  }
  return network_.largest_group(servers);
}

bool World::clients_connected() const {
  for (std::uint32_t client = 0; client < slots_.size(); ++client) {
    if (is_server(client) || !takes_part(slots_[client])) continue;
    if (slots_[client].paused) return false;
    for (std::uint32_t server = 0; server < slots_.size(); ++server) {
      if (is_server(server) && !network_.works_between(client, server)) return false;
    }
  }
  return true;
}

// --- Faults ---

std::vector<std::uint32_t> World::resolve(const std::string& word) const {
  std::vector<std::uint32_t> found;
  for (std::uint32_t i = 0; i < slots_.size(); ++i) {
    if (names(word, slots_[i].id)) found.push_back(i);
  }
  return found;
}

void World::apply(const Fault& fault) {
  const bool names_nobody = !fault.node.empty() && resolve(fault.node).empty();
  if (names_nobody) return say("there is no " + fault.node + " now: nothing happens");
  switch (fault.kind) {
    case FaultKind::say:
      return say(fault.text);
    case FaultKind::crash:
    case FaultKind::power_loss:
    case FaultKind::restart:
    case FaultKind::pause:
    case FaultKind::resume:
    case FaultKind::clock_rate:
    case FaultKind::clock_jump:
    case FaultKind::fire:
      for (const std::uint32_t index : resolve(fault.node)) apply_to(slots_[index], fault);
      return;
    case FaultKind::split:
    case FaultKind::isolate:
      return split(fault);
    case FaultKind::heal:
      return heal();
    case FaultKind::lose_message:
    case FaultKind::repeat_message:
    case FaultKind::delay_message:
      return change_message(fault);
    case FaultKind::random:
      DSYS_ASSERT(false);
      return;  // drawn before the run
    default:
      return change_links(fault);
  }
}

void World::apply_to(NodeSlot& slot, const Fault& fault) {
  const std::string name = to_string(slot.id);
  const bool is_up = slot.node != nullptr;
  if (fault.kind == FaultKind::clock_rate || fault.kind == FaultKind::clock_jump) {
    return change_clock(slot, fault);
  }
  if (fault.kind == FaultKind::restart) {
    if (is_up || !takes_part(slot)) return;
    return boot(slot, EventKind::restart);
  }
  if (!is_up) return;
  switch (fault.kind) {
    case FaultKind::crash:
      return crash(slot, EventKind::crash);
    case FaultKind::power_loss:
      return crash(slot, EventKind::power_loss);
    case FaultKind::pause:
      if (slot.paused) return;
      slot.paused = true;
      return say(name + " pauses: it does nothing, and does not know");
    case FaultKind::resume:
      if (!slot.paused) return;
      slot.paused = false;
      say(name + " resumes");
      return drain(slot);
    case FaultKind::fire:
      return fire(slot, fault.types[0]);
    default:
      return;
  }
}

void World::crash(NodeSlot& slot, EventKind kind) {
  const std::size_t lost = slot.disk.size() - slot.synced;
  ++slot.incarnation;
  slot.node.reset();
  slot.paused = false;
  slot.syncing = false;
  slot.timers.clear();
  slot.after_sync.clear();
  for (const Waiting& one : std::exchange(slot.waiting, {})) {
    if (one.flight != no_flight) lose_flight(one.flight, "the node is down");
  }
  for (Flight& one : flights_) {
    const bool breaks_off = options_.clients_connect && one.message != nullptr &&
                            one.to == index_of(slot) && !is_server(one.from);
    if (!breaks_off) continue;
    lose(slots_[one.from].id, slot.id, *one.message, "its connection is gone");
    one.message = nullptr;  // nothing will arrive
  }
  const std::string name = to_string(slot.id);
  if (kind == EventKind::power_loss) {
    slot.disk.resize(slot.synced);
    const std::string unsynced =
        lost == 1 ? "is a record" : "are " + std::to_string(lost) + " records";
    say(name + " loses power: its memory is gone" +
        (lost == 0 ? "; all on its disk was synced" : ", and so " + unsynced + " not yet synced"));
  } else {
    say(name + " crashes: its memory is gone, its disk stays");
  }
  happen({.kind = kind, .node = slot.id});
}

void World::change_clock(NodeSlot& slot, const Fault& fault) {
  if (fault.kind == FaultKind::clock_jump) {
    slot.clock.wall_offset += fault.duration;
    return say("the date of " + to_string(slot.id) + " jumps by " + to_string(fault.duration));
  }
  slot.clock.run_at(fault.percent, now_);
  say("the clock of " + to_string(slot.id) + " now runs at " + std::to_string(fault.percent) + "%");
  for (Armed& armed : slot.timers) {
    const Duration left = std::max<Duration>(armed.due - slot.clock.at(now_), 0ns);
    schedule(slot, armed, now_ + slot.clock.world_duration(left));
  }
}

void World::fire(NodeSlot& slot, const std::string& timer_type) {
  for (Armed& armed : slot.timers) {
    if (armed.timer->type_name() != timer_type) continue;
    return schedule(slot, armed, now_);
  }
  say(to_string(slot.id) + " has no timer " + timer_type + " running: nothing happens");
}

void World::split(const Fault& fault) {
  network_.join_all();
  if (fault.kind == FaultKind::isolate) {
    for (std::uint32_t i = 0; i < slots_.size(); ++i) {
      network_.put(i, names(fault.node, slots_[i].id) ? 0 : 1);
    }
    return say("the network splits: " + played_by(fault.node) + " is alone");
  }
  std::string text;
  for (std::size_t group = 0; group < fault.groups.size(); ++group) {
    std::string members;
    for (const std::string& word : fault.groups[group]) {
      for (const std::uint32_t index : resolve(word)) {
        if (word == "*" && network_.is_in_a_group(index)) continue;  // `*` is who is left over
        network_.put(index, static_cast<int>(group));
        members += (members.empty() ? "" : ",") + to_string(slots_[index].id);
      }
    }
    text += (text.empty() ? "" : " | ") + members;
  }
  say("the network splits: " + text);
}

void World::heal() {
  arrive_again(network_.heal());
  say("the network heals");
}

void World::change_message(const Fault& fault) {
  if (leaving_ == nullptr) return say("no message is being sent: nothing happens");
  const std::string later = to_string(fault.duration) + " later";
  switch (fault.kind) {
    case FaultKind::lose_message:
      leaving_->is_lost = true;
      return say("this message is lost");
    case FaultKind::repeat_message:
      leaving_->again_after = fault.duration;
      return say("this message arrives, and once more " + later);
    default:
      leaving_->extra = fault.duration;
      return say("this message arrives " + later);
  }
}

void World::change_links(const Fault& fault) {
  change_direction(fault, fault.link.from, fault.link.to);
  if (fault.link.both_ways) change_direction(fault, fault.link.to, fault.link.from);
  Fault told = fault;
  told.link.from = played_by(fault.link.from);
  told.link.to = played_by(fault.link.to);
  say("the network: " + link_phrase(told));
}

void World::change_direction(const Fault& fault, const std::string& from, const std::string& to) {
  for (const std::uint32_t sender : resolve(from)) {
    for (const std::uint32_t receiver : resolve(to)) {
      if (sender != receiver) arrive_again(network_.change(sender, receiver, fault));
    }
  }
}

}  // namespace dsys::simulator
