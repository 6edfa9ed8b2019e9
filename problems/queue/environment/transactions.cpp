#include "problems/queue/environment/transactions.hpp"

#include <algorithm>

namespace dsys::queue {

// --- The topics ---

void Topics::handle(QueueContext& context, NodeId from, const InitTransactions& /*message*/) {
  if (last_stable_offset() < results.size()) {
    context.note("aborts the transaction that is open: the result of record {} does not count",
                 results[last_stable_offset()].record.number);
    results.push_back({Written::Kind::abort, epoch, {}});
  }
  context.send(from, Initialised{++epoch, next});
}

void Topics::handle(QueueContext& context, NodeId from, const ReadNext& message) {
  if (message.offset < source.size()) {
    context.send(from, Next{message.offset, source[message.offset]});
  }
}

void Topics::handle(QueueContext& context, NodeId from, const WriteResult& message) {
  if (message.epoch != epoch) return;  // somebody else does this work now
  const auto kind = message.in_transaction ? Written::Kind::open : Written::Kind::plain;
  const Written written{kind, epoch, message.record};
  const bool is_repeated = std::find(results.begin(), results.end(), written) != results.end();
  if (!is_repeated) results.push_back(written);
  context.send(from, ResultWritten{message.record.number});
}

void Topics::handle(QueueContext& context, NodeId from, const EndTransaction& message) {
  if (message.epoch != epoch) return;
  if (last_stable_offset() < results.size()) {
    results.push_back({Written::Kind::commit, epoch, {}});
  }
  next = message.next;
  context.send(from, TransactionEnded{next});
}

void Topics::handle(QueueContext& context, NodeId from, const ReadResults& message) {
  context.send(from, read(message));
}

// The first marker behind it says so; none: it is open.
std::optional<Written::Kind> Topics::fate_of(Offset result) const {
  const Written& one = results[result];
  if (one.kind != Written::Kind::open) return one.kind;
  const auto begin = results.begin() + static_cast<std::ptrdiff_t>(result);
  const auto marker = std::find_if(begin, results.end(), [&](const Written& each) {
    return each.kind > Written::Kind::open && each.epoch == one.epoch;
  });
  if (marker == results.end()) return std::nullopt;
  return marker->kind;
}

// Everything before it is decided.
Offset Topics::last_stable_offset() const {
  Offset end = 0;
  while (end < results.size() && fate_of(end)) ++end;
  return end;
}

Results Topics::read(const ReadResults& wanted) const {
  Results answer{.offset = wanted.offset,
                 .next = wanted.committed_only ? last_stable_offset() : results.size()};
  for (Offset i = wanted.offset; i < answer.next; ++i) {
    const bool is_marker = results[i].kind > Written::Kind::open;
    const bool is_aborted = fate_of(i) == Written::Kind::abort;
    if (!is_marker && !(wanted.committed_only && is_aborted)) {
      answer.records.push_back(results[i].record);
    }
  }
  return answer;
}

// --- Who works ---

void Processor::ask(QueueContext& context) const {
  if (epoch == 0) {
    context.send(topics, InitTransactions{});
  } else if (!record) {
    context.send(topics, ReadNext{next});
  } else if (!is_written) {
    context.send(topics, WriteResult{epoch, true, *record});
  } else {
    context.send(topics, EndTransaction{epoch, next + 1});
  }
  context.set_timer(RetryInterval{}, retry_interval);
}

// Whoever asks twice is told twice, and only the latest epoch counts.
void Processor::handle(QueueContext& context, NodeId /*from*/, const Initialised& message) {
  if (message.epoch <= epoch) return;
  epoch = message.epoch;
  go_to(context, message.next);
}

void Processor::handle(QueueContext& context, NodeId /*from*/, const Next& message) {
  if (message.offset != next || record) return;
  record = message.record;
  ask(context);
}

void Processor::handle(QueueContext& context, NodeId /*from*/, const ResultWritten& message) {
  if (!record || message.number != record->number || is_written) return;
  is_written = true;
  ask(context);
}

void Processor::handle(QueueContext& context, NodeId /*from*/, const TransactionEnded& message) {
  if (!is_written || message.next != next + 1) return;
  context.note("has worked on record {}: its result and the offset count", record->number);
  go_to(context, message.next);
}

void Processor::go_to(QueueContext& context, Offset offset) {
  next = offset;
  record.reset();
  is_written = false;
  ask(context);
}

// --- Who reads the results ---

void ResultReader::handle(QueueContext& context, const ReadInterval& timer) {
  context.send(topics, ReadResults{next, true});
  context.set_timer(timer, pause);
}

void ResultReader::handle(QueueContext& context, NodeId /*from*/, const Results& message) {
  if (message.offset != next) return;
  next = message.next;
  for (const LogRecord& one : message.records) {
    context.note("reads the result of record {}", one.number);
    context.emit(ResultSeen{one.number});
  }
}

}  // namespace dsys::queue
