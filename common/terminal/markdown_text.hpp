// Inline Markdown text, wrapped and styled for paragraphs, headings, and table cells.
#pragma once

#include "common/terminal/markdown.hpp"
#include "common/terminal/wrapping.hpp"

#include <cstddef>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal {

struct TextLine {
  std::string text;         // with its styles applied
  std::size_t columns = 0;  // styles take none
};

constexpr std::size_t any_width = std::numeric_limits<std::size_t>::max() / 2;

std::string repeated(std::string_view piece, std::size_t times);

std::string painted(const MarkdownOptions& options, TextStyle style, std::string_view text);

// Splits words that are wider than a line. Returns no lines for empty text.
std::vector<TextLine> wrapped(const std::vector<Span>& text, std::size_t width,
                              const MarkdownOptions& options);

std::size_t columns_of_longest_word(const std::vector<Span>& text, const MarkdownOptions& options);

}  // namespace dsys::terminal
