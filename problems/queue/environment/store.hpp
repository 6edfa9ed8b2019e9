// The store: here the work on a record has its effect, such as a row in a database. It knows ids
// again, or else offsets, and refuses an owner that has a successor.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <span>

namespace dsys::queue {

struct Store {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  Duration work_time{};       // before a record has its effect; 0: at once
  std::set<Number> poison{};  // these fail always
  std::uint32_t hiccups = 0;  // of a hundred others, at the first attempt
  bool tells = false;         // each effect is a line of the story

  // --- Its memory ---
  std::map<Partition, Offset> positions{};        // behind the last effect: for those without id
  std::set<std::uint64_t> applied{};              // ids
  std::map<Partition, Generation> generations{};  // the highest that it has seen
  std::set<Number> tried{};

  using Messages = Handled<Apply, Park>;
  using Timers = Handled<WorkEnd>;
  void on_start(QueueContext&, Disk) {}
  void handle(QueueContext& context, NodeId from, const Apply& message);
  void handle(QueueContext& context, NodeId from, const Park& message);
  void handle(QueueContext& context, const WorkEnd& timer);

  bool is_fenced(Partition partition, Generation generation);
  Status apply(QueueContext& context, NodeId member, const Apply& work);
};
DSYS_DESCRIBE(Store, work_time, poison, hiccups, tells, positions, applied, generations, tried)

}  // namespace dsys::queue
