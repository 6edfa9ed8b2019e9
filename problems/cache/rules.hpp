// The decisions of a cache and of the application that uses it, by name. A flaw is the reference
// with one of them swapped; this is also the list to recite when an interviewer asks what exactly
// must be thought of.
#pragma once

#include "common/core/rule.hpp"
#include "problems/cache/messages.hpp"
#include "problems/hashring/ring.hpp"

#include <boost/describe.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace dsys::cache {

// A row in a cache.
struct Copy {
  Row row;
  Time halfway{};  // through its life
  Time expires{};
  Duration load_time{};       // from the lease to the row
  std::uint64_t uses = 0;     // the fill that brought it in, and each hit
  std::uint64_t used_at = 0;  // the latest of them, by a count of all
};
DSYS_DESCRIBE(Copy, row, halfway, expires, load_time, uses, used_at)

// What a cache knows of a key when a fill comes.
struct Known {
  LeaseNumber lease = 0;  // the one that is good now
  Version version = 0;    // the latest that it has heard of
};

struct Rules {
  // --- A cache ---

  // A row is served until it expires, by a clock that never jumps: the date may.
  DSYS_RULE(bool, is_fresh, (const Copy& copy, Time now)) { return now < copy.expires; }

  // Not the same for all, or what was filled together expires together. Up to a fifth shorter.
  DSYS_RULE(Duration, lifetime, (const CacheConfig& config, const Row& row, Random& random)) {
    const Duration longest = row.exists ? config.ttl : config.absent_ttl;
    return longest - random.between(Duration{}, longest / 5);
  }

  // Soon it will expire: the less is left, and the longer a load takes, the more probable. XFetch
  // (Vattani, Chierichetti and Lowenstein 2015), with beta = 1; but never in the first half of a
  // life.
  DSYS_RULE(bool, is_refresh_due, (const Copy& copy, Time now, Random& random)) {
    const Duration left = copy.expires - now;
    return now >= copy.halfway && left < 20 * copy.load_time &&
           left <= random.exponential(copy.load_time);
  }

  // One loads, and the others wait; but not for ever.
  DSYS_RULE(bool, is_lease_good, (Duration age, Duration lease_time)) { return age < lease_time; }

  // An old row may come late. The same version may come again: then it is good for another while.
  DSYS_RULE(bool, may_fill, (const Fill& fill, const Known& known)) {
    return fill.lease != 0 && fill.lease == known.lease && fill.row.version >= known.version;
  }

  // Memory is bounded: beyond this, one row goes for each that comes.
  DSYS_RULE(bool, is_full, (std::size_t copies, std::size_t capacity)) {
    return copies >= capacity;
  }

  // The row that was used longest ago; with LFU, first the one that was used least often.
  DSYS_RULE(bool, goes_first, (const Copy& one, const Copy& other, Eviction eviction)) {
    const bool counts = eviction == Eviction::lfu && one.uses != other.uses;
    return counts ? one.uses < other.uses : one.used_at < other.used_at;
  }

  // What was popular once would stay for ever.
  DSYS_RULE(std::uint64_t, aged, (std::uint64_t uses)) { return uses < 2 ? 1 : uses / 2; }

  // Who was away has missed what became invalid meanwhile. Who has just begun has nothing to
  // forget.
  DSYS_RULE(bool, must_forget, (Tenure told, Tenure own)) { return own != 0 && told > own; }

  // --- An application ---

  // All must agree, and few keys may move when a cache comes or goes.
  DSYS_RULE(NodeId, owner_of, (const hashring::Ring& ring, std::string_view key)) {
    const auto owner = ring.owner(key);
    return owner ? *parse_node_id(*owner) : NodeId{};
  }

  // The database is sized for the misses, and not for everything.
  DSYS_RULE(bool, may_load, (std::size_t open, std::size_t most)) { return open < most; }

  // A key that everybody wants has one owner: so it is kept here, too, for a moment.
  DSYS_RULE(bool, is_worth_keeping, (Time until, Time now)) { return now < until; }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (is_fresh, lifetime, is_refresh_due, is_lease_good, may_fill, is_full,
                       goes_first, aged, must_forget, owner_of, may_load, is_worth_keeping))

inline constexpr Rules reference_rules{};

}  // namespace dsys::cache
