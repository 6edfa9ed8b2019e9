// Where the words go: standard output or a file, as wide as it is, with colour only where a person
// looks. What cannot be written is an error; a reader that has gone away is not.
#pragma once

#include "common/os/atomic_file.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::terminal {

enum class Style : std::uint8_t { plain, strong, faint, good, bad, fault, node, emphasis, link };

class Terminal {
 public:
  // Standard output: its width, and whether it takes colour and box characters, are found out.
  Terminal();
  // A file, named by an option such as --out; it changes when all has been said. Throws UsageError
  // if it cannot be written.
  Terminal(std::string_view option, const std::string& path);
  Terminal(const Terminal&) = delete;
  Terminal& operator=(const Terminal&) = delete;
  ~Terminal() = default;

  unsigned width() const { return width_; }
  bool unicode() const { return unicode_; }
  bool color() const { return color_; }
  // In lines, if a person looks at a screen.
  std::optional<unsigned> height() const { return height_; }
  // Whether nobody reads along: neither a screen nor a pipe, which may lead to one.
  bool is_file() const { return is_file_; }

  // The text with its style where there is colour, else the text.
  std::string styled(Style style, std::string_view text) const;

  void line(std::string_view text = {});
  // Of a line that may be too long to be kept; `line` ends it.
  void part(std::string_view text);
  // Breaks the text at blanks to the width. The label stands before the first line as it is; later
  // lines are indented by as many columns as the label takes.
  void labeled(std::string_view label, std::string_view text);
  void paragraph(std::string_view text, unsigned indent = 0);

  // Text without an end of line, seen at once: what is typed stands behind it.
  void prompt(std::string_view text);

  // What has been said is seen at once, also through a pipe.
  void flush();

  // Writes what is buffered. Throws UsageError if it does not fit on the disk.
  void finish();

 private:
  void write_wrapped(std::string_view label, std::string_view text, unsigned width);

  bool is_file_ = true;
  bool color_ = false;
  bool unicode_ = false;
  unsigned width_ = 80;
  std::optional<unsigned> height_{};
  std::optional<AtomicFileWriter> file_{};  // none: standard output
  std::string buffer_;
};

// Writes "dsys: LINE" to standard error, with control characters escaped. The line is wrapped if
// standard error is a terminal.
void complain(std::string_view line);

// Returns what `print` writes to an 80-column terminal without color. Throws UsageError if no
// temporary file can be created.
std::string printed(const std::function<void(Terminal& terminal)>& print);

}  // namespace dsys::terminal
