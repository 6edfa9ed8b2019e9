// A replica of an available store: it answers alone, and tells the others afterwards.
//
// After Terry et al., "Managing Update Conflicts in Bayou" (1995), for the exchange, and Shapiro et
// al., "Conflict-Free Replicated Data Types" (2011), for what a key holds. Left out: updates that
// everybody has are never forgotten.
//
// Invariants:
//   1. What a client is told is on this replica's disk.
//   2. Of each origin it knows the first so many updates, without gaps.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cap/rules.hpp"
#include "problems/cap/updates.hpp"

#include <map>
#include <span>

namespace dsys::cap {

struct AvailableReplica {
  // --- Given at the start ---
  StoreConfig config;
  const Rules* rules = &reference_rules;

  // --- On disk ---
  Log log;

  // --- In memory ---
  std::map<NodeId, Call> last_calls;  // of each client: what comes twice is done once
  std::map<NodeId, Request> waiting;  // until this replica knows what their clients have seen

  // --- What wakes it ---
  using Messages = Handled<Request, Digest, Updates>;
  using Timers = Handled<GossipInterval>;
  void on_start(StoreContext& context, std::span<const StoreProtocol::Record> disk);
  void handle(StoreContext& context, const GossipInterval& timer);

  // --- A client asks ---
  void handle(StoreContext& context, NodeId from, const Request& message);
  void answer_waiting(StoreContext& context);
  void answer(StoreContext& context, NodeId client, const Request& request);
  void accept(StoreContext& context, const Request& request);

  // --- Replicas exchange what they know ---
  void handle(StoreContext& context, NodeId from, const Digest& message);
  void handle(StoreContext& context, NodeId from, const Updates& message);
};
DSYS_DESCRIBE(AvailableReplica, config, rules, log, last_calls, waiting)

}  // namespace dsys::cap
