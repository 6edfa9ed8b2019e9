// Word wrapping. `wrap` is the only line-breaking algorithm: it fills each line greedily and breaks
// at spaces. The other functions adapt it to plain strings. Widths are display columns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal {

enum class TextStyle : std::uint8_t { plain, title, head, strong, emphasis, code, link, faint };

// A run of text in one style. A word may extend over several spans.
struct Span {
  TextStyle style = TextStyle::plain;
  std::string text{};
};

// Text without a line break. Adjacent spans have different styles.
struct StyledText {
  std::vector<Span> spans{};
  std::size_t columns = 0;

  void append(TextStyle style, std::string_view text);
};

// Spaces at a line break or at the end of the text are dropped in every mode.
enum class Whitespace : std::uint8_t {
  collapse,                // a run of spaces becomes one space
  collapse_keep_newlines,  // tabs also count as spaces, and '\n' forces a line break
  preserve,                // runs of spaces keep their length, even at the start of the text
};

// What happens to a word that is wider than a line.
enum class LongWords : std::uint8_t {
  own_line,  // it overflows a line of its own
  overflow,  // it overflows the current line
  split,     // it is split, after one of ",;:/=" if possible
};

struct WrapOptions {
  std::size_t width = 80;
  // Applies after each automatic break. It shrinks if the next word would not fit otherwise.
  std::size_t hanging_indent = 0;
  Whitespace whitespace = Whitespace::collapse;
  LongWords long_words = LongWords::own_line;
};

// Returns no lines for empty text.
std::vector<StyledText> wrap(const std::vector<Span>& text, const WrapOptions& options);

// Wraps prose. Returns at least one line.
std::vector<std::string> lines_within(std::string_view text, std::size_t columns);

// Like `lines_within`, for text with style escape sequences. Each line resets its style and the
// next line restores it, so a style neither leaks into a margin nor gets lost in a pager.
std::vector<std::string> styled_lines_within(std::string_view text, std::size_t columns);

// Wraps preformatted text, such as a table. A line that fits is unchanged. A longer line continues
// below its last table column, or below its first word. Words are never split.
std::string fitted(std::string_view text, std::size_t width);

}  // namespace dsys::terminal
