#include "problems/queue/environment/controller.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

namespace dsys::queue {

void Controller::on_start(QueueContext& context, Disk /*disk*/) {
  for (const NodeId broker : brokers) lives[broker] = {};
  add_partitions(context);
  tell_listeners(context);
  context.set_timer(ReviewInterval{}, review_interval);
}

// The first copy of each leads it, and all of them are empty, so all are in sync.
void Controller::add_partitions(QueueContext& context) {
  for (std::uint32_t i = 0; i < partitions; ++i) {
    const auto number = static_cast<Partition>(states.size());
    states.push_back({number, 1, brokers[number % brokers.size()], brokers});
    context.emit(StateChanged{states.back()});
  }
}

void Controller::handle(QueueContext& context, const ReviewInterval& /*timer*/) {
  for (const NodeId broker : brokers) {
    const BrokerLife& one = lives.at(broker);
    if (one.is_up && context.now() - one.heard_at >= broker_timeout) lose(context, broker);
  }
  const bool grows = grows_at > Time{} && context.now() >= grows_at;
  if (grows) {
    grows_at = Time{};
    add_partitions(context);
    context.note("an operator adds partitions: there are {} now", states.size());
    tell_brokers(context);
  }
  if (moves_lead) move_lead(context);
  tell_listeners(context);
  context.set_timer(ReviewInterval{}, review_interval);
}

void Controller::handle(QueueContext& context, NodeId from, const BrokerHeartbeat& message) {
  hear(context, from, message.life);
}

void Controller::handle(QueueContext& context, NodeId from, const AlterIsr& message) {
  PartitionState& state = states.at(message.partition);
  if (state.epoch != message.epoch || state.leader != from)
    return;  // that was decided on old facts
  const PartitionState before = state;
  state.isr = message.isr;
  change(context, state, before);
  tell_brokers(context);
}

// --- Brokers come and go ---

void Controller::hear(QueueContext& context, NodeId broker, Life life) {
  if (over.contains({broker, life})) return;  // said before it crashed
  BrokerLife& one = lives.at(broker);
  const bool has_restarted = one.life != 0 && one.life != life;
  if (has_restarted) {
    over.insert({broker, one.life});
    lose(context, broker);
  }
  const bool is_back = !one.is_up;
  one = {life, context.now(), true};
  bool leads_again = false;
  for (PartitionState& state : states) {
    if (!is_back || state.leader != NodeId{}) continue;
    const PartitionState before = state;
    choose_leader(state);
    if (state.leader == NodeId{}) continue;
    leads_again = true;
    change(context, state, before);
  }
  if (leads_again) {
    tell_listeners(context);
    return tell_brokers(context);
  }
  context.send(broker, PartitionStates{life, states});
}

// Whoever is gone is in sync no more, unless it is the last one: then the partition waits for it.
// Each partition gets a new epoch, so that nothing counts that was decided before.
void Controller::lose(QueueContext& context, NodeId broker) {
  lives.at(broker).is_up = false;
  for (PartitionState& state : states) {
    const PartitionState before = state;
    if (state.isr.size() > 1) std::erase(state.isr, broker);
    if (state.leader == broker) choose_leader(state);
    change(context, state, before);
  }
  tell_brokers(context);
  tell_listeners(context);
}

void Controller::choose_leader(PartitionState& state) const {
  const auto is_up = [&](NodeId broker) { return lives.at(broker).is_up; };
  const auto next = std::find_if(state.isr.begin(), state.isr.end(), is_up);
  state.leader = next == state.isr.end() ? NodeId{} : *next;
}

void Controller::move_lead(QueueContext& context) {
  for (PartitionState& state : states) {
    const PartitionState before = state;
    const auto at = std::find(state.isr.begin(), state.isr.end(), state.leader);
    if (at == state.isr.end()) continue;
    state.leader = at + 1 == state.isr.end() ? state.isr.front() : *(at + 1);
    change(context, state, before);
  }
  tell_brokers(context);
}

void Controller::change(QueueContext& context, PartitionState& state,
                        const PartitionState& before) const {
  ++state.epoch;
  context.emit(StateChanged{state});
  if (state.leader == NodeId{}) {
    context.note("partition {} has no leader: it waits for {}", state.partition,
                 to_string(state.isr.front()));
  } else if (state.leader != before.leader) {
    context.note("{} leads partition {} now", state.leader, state.partition);
  }
  if (state.isr == before.isr) return;
  std::string names;
  for (const NodeId one : state.isr) names += (names.empty() ? "" : ", ") + to_string(one);
  context.note("in sync for partition {}: {}", state.partition, names);
}

// --- Who wants to know ---

void Controller::tell_brokers(QueueContext& context) const {
  for (const auto& [broker, one] : lives) {
    if (one.is_up) context.send(broker, PartitionStates{one.life, states});
  }
}

void Controller::tell_listeners(QueueContext& context) const {
  Metadata metadata;
  for (const PartitionState& state : states) metadata.leaders.push_back(state.leader);
  for (const NodeId one : listeners) context.send(one, metadata);
}

// Whoever asks again gets the same; a new life gets a new epoch.
void Controller::handle(QueueContext& context, NodeId from, const InitProducer& message) {
  const auto known = std::find_if(producers.begin(), producers.end(),
                                  [&](const Instances& one) { return one.name == message.name; });
  const auto place = known - producers.begin();
  if (known == producers.end()) producers.push_back({message.name});
  std::vector<Life>& lives_of = producers[static_cast<std::size_t>(place)].lives;
  auto found = std::find(lives_of.begin(), lives_of.end(), message.life);
  if (found == lives_of.end()) found = lives_of.insert(lives_of.end(), message.life);
  const auto epoch = static_cast<ProducerEpoch>(found - lives_of.begin());
  context.send(from, InitProducerReply{message.life, static_cast<ProducerId>(place) + 1, epoch});
}

}  // namespace dsys::queue
