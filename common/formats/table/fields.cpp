#include "common/formats/table/fields.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>

namespace dsys::table {
namespace {

std::size_t end_of_field(std::string_view line, std::size_t from, char separator) {
  if (separator != blanks) return std::min(line.find(separator, from), line.size());
  while (from < line.size() && !is_blank(line[from])) ++from;
  return from;
}

constexpr std::uint64_t each_byte = 0x0101010101010101;

// Sets the high bit of each byte that is below the limit, and no other.
constexpr std::uint64_t bytes_below(std::uint64_t word, std::uint64_t limit) {
  return ~(((word & 0x7F * each_byte) + (0x80 - limit) * each_byte) | word) & 0x80 * each_byte;
}

// Eight bytes, the first one lowest; behind the end of the line they are 0xFF.
std::uint64_t word_at(std::string_view line, std::size_t at) {
  std::uint64_t word = ~std::uint64_t{0};
  if (std::endian::native == std::endian::little && line.size() >= 8) {
    std::memcpy(&word, line.data() + std::min(at, line.size() - 8), 8);
    return at + 8 <= line.size() ? word : ~(~word >> (8 * (at + 8 - line.size())));
  }
  for (std::size_t i = std::min(line.size(), at + 8); i-- > at;) {
    word = word << 8U | static_cast<unsigned char>(line[i]);
  }
  return word;
}

}  // namespace

bool is_comment(std::string_view line) {
  if (line.starts_with("```")) return true;
  const std::size_t behind = line.find_first_not_of('#');
  return line.starts_with('#') && (behind == std::string_view::npos || is_blank(line[behind]));
}

// At each separator, eight bytes at a time: traces have billions of lines. Returns whether that was
// all there is to do, because the line has no blank and no quote.
bool Fields::cut(std::string_view line, char separator) {
  const std::uint64_t separators = each_byte * (static_cast<unsigned char>(separator) & 0x7FU);
  std::uint64_t odd = 0;
  std::string_view* next = fields_.data();
  const char* from = line.data();
  const auto cut_word = [&](const char* place, std::uint64_t word) {
    std::uint64_t found = bytes_below(word ^ separators, 1);
    odd |= (word - '#' * each_byte) & ~(word | found);  // as bytes_below, and at worst a # too
    for (; found != 0; found &= found - 1) {
      const char* const stop = place + static_cast<unsigned>(std::countr_zero(found)) / 8;
      *next++ = {from, stop};
      from = stop + 1;
    }
  };
  const std::size_t whole = line.size() / 8 * 8;
  for (const char* place = from; place != line.data() + whole; place += 8) {
    cut_word(place, word_at({place, 8}, 0));
  }
  if (whole < line.size()) cut_word(line.data() + whole, word_at(line, whole));
  *next++ = {from, line.data() + line.size()};
  count_ = static_cast<std::size_t>(next - fields_.data());
  return (odd & 0x80 * each_byte) == 0;
}

[[gnu::flatten]] bool Fields::split(std::string_view line, char separator) {
  if (fields_.size() <= line.size()) fields_.resize(line.size() + 1);
  if (separator == blanks) return split_with_care(trimmed(line), separator);
  if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
  if (cut(line, separator)) return true;
  for (std::string_view& field : std::span(fields_).first(count_)) {
    field = trimmed(field);
    if (field.starts_with('"')) return split_with_care(line, separator);
  }
  return true;
}

bool Fields::split_with_care(std::string_view line, char separator) {
  count_ = 0;
  unquoted_.clear();
  unquoted_.reserve(line.size());  // fields point into it, so it must not move
  while (true) {
    std::size_t end = end_of_field(line, 0, separator);
    std::string_view field = trimmed(line.substr(0, end));
    if (field.starts_with('"')) {
      line.remove_prefix(line.find('"'));
      const std::size_t begin = unquoted_.size();
      const std::size_t behind = unquote(line, separator);
      if (behind == 0) {
        fields_[count_++] = field;
        return false;
      }
      end = end_of_field(line, behind, separator);
      // With more behind them, the quotes are letters like any other.
      const bool is_quoted = trimmed(line.substr(behind, end - behind)).empty();
      field = is_quoted ? std::string_view(unquoted_).substr(begin) : trimmed(line.substr(0, end));
    }
    fields_[count_++] = field;
    if (end == line.size()) return true;
    line = separator == blanks ? trimmed(line.substr(end)) : line.substr(end + 1);
  }
}

// The text begins with a quote. Returns the place behind the one that closes it; 0 if none does.
std::size_t Fields::unquote(std::string_view text, char separator) {
  for (std::size_t at = 1; at < text.size(); ++at) {
    const std::string_view two = text.substr(at, 2);
    if (two == R"("")" || (separator == blanks && (two == R"(\")" || two == R"(\\)"))) {
      ++at;
    } else if (text[at] == '"') {
      return at + 1;
    }
    unquoted_ += text[at];
  }
  return 0;
}

}  // namespace dsys::table
