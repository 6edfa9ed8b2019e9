#include "common/study/interview/voice.hpp"

#include "common/core/text.hpp"
#include "common/terminal/text_width.hpp"
#include "common/terminal/wrapping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace dsys::interview {
namespace {

// What stands in backticks is not broken, if a line has room for it.
std::vector<std::string> rows_within(std::string_view text, std::size_t room, std::size_t width) {
  constexpr char tie = '\x1F';
  std::string tied(text);
  for (std::size_t open = tied.find('`'); open != std::string::npos;) {
    const std::size_t close = tied.find('`', open + 1);
    if (close == std::string::npos) break;
    for (std::size_t i = open; i < close && close - open + 2 <= width; ++i) {
      if (tied[i] == ' ') tied[i] = tie;
    }
    open = tied.find('`', close + 1);
  }
  std::vector<std::string> rows = terminal::lines_within(tied, room);
  for (std::string& row : rows) std::replace(row.begin(), row.end(), tie, ' ');
  return rows;
}

std::size_t left_of(std::size_t width, std::size_t taken) {
  return width - std::min(width, taken);
}

}  // namespace

std::size_t Voice::width() const {
  return terminal_ == nullptr ? 80 : std::clamp(terminal_->width(), 40U, 100U);
}

std::string Voice::styled(Style style, std::string_view text) const {
  return terminal_ == nullptr ? std::string(text) : terminal_->styled(style, text);
}

void Voice::line(std::string_view text) const {
  if (terminal_ != nullptr) terminal_->line(text);
}

void Voice::say(std::string_view text, Style style) const {
  item("  ", text, style);
}

void Voice::item(std::string_view label, std::string_view text, Style style) const {
  const std::size_t indent = terminal::columns_of(label);
  const std::vector<std::string> rows = rows_within(text, left_of(width(), indent), width());
  line(std::string(label) + styled(style, rows[0]));
  for (std::size_t i = 1; i < rows.size(); ++i) {
    const std::size_t blanks = std::min(indent, left_of(width(), terminal::columns_of(rows[i])));
    line(std::string(blanks, ' ') + styled(style, rows[i]));
  }
}

void Voice::numbered(std::size_t number, std::string_view text) const {
  item(styled(Style::strong, fmt::format("{:>5}  ", number)), text);
}

void Voice::command(std::string_view label, std::string_view words) const {
  const std::string shown = styled(Style::node, words);
  if (terminal::columns_of(label) + terminal::columns_of(words) <= width())
    return line(std::string(label) + shown);
  line(label.substr(0, label.find_last_not_of(' ') + 1));
  line("    " + shown);
}

void Voice::head(std::string_view title, std::string_view remark) const {
  const std::string end = remark.empty() ? "" : fmt::format(" {} --", remark);
  const std::size_t dashes =
      left_of(width(), terminal::columns_of(title) + terminal::columns_of(end) + 4);
  line();
  line(fmt::format("-- {} {}{}", styled(Style::strong, title), std::string(dashes, '-'), end));
}

void Voice::prompt(std::string_view text) const {
  constexpr std::size_t kept = 12;  // for the indentation and the answer
  if (terminal_ == nullptr) return;
  const std::vector<std::string> rows = terminal::lines_within(text, width() - kept);
  for (std::size_t i = 0; i + 1 < rows.size(); ++i) line("  " + rows[i]);
  terminal_->prompt("  " + rows.back() + " ");
}

void Voice::ring() const {
  if (terminal_ != nullptr && terminal_->height()) terminal_->prompt("\a");
}

std::string clock_text(Seconds time) {
  return fmt::format("{}:{:02}", time.count() / 60, time.count() % 60);
}

}  // namespace dsys::interview
