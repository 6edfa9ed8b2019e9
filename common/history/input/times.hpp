// The optional timestamps of records. Checkers use only the order of the records, so a file whose
// timestamps imply another order, such as concatenated client logs, would get a wrong verdict.
#pragma once

#include "common/history/input/lines.hpp"

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::history {

// In any unit. Wide enough for nanoseconds since 1970, which a double would round.
using RecordedTime = long double;

constexpr std::string_view forms_of_time =
    "a number, a time of day such as 12:00:00.5, or a date such as 2026-01-31T12:00:00Z";

class TimeCheck {
 public:
  // The latest time in a file up to some record.
  struct Latest {
    RecordedTime time = std::numeric_limits<RecordedTime>::lowest();
    std::uint64_t record = 0;
  };

  // Of a line that has a time. `of_process` is kept for the check, one for each process. Throws
  // UsageError if the time runs backwards.
  void take(const HistoryLine& line, Latest& of_process);

  // The first record that is a little late and was let pass; 0: there is none.
  std::uint64_t first_overtaken() const { return first_overtaken_; }

  // The first whose time has none of the forms; 0: there is none.
  std::uint64_t first_unreadable() const { return first_unreadable_; }

 private:
  Latest latest_;
  std::uint64_t first_overtaken_ = 0;
  std::uint64_t first_unreadable_ = 0;
};

// All records as they were written, by their times; those of one time keep their order. Throws
// UsageError if one has no time.
std::vector<std::string> sorted_by_time(RecordReader& reader);

}  // namespace dsys::history
