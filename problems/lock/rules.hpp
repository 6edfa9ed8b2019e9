// The decisions of the lock by name. A flaw is the reference with one of them swapped; this is also
// the list to recite when an interviewer asks what exactly must be checked.
#pragma once

#include "common/core/rule.hpp"
#include "problems/lock/messages.hpp"

#include <fmt/format.h>

#include <boost/describe.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace dsys::lock {

// Keys from `key` up to but not including `range_end`; without one, `key` alone.
struct KeyRange {
  std::string key;
  std::string range_end;
};

// All keys of the lock's queue.
inline KeyRange queue_of(const std::string& lock) {
  return {.key = lock + "/", .range_end = lock + "0"};  // '0' is the byte after '/'
}

// What a client has from its asking for a lease on, until the lease no longer counts.
struct Session {
  std::map<Call, Time> renewals;  // under way, the grant among them: when each was sent
  LeaseId lease = 0;
  Seconds ttl = 0;  // as granted
  Time deadline{};  // of relying on the lease; only grows
  std::string key;  // in the queue
  Revision create_revision = 0;
  std::string predecessor;
  Revision read_revision = 0;  // when the queue was last read
};
DSYS_DESCRIBE(Session, renewals, lease, ttl, deadline, key, create_revision, predecessor,
              read_revision)

// A renewal that was answered, on a clock that never jumps: the date may.
struct Renewal {
  Time sent_at{};
  Time answered_at{};
  Seconds ttl = 0;  // by the answer
};

struct Rules {
  // The key with which a session stands in the queue. One name for all attempts of a session: a
  // retry finds the key that the first attempt has put.
  DSYS_RULE(std::string, queue_key, (const std::string& lock, LeaseId lease)) {
    return fmt::format("{}/{:x}", lock, lease);
  }

  // The key is put only if this holds.
  DSYS_RULE(std::vector<Compare>, create_guard, (const std::string& key)) {
    return {{.key = key, .target = CompareTarget::create, .create_revision = 0}};
  }

  // Whether the lock is this client's, by the oldest key when its own was put. A key that was
  // removed and put again has the same name and is another one.
  DSYS_RULE(bool, owns, (const std::vector<KeyValue>& oldest, Revision create_revision)) {
    return !oldest.empty() && oldest.front().create_revision == create_revision;
  }

  // Who waits watches from this revision on, having read the queue at that one. Nothing that
  // happened after the reading is missed.
  DSYS_RULE(Revision, watch_from, (Revision read_revision)) { return read_revision + 1; }

  // Whose turn has come enters if its session lives: by its own key, and by its own clock. The key
  // may have gone with its lease while the client waited: then others stand in the queue. And the
  // answer that still has it may have been long under way.
  DSYS_RULE(bool, may_enter,
            (const std::vector<KeyValue>& own, Revision create_revision, Duration time_left)) {
    const bool is_there = !own.empty() && own.front().create_revision == create_revision;
    return is_there && time_left > Duration{};
  }

  // What the resource is shown, of all that is known of the session. It grows from owner to owner,
  // also over a restart of the store and after the queue was empty.
  DSYS_RULE(Revision, fencing_token, (const Session& session)) { return session.create_revision; }

  // For how long from the answer to a renewal the session may be relied on. The store began to
  // count no earlier than the request was sent. Its clock may be fast by the error, and the
  // client's slow by as much.
  DSYS_RULE(Duration, trusted_for, (const Renewal& renewal, std::uint32_t clock_error_percent)) {
    const Duration ttl = renewal.ttl * Duration(1s);
    const Time end = renewal.sent_at + ttl - ttl * (2 * clock_error_percent) / 100;
    return std::max(end - renewal.answered_at, Duration{});
  }

  // Decided by the resource: whether it serves a request that shows this token. Not only higher
  // ones: an owner asks more than once. Whoever shows none is not checked.
  DSYS_RULE(bool, accepts, (Revision token, Revision highest_token)) {
    return token == 0 || token >= highest_token;
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (queue_key, create_guard, owns, watch_from, may_enter, fencing_token,
                       trusted_for, accepts))

inline constexpr Rules reference_rules{};

}  // namespace dsys::lock
