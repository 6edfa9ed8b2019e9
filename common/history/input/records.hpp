// The records of a history file: JSON or EDN, one after the other or all in one list, on any lines.
// They are read one at a time, so that a history may be a pipe. What is no record is refused by its
// place, in one sentence that says what would be right: everything here throws UsageError.
#pragma once

#include "common/formats/json_view.hpp"
#include "common/history/input/origins.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::history {

struct HistoryFile {
  // "-" is standard input; in a folder the history is looked for by the names that Jepsen and
  // Maelstrom give it.
  std::string path;
  std::optional<Syntax> syntax;  // none: the first letters tell it
  std::size_t record_max = 0;    // bytes
};

class RecordReader {
 public:
  // `origins` is told where each record stands.
  RecordReader(const HistoryFile& file, Origins& origins);
  RecordReader(const RecordReader&) = delete;
  RecordReader& operator=(const RecordReader&) = delete;
  ~RecordReader();

  // A map, valid until the next is read; none at the end.
  std::optional<JsonView> next();

  // A look ahead: the text from `hold` on is kept, and is read again after `rewind`.
  void hold() { held_ = at_; }
  void rewind();

  // Names the source and the place of the record that was read last.
  [[noreturn]] void refuse(std::string_view complaint) const;

  const std::string& source() const { return source_; }
  std::uint64_t record() const { return at_.record; }
  Origins& origins() const { return origins_; }
  bool is_json() const { return syntax_ == Syntax::json; }
  bool is_in_list() const { return at_.list == List::open; }

 private:
  enum class List : std::uint8_t { none, open, closed };
  struct Cursor {
    std::size_t start = 0;  // in the buffer
    std::size_t given = 0;  // the length of the record that stands there and was given out
    std::uint64_t line = 1;
    std::uint64_t record = 0;
    List list = List::none;
  };

  [[noreturn]] void refuse_file() const;
  void refuse_other_form() const;
  [[noreturn]] void refuse_value() const;

  std::string_view rest() const { return std::string_view(buffer_).substr(at_.start); }
  void fill(std::size_t size);
  void pass(std::size_t count);
  void pass_comment();
  bool pass_space();
  bool pass_to_record();
  void begin();
  void read_value();

  Origins& origins_;
  std::size_t record_max_;
  std::optional<Syntax> syntax_;
  std::string source_;
  int file_ = -1;
  std::string buffer_;
  bool has_begun_ = false;
  bool at_end_ = false;
  char line_end_ = '\n';
  Cursor at_;
  std::optional<Cursor> held_;
  JsonReader reader_{Syntax::json};
};

}  // namespace dsys::history
