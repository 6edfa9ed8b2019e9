// How a table is laid out, found from its first lines. The first of these that applies decides:
//   1. what the user says;
//   2. a head that names the key, with a title or comments above it or not;
//   3. the file before, of which this is a further piece;
//   4. the shape of a published kind of trace;
//   5. a key a line, unless the lines look like columns: then nothing is guessed.
#pragma once

#include "common/formats/table/fields.hpp"
#include "common/formats/table/input.hpp"
#include "common/formats/table/words.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::table {

enum class Use : std::uint8_t { requests, keys };  // for keys all other columns are left out

struct LayoutRequest {
  Use use = Use::requests;
  std::vector<Column> columns{};
  std::optional<char> separator{};  // no_separator: every line is a key, whatever it looks like
  std::vector<std::string> operations{};  // plain names that the user has explained
};

struct Layout {
  char separator = no_separator;
  std::vector<Column> columns{Column::key};
  std::vector<std::string> names{};  // of the head; empty if there is none
  std::size_t lines_above = 0;       // the first row: title, comments and head
  std::string_view maker{};          // of a kind of trace that is known by its shape
  bool may_have_columns = false;     // and is read as a key a line
  bool has_frame = false;            // rules, and perhaps borders and a footer
  bool keeps_quotes = false;         // they are letters of the keys
  std::string doubtful_head{};       // a first key that is unlike all others

  bool has(Column column) const;
  std::size_t fields_min() const;  // of a row
};

// Looks ahead, and uses nothing up. `before` may be null. Throws UsageError that names the option
// which decides.
Layout layout_of(const Input& input, const LayoutRequest& request, const Layout* before);

}  // namespace dsys::table
