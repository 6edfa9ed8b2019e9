#include "common/terminal/wrapping.hpp"

#include "common/core/text.hpp"
#include "common/terminal/text_width.hpp"

#include <algorithm>
#include <utility>

namespace dsys::terminal {
namespace {

struct Word {
  std::size_t spaces_before = 0;
  StyledText text{};  // empty only for a blank line
  bool ends_line = false;
};

// The last element of `words` is the word being read, which may still be empty.
void add_separator(char separator, std::vector<Word>& words) {
  if (!words.back().text.spans.empty()) words.emplace_back();
  if (separator != '\n') {
    ++words.back().spaces_before;
  } else if (words.size() > 1 && !words[words.size() - 2].ends_line) {
    words[words.size() - 2].ends_line = true;
  } else {
    words.back().ends_line = true;
    words.emplace_back();
  }
}

std::vector<Word> words_of(const std::vector<Span>& text, Whitespace whitespace) {
  const std::string_view separators =
      whitespace == Whitespace::collapse_keep_newlines ? " \t\n" : " ";
  std::vector<Word> words(1);
  for (const Span& span : text) {
    for (std::string_view rest = span.text; !rest.empty();) {
      const std::size_t size = std::min(rest.find_first_of(separators), rest.size());
      words.back().text.append(span.style, rest.substr(0, size));
      if (size == rest.size()) break;
      add_separator(rest[size], words);
      rest.remove_prefix(size + 1);
    }
  }
  if (words.back().text.spans.empty()) words.pop_back();
  return words;
}

// Appends the text to the last fragment, and starts a new fragment whenever that one is full. A
// combining mark has no width, so it stays with its base character.
void append_characters(TextStyle style, std::string_view text, std::size_t width,
                       std::vector<Word>& fragments) {
  while (!text.empty()) {
    std::size_t size = 1;
    while (size < text.size() && continues_character(text[size])) ++size;
    const std::string_view character = text.substr(0, size);
    const std::size_t used = fragments.back().text.columns;
    const std::size_t columns = columns_of(character);
    if (used > 0 && columns > 0 && used + columns > width) fragments.emplace_back();
    fragments.back().text.append(style, character);
    text.remove_prefix(size);
  }
}

std::vector<Word> split_long_word(const Word& word, std::size_t width) {
  std::vector<Word> fragments{{.spaces_before = word.spaces_before}};
  for (const Span& span : word.text.spans) {
    for (std::string_view rest = span.text; !rest.empty();) {
      const std::size_t last = std::min(rest.find_first_of(",;:/="), rest.size() - 1);
      const std::string_view part = rest.substr(0, last + 1);
      const std::size_t columns = columns_of(part);
      if (columns <= width && fragments.back().text.columns + columns > width) {
        fragments.emplace_back();
      }
      append_characters(span.style, part, width, fragments);
      rest.remove_prefix(part.size());
    }
  }
  fragments.back().ends_line = word.ends_line;
  return fragments;
}

// Adds a word to the last line, or to a new line if it does not fit.
void place_word(const Word& word, const WrapOptions& options, std::vector<StyledText>& lines) {
  const std::size_t used = lines.back().columns;
  const std::size_t columns = word.text.columns;
  std::size_t spaces = word.spaces_before;
  if (options.whitespace != Whitespace::preserve) spaces = used > 0 ? 1 : 0;

  const bool may_overflow = columns > options.width && options.long_words == LongWords::overflow;
  if (used + spaces + columns > options.width && !may_overflow) {
    if (used > 0) lines.emplace_back();
    spaces = std::min(options.hanging_indent, options.width - std::min(columns, options.width));
  }

  // A space between two words of one style has that style, so an underline has no gaps.
  StyledText& line = lines.back();
  const std::vector<Span>& spans = word.text.spans;
  const bool is_same_style =
      !line.spans.empty() && !spans.empty() && line.spans.back().style == spans.front().style;
  line.append(is_same_style ? spans.front().style : TextStyle::plain, std::string(spaces, ' '));
  for (const Span& span : spans) line.append(span.style, span.text);
  if (word.ends_line) lines.emplace_back();
}

// Returns at least one line.
std::vector<std::string> wrap_string(std::string_view text, const WrapOptions& options) {
  std::vector<std::string> lines;
  for (StyledText& line : wrap({{.text = std::string(text)}}, options)) {
    lines.push_back(std::move(line.spans.front().text));
  }
  if (lines.empty()) lines.emplace_back();
  return lines;
}

std::vector<std::string> with_closed_styles(std::vector<std::string> lines) {
  constexpr std::string_view reset = "\033[0m";
  std::string open;
  for (std::string& line : lines) {
    line.insert(std::min(line.find_first_not_of(' '), line.size()), std::exchange(open, {}));
    const std::size_t last = line.rfind('\033');
    if (last == std::string::npos || line.compare(last, reset.size(), reset) == 0) continue;
    open = line.substr(last, line.find('m', last) + 1 - last);
    line += reset;
  }
  return lines;
}

// Returns where the last table column starts that still leaves room for text. Table columns are
// separated by two or more spaces.
std::size_t last_table_column(std::string_view line, std::size_t width) {
  std::size_t column = 0;
  for (std::size_t gap = line.find("  "); gap != std::string_view::npos;
       gap = line.find("  ", gap)) {
    gap = line.find_first_not_of(' ', gap);
    const std::size_t start = columns_of(line.substr(0, gap));
    if (start > width * 3 / 5) break;
    column = start;
  }
  return column;
}

std::string fitted_line(std::string_view line, std::size_t width) {
  if (columns_of(line) <= width) return std::string(line);
  const WrapOptions options{.width = width,
                            .hanging_indent = last_table_column(line, width),
                            .whitespace = Whitespace::preserve,
                            .long_words = LongWords::overflow};
  std::string out;
  for (const std::string& row : with_closed_styles(wrap_string(line, options))) out += row + '\n';
  out.pop_back();
  return out;
}

}  // namespace

void StyledText::append(TextStyle style, std::string_view text) {
  if (text.empty()) return;
  if (spans.empty() || spans.back().style != style) spans.push_back({style, {}});
  spans.back().text += text;
  columns += columns_of(text);
}

std::vector<StyledText> wrap(const std::vector<Span>& text, const WrapOptions& options) {
  std::vector<StyledText> lines(1);
  for (const Word& word : words_of(text, options.whitespace)) {
    if (word.text.columns > options.width && options.long_words == LongWords::split) {
      for (const Word& part : split_long_word(word, options.width)) {
        place_word(part, options, lines);
      }
    } else {
      place_word(word, options, lines);
    }
  }
  if (lines.back().spans.empty()) lines.pop_back();
  return lines;
}

std::vector<std::string> lines_within(std::string_view text, std::size_t columns) {
  return wrap_string(text, {.width = columns});
}

std::vector<std::string> styled_lines_within(std::string_view text, std::size_t columns) {
  return with_closed_styles(lines_within(text, columns));
}

std::string fitted(std::string_view text, std::size_t width) {
  std::string out;
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    out += fitted_line(text.substr(0, end), width) + '\n';
    text.remove_prefix(end + 1);
  }
  return out + fitted_line(text, width);
}

}  // namespace dsys::terminal
