// The coordinator of a group: it shares the partitions out among the members, and keeps the
// committed offsets. It stands for a replicated one, and never crashes.
//
// A partition changes hands in two steps: its owner is told that it has to give it up, and when it
// has said that it knows, the next one gets it, with a higher generation.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace dsys::queue {

using MemberId = std::pair<NodeId, Life>;

struct Member {
  Time heard_at{};
  AssignmentNumber assignment = 0;   // the latest that it was sent
  bool is_new = true;                // it was sent none yet
  std::set<Partition> partitions{};  // of that
  std::set<Partition> giving_up{};   // until it goes by that
};
DSYS_DESCRIBE(Member, heard_at, assignment, is_new, partitions, giving_up)

struct Share {
  Generation generation = 0;
  std::optional<Offset> committed{};
};
DSYS_DESCRIBE(Share, generation, committed)

struct Coordinator {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  std::uint32_t partitions = 1;
  Duration session_timeout = 250ms;
  Duration review_interval = 50ms;
  bool is_eager = false;  // at each change all give up everything first

  // --- Its memory ---
  std::map<MemberId, Member> members{};
  std::vector<Share> shares{};
  std::map<Partition, MemberId> targets{};  // who is to have what
  AssignmentNumber assignments = 0;  // of the whole group: whoever comes back gets a new number
  bool is_clearing = false;          // eager: until nobody has anything

  using Messages = Handled<Heartbeat, OffsetCommit>;
  using Timers = Handled<ReviewInterval>;
  void on_start(QueueContext& context, Disk disk);
  void handle(QueueContext& context, const ReviewInterval& timer);
  void handle(QueueContext& context, NodeId from, const Heartbeat& message);
  void handle(QueueContext& context, NodeId from, const OffsetCommit& message);

  void share_out(QueueContext& context);
  bool is_free(Partition partition) const;
  void assign(QueueContext& context, const MemberId& id);
};
DSYS_DESCRIBE(Coordinator, partitions, session_timeout, review_interval, is_eager, members, shares,
              targets, assignments, is_clearing)

}  // namespace dsys::queue
