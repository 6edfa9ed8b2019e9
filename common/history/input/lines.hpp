// What a record of a history says: the invocation of an operation or its completion, as Jepsen,
// Maelstrom, Knossos and Elle write them.
#pragma once

#include "common/formats/json_view.hpp"
#include "common/history/input/records.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace dsys::history {

enum class LineType : std::uint8_t { invoke, ok, fail, info };

// What is viewed is valid until the reader reads the next.
struct HistoryLine {
  const RecordReader* reader = nullptr;
  std::uint64_t record = 0;  // its number, which is its moment
  std::uint64_t process = no_process;
  LineType type = LineType::invoke;
  bool is_final = false;    // of the reads that end a test, when all has come to rest
  bool has_index = false;   // whoever recorded it gave it a number
  bool is_stamped = false;  // its time stands under "timestamp"
  std::string_view f;       // what was asked for; may be empty
  std::optional<JsonView> key;
  std::optional<JsonView> value;
  std::optional<JsonView> time;

  bool has_value() const { return value && !value->is_null(); }

  // Throws UsageError: the source, the place and the complaint.
  [[noreturn]] void refuse(std::string_view complaint) const { reader->refuse(complaint); }
};

// False at the end. What the process "nemesis" did, which makes the faults, is left out. Throws
// UsageError.
bool read_history_line(RecordReader& reader, HistoryLine& line);

inline bool is_pair(const JsonView& view) {
  return view.kind() == JsonKind::list && view.size() == 2;
}

}  // namespace dsys::history
