// The first rows of a table, from which its layout is found.
#pragma once

#include "common/formats/table/fields.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::table {

struct Row {
  std::size_t number = 0;  // of its line
  std::string_view line;
  std::vector<std::string> fields;  // without the empty ones at its end
  std::size_t width = 0;            // with them
  bool follows_gap = false;         // the line before is empty, or a comment

  std::string_view field(std::size_t i) const {
    return i < fields.size() ? std::string_view(fields[i]) : "";
  }
};
using Rows = std::span<const Row>;

// As they look with one separator.
struct Sample {
  char separator = no_separator;
  std::vector<Row> rows{};
  std::vector<Row> comments{};  // those above the first row, without their #: one may be the head
  bool has_frame = false;
  std::optional<std::size_t> underlined{};  // the place of the row that a rule marks as the head

  Rows below(std::size_t number) const {
    const auto is_below = [&](const Row& row) { return row.number > number; };
    return {std::find_if(rows.begin(), rows.end(), is_below), rows.end()};
  }
};

Sample sample_of(std::string_view text, char separator);
// One for each separator that the text may have.
std::vector<Sample> samples_of(std::string_view text, std::optional<char> separator);

}  // namespace dsys::table
