// What is exchanged beside the log, in scenarios in which no learner's program plays.
#pragma once

#include "common/core/describe.hpp"
#include "common/core/time.hpp"
#include "problems/queue/log_record.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace dsys::queue {

// --- A queue whose messages are acknowledged one by one ---

using Receipt = std::uint64_t;  // of one time that a message was handed out

// "Have you got something for me?" No answer means no.
DSYS_EMPTY(Receive)

struct Handed {
  Receipt receipt = 0;
  Number number = 0;
  std::uint32_t times = 0;  // that it was handed out
  Duration work{};          // how long it takes
  Duration hidden{};        // for so long nobody else gets it
};
DSYS_DESCRIBE(Handed, receipt, number, times, work, hidden)

// "I am still at it": hidden for as long again, from now on.
struct Extend {
  Receipt receipt = 0;
};
DSYS_DESCRIBE(Extend, receipt)

// It is done, and can be thrown away.
struct Delete {
  Receipt receipt = 0;
};
DSYS_DESCRIBE(Delete, receipt)

// --- A service whose rows are to be published ---

struct Insert {
  std::string key;
  bool has_event = false;  // to be published by the database, from a table beside the row
};
DSYS_DESCRIBE(Insert, key, has_event)

struct Inserted {
  Number number = 0;  // the database has given it to the row
  std::string key;
};
DSYS_DESCRIBE(Inserted, number, key)

// --- From one topic into another, in transactions ---

// "This work is mine now." Whoever had it before is fenced, and what that one has open is aborted.
DSYS_EMPTY(InitTransactions)

struct Initialised {
  ProducerEpoch epoch = 0;
  Offset next = 0;  // of the first record that is to be worked on
};
DSYS_DESCRIBE(Initialised, epoch, next)

// No answer: there is no such record yet.
struct ReadNext {
  Offset offset = 0;
};
DSYS_DESCRIBE(ReadNext, offset)

struct Next {
  Offset offset = 0;
  LogRecord record;
};
DSYS_DESCRIBE(Next, offset, record)

struct WriteResult {
  ProducerEpoch epoch = 0;
  bool in_transaction = true;  // else it counts at once
  LogRecord record;            // that it is the result of
};
DSYS_DESCRIBE(WriteResult, epoch, in_transaction, record)

struct ResultWritten {
  Number number = 0;
};
DSYS_DESCRIBE(ResultWritten, number)

// The result and the offset count from now on, both.
struct EndTransaction {
  ProducerEpoch epoch = 0;
  Offset next = 0;
};
DSYS_DESCRIBE(EndTransaction, epoch, next)

struct TransactionEnded {
  Offset next = 0;
};
DSYS_DESCRIBE(TransactionEnded, next)

struct ReadResults {
  Offset offset = 0;
  bool committed_only = true;  // isolation.level=read_committed
};
DSYS_DESCRIBE(ReadResults, offset, committed_only)

struct Results {
  Offset offset = 0;  // as it was asked for
  Offset next = 0;    // where to go on
  std::vector<LogRecord> records;
};
DSYS_DESCRIBE(Results, offset, next, records)

// --- Timers ---

// Of a worker.
DSYS_EMPTY(TaskEnd)

DSYS_EMPTY(ExtendInterval)

// --- Outputs ---

// Of a worker: the effect of a message.
struct Done {
  Number number = 0;
};
DSYS_DESCRIBE(Done, number)

// Of a database.
struct RowWritten {
  Number number = 0;
};
DSYS_DESCRIBE(RowWritten, number)

// Of a reader of results.
struct ResultSeen {
  Number number = 0;
};
DSYS_DESCRIBE(ResultSeen, number)

}  // namespace dsys::queue
