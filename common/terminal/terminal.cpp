#include "common/terminal/terminal.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/os/temporary_folder.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/text_width.hpp"
#include "common/terminal/wrapping.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>

namespace dsys::terminal {
namespace {

constexpr std::size_t buffer_max = 1U << 16U;

std::string_view environment(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::string_view{} : std::string_view{value};
}

struct Size {
  unsigned width = 80;
  unsigned height = 24;
};

Size terminal_size() {
  winsize reported{};
  Size size;
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &reported) != 0) return size;
  if (reported.ws_col >= 20) size.width = reported.ws_col;
  if (reported.ws_row > 0) size.height = reported.ws_row;
  return size;
}

bool is_utf8_locale() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const std::string_view value = environment(name);
    if (value.empty()) continue;
    return bare_letters(value).find("utf8") != std::string::npos;  // as the C library compares
  }
  return false;
}

std::string_view escape_of(Style style) {
  switch (style) {
    case Style::plain:
      return "";
    case Style::strong:
      return "\033[1m";
    case Style::faint:
      return "\033[2m";
    case Style::good:
      return "\033[32m";
    case Style::bad:
      return "\033[1;31m";
    case Style::fault:
      return "\033[33m";
    case Style::node:
      return "\033[36m";
    case Style::emphasis:
      return "\033[3m";
    case Style::link:
      return "\033[4m";
  }
  return "";
}

// Wraps the text if standard error is a terminal.
std::string fitted_to_errors(std::string_view text) {
  winsize size{};
  if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0) return std::string(text);
  return fitted(text, size.ws_col >= 20 ? size.ws_col : 80U);
}

// A reader of a pipe has gone away: nobody is left to tell, so the program ends quietly.
[[noreturn]] void leave_quietly() {
  std::_Exit(0);
}

[[noreturn]] void refuse_file(const AtomicFileWriter& file) {
  throw UsageError(
      fmt::format("{}: cannot be written ({})", in_quotes(file.path()), std::strerror(errno)));
}

}  // namespace

Terminal::Terminal() {
  const bool is_terminal = isatty(STDOUT_FILENO) != 0;
  if (is_terminal) {
    const Size size = terminal_size();
    width_ = size.width;
    height_ = size.height;
  }
  is_file_ = !is_terminal && lseek(STDOUT_FILENO, 0, SEEK_CUR) >= 0;
  color_ = is_terminal && environment("NO_COLOR").empty() && environment("TERM") != "dumb";
  unicode_ = is_terminal && is_utf8_locale();
}

Terminal::Terminal(std::string_view option, const std::string& path) : file_(path) {
  if (can_write_atomically(path)) return;
  throw UsageError(
      fmt::format("{} {}: cannot be written ({}); name a file in a folder that exists and is yours",
                  option, in_quotes(path), std::strerror(errno)));
}

std::string Terminal::styled(Style style, std::string_view text) const {
  if (!color_ || style == Style::plain || text.empty()) return std::string(text);
  return fmt::format("{}{}\033[0m", escape_of(style), text);
}

void Terminal::line(std::string_view text) {
  // What is copied from a screen stays whole: JSON, a command, and what is said in parts.
  const bool is_whole = text.starts_with('{') || text.starts_with(']') || text.starts_with("$ ");
  if (height_ && !is_whole) {
    buffer_ += fitted(text, width_);
  } else {
    buffer_ += text;
  }
  buffer_ += '\n';
  // A person sees each line at once.
  if (height_ || buffer_.size() >= buffer_max) flush();
}

void Terminal::part(std::string_view text) {
  buffer_ += text;
  if (buffer_.size() >= buffer_max) flush();
}

void Terminal::paragraph(std::string_view text, unsigned indent) {
  constexpr unsigned readable = 100;  // longer lines of prose are hard to follow
  write_wrapped(std::string(indent, ' '), text, std::min(width_, readable));
}

void Terminal::labeled(std::string_view label, std::string_view text) {
  write_wrapped(label, text, width_);
}

void Terminal::prompt(std::string_view text) {
  buffer_ += text;
  flush();
}

void Terminal::write_wrapped(std::string_view label, std::string_view text, unsigned width) {
  const std::size_t limit = std::max(width, 40U);
  const std::size_t indent = columns_of(label);
  const std::size_t room = limit > indent ? limit - indent : 1;
  std::string before(label);
  for (const std::string& row : styled_lines_within(text, room)) {
    line(before + row);
    before.assign(indent, ' ');
  }
}

void Terminal::flush() {
  if (file_) {
    if (!file_->append(buffer_)) refuse_file(*file_);
    return buffer_.clear();
  }
  if (Paging::holds(buffer_)) return buffer_.clear();
  const std::size_t written = std::fwrite(buffer_.data(), 1, buffer_.size(), stdout);
  const bool complete = written == buffer_.size() && std::fflush(stdout) == 0;
  buffer_.clear();
  if (complete) return;
  if (errno == EPIPE) leave_quietly();
  throw UsageError(fmt::format("standard output: cannot be written ({})", std::strerror(errno)));
}

void Terminal::finish() {
  if (!file_) return flush();
  if (!file_->finish(buffer_)) refuse_file(*file_);
  buffer_.clear();
}

void complain(std::string_view line) {
  const std::string whole = "dsys: " + printable_line(line, line.size()) + "\n";
  (void)std::fputs(fitted_to_errors(whole).c_str(), stderr);
}

std::string printed(const std::function<void(Terminal& terminal)>& print) {
  const TemporaryFolder scratch;
  const std::filesystem::path path = scratch.path() / "text";
  Terminal terminal("a temporary file", path.string());
  print(terminal);
  terminal.finish();
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace dsys::terminal
