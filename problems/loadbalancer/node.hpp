// A load balancer: it sends each request to one of its backends, and the answer back.
//
// Which backend that is lies with the policies (policies.hpp) and the rules (rules.hpp). This is
// what stands around them: the list of backends, their health, time-outs and retries. It has no
// disk: a balancer that starts anew learns everything again.
//
// Invariants:
//   1. `in_flight` has as many as there are calls that have not ended. An answer, an error and a
//      time-out all end a call, and none ends it twice.
//   2. `round` is what the rules make of the list as it is now.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/loadbalancer/messages.hpp"
#include "problems/loadbalancer/rules.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace dsys::loadbalancer {

// What a balancer knows of a backend.
struct Known {
  std::uint32_t weight = 1;
  State state{};
  Time since{};                       // when it joined or came back
  ProbeNumber answered = 0;           // the latest probe that counts as answered
  std::uint32_t answered_probes = 0;  // in a row
  std::uint32_t failed_probes = 0;    // in a row
  std::uint32_t reported = 0;         // requests that it had at its latest probe
  std::uint32_t failed_calls = 0;     // in a row
  std::uint32_t ejections = 0;        // in a row: each is longer than the one before
};
DSYS_DESCRIBE(Known, weight, state, since, answered, answered_probes, failed_probes, reported,
              failed_calls, ejections)

// A request with a call under way. The last that was tried has it now.
struct Open {
  NodeId client{};
  std::vector<NodeId> tried;
  bool is_answered = false;  // one that was tried before has served it, though late
};
DSYS_DESCRIBE(Open, client, tried, is_answered)

struct Balancer {
  // --- Given at the start ---
  BalancerConfig config;
  const Rules* rules = &reference_rules;

  // --- In memory ---
  ListVersion version = 0;
  std::map<NodeId, Known> backends;
  std::vector<NodeId> round;  // of the rotation
  std::uint64_t turn = 0;
  std::map<RequestNumber, Open> open;
  std::map<NodeId, std::uint32_t> in_flight;  // calls; also of a backend that has left the list
  ProbeNumber probe = 0;
  Spending spending;

  // --- What wakes it ---
  using Messages = Handled<Request, CallReply, SetBackends, ProbeReply>;
  using Timers = Handled<CallTimeout, ProbeInterval, EjectionEnd>;
  void on_start(BalancerContext& context, std::span<const BalancerProtocol::Record> disk);

  // --- A request comes, and its call ends ---
  void handle(BalancerContext& context, NodeId from, const Request& message);
  void handle(BalancerContext& context, NodeId from, const CallReply& message);
  void handle(BalancerContext& context, const CallTimeout& timer);

  // --- The list changes ---
  void handle(BalancerContext& context, NodeId from, const SetBackends& message);

  // --- Health ---
  void handle(BalancerContext& context, const ProbeInterval& timer);
  void handle(BalancerContext& context, NodeId from, const ProbeReply& message);
  void handle(BalancerContext& context, const EjectionEnd& timer);

  // --- Transitions ---
  void call(BalancerContext& context, RequestNumber request);
  void end_call(BalancerContext& context, const Call& ended, Status status);
  void answer(BalancerContext& context, RequestNumber request, Status status);
  void adopt(BalancerContext& context, const std::vector<Backend>& list);
  void mark(BalancerContext& context, NodeId backend, State state);
  void count_outcome(BalancerContext& context, NodeId backend, Status status);

  // --- Who gets it? ---
  std::vector<Listed> listed() const;
  std::optional<NodeId> pick(BalancerContext& context, std::span<const NodeId> tried);
  std::optional<NodeId> pick_in_turns(std::span<const NodeId> tried);
  std::optional<NodeId> pick_by_load(BalancerContext& context, std::span<const NodeId> tried) const;
};
DSYS_DESCRIBE(Balancer, config, rules, version, backends, round, turn, open, in_flight, probe,
              spending)

}  // namespace dsys::loadbalancer
