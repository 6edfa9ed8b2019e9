// Records of one topic are worked on, and the results go into another: result and offset in one
// transaction, and a reader that takes only what was committed.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/queue/messages.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace dsys::queue {

// In the log of results.
struct Written {
  enum class Kind : std::uint8_t { plain, open, commit, abort };  // the last two are markers

  Kind kind{};
  ProducerEpoch epoch = 0;
  LogRecord record;
};
DSYS_DESCRIBE(Written, kind, epoch, record)

// Both topics, the offset of the group, and the coordinator of the transactions.
struct Topics {
  using Disk = std::span<const QueueProtocol::Record>;

  std::vector<LogRecord> source{};  // given at the start
  std::vector<Written> results{};
  Offset next = 0;  // committed
  ProducerEpoch epoch = 0;

  using Messages = Handled<InitTransactions, ReadNext, WriteResult, EndTransaction, ReadResults>;
  using Timers = Handled<>;
  void on_start(QueueContext&, Disk) {}
  void handle(QueueContext& context, NodeId from, const InitTransactions& message);
  void handle(QueueContext& context, NodeId from, const ReadNext& message);
  void handle(QueueContext& context, NodeId from, const WriteResult& message);
  void handle(QueueContext& context, NodeId from, const EndTransaction& message);
  void handle(QueueContext& context, NodeId from, const ReadResults& message);

  std::optional<Written::Kind> fate_of(Offset result) const;
  Offset last_stable_offset() const;
  Results read(const ReadResults& wanted) const;
};
DSYS_DESCRIBE(Topics, source, results, next, epoch)

// It takes one record after the other, and asks again for whatever is not answered.
struct Processor {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  NodeId topics = node_id('b', 1);
  Duration retry_interval = 100ms;

  ProducerEpoch epoch = 0;  // 0: nobody has said that the work is its own
  Offset next = 0;
  std::optional<LogRecord> record{};
  bool is_written = false;  // its result

  using Messages = Handled<Initialised, Next, ResultWritten, TransactionEnded>;
  using Timers = Handled<RetryInterval>;
  void on_start(QueueContext& context, Disk) { ask(context); }
  void handle(QueueContext& context, NodeId from, const Initialised& message);
  void handle(QueueContext& context, NodeId from, const Next& message);
  void handle(QueueContext& context, NodeId from, const ResultWritten& message);
  void handle(QueueContext& context, NodeId from, const TransactionEnded& message);
  void handle(QueueContext& context, const RetryInterval& /*timer*/) { ask(context); }

  void go_to(QueueContext& context, Offset offset);
  void ask(QueueContext& context) const;
};
DSYS_DESCRIBE(Processor, topics, retry_interval, epoch, next, record, is_written)

struct ResultReader {
  using Disk = std::span<const QueueProtocol::Record>;

  // --- Given at the start ---
  NodeId topics = node_id('b', 1);
  Duration pause = 50ms;

  Offset next = 0;

  using Messages = Handled<Results>;
  using Timers = Handled<ReadInterval>;
  void on_start(QueueContext& context, Disk) { handle(context, ReadInterval{}); }
  void handle(QueueContext& context, const ReadInterval& timer);
  void handle(QueueContext& context, NodeId from, const Results& message);
};
DSYS_DESCRIBE(ResultReader, topics, pause, next)

}  // namespace dsys::queue
