// A caller: it finds the instances of a service, and calls one of them for each call that it gets.
//
// Users call it, and so do callers like this one: services that call services. registry.hpp has the
// other half of the answer. A caller has no disk: after a crash it learns everything again. Left
// out: hedging, cancelling, zones and weights.
//
// Invariants:
//   1. The revision of its list only grows.
//   2. A request has one attempt at a time, which ends once: by its reply or by its timer.
//   3. Nobody is told "unavailable" of what may have been done.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/rules.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

namespace dsys::service {

// Closed while there are few failures; then open until that time; then half open.
struct CircuitBreaker {
  std::uint32_t failures = 0;  // in a row
  Time open_until{};
};
DSYS_DESCRIBE(CircuitBreaker, failures, open_until)

// A call without an answer. The last instance that was tried has it now, or there is a pause.
struct Work {
  NodeId from{};
  Call call;   // as it came, but a charge has a key
  Time due{};  // then nobody waits for the answer any more
  std::vector<NodeId> tried;
  std::optional<Time> called_at;  // none: a pause
  bool is_in_doubt = false;       // it may have been done
};
DSYS_DESCRIBE(Work, from, call, due, tried, called_at, is_in_doubt)

struct Caller {
  // --- Given at the start ---
  ServiceConfig config;
  const Rules* rules = &reference_rules;

  // --- In memory: what the registry has said ---
  Revision revision = 0;  // of the list; 0: it has none
  std::vector<Instance> instances;
  std::map<NodeId, Time> left_at;  // addresses that are not in the list any more

  // --- In memory: what it has seen itself ---
  std::map<RequestNumber, Work> works;
  std::map<NodeId, std::uint32_t> calls;  // attempts that have not ended, by address
  std::map<NodeId, CircuitBreaker> breakers;
  std::uint32_t budget = 0;  // for retries

  // --- What wakes it ---
  using Messages = Handled<Instances, Changes, Compacted, Call, CallReply>;
  using Timers = Handled<CallTimeout, RetryPause, WatchInterval>;
  void on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk);
  void handle(ServiceContext& context, const CallTimeout& timer);
  void handle(ServiceContext& context, const RetryPause& timer);
  void handle(ServiceContext& context, const WatchInterval& timer);

  // --- Who is there? ---
  void ask_registry(ServiceContext& context) const;
  void handle(ServiceContext& context, NodeId from, const Instances& message);
  void handle(ServiceContext& context, NodeId from, const Changes& message);
  void handle(ServiceContext& context, NodeId from, const Compacted& message) const;
  void take_list(ServiceContext& context, Revision newer, std::vector<Instance> list);

  // --- A call comes, is passed on, and ends ---
  void handle(ServiceContext& context, NodeId from, const Call& message);
  void begin_attempt(ServiceContext& context, Work& work);
  void handle(ServiceContext& context, NodeId from, const CallReply& message);
  void end_attempt(ServiceContext& context, Work& work, Status status);
  void retry_or_answer(ServiceContext& context, const Work& work, Status status);
  void answer(ServiceContext& context, const Work& work, Status status);

  // --- Who gets it? ---
  std::set<NodeId> listed() const;
  std::set<NodeId> believed(Time now) const;
  std::optional<NodeId> pick(ServiceContext& context, std::span<const NodeId> tried);
  bool may_call(NodeId address, Time now);
  void count(ServiceContext& context, NodeId address, Status status);
};
DSYS_DESCRIBE(Caller, config, rules, revision, instances, left_at, works, calls, breakers, budget)

}  // namespace dsys::service
