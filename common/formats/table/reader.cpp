#include "common/formats/table/reader.hpp"

#include "common/core/error.hpp"
#include "common/formats/table/frame.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>

namespace dsys::table {
namespace {

bool are_empty(std::span<const std::string_view> fields) {
  return std::all_of(fields.begin(), fields.end(), [](auto field) { return field.empty(); });
}

std::string label_of(const Layout& layout, std::size_t place) {
  const bool has_name = place < layout.names.size() && !layout.names[place].empty();
  return has_name ? in_quotes(layout.names[place]) : fmt::format("column {}", place + 1);
}

std::string taken_text(const Layout& layout) {
  if (layout.separator == no_separator && layout.names.empty()) {
    return layout.may_have_columns
               ? "each whole line as a key (if they have columns, see --columns)"
               : "each line as a key";
  }
  std::vector<std::string> taken;
  for (std::size_t i = 0; i < layout.columns.size(); ++i) {
    if (layout.columns[i] == Column::ignored) continue;
    taken.push_back(fmt::format("{} as {}", label_of(layout, i), name_of(layout.columns[i])));
  }
  if (!layout.maker.empty()) taken.push_back(fmt::format("as {} has them", layout.maker));
  return fmt::format("{}{}", layout.names.size() == 1 ? "the lines below " : "",
                     fmt::join(taken, ", "));
}

}  // namespace

Reader::Reader(Input& input, const LayoutRequest& request, const Layout* before)
    : input_(input), is_literal_(request.separator == no_separator) {
  input.begin_text();
  layout_ = layout_of(input, request, before);
  fields_min_ = layout_.fields_min();
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    if (layout_.columns[i] == Column::key) key_places_.push_back(i);
  }
  std::string_view line;
  while (input.number() < layout_.lines_above && input.next_line(line)) ++titles_;
  if (titles_ > 0 && !layout_.names.empty()) --titles_;
  const bool is_list = layout_.separator == no_separator;
  is_bare_list_ = is_list && !layout_.has_frame;
  is_bare_table_ = !is_list && !layout_.has_frame;
  line = without_mark(line);
  if (layout_.has_frame) line = without_borders(line);
  if (!is_list || !layout_.names.empty()) head_ = is_list ? trimmed(line) : line;
}

// False if the line is no row, as with the next two.
bool Reader::take(std::string_view line) {
  if (line.empty()) return false;
  return is_bare_table_ && is_ordinary(line.front()) ? take_row(line) : take_unusual(line);
}

bool Reader::take_unusual(std::string_view line) {
  line = without_mark(line);
  key_ = trimmed(line);
  if (is_literal_ || key_.empty()) return !key_.empty();
  if (is_comment(line)) {
    ++comments_;
    return false;
  }
  if (layout_.has_frame ? is_rule(line) || is_footer(line)
                        : line.starts_with('(') && is_footer(line)) {
    ++frame_lines_;
    return false;
  }
  if (layout_.has_frame) line = without_borders(line);
  if (layout_.separator != no_separator) return !line.empty() && take_row(line);
  key_ = line = trimmed(line);
  if (layout_.keeps_quotes || line.empty()) return !line.empty();
  if (!take_row(line)) return false;
  if (key_.size() != line.size()) ++unquoted_;
  return true;
}

bool Reader::take_row(std::string_view line) {
  if (is_head(line)) {
    ++heads_;
    return false;
  }
  if (!fields_.split(line, layout_.separator)) split_over_lines(line);
  if (fields().size() != layout_.columns.size() && !check_odd_row()) return false;
  key_ = fields()[key_places_.front()];
  if (key_places_.size() > 1) join_key();
  if (key_.empty() && !are_empty(fields())) ++keyless_;
  return !key_.empty();
}

// A field in quotes may have line ends. In a list without a head a lone quote is only a letter.
void Reader::split_over_lines(std::string_view line) {
  if (layout_.separator == no_separator && layout_.names.empty()) return;
  const std::uint64_t first = input_.number();
  joined_lines_ = line;
  while (joined_lines_.size() <= line_max && input_.next_line(line)) {
    joined_lines_.append("\n").append(line);
    const bool may_close = line.find('"') != std::string_view::npos;
    if (may_close && fields_.split(joined_lines_, layout_.separator)) return;
  }
  input_.refuse(fmt::format("line {} opens a quote that is not closed", first));
}

// It has more or fewer fields than there are columns. False if all are empty.
bool Reader::check_odd_row() {
  if (are_empty(fields())) return false;
  if (fields().size() < fields_min_) {
    input_.refuse_here(fmt::format("has fewer than {} columns", fields_min_));
  }
  const std::size_t columns = layout_.columns.size();
  if (fields().size() < columns || are_empty(fields().subspan(columns))) return true;
  has_further_fields_ = true;
  // --columns may name the first few only, and a remark at the end may have separators.
  const bool are_all_known = !layout_.names.empty() || !layout_.maker.empty();
  if (!are_all_known || layout_.columns.back() == Column::ignored) return true;
  input_.refuse_here(fmt::format(
      "has more than {} columns; a field with a separator in it must stand in quotes", columns));
}

void Reader::join_key() {
  joined_key_.clear();
  for (const std::size_t place : key_places_) {
    joined_key_.append(fields()[place]).push_back(',');
  }
  const bool is_empty = joined_key_.size() == key_places_.size();
  key_ = std::string_view(joined_key_).substr(0, is_empty ? 0 : joined_key_.size() - 1);
}

std::string Reader::account() const {
  std::vector<std::string> left_out;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    if (layout_.columns[i] == Column::ignored) left_out.push_back(label_of(layout_, i));
  }
  if (has_further_fields_) {
    left_out.push_back(fmt::format("all behind column {}", layout_.columns.size()));
  }
  const auto count = [&](std::uint64_t lines, std::string_view which) {
    if (lines > 0)
      left_out.push_back(fmt::format("{} line{} {}", lines, lines == 1 ? "" : "s", which));
  };
  count(titles_, "at the top");
  count(comments_, "of comment");
  count(frame_lines_, "of rule or footer");
  count(heads_, "with the head again");
  count(keyless_, "without a key");
  if (unquoted_ > 0) {
    left_out.emplace_back("the quotes around keys (--separator none keeps them)");
  }
  const std::string doubt = layout_.doubtful_head.empty()
                                ? ""
                                : fmt::format(", {} too (if that is a head, change it to 'key')",
                                              in_quotes(layout_.doubtful_head));
  const bool is_plain = layout_.separator == no_separator && layout_.names.empty();
  if (is_plain && !layout_.may_have_columns && left_out.empty() && doubt.empty()) return "";
  return fmt::format("{}: took {}{}{}{}", input_.name(), taken_text(layout_), doubt,
                     left_out.empty() ? "" : "; left out ", fmt::join(left_out, ", "));
}

void tell(std::string_view remark) {
  if (!remark.empty()) (void)std::fputs(fmt::format("dsys: {}\n", remark).c_str(), stderr);
}

}  // namespace dsys::table
