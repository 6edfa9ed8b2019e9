#include "common/terminal/markdown_tree.hpp"

#include "common/core/assert.hpp"

#include <cmark-gfm-core-extensions.h>
#include <cmark-gfm.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

namespace dsys::terminal {
namespace {

// --- What cmark-gfm has read ---

using Parsed = std::unique_ptr<cmark_node, decltype(&cmark_node_free)>;

cmark_syntax_extension* table_extension() {
  cmark_gfm_core_extensions_ensure_registered();
  return cmark_find_syntax_extension("table");
}

Parsed parsed_markdown(std::string_view text) {
  static cmark_syntax_extension* const tables = table_extension();
  DSYS_ASSERT(tables != nullptr);
  const std::unique_ptr<cmark_parser, decltype(&cmark_parser_free)> parser(
      cmark_parser_new(CMARK_OPT_DEFAULT), cmark_parser_free);
  (void)cmark_parser_attach_syntax_extension(parser.get(), tables);
  if (!text.empty()) cmark_parser_feed(parser.get(), text.data(), text.size());
  return {cmark_parser_finish(parser.get()), cmark_node_free};
}

// The nodes of an extension have a name, and no constant.
bool is_named(cmark_node* node, std::string_view name) {
  return name == cmark_node_get_type_string(node);
}

Alignment alignment_of(cmark_node* cell) {
  cmark_node* const table = cmark_node_parent(cmark_node_parent(cell));
  std::size_t column = 0;
  for (cmark_node* left = cell; (left = cmark_node_previous(left)) != nullptr;) ++column;
  DSYS_ASSERT(column < cmark_gfm_extensions_get_table_columns(table));
  const std::uint8_t letter = cmark_gfm_extensions_get_table_alignments(table)[column];
  if (letter == 'r') return Alignment::right;
  return letter == 'c' ? Alignment::center : Alignment::left;
}

Block list_of(cmark_node* node) {
  const bool tight = cmark_node_get_list_tight(node) != 0;
  if (cmark_node_get_list_type(node) == CMARK_BULLET_LIST) {
    return {.kind = BlockKind::bullets, .tight = tight};
  }
  return {.kind = BlockKind::numbers,
          .number = static_cast<unsigned>(cmark_node_get_list_start(node)),
          .tight = tight};
}

// None if the node stands within a text.
std::optional<Block> block_of(cmark_node* node) {
  if (is_named(node, "table")) return Block{.kind = BlockKind::table};
  if (is_named(node, "table_header") || is_named(node, "table_row")) {
    return Block{.kind = BlockKind::row};
  }
  if (is_named(node, "table_cell")) {
    return Block{.kind = BlockKind::cell, .alignment = alignment_of(node)};
  }
  switch (cmark_node_get_type(node)) {
    case CMARK_NODE_DOCUMENT:
      return Block{.kind = BlockKind::document};
    case CMARK_NODE_BLOCK_QUOTE:
      return Block{.kind = BlockKind::quote};
    case CMARK_NODE_LIST:
      return list_of(node);
    case CMARK_NODE_ITEM:
      return Block{.kind = BlockKind::item};
    case CMARK_NODE_THEMATIC_BREAK:
      return Block{.kind = BlockKind::rule};
    case CMARK_NODE_HEADING:
      return Block{.kind = BlockKind::heading,
                   .number = static_cast<unsigned>(cmark_node_get_heading_level(node))};
    case CMARK_NODE_CODE_BLOCK:
      return Block{.kind = BlockKind::code};
    case CMARK_NODE_PARAGRAPH:
    case CMARK_NODE_HTML_BLOCK:  // what is left of it without its comments
      return Block{.kind = BlockKind::paragraph};
    default:
      return std::nullopt;
  }
}

// None if it has that of what is around it.
std::optional<TextStyle> own_style_of(cmark_node* node) {
  if (is_named(node, "table_header")) return TextStyle::strong;
  switch (cmark_node_get_type(node)) {
    case CMARK_NODE_HEADING:
      return cmark_node_get_heading_level(node) == 1 ? TextStyle::title : TextStyle::head;
    case CMARK_NODE_EMPH:
      return TextStyle::emphasis;
    case CMARK_NODE_STRONG:
      return TextStyle::strong;
    case CMARK_NODE_CODE:
      return TextStyle::code;
    case CMARK_NODE_LINK:
    case CMARK_NODE_IMAGE:
      return TextStyle::link;
    default:
      return std::nullopt;
  }
}

std::string without_comments(std::string html) {
  constexpr std::string_view opening = "<!--";
  constexpr std::string_view closing = "-->";
  for (auto start = html.find(opening); start != std::string::npos; start = html.find(opening)) {
    const auto end = html.find(closing, start + opening.size());
    html.erase(start, end == std::string::npos ? end : end + closing.size() - start);
  }
  std::replace(html.begin(), html.end(), '\n', ' ');
  return html;
}

// Its own, without that of the nodes in it. HTML that is no comment is shown as it was written: it
// is more often a <placeholder> than a tag.
std::string characters_of(cmark_node* node) {
  switch (cmark_node_get_type(node)) {
    case CMARK_NODE_TEXT:
    case CMARK_NODE_CODE:
    case CMARK_NODE_CODE_BLOCK:
      return cmark_node_get_literal(node);
    case CMARK_NODE_HTML_INLINE:
    case CMARK_NODE_HTML_BLOCK:
      return without_comments(cmark_node_get_literal(node));
    case CMARK_NODE_LINEBREAK:
      return "\n";
    case CMARK_NODE_SOFTBREAK:
      return " ";
    default:
      return {};
  }
}

// --- The tree ---

bool is_blank(const Block& block) {
  return std::all_of(block.text.begin(), block.text.end(), [](const Span& span) {
    return span.text.find_first_not_of(" \n") == std::string::npos;
  });
}

void append_text(Block& block, TextStyle style, const std::string& text) {
  if (text.empty()) return;
  const bool continues = !block.text.empty() && block.text.back().style == style;
  if (!continues) block.text.push_back({style, {}});
  block.text.back().text += text;
}

// A place in the same text, or an address that stands there already, needs no repetition.
bool says_it_all(const std::string& text, const std::string& target) {
  return target.empty() || target.starts_with('#') || target == text || target == "mailto:" + text;
}

// Adds the text of a node, and all that is in the node, to a block. The innermost style wins. Gives
// the characters that were added, without the targets of links.
std::string fill_block(Block& block, cmark_node* node, TextStyle around) {
  const TextStyle style = own_style_of(node).value_or(around);
  std::string text = characters_of(node);
  append_text(block, style, text);
  for (cmark_node* child = cmark_node_first_child(node); child != nullptr;
       child = cmark_node_next(child)) {
    std::optional<Block> inner = block_of(child);
    if (!inner) {
      text += fill_block(block, child, style);
      continue;
    }
    (void)fill_block(*inner, child, style);
    const bool is_empty = inner->kind == BlockKind::paragraph && is_blank(*inner);
    if (!is_empty) block.children.push_back(std::move(*inner));
  }
  const char* const target = cmark_node_get_url(node);
  if (target != nullptr && !says_it_all(text, target)) {
    append_text(block, TextStyle::faint, " (" + std::string(target) + ")");
  }
  return text;
}

}  // namespace

Block read_markdown(std::string_view text) {
  Block document;
  (void)fill_block(document, parsed_markdown(text).get(), TextStyle::plain);
  return document;
}

}  // namespace dsys::terminal
