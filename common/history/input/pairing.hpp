// Makes operations of records: knows which one a completion ends, because a process does one at a
// time, finds their keys, and leaves out what is no client's.
#pragma once

#include "common/history/checker.hpp"
#include "common/history/input/times.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace dsys::history {

class Pairing {
 public:
  // `drawing` hears all that the checker does, if there is one.
  Pairing(const CheckerContext& setting, RecordReader& reader, HistoryChecker& checker,
          HistoryDrawing* drawing);

  // False at the end. Throws UsageError.
  bool take_next();

  HistoryCounts counts() const;

 private:
  // Jepsen's independent keys, and Maelstrom's, are [KEY,VALUE] in place of the value.
  enum class Pairs : std::uint8_t { values, keys, perhaps_keys };

  // The latest operation of a process.
  struct Asked {
    bool is_open = false;
    bool is_final = false;
    bool has_key_in_value = false;
    std::size_t operation = 0;
    std::uint64_t record = 0;
    std::string_view f;
    std::string key;  // its text; empty if there is none
    TimeCheck::Latest time;
  };

  Pairs look_at_pairs();
  bool is_bare_read(const HistoryLine& line) const;
  bool shows_key(const HistoryLine& line) const;
  std::optional<std::string_view> operation_of(const HistoryLine& line) const;
  bool is_nemesis(const HistoryLine& line) const;
  void begin(HistoryLine& line, Asked& latest);
  void begin_unseen(HistoryLine line, Asked& latest);
  void end(HistoryLine& line, Asked& latest);
  void add_notes(HistoryCounts& counts) const;

  const HistoryModel& model_;
  const HistoryOptions& options_;
  const Origins& origins_;
  RecordReader& reader_;
  HistoryChecker& checker_;
  HistoryDrawing* drawing_;
  Pairs pairs_ = Pairs::keys;
  HistoryLine line_;
  boost::unordered_flat_map<std::uint64_t, Asked> latest_;  // by process
  TimeCheck times_;
  std::string key_room_;
  HistoryCounts counts_;
  std::uint64_t without_process_ = 0;
  std::uint64_t without_invocation_ = 0;
  std::set<std::uint64_t> nemeses_;
};

}  // namespace dsys::history
