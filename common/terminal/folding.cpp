#include "common/terminal/folding.hpp"

#include "common/core/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace dsys::screen {
namespace {

std::vector<std::string> with_closed_styles(std::vector<std::string> rows) {
  constexpr std::string_view reset = "\033[0m";
  std::string open;
  for (std::string& row : rows) {
    row.insert(std::min(row.find_first_not_of(' '), row.size()), std::exchange(open, {}));
    const std::size_t last = row.rfind('\033');
    if (last == std::string::npos || row.compare(last, reset.size(), reset) == 0) continue;
    open = row.substr(last, row.find('m', last) + 1 - last);
    row += reset;
  }
  return rows;
}

// Where the last column begins that leaves room for a text: behind two blanks or more.
std::size_t last_column(std::string_view line, std::size_t width) {
  std::size_t column = 0;
  for (std::size_t gap = line.find("  "); gap != std::string_view::npos;
       gap = line.find("  ", gap)) {
    gap = line.find_first_not_of(' ', gap);
    const std::size_t begin = columns_of(line.substr(0, gap));
    if (begin > width * 3 / 5) break;
    column = begin;
  }
  return column;
}

std::vector<std::string> rows_of(std::string_view line, std::size_t width) {
  const std::size_t column = last_column(line, width);
  std::vector<std::string> rows{""};
  std::size_t taken = 0;
  for (std::size_t blanks = line.find_first_not_of(' '); blanks != std::string_view::npos;
       blanks = line.find_first_not_of(' ')) {
    const std::size_t end = std::min(line.find(' ', blanks), line.size());
    const std::string_view word = line.substr(blanks, end - blanks);
    const std::size_t size = columns_of(word);
    if (taken + blanks + size > width && size <= width) {
      if (taken > 0) rows.emplace_back();
      taken = 0;
      blanks = std::min(column, width - size);
    }
    rows.back().append(blanks, ' ').append(word);
    taken += blanks + size;
    line.remove_prefix(end);
  }
  return with_closed_styles(std::move(rows));
}

}  // namespace

std::string fitted(std::string_view text, std::size_t width) {
  std::string out;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    if (columns_of(line) <= width) {
      out += line;
    } else {
      out += fmt::format("{}", fmt::join(rows_of(line, width), "\n"));
    }
    if (line.size() < text.size()) out += '\n';
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return out;
}

std::string fitted_to_errors(std::string_view text) {
  winsize size{};
  if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0) return std::string(text);
  return fitted(text, size.ws_col >= 20 ? size.ws_col : 80U);
}

std::vector<std::string> styled_lines_within(std::string_view text, std::size_t columns) {
  return with_closed_styles(lines_within(text, columns));
}

}  // namespace dsys::screen
