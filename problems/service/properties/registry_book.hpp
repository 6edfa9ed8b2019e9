// What can be known of a registry from outside: who has registered, what it was asked, and what it
// has said of each revision. Where the exercise leaves a choice, the book keeps both ways open.
#pragma once

#include "common/core/ordered.hpp"
#include "problems/service/properties/checkers.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::service {

// A lease may end so much later than it should.
constexpr Duration sweep_time = 100ms;

struct Member {
  NodeId address{};
  bool is_sure = true;  // else it may be in the list or not
};
using Snapshot = Map<InstanceId, Member>;

// The list after these changes.
Snapshot changed(Snapshot list, const Changes& changes);
// The list, of which this part is as it was told.
Snapshot with_part(Snapshot list, const Lookup& question, const Instances& part);
// What rules out that they are the same list: "has p1.1" or "lacks p1.1", said of the first.
Reason difference(const Snapshot& list, const Snapshot& other);

struct RegistryBook {
  static constexpr Role role = Role::registry;
  ServiceConfig config;
  Pace pace;

  struct Entry {
    std::string service;
    NodeId address{};
    Time first{};
    Time renewed{};
    bool has_left = false;  // it has deregistered
  };
  Map<InstanceId, Entry> entries;  // of this life
  InstanceId changing;             // what is being handled may take it in or out
  std::uint64_t changes = 0;       // at most, but for leases that are over now

  struct Told {
    Snapshot list;
    std::optional<std::uint64_t> changes;  // at least so many were before it; none: a former life
  };
  Map<std::pair<std::string, Revision>, Told> told;  // by service

  // What is being handled, until it is answered.
  NodeId asker{};
  std::optional<ServiceProtocol::Message> question;

  struct Watching {
    NodeId watcher{};
    Watch watch;
    bool is_latest = true;  // else only the handler that replaces it may still answer it
  };
  std::vector<Watching> watches;

  void open(const Event& event);
  void enter(const Event& event);

  // The question, if it is a lookup that this message answers.
  const Lookup* lookup_of(const Event& send, const std::string& service) const;
  const Watching* watch_of(const Event& send, const Watch& watch) const;
  Snapshot list_at(const std::string& service, Time now) const;
  const Told* find(const std::string& service, Revision revision) const;
  Revision latest(const std::string& service) const;
  // At most; none: it cannot be known.
  std::optional<std::uint64_t> changes_since(const Told* revision, Time now) const;

  bool may_be_over(const Entry& entry, Time now) const;
  bool is_over(const Entry& entry, Time now) const;
  void hear(const Event& event);
  void say(const Event& event);
  void end_watch(const Event& event, const Watch& watch);
  Told& tell(const std::string& service, Revision revision, Time now);
};

}  // namespace dsys::service
