// Display width and word wrapping.
#include "common/terminal/wrapping.hpp"

#include "common/terminal/text_width.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal {
namespace {

using Rows = std::vector<std::string>;

Rows wrapped_rows(std::string_view text, const WrapOptions& options) {
  Rows rows;
  for (const StyledText& line : wrap({{.text = std::string(text)}}, options)) {
    rows.emplace_back();
    for (const Span& span : line.spans) rows.back() += span.text;
    CHECK(line.columns == columns_of(rows.back()));
  }
  return rows;
}

TEST_CASE("an ASCII character takes one column, and a style escape sequence takes none") {
  CHECK(columns_of("") == 0);
  CHECK(columns_of("a b\x1F") == 4);
  CHECK(columns_of("\033[1;31mmm\033[0m") == 2);
}

TEST_CASE("a wide character takes two columns, and a combining accent takes none") {
  CHECK(columns_of("日本語") == 6);
  CHECK(columns_of("\U0001F600") == 2);
  CHECK(columns_of("caf\u00E9") == 4);
  CHECK(columns_of("cafe\u0301") == 4);
  CHECK(columns_of("\033[1m日\033[0ma") == 3);
}

TEST_CASE("box-drawing characters, bars, and arrows take one column") {
  for (const std::string_view symbol : {"•", "─", "│", "┊", "┌", "┼", "═", "▁", "▄", "█", "▌", "▶",
                                        "◀", "○", "●", "✗", "→", "←", "\uFFFD"}) {
    CAPTURE(symbol);
    CHECK(columns_of(symbol) == 1);
  }
}

TEST_CASE("a malformed UTF-8 sequence takes one column") {
  CHECK(columns_of("\xFFx") == 2);
  CHECK(columns_of("x\xE6\x97") == 2);
}

TEST_CASE("prose is wrapped at spaces, and a long word gets its own line") {
  CHECK(lines_within("", 5) == Rows{""});
  CHECK(lines_within(" a  b c d ", 5) == Rows{"a b c", "d"});
  CHECK(lines_within("a 0123456789 b", 5) == Rows{"a", "0123456789", "b"});
}

TEST_CASE("lines are filled by display width") {
  CHECK(lines_within("日本 語 a", 6) == Rows{"日本", "語 a"});
  CHECK(lines_within("e\u0301 e\u0301", 3) == Rows{"e\u0301 e\u0301"});
}

TEST_CASE("a style is reset at a line break and restored on the next line") {
  CHECK(styled_lines_within("\033[1ma b\033[0m", 1) == Rows{"\033[1ma\033[0m", "\033[1mb\033[0m"});
}

TEST_CASE("a table row continues below its last column") {
  CHECK(fitted("ab  one two three\n", 12) == "ab  one two\n    three\n");
  CHECK(fitted("日本  one two three", 14) == "日本  one two\n      three");
}

TEST_CASE("a newline forces a break only if the options say so") {
  CHECK(wrapped_rows("a \n\nb\tc", {.whitespace = Whitespace::collapse_keep_newlines}) ==
        Rows{"a", "", "b c"});
  CHECK(wrapped_rows("a\nb", {}) == Rows{"a\nb"});
}

TEST_CASE("a long word is split after punctuation, and never inside a character") {
  const WrapOptions options{.width = 3, .long_words = LongWords::split};
  CHECK(wrapped_rows("a,bcd", options) == Rows{"a,", "bcd"});
  CHECK(wrapped_rows("日本語", options) == Rows{"日", "本", "語"});
  CHECK(wrapped_rows("abe\u0301d", options) == Rows{"abe\u0301", "d"});
  CHECK(wrapped_rows("日\u0301本", {.width = 1, .long_words = LongWords::split}) ==
        Rows{"日\u0301", "本"});
}

}  // namespace
}  // namespace dsys::terminal
