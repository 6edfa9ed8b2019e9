// Reads the records of transactions into the numbers that the checks of isolation take.
#pragma once

#include "common/history/checker.hpp"
#include "common/history/input/interned_names.hpp"
#include "common/history/isolation/anomalies.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

namespace dsys::history {

class TransactionReader {
 public:
  TransactionReader(TransactionModel model, const Origins& origins)
      : is_list_(model == TransactionModel::list_append), origins_(origins) {}

  void begin(const HistoryLine& line);
  void end(std::size_t transaction, const HistoryLine& line);

  // Once only: what the transactions did moves into it.
  TransactionHistory take_history(IsolationLevel level);

  TransactionNames names() const;
  RecordRange records(TransactionId id) const { return transactions_[id].records; }
  std::uint64_t process(TransactionId id) const { return processes_[transactions_[id].session]; }

 private:
  struct Micro {
    Key key = 0;
    std::uint32_t count = 0;  // of its values: one if written; if read, the list or at most one
    std::uint64_t first = 0;  // of these, among all
    bool is_write = false;
  };
  struct Noted {
    RecordRange records;
    std::uint64_t first_micro = 0;
    std::uint32_t micro_count = 0;
    std::uint32_t database = 0;  // the "key" of its record: databases are independent
    std::uint32_t session = 0;   // a process in one database
    TransactionOutcome outcome = TransactionOutcome::unknown;
  };

  std::uint32_t session_of(std::uint64_t process, std::uint32_t database);
  void read_micros(const HistoryLine& line, std::uint32_t database);
  std::optional<Micro> micro_of(const JsonView& view, std::uint32_t database);

  bool is_list_;
  const Origins& origins_;
  Names databases_;
  Names keys_;
  Names value_names_;
  std::map<std::pair<std::uint64_t, std::uint32_t>, std::uint32_t> sessions_;
  std::vector<std::uint64_t> processes_;  // by session
  // Vectors, since the system gets a large block back when it is freed.
  std::vector<Noted> transactions_;
  std::vector<Micro> micros_;
  std::vector<std::uint32_t> values_;
  std::vector<Micro> of_line_;
};

}  // namespace dsys::history
