// Markdown for a screen: a text and a width in, lines out. Headings, paragraphs, lists, tables,
// quotes, code and links are laid out; comments are dropped. It knows no terminal: what a style
// looks like is the business of whoever calls.
#pragma once

#include "common/terminal/wrapping.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal {

struct MarkdownOptions {
  // In display columns, at least 20. Prose uses at most 100.
  unsigned width = 80;
  // Lines, bullets and underlined heads in Unicode. Without it heads keep their marks: "## State".
  bool box_characters = false;
  // Returns the text as it is to be shown. Empty: nothing is styled, and code keeps its backticks.
  std::function<std::string(TextStyle style, std::string_view text)> paint{};
};

// Lines without a line end. Only lines of code may be wider than asked: code is never changed.
std::vector<std::string> render_markdown(std::string_view text, const MarkdownOptions& options);

}  // namespace dsys::terminal
