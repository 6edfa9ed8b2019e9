// An application, as it is seen from outside: what users want of it, and what it has asked for.
// Included by the files of properties only.
#pragma once

#include "common/core/ordered.hpp"
#include "problems/cache/properties/checkers.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {

// --- What users want ---

struct Want {
  std::string key;
  Time at{};
  bool is_read = true;
  bool exists = true;  // what it writes
};

// A request that arrives again is the same request: one answer will do.
struct Wants {
  static constexpr std::array event_filter{EventKind::crash, EventKind::power_loss,
                                           EventKind::deliver, EventKind::send};
  using ByAsker = Map<std::pair<NodeId, RequestNumber>, Want>;
  Map<NodeId, ByAsker> all{};   // by application
  Map<NodeId, ByAsker> open{};  // those that have no answer yet

  void observe(const Event& event);

  // Of an answer that is being sent; null if there is none.
  const Want* find(const Event& event, RequestNumber request) const;
  const Want* find_open(const Event& event, RequestNumber request) const;
  // When each of those came who wait to read this key, the earliest first.
  std::vector<Time> readers(NodeId application, const std::string& key) const;

 private:
  void add(const Event& event, RequestNumber request, const Want& want);
};

// --- What an application has asked for ---

struct Asked {
  std::string key;
  Time at{};
};

// A lease with which nothing was loaded yet.
struct Offer {
  NodeId cache{};
  Time at{};
  bool is_timely = false;   // the application was still waiting for it
  bool is_refresh = false;  // it came with a hit
};

struct Loading {
  std::string key;
  Time at{};
  NodeId owed_to{};  // the cache that must get the row, if any
  bool has_lease = false;
  bool is_refresh = false;
  bool is_joined = false;    // since then another user has asked for the key
  bool is_outdated = false;  // since then the application has written the key

  // Whoever wants that key now has no need of another load.
  bool serves(const std::string& wanted) const {
    return key == wanted && !is_refresh && !is_outdated;
  }
};

struct Desk {
  Map<Call, Asked> gets{};     // without an answer
  Map<Call, Loading> loads{};  // without an answer
  Map<std::string, Offer> offers{};
  // All leases that it ever had, by key, cache and number: whether a row was loaded for them.
  Map<std::string, Map<std::pair<NodeId, LeaseNumber>, bool>> leases{};
  Set<std::string> owed{};  // it has the row, and must fill it in
  Map<std::string, Time> told_to_wait{};
  Map<std::string, Version> written{};  // by itself
  Set<std::string> ill_served{};        // an answer came too late, or was older than its own write
  std::vector<Listed> caches{};
  ListVersion list = 0;
  Time listed_at{};

  bool is_loading(const std::string& key) const {
    return std::any_of(loads.begin(), loads.end(),
                       [&](const auto& one) { return one.second.key == key; });
  }
  // Whether it has a reason to load this key without a lease.
  bool may_pass_by(const std::string& key, Time now, const CacheConfig& config) const;
};

struct Desks {
  static constexpr std::array event_filter{EventKind::start,      EventKind::restart,
                                           EventKind::crash,      EventKind::send,
                                           EventKind::power_loss, EventKind::deliver};
  const Roles& roles;
  Map<NodeId, Desk> all{};

  void observe(const Event& event);
};

}  // namespace dsys::cache
