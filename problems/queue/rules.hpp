// The decisions of a consumer, a producer and a broker, by name, and the facts on which they are
// made. A flaw is the reference with one of them swapped; this is also the list to recite when an
// interviewer asks what exactly must be thought of.
#pragma once

#include "common/core/hash.hpp"
#include "common/core/rule.hpp"
#include "problems/queue/log.hpp"
#include "problems/queue/messages.hpp"

#include <boost/describe.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::queue {

// --- What a consumer knows ---

// A record that was fetched, until it and all before it are finished.
struct Item {
  LogRecord record;
  std::uint32_t failures = 0;
  bool is_finished = false;
  Time due{};  // when to hand it over, or to do so again; 0: it never was
};
DSYS_DESCRIBE(Item, record, failures, is_finished, due)

// A partition that it owns.
struct Work {
  Generation generation = 0;
  std::optional<Offset> position{};  // of the next record to fetch; none: the bounds are not known
  std::map<Offset, Item> items{};
  Offset committed = 0;
  Time fetch_due{};
};
DSYS_DESCRIBE(Work, generation, position, items, committed, fetch_due)

// --- What a producer knows ---

struct Topic {
  std::uint32_t partitions = 0;   // when it was made
  std::vector<NodeId> leaders{};  // of its partitions now
};
DSYS_DESCRIBE(Topic, partitions, leaders)

// --- What a broker knows ---

// What the leader of a partition knows of another replica.
struct Follower {
  Offset end = 0;         // the logs agree up to here
  Offset leader_end = 0;  // the leader's, when the other fetched last
  Time fetched_at{};
  Time caught_up_at{};  // it has all that there was then
};
DSYS_DESCRIBE(Follower, end, leader_end, fetched_at, caught_up_at)

// A producer that waits until its record is committed.
struct Waiting {
  NodeId producer{};
  Origin origin;
  Offset offset = 0;
};
DSYS_DESCRIBE(Waiting, producer, origin, offset)

// A partition, as one broker has it.
struct Replica {
  Log log{};  // on disk
  PartitionState state{};
  Offset high_watermark = 0;

  // As the leader.
  Offset led_from = 0;  // where the log ended when it became one
  std::map<NodeId, Follower> followers{};
  std::optional<std::vector<NodeId>> wanted_isr{};  // the controller has not answered yet
  std::vector<Waiting> waiting{};
};
DSYS_DESCRIBE(Replica, log, state, high_watermark, led_from, followers, wanted_isr, waiting)

// How a record comes, seen from the latest one of its producer.
enum class Arrival : std::uint8_t { next, repeated, early, fenced };

// --- The decisions ---

struct Rules {
  // --- A consumer ---

  // Nobody has ever committed an offset here: what was published before must be read, too.
  DSYS_RULE(Offset, begins_at, (const FetchReply& bounds)) { return bounds.log_start; }

  // Null: it is not its own any more.
  DSYS_RULE(bool, is_still_own, (const Work& work, const Ownership* assigned)) {
    return assigned != nullptr && assigned->generation == work.generation;
  }

  // Records of one key are worked on one after the other.
  DSYS_RULE(bool, may_begin, (const std::map<Offset, Item>& items, Offset offset)) {
    const std::string& key = items.at(offset).record.key;
    return std::none_of(items.begin(), items.find(offset), [&](const auto& one) {
      return !one.second.is_finished && one.second.record.key == key;
    });
  }

  // Where a successor goes on: nothing before it is open. Finished ones behind it are worked on
  // again by a successor: that is harmless, and a gap is not.
  DSYS_RULE(Offset, resumes_at, (const Work& work)) {
    return work.items.empty() ? work.position.value_or(work.committed) : work.items.begin()->first;
  }

  // A record that always fails must not hold up its partition for ever.
  DSYS_RULE(bool, is_hopeless, (std::uint32_t failures, std::uint32_t most)) {
    return failures >= most;
  }

  // --- A consumer and a producer ---

  // Whoever is slower than what comes in must say so, or runs out of memory.
  DSYS_RULE(std::size_t, room, (std::size_t held, std::size_t most)) {
    return most - std::min(held, most);
  }

  // --- A producer ---

  // The same for the same key, for as long as there is the topic.
  DSYS_RULE(Partition, partition_of, (std::string_view key, const Topic& topic)) {
    return static_cast<Partition>(hash_text(key) % topic.partitions);
  }

  // --- A broker ---

  // A producer's records are taken in their sequence, each once, and none of a replaced producer.
  DSYS_RULE(Arrival, arrival, (const Origin& origin, const std::optional<Origin>& latest)) {
    if (origin.producer == 0) return Arrival::next;  // it does not want to be known again
    if (latest && origin.epoch < latest->epoch) return Arrival::fenced;
    const bool is_new = !latest || origin.epoch > latest->epoch;
    const Sequence expected = is_new ? 0 : latest->sequence + 1;
    if (origin.sequence == expected) return Arrival::next;
    return origin.sequence < expected ? Arrival::repeated : Arrival::early;
  }

  // What a consumer has read must never be gone.
  DSYS_RULE(Offset, readable_end, (const Replica& replica)) { return replica.high_watermark; }

  // Who could lead next must have a record before it is committed. One that is to leave still
  // counts, and one that is to join counts already: the controller may have decided either way.
  DSYS_RULE(std::vector<NodeId>, must_have, (const Replica& replica)) {
    std::vector<NodeId> all = replica.state.isr;
    if (replica.wanted_isr) {
      all.insert(all.end(), replica.wanted_isr->begin(), replica.wanted_isr->end());
    }
    return all;
  }

  // Commits do not wait for a follower that has been behind for too long.
  DSYS_RULE(bool, is_in_sync, (Duration behind, Duration most)) { return behind < most; }

  // A follower is in sync again when it has all that is committed, also by the leader's
  // predecessors, which is more than the leader may know yet.
  DSYS_RULE(bool, may_join, (const Replica& replica, const Follower& follower)) {
    return follower.end >= std::max(replica.high_watermark, replica.led_from);
  }
};
BOOST_DESCRIBE_STRUCT(Rules, (),
                      (begins_at, is_still_own, may_begin, resumes_at, is_hopeless, room,
                       partition_of, arrival, readable_end, must_have, is_in_sync, may_join))

inline constexpr Rules reference_rules{};

}  // namespace dsys::queue
