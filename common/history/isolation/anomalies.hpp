// What can be wrong with a history of transactions, as data and in words.
//
// The phenomena G0 to G2 and the levels that they rule out are Adya's ("Weak Consistency", 1999);
// the others, and the variants with process and real-time order, are Elle's (Kingsbury and
// Alvaro, VLDB 2020).
#pragma once

#include "common/history/isolation/dependency_graph.hpp"
#include "common/history/isolation/transactions.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace dsys::history {

enum class TransactionModel : std::uint8_t { list_append, rw_register };

// Each promises more than those before it, but that a serializable history need not agree with the
// order of sessions, nor one with sessions with real time.
enum class IsolationLevel : std::uint8_t {
  read_uncommitted,
  read_committed,
  snapshot_isolation,
  strong_session_snapshot_isolation,  // and in an order that each process agrees with
  strong_snapshot_isolation,          // and that agrees with real time
  serializable,
  strong_session_serializable,
  strict_serializable,  // and in an order that agrees with real time
};

// Whether who has the one level has the other, too.
bool includes(IsolationLevel level, IsolationLevel other);

// Whether the level promises each process its own order.
bool has_sessions(IsolationLevel level);

// Whether it promises that a transaction sees all that completed before it began.
bool has_real_time(IsolationLevel level);

enum class Anomaly : std::uint8_t {
  duplicate_write,     // two operations wrote the same value to a key: the check cannot trace it
  duplicate_element,   // a list has an element twice
  g0,                  // write cycle
  g1a,                 // aborted read
  g1b,                 // intermediate read
  g1c,                 // circular flow of values
  garbage_read,        // a value that nobody wrote
  incompatible_order,  // two lists of which neither begins with the other, or a list that
                       // has one transaction's elements in another order than it appended them
  future_read,         // a transaction read what it wrote only later
  internal,            // a transaction did not read what it had just written or read
  lost_update,         // two transactions read the same version, and both overwrote it
  g_single,            // a cycle of one anti-dependency: read skew, for one
  g_nonadjacent,       // of more, no two in a row
  g2,                  // two in a row: write skew, for one
  cyclic_versions,     // a key's versions come round in the order of processes or of real time
  no_order,            // whatever the order of the versions was, it does not explain what was read
};

// What orders the transactions of a cycle besides their data.
enum class ExtraOrder : std::uint8_t { none, process, realtime };

struct Dependency {
  TransactionId from = 0;
  TransactionId to = 0;
  DependencyKind kind = DependencyKind::ww;
  Key key = 0;  // of ww, wr and rw
  std::optional<TransactionValue>
      earlier{};  // of ww: what `from` wrote; of wr and rw: what was read, its end
  std::optional<TransactionValue> later{};  // of ww and rw: what `to` wrote
  std::vector<TransactionValue>
      seen{};                 // of wr and rw: what was read; of a register at most one value
  std::uint32_t process = 0;  // of process
};

// An order of two versions that nobody read.
struct InferredOrder {
  Dependency order;                           // as a ww edge
  std::vector<Dependency> other_way_round{};  // a cycle; empty: there were too many to seek all
};

struct Finding {
  Anomaly anomaly = Anomaly::g0;
  TransactionModel model = TransactionModel::list_append;
  ExtraOrder order = ExtraOrder::none;  // of cycles
  std::optional<IsolationLevel>
      premise{};  // the order of versions follows from this level alone: no other is ruled out
  std::vector<Dependency> cycle{};          // G0, G1c, G-single, G-nonadjacent, G2
  std::vector<InferredOrder> deductions{};  // that the cycle rests on, and that these rest on

  // Of the others: who (the reader, or both), which key and value, what was read, and what it
  // should have been or what the other one read.
  std::vector<TransactionId> transactions{};
  Key key = 0;
  std::optional<TransactionValue> value{};
  std::vector<TransactionValue> seen{};
  std::vector<TransactionValue> other{};
  std::vector<std::optional<TransactionValue>>
      versions{};  // of cyclic versions, each before the next
};

struct IsolationVerdict {
  std::vector<Finding> findings;  // the worst first
  std::size_t dependencies = 0;   // edges that were found between transactions

  // False: no finding rules the level out, and yet no order was found that explains the history,
  // since there are too many, or a value was written twice.
  bool is_decided = true;

  bool is_ruled_out(IsolationLevel level) const;

  // The weakest level that was found not to hold; none if nothing was found.
  std::optional<IsolationLevel> weakest_violated() const;
};

// The weakest level that a finding rules out. A duplicate write rules out none: it is the
// history's own mistake.
std::optional<IsolationLevel> rules_out(const Finding& finding);

const char* name(IsolationLevel level);
std::string name(const Finding& finding);  // "G-single-realtime"

// How the reader of a finding calls things. By itself the first transaction is T1, the first key
// key 0, and a value its number.
struct TransactionNames {
  std::function<std::string(TransactionId)> transaction{};
  std::function<std::string(Key)> key{};
  std::function<std::string(TransactionValue)> value{};
  std::function<std::string(std::uint32_t)> process{};
};

// "T5 read x = [1 2], and did not see T7's append of 3 (rw)"
std::string describe(const Dependency& edge, TransactionModel model, const TransactionNames& names);

// "That T5 wrote 2 to x after T8 wrote 3 is deduced; the other way round: ..."
std::string describe(const InferredOrder& deduction, TransactionModel model,
                     const TransactionNames& names);

// One line an edge of a cycle; one line for anything else.
std::vector<std::string> describe(const Finding& finding, const TransactionNames& names);

}  // namespace dsys::history
