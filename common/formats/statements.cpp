#include "common/formats/statements.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <mutex>
#include <utility>

namespace dsys {
namespace {

// A complaint that has its file and line already.
class PlacedError : public UsageError {
 public:
  using UsageError::UsageError;
};

std::string_view without_blanks(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

// Not so in "A#0", or in "day #2".
bool begins_comment(std::string_view line, std::size_t mark) {
  return mark == 0 ||
         (line[mark - 1] == ' ' && (mark + 1 == line.size() || !is_digit(line[mark + 1])));
}

// The line up to its comment. Counts the brackets that it opens and closes.
std::string_view before_comment(std::string_view line, int& open) {
  const auto has = [&](char letter) { return line.find(letter) != std::string_view::npos; };
  if (open == 0 && !has('#') && !has('[')) return line;
  bool is_quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '"') is_quoted = !is_quoted;
    if (is_quoted) {
      if (line[i] == '\\') ++i;
    } else if (line[i] == '[' || line[i] == ']') {
      open = std::max(0, open + (line[i] == '[' ? 1 : -1));
    } else if (line[i] == '#' && begins_comment(line, i)) {
      return without_blanks(line.substr(0, i));
    }
  }
  return line;
}

// Takes the further lines of a statement off the text, and gives their number.
std::size_t complete_statement(Statement& statement, int open, std::string_view& text) {
  std::string whole(statement.text);
  std::size_t lines = 0;
  for (; open > 0 || whole.ends_with('\\'); ++lines) {
    const std::string_view line = take_until(text, '\n');
    if (line.empty()) {
      statement.refuse(open > 0 ? "a [ is not closed; end the list with ]"
                                : "nothing follows the \\ at its end; leave it out");
    }
    if (whole.ends_with('\\')) whole.pop_back();
    if (!whole.ends_with(' ')) whole += ' ';
    whole += before_comment(line, open);
    statement.written = {statement.written.data(), line.data() + line.size()};
  }
  statement.text = without_blanks(kept_for_ever(std::move(whole)));
  return lines;
}

}  // namespace

void Statement::refuse(std::string_view complaint) const {
  throw PlacedError(fmt::format("{}:{}: {}", file, line, complaint));
}

void Statement::blamed_for(const std::function<void()>& work) const {
  try {
    work();
  } catch (const PlacedError&) {
    throw;
  } catch (const UsageError& error) {
    refuse(error.what());
  }
}

std::vector<Statement> statements_of(std::string_view file, std::string_view text) {
  std::vector<Statement> all;
  for (std::size_t line = 1; !text.empty(); ++line) {
    Statement one{.file = file, .line = line, .written = take_until(text, '\n')};
    int open = 0;
    one.text = before_comment(one.written, open);
    if (open > 0 || one.text.ends_with('\\')) line += complete_statement(one, open, text);
    if (one.text.empty()) continue;
    one.rest = one.text;
    one.word = take_until(one.rest, ' ');
    all.push_back(one);
  }
  return all;
}

std::string_view kept_for_ever(std::string text) {
  static std::mutex mutex;
  static std::deque<std::string> texts;
  const std::scoped_lock lock(mutex);
  return texts.emplace_back(std::move(text));
}

std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view taken = text.substr(0, text.find(separator));
  text = without_blanks(text.substr(std::min(taken.size() + 1, text.size())));
  return without_blanks(taken);
}

std::vector<std::string_view> pieces_between(std::string_view text, char separator) {
  std::vector<std::string_view> pieces;
  while (!text.empty()) {
    const std::string_view piece = take_until(text, separator);
    if (!piece.empty()) pieces.push_back(piece);
  }
  return pieces;
}

}  // namespace dsys
