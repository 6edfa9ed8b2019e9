// The protected resource: a counter on durable storage that checks the fencing token of each
// request, reads included, and refuses those that are lower than the highest it has served.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/lock/messages.hpp"
#include "problems/lock/rules.hpp"

#include <cstdint>
#include <map>
#include <span>

namespace dsys::lock {

// A client's latest write: one that comes again must not count twice.
struct LatestWrite {
  Revision token = 0;
  Call call = 0;
};
DSYS_DESCRIBE(LatestWrite, token, call)

struct Resource {
  // --- Given at the start ---
  const Rules* rules = &reference_rules;

  // --- On disk ---
  std::int64_t value = 0;
  Revision highest_token = 0;
  std::map<NodeId, LatestWrite> writes;

  using Messages = Handled<ReadRequest, WriteRequest>;
  using Timers = Handled<>;
  void on_start(LockContext& context, std::span<const LockProtocol::Record> disk);
  void handle(LockContext& context, NodeId from, const ReadRequest& message);
  void handle(LockContext& context, NodeId from, const WriteRequest& message);

  bool admits(LockContext& context, const Refused& request);  // tells of it if it does not
  void learn(LockContext& context, Revision token);
};
DSYS_DESCRIBE(Resource, rules, value, highest_token, writes)

}  // namespace dsys::lock
