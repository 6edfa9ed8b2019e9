// What several properties of the cache share. Included by their files only.
#pragma once

#include "common/core/ordered.hpp"
#include "common/properties/checker_support.hpp"
#include "problems/cache/harness/parts.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {

using properties::delivered;
using properties::Reason;
using properties::sent;
using properties::value_at;

std::vector<Property> copy_properties();
std::vector<Property> lease_properties();
std::vector<Property> room_properties();
std::vector<Property> application_properties();
std::vector<Property> load_properties();
std::vector<Property> answer_properties();
std::vector<Property> progress_properties();

// A node's clock may run half as fast or twice as fast: a time that it measures is between half and
// double of what it should be.
constexpr int clock_error = 2;

// Whether something has gone wrong in the run so far.
struct Weather {
  static constexpr std::array event_filter{EventKind::fault, EventKind::crash,
                                           EventKind::power_loss};
  bool is_fine = true;

  void observe(const Event& event) {
    if (event.kind == EventKind::fault || properties::is_crash(event)) is_fine = false;
  }
  // So many times as long, or as short, a node may take for a time that it measures.
  int slack() const { return is_fine ? 1 : clock_error; }
};

// What each node was given.
struct Roles {
  static constexpr std::array event_filter{EventKind::emit};
  Map<NodeId, CacheConfig> all;

  void observe(const Event& event) {
    if (const auto* const given = output_of<Given>(event)) all[given->node] = given->config;
  }
  // Null if it is something else.
  const CacheConfig* cache(NodeId node) const { return find(node, Role::cache); }
  const CacheConfig* application(NodeId node) const { return find(node, Role::application); }

 private:
  const CacheConfig* find(NodeId node, Role role) const {
    const auto found = all.find(node);
    return found != all.end() && found->second.role == role ? &found->second : nullptr;
  }
};

// --- A cache, as it is seen from outside ---

// The latest lease of a key: those before it are over.
struct Grant {
  LeaseNumber lease = 0;
  Time at{};
  bool is_used = false;     // a Fill has come with it, and had to be taken
  bool is_doubted = false;  // it may be over: the row has changed, or a Fill may have been refused
};

// A row that came with a lease that may have been good.
struct Source {
  Row row;
  Time at{};
  bool is_sure = false;    // it was good, and nothing newer was known
  bool is_before = false;  // since then the cache was out of the list
};

struct Ledger {
  Map<std::string, Grant> grants{};
  Map<std::string, Map<Version, Source>> sources{};
  Map<std::string, Version> known{};            // the least that it may serve
  Map<std::string, Map<Version, Time>> told{};  // when it has last confirmed or served it
  Map<std::string, Version> heard{};  // the highest in any message: it may refuse what is lower
  Tenure tenure = 0;

  const Source* source(const std::string& key, Version version) const {
    const auto rows = sources.find(key);
    if (rows == sources.end()) return nullptr;
    const auto found = rows->second.find(version);
    return found == rows->second.end() ? nullptr : &found->second;
  }
  // The highest version that it has confirmed or served after that time.
  Version told_since(const std::string& key, Time since) const {
    Version highest = 0;
    for (const auto& [version, at] : value_at(told, key)) {
      if (at > since) highest = version;
    }
    return highest;
  }
};

struct Ledgers {
  const Roles& roles;
  const Weather& weather;
  Map<NodeId, Ledger> all{};

  void observe(const Event& event) {
    const CacheConfig* const config = roles.cache(event.node);
    if (config == nullptr) return;
    if (properties::is_crash(event)) all.erase(event.node);
    Ledger& ledger = all[event.node];
    if (const auto* const get = delivered<Get>(event)) {
      begin_tenure(ledger, get->tenure);
    } else if (const auto* const reply = sent<GetReply>(event)) {
      const bool is_new = reply->lease != value_at(ledger.grants, reply->key).lease;
      if (reply->lease != 0 && is_new) ledger.grants[reply->key] = {reply->lease, event.time};
      if (reply->outcome == Outcome::hit) tell(ledger, reply->key, reply->row.version, event.time);
    } else if (const auto* const fill = delivered<Fill>(event)) {
      raise(ledger.heard[fill->key], fill->row.version);
      note_fill(ledger, *fill, *config, event.time, weather.slack());
    } else if (const auto* const change = delivered<Invalidate>(event)) {
      raise(ledger.heard[change->key], change->version);
      const auto grant = ledger.grants.find(change->key);
      if (grant != ledger.grants.end()) grant->second.is_doubted = true;
    } else if (const auto* const done = sent<Invalidated>(event)) {
      tell(ledger, done->key, done->version, event.time);
    }
  }

 private:
  static void raise(Version& version, Version least) { version = std::max(version, least); }
  static void tell(Ledger& ledger, const std::string& key, Version version, Time now) {
    raise(ledger.known[key], version);
    auto& times = ledger.told[key];
    times.erase(times.begin(), times.lower_bound(version));
    times[version] = now;
  }
  // The first one of a life may be taken for a new one, too.
  static void begin_tenure(Ledger& ledger, Tenure tenure) {
    if (tenure <= ledger.tenure) return;
    ledger.tenure = tenure;
    ledger.grants.clear();
    ledger.told.clear();
    for (auto& rows : ledger.sources) {
      for (auto& one : rows.second) one.second.is_before = true;
    }
  }
  static void note_fill(Ledger& ledger, const Fill& fill, const CacheConfig& config, Time now,
                        int slack) {
    const auto found = ledger.grants.find(fill.key);
    if (found == ledger.grants.end() || found->second.lease != fill.lease) return;
    Grant& grant = found->second;
    const Duration age = now - grant.at;
    if (grant.is_used || age > slack * config.lease_time) return;
    if (fill.row.version < ledger.heard[fill.key]) grant.is_doubted = true;
    grant.is_used = !grant.is_doubted;
    const bool is_sure = grant.is_used && age < config.lease_time / slack;
    ledger.sources[fill.key][fill.row.version] = {fill.row, now, is_sure};
    // What it need not remember any more does not keep this row out.
    const Version remembered = ledger.told_since(fill.key, now - config.memory / slack);
    Version& known = ledger.known[fill.key];
    known = std::min(known, std::max(fill.row.version, remembered));
  }
};

// What is the same for all that judge answers of caches: `Rule` has
//   Reason judge(const Event&, const GetReply&, const Ledger&, const CacheConfig&, int slack)
template <typename Rule>
struct EachReply {
  static constexpr std::array event_filter{EventKind::send};
  const Ledgers& ledgers;
  Rule rule{};

  Reason observe_before(const Event& event) {
    const auto* const reply = sent<GetReply>(event);
    const CacheConfig* const config = reply == nullptr ? nullptr : ledgers.roles.cache(event.node);
    if (config == nullptr) return std::nullopt;
    return rule.judge(event, *reply, value_at(ledgers.all, event.node), *config,
                      ledgers.weather.slack());
  }
};

inline Duration longest_life(const CacheConfig& config, const Row& row) {
  return row.exists ? config.ttl : config.absent_ttl;
}

// --- The database ---

struct Rows {
  static constexpr std::array event_filter{EventKind::emit};
  Map<std::string, std::vector<std::pair<Time, Row>>> all{};  // as they were committed

  void observe(const Event& event) {
    const auto* const committed = output_of<Committed>(event);
    if (committed != nullptr) all[committed->key].emplace_back(event.time, committed->row);
  }
  // Whether the database ever had it.
  bool had(const std::string& key, const Row& row) const {
    if (row.version == 0 && !row.exists) return true;
    const auto found = all.find(key);
    return found != all.end() && std::any_of(found->second.begin(), found->second.end(),
                                             [&](const auto& one) { return one.second == row; });
  }
  // When the next version took its place; none if it is still the latest.
  std::optional<Time> until(const std::string& key, Version version) const {
    const auto found = all.find(key);
    if (found == all.end()) return std::nullopt;
    for (const auto& [time, one] : found->second) {
      if (one.version > version) return time;
    }
    return std::nullopt;
  }
};

}  // namespace dsys::cache
