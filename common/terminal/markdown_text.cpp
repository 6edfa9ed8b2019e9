#include "common/terminal/markdown_text.hpp"

#include <algorithm>

namespace dsys::terminal {
namespace {

std::vector<StyledText> wrap_inline(std::vector<Span> text, std::size_t width, LongWords long_words,
                                    const MarkdownOptions& options) {
  for (Span& span : text) {
    // Without styles, only the backticks distinguish code from prose.
    if (span.style == TextStyle::code && !options.paint) span.text = "`" + span.text + "`";
  }
  return wrap(text, {.width = std::max<std::size_t>(width, 1),
                     .whitespace = Whitespace::collapse_keep_newlines,
                     .long_words = long_words});
}

}  // namespace

std::string repeated(std::string_view piece, std::size_t times) {
  std::string text;
  for (std::size_t i = 0; i < times; ++i) text += piece;
  return text;
}

std::string painted(const MarkdownOptions& options, TextStyle style, std::string_view text) {
  if (!options.paint || style == TextStyle::plain || text.empty()) return std::string(text);
  return options.paint(style, text);
}

std::vector<TextLine> wrapped(const std::vector<Span>& text, std::size_t width,
                              const MarkdownOptions& options) {
  std::vector<TextLine> lines;
  for (const StyledText& line : wrap_inline(text, width, LongWords::split, options)) {
    lines.push_back({.text = {}, .columns = line.columns});
    for (const Span& span : line.spans)
      lines.back().text += painted(options, span.style, span.text);
  }
  return lines;
}

std::size_t columns_of_longest_word(const std::vector<Span>& text, const MarkdownOptions& options) {
  // At a width of one column, each word gets its own line.
  std::size_t longest = 0;
  for (const StyledText& word : wrap_inline(text, 1, LongWords::own_line, options)) {
    longest = std::max(longest, word.columns);
  }
  return longest;
}

}  // namespace dsys::terminal
