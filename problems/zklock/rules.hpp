// The decisions of the lock by name, and what they are made on. A flaw is the reference with one of
// them swapped; this is also the list to recite when an interviewer asks what exactly must be
// checked.
#pragma once

#include "common/core/rule.hpp"
#include "problems/zklock/messages.hpp"

#include <boost/describe.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::zklock {

enum class Link : std::uint8_t {
  none,
  pausing,  // before it tries the next server
  connecting,
  verifying,  // connected again: looks whether its own znode is still there
  connected,
};
BOOST_DESCRIBE_ENUM(Link, none, pausing, connecting, verifying, connected)

enum class Phase : std::uint8_t {
  idle,
  creating,            // its znode
  creating_directory,  // there was none
  syncing,             // after a lost answer: the server must know what was done ...
  searching,           // ... and then it looks for its guid
  listing,             // the queue
  watching,            // asks to be told when the one before it goes
  waiting,
  checking,  // reads the czxid of its znode
  reading,   // owns the lock: shows its token and reads the counter ...
  working,   // ... works ...
  writing,   // ... and writes
  deleting,  // its znode
  closing,   // its session
};
BOOST_DESCRIBE_ENUM(Phase, idle, creating, creating_directory, syncing, searching, listing,
                    watching, waiting, checking, reading, working, writing, deleting, closing)

enum class Claim : std::uint8_t { wanted, owned, released, given_up, lost };
BOOST_DESCRIBE_ENUM(Claim, wanted, owned, released, given_up, lost)

// A place in a lock's queue.
struct Place {
  std::string lock;
  std::string guid{};  // empty: its creation has not been asked for
  LockKind kind = LockKind::plain;
  Claim claim = Claim::wanted;
  std::string path{};  // as created; empty: not known
  Zxid czxid = 0;      // 0: not known
  std::string blocker{};
};
DSYS_DESCRIBE(Place, lock, guid, kind, claim, path, czxid, blocker)

// The name of a znode in the queue: <guid>-<kind>-<number>, as in 5d0a42c1-lock-0000000007.
struct QueueName {
  std::string name;
  std::int64_t number = 0;
};

// The children that stand in a queue, in its order.
using Queue = std::vector<QueueName>;

struct Rules {
  // Each lock has a directory of its own: nobody else's children are mixed with its queue.
  DSYS_RULE(std::string, directory, (const std::string& lock)) { return "/locks/" + lock; }

  // The queue is ordered by the number alone: the names begin with guids, which have no order
  // that means anything.
  DSYS_RULE(bool, comes_before, (const QueueName& left, const QueueName& right)) {
    return left.number < right.number;
  }

  // The one in the queue that has to go before the client can own the lock; nobody: it owns it. The
  // one just before; who only reads, the last before it that writes (section 3.7 of the recipe).
  DSYS_RULE(std::optional<std::string>, blocker,
            (const Queue& queue, const std::string& own, LockKind kind)) {
    std::optional<std::string> before;
    for (const QueueName& one : queue) {
      if (one.name == own) return before;
      const bool writes = one.name.find("-write-") != std::string::npos;
      if (kind != LockKind::read || writes) before = one.name;
    }
    return before;
  }

  // After a lost answer a client looks for its guid before it creates again. A creation that was
  // asked for may have been done.
  DSYS_RULE(bool, must_search, (const std::string& guid)) { return !guid.empty(); }

  // Before that it makes sure that the server knows of a creation that it has seen nothing of. No
  // server shows less than what the client has seen; but what has it seen without an answer?
  DSYS_RULE(bool, must_sync, (Zxid czxid)) { return czxid == 0; }

  // Whoever gives up removes what it may have in the queue.
  DSYS_RULE(bool, must_remove, (const std::string& guid)) { return !guid.empty(); }

  // A lost connection is not a lost session: the ensemble says whether it has ended.
  DSYS_RULE(bool, has_ended, (SessionId session, SessionId answered)) {
    return session != 0 && answered != session;
  }

  // Whoever is disconnected, or has not seen its znode since, does nothing under the lock.
  DSYS_RULE(bool, may_act, (Link link)) { return link == Link::connected; }

  // What the resource is shown, of all that is known of the znode. It grows from owner to owner,
  // also when the directory has been removed and created again.
  DSYS_RULE(Zxid, fencing_token, (const Place& place)) { return place.czxid; }

  // The resource serves a request that shows this token. Not only higher ones: an owner asks more
  // than once. Whoever shows none is not checked.
  DSYS_RULE(bool, accepts, (Zxid token, Zxid highest_token)) {
    return token == 0 || token >= highest_token;
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (directory, comes_before, blocker, must_search, must_sync, must_remove,
                       has_ended, may_act, fencing_token, accepts))

inline constexpr Rules reference_rules{};

std::string child_of(const std::string& directory, const std::string& name);
std::string name_of_path(const std::string& path);

// What comes before the number: the guid, by which a client knows its own again, and the kind.
std::string name_prefix(const Place& place);

// The number at the end of a name; -1: it has none, and stands in no queue.
std::int64_t number_of(const std::string& name);

// What a place needs next: to be created, found, looked at, or removed; nothing: to be left.
std::optional<Phase> next_phase(const Place& place, const Rules& rules);

// Those of `children` that stand in the queue, in the order of the rules.
Queue queue_of(const std::vector<std::string>& children, const Rules& rules);

}  // namespace dsys::zklock
