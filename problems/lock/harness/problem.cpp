#include "problems/lock/harness/parts.hpp"

namespace dsys::lock {

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "lock",
       .title = "Distributed lock on etcd",
       .question = "Explain what a distributed lock is and implement one on etcd: two workers must "
                   "never write the same file at once. What if the owner stalls for 30 seconds?",
       .files = embedded_files,
       .configuration =
           {"n1, n2, ... are clients, and s1 is the store (etcd). r1 is the resource: "
            "a counter that checks fencing tokens. Most scenarios have leases of 5 s."},
       .default_scenario = "tour",
       .role = "client",
       .engine = "etcd",
       .fault_durations = {.long_time = 4s},
       // A client's: what the store and the resource keep and tell, and the operator, are left out.
       .protocol =
           node_protocol::types_of_protocol<LockProtocol, CompactionRequest, LeaseExpiry, StoredPut,
                                            StoredRemoval, StoredLease, StoredCompaction,
                                            StoredCounter, LeaseGranted, LeaseEnded, KeyCreated,
                                            KeyMoved, KeyRemoved, Served, Refused, Task>,
       .all_types = &types_of<LockProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = properties::between<Requested, Released>});
  return whole;
}

}  // namespace dsys::lock
