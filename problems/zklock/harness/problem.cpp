#include "problems/zklock/harness/parts.hpp"

namespace dsys::zklock {

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "zklock",
       .title = "Distributed lock on ZooKeeper",
       .question =
           "Implement a distributed lock with ZooKeeper. Why ephemeral, why sequential? How "
           "do waiters wait without a stampede? The create call returned ConnectionLoss: "
           "what now?",
       .files = embedded_files,
       .configuration = {"n1, n2, ... are clients, and s1, s2, ... are the ensemble (ZooKeeper). "
                         "r1 is the resource: a counter that checks fencing tokens. The lock is "
                         "called job. Most scenarios have sessions of 4 s."},
       .default_scenario = "tour",
       .role = "client",
       .engine = "zookeeper",
       .fault_durations = {.long_time = 8s, .has_connections = true},
       // A client's: what the servers tell each other, and what they and the resource keep and
       // tell, is left out.
       .protocol = node_protocol::types_of_protocol<
           LockProtocol, LookingForLeader, Vote, NewLeader, JoinRequest, Proposal, Commit,
           LeaderPing, FollowerPing, ForwardedRequest, AttachRequest, AttachResponse, SessionMoved,
           ElectionTimeout, HeartbeatInterval, ContainerCheck, SessionExpiry, StoredPromise,
           StoredHistory, StoredTransaction, StoredCounter, SessionOpened, SessionEnded,
           ZnodeCreated, ZnodeRemoved, Served, Refused, Tasked>,
       .all_types = &types_of<LockProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = properties::between<Requested, Released>});
  return whole;
}

}  // namespace dsys::zklock
