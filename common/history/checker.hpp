// Each model is one row of a table, which says what the model accepts and how it is checked.
// Records are read and paired identically for all models and then passed to the model's checker.
#pragma once

#include "common/history/input/lines.hpp"
#include "common/history/report/timeline.hpp"
#include "common/terminal/terminal.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::history {

using terminal::Style;
using terminal::Terminal;

struct HistoryOptions {
  std::string file = "-";
  std::string format;  // json or edn; empty: as the first letters say
  std::string model;
  std::string initial;         // a register's value as JSON, a semaphore's permits, a bank's total
  std::uint64_t memory = 768;  // MiB, for all that is allocated
  std::uint64_t search_memory = 768;  // of these, for the orders that one search has tried
  std::string level;         // the isolation that transactions must have; empty: the model's
  bool independent = false;  // values are [KEY,VALUE], whether the history shows it or not
  bool ignore_times = false;
  bool ignore_nil_reads = false;
  bool json = false;
  std::string html;  // files for the drawing; empty: none
  std::string svg;
};

// What all models count alike.
struct HistoryCounts {
  std::uint64_t operations = 0;
  std::uint64_t ok = 0;
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;  // "info", or never completed
  std::uint64_t processes = 0;
  std::vector<std::string> notes;  // sentences: how the history was read, and what is no fault
};

struct HistoryReport {
  int status = 0;  // of the program
  HistoryMarks marks;
};

// Hears of the operations as they come, and judges them in the end. Every completion belongs to an
// operation that was begun and not yet ended, and has its `f`, which is one of the model's; one
// that is never ended has an unknown outcome. Values that a model does not understand are refused
// with HistoryLine::refuse.
class HistoryChecker {
 public:
  HistoryChecker() = default;
  HistoryChecker(const HistoryChecker&) = delete;
  HistoryChecker& operator=(const HistoryChecker&) = delete;
  virtual ~HistoryChecker() = default;

  // Operations are numbered from 0 in the order in which they begin. A completion without an
  // invocation is given to both.
  virtual void begin(const HistoryLine& invocation) = 0;
  virtual void end(std::size_t operation, const HistoryLine& completion) = 0;

  // The long work, in which nothing is printed. Throws UsageError if nothing can be said.
  virtual void decide(std::vector<std::string>& notes) = 0;

  // Prints the verdict.
  virtual HistoryReport report(const HistoryCounts& counts, Terminal& terminal) const = 0;
};

struct CheckerContext;

struct HistoryModel {
  std::string_view name;
  std::string_view summary;  // for --help
  std::vector<std::string_view> operations;
  std::unique_ptr<HistoryChecker> (*checker)(const CheckerContext& setting) = nullptr;
  std::string_view other_name;    // Maelstrom's
  bool needs_key = false;         // which is a member, or the first of two in the value
  bool needs_invocations = true;  // since it matters when an operation began
  bool has_free_values = true;    // anything may be a value, a pair too
  bool has_transactions = false;
  bool reads_sets = false;  // such a read need not tell its key before it ends
};

// All of it outlives the checker.
struct CheckerContext {
  const HistoryModel& model;
  const HistoryOptions& options;
  const Origins& origins;
};

std::span<const HistoryModel> history_models();

// Throws UsageError.
const HistoryModel& model_named(std::string_view name);

// The checker of a register, a map, a lock or a queue: whether the history is linearizable.
std::unique_ptr<HistoryChecker> object_checker(const CheckerContext& setting);

// The checker of transactions: which isolation levels the history rules out.
std::unique_ptr<HistoryChecker> transaction_checker(const CheckerContext& setting);

}  // namespace dsys::history
