// A line of a table, taken apart. Quotes are those of RFC 4180; between blanks, as in logs, a
// backslash also keeps a quote from ending its field.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::table {

// A separator is a sign of ASCII. Two are special.
inline constexpr char blanks = ' ';         // any run of blanks and tabs
inline constexpr char no_separator = '\n';  // the line is one field

constexpr bool is_blank(char letter) {
  return letter <= ' ' && (letter == ' ' || letter == '\t' || letter == '\r');
}

[[gnu::always_inline]] constexpr std::string_view trimmed(std::string_view text) {
  while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
  while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
  return text;
}

// `cat` leaves byte order marks in the middle of a text, too.
constexpr std::string_view without_mark(std::string_view line) {
  return line.starts_with("\xef\xbb\xbf") ? line.substr(3) : line;
}

// "# a comment", or the fence of a block of Markdown. "#tag" is none: it may be a key.
bool is_comment(std::string_view line);

class Fields {
 public:
  // False if the line ends within quotes. Fields are valid as long as the line, until the next
  // call.
  bool split(std::string_view line, char separator);

  // Without quotes, and without the blanks around them.
  std::span<const std::string_view> all() const { return {fields_.data(), count_}; }

 private:
  bool cut(std::string_view line, char separator);
  [[gnu::noinline]] bool split_with_care(std::string_view line, char separator);
  std::size_t unquote(std::string_view text, char separator);

  std::vector<std::string_view> fields_;  // with room for as many as a line can have
  std::size_t count_ = 0;
  std::string unquoted_;
};

}  // namespace dsys::table
