#include "problems/hashring/commands/fitting.hpp"

#include "common/core/text.hpp"
#include "common/terminal/text_width.hpp"

#include <vector>

namespace dsys::hashring {
namespace {

struct Glyph {
  std::string_view bytes;
  std::size_t columns = 1;
};

std::vector<Glyph> glyphs_of(std::string_view text, const terminal::Terminal& terminal) {
  const bool has_ascii_only = terminal.height() && !terminal.unicode();
  std::vector<Glyph> glyphs;
  while (!text.empty()) {
    std::size_t size = 1;
    while (size < text.size() && continues_character(text[size])) ++size;
    const std::string_view letter = text.substr(0, size);
    const bool is_shown = printable_line(letter, size) == letter && (size == 1 || !has_ascii_only);
    glyphs.push_back(is_shown ? Glyph{letter, terminal::columns_of(letter)} : Glyph{"?"});
    text.remove_prefix(size);
  }
  return glyphs;
}

}  // namespace

std::size_t columns_taken(std::string_view text, const terminal::Terminal& terminal) {
  std::size_t columns = 0;
  for (const Glyph& glyph : glyphs_of(text, terminal)) columns += glyph.columns;
  return columns;
}

std::string fitted(std::string_view text, std::size_t columns, const terminal::Terminal& terminal) {
  const std::string_view end = columns_taken(text, terminal) > columns ? "~" : "";
  std::size_t room = columns - end.size();
  std::string out;
  for (const Glyph& glyph : glyphs_of(text, terminal)) {
    if (glyph.columns > room) break;
    out += glyph.bytes;
    room -= glyph.columns;
  }
  return out.append(end).append(room, ' ');
}

std::size_t draw_rows(std::size_t rows, std::set<std::size_t> notable,
                      const std::function<void(std::size_t)>& draw) {
  constexpr std::size_t rows_max = 12;
  const std::size_t shown = rows <= rows_max + 2 ? rows : rows_max;  // no cut for a line or two
  for (std::size_t i = 0; notable.size() < shown; ++i) {
    notable.insert(i % 2 == 0 ? i / 2 : rows - 1 - i / 2);
  }
  for (const std::size_t row : notable) draw(row);
  return rows - notable.size();
}

}  // namespace dsys::hashring
