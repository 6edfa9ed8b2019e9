// Markdown as a tree of blocks, as cmark-gfm reads it. Comments are gone, entities are characters,
// and a link is its text followed by its target in parentheses.
#pragma once

#include "common/terminal/wrapping.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal {

enum class BlockKind : std::uint8_t {
  document,
  heading,
  paragraph,
  bullets,
  numbers,
  item,
  quote,
  code,
  table,
  row,
  cell,
  rule
};

enum class Alignment : std::uint8_t { left, center, right };

// A '\n' in the text of a block is a hard line break.
struct Block {
  BlockKind kind = BlockKind::document;
  unsigned number = 0;                    // of a heading its level, of a list its first number
  bool tight = false;                     // a list without blank lines between its items
  Alignment alignment = Alignment::left;  // of a cell
  std::vector<Span> text{};               // of headings, paragraphs, code and cells
  std::vector<Block> children{};          // of all others; a table has its head as first row
};

// Never fails: any text is some Markdown.
Block read_markdown(std::string_view text);

}  // namespace dsys::terminal
