// The registry: which instances of which service there are now.
//
// An instance is there as long as it renews its lease. Each change makes a new state of the
// registry with a number of its own, and the states before it stay as they were: so a list can be
// read in parts, and whoever has heard of one state can be told what has changed since. Left out:
// replicas of the registry; what to do about instances that are there and do not serve, which is
// their callers' to find out.
//
// Invariants:
//   1. A revision names one state, for ever: also over a restart, after which the registry knows
//      nobody and goes on with larger numbers.
//   2. An instance is in a state once.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/rules.hpp"

#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace dsys::service {

using InstanceList = std::vector<Instance>;             // in the order of their ids
using Directory = std::map<std::string, InstanceList>;  // by service

// Somebody who waits for news of a service.
struct Watcher {
  Revision asked = 0;  // from when on
  Revision seen = 0;   // until here there was nothing to tell
};
DSYS_DESCRIBE(Watcher, asked, seen)

struct Registry {
  // --- Given at the start ---
  ServiceConfig config;
  const Rules* rules = &reference_rules;

  // --- In memory: after a crash everybody registers again ---
  std::map<Revision, Directory> states;  // the latest ones; there is always one
  std::set<InstanceId> ended;            // they have deregistered, and never come back
  std::map<std::pair<NodeId, std::string>, Watcher> watchers;  // by their names and the service

  // --- What wakes it ---
  using Messages = Handled<Registration, Deregistration, Lookup, Watch>;
  using Timers = Handled<LeaseEnd>;
  void on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk);
  void handle(ServiceContext& context, const LeaseEnd& timer);

  // --- Instances come and go ---
  void handle(ServiceContext& context, NodeId from, const Registration& message);
  void handle(ServiceContext& context, NodeId from, const Deregistration& message);
  template <typename IsGone>
  void remove(ServiceContext& context, IsGone&& is_gone);
  void change(ServiceContext& context, Directory next);

  // --- Others look for them ---
  void handle(ServiceContext& context, NodeId from, const Lookup& message) const;
  void handle(ServiceContext& context, NodeId from, const Watch& message);
  void tell_watchers(ServiceContext& context);

  // --- Small ones ---
  Revision latest() const { return states.rbegin()->first; }
  InstanceList list_of(const std::string& service, Revision revision) const;
  Changes changes_of(const std::string& service, Revision since) const;
};
DSYS_DESCRIBE(Registry, config, rules, states, ended, watchers)

}  // namespace dsys::service
