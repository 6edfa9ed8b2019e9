// The rows of a table of keys or requests, for every command that takes one. It passes over a
// title, comments, a frame, empty rows and a head that comes again, and says afterwards what it
// took for what.
//
//   Input input(path);
//   Reader reader(input, wish);
//   while (reader.next()) use(reader.key());
//   tell(reader.account());
#pragma once

#include "common/formats/table/fields.hpp"
#include "common/formats/table/input.hpp"
#include "common/formats/table/layout.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::table {

class Reader {
 public:
  // `before` is the layout of the file before: a piece without a head has the same. Throws
  // UsageError that names the file and the line, as does `next`.
  Reader(Input& input, const LayoutRequest& request, const Layout* before = nullptr);

  [[gnu::always_inline]] bool next() {  // false at the end
    for (std::string_view line; input_.next_line(line);) {
      if (is_bare_list_) {
        key_ = trimmed(line);
        if (!key_.empty() && is_ordinary(key_.front()) && !is_head(key_)) return true;
      }
      if (take(line)) return true;
    }
    return false;
  }

  // Of the row, until the next one is read. A key is not empty. A list of keys has no fields.
  std::string_view key() const { return key_; }
  std::span<const std::string_view> fields() const { return fields_.all(); }

  const Layout& layout() const { return layout_; }
  // One line on what was taken for what, and what was left out; empty for a plain list of keys.
  std::string account() const;

 private:
  // It begins no comment, quote, footer or byte order mark.
  static bool is_ordinary(char first) { return first > '(' && first != '`' && first != '\xef'; }
  // The line is not empty. Its last letter spares nearly all lines the comparison.
  bool is_head(std::string_view line) const {
    return line.size() == head_.size() && line.back() == head_.back() && line == head_;
  }

  bool take(std::string_view line);
  [[gnu::noinline]] bool take_unusual(std::string_view line);
  bool take_row(std::string_view line);
  void split_over_lines(std::string_view line);
  bool check_odd_row();
  void join_key();

  Input& input_;
  Layout layout_;
  bool is_literal_;
  bool is_bare_list_ = false;   // one column, and no frame
  bool is_bare_table_ = false;  // several, and no frame
  std::size_t fields_min_ = 1;
  std::vector<std::size_t> key_places_;
  std::string head_;
  Fields fields_;
  std::string_view key_;
  std::string joined_lines_;
  std::string joined_key_;
  std::uint64_t unquoted_ = 0;  // keys of a list
  // What was left out.
  std::uint64_t frame_lines_ = 0;
  std::uint64_t heads_ = 0;
  std::uint64_t titles_ = 0;
  std::uint64_t comments_ = 0;
  std::uint64_t keyless_ = 0;
  bool has_further_fields_ = false;
};

// On standard error, so that a result is the same however its input was saved. Nothing if empty.
void tell(std::string_view remark);

}  // namespace dsys::table
