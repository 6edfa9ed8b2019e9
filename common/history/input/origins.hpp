// Checkers identify records and processes by number. This maps the numbers back to what a user sees
// in the file: line numbers (record numbers where records share a line) and process names.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

namespace dsys::history {

// Records are numbered from 1, and the number is the moment at which the record happened.
struct RecordRange {
  std::uint64_t first = 0;  // 0: there is no such operation
  std::uint64_t last = 0;   // 0: it never completed
};

// A process is the number that the file gives it. Those with names are numbered from here on.
constexpr std::uint64_t no_process = std::uint64_t{1} << 63U;

class Origins {
 public:
  // In ascending order; a record that is read a second time is known already.
  void add_record(std::uint64_t record, std::uint64_t line);
  std::uint64_t process_named(const std::string& name);

  std::uint64_t line_of(std::uint64_t record) const;
  bool has_shared_lines() const { return has_shared_lines_; }

  std::string text(std::uint64_t record) const;        // "line 3", "record 3"
  std::string text(const RecordRange& records) const;  // "lines 3-4", "records 3-"
  std::string process_text(std::uint64_t number) const;

 private:
  // Records that are equally many lines apart, so that most files of any length are one run.
  struct Run {
    std::uint64_t record = 0;
    std::uint64_t line = 0;
    std::uint64_t stride = 0;
  };

  std::uint64_t shown(std::uint64_t record) const;

  std::deque<Run> runs_;
  Run latest_;  // the last record, and how far it is from the one before
  bool has_shared_lines_ = false;
  std::map<std::string, std::uint64_t> processes_;
  std::vector<std::string> names_{"none"};  // from no_process on
};

}  // namespace dsys::history
