#include "common/core/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <cstring>

namespace dsys {
namespace {

struct Character {
  std::uint32_t code = 0;
  std::size_t length = 0;  // in bytes; 0: it is none
};

constexpr std::uint32_t last_code = 0x10FFFF;

// One of the two that stand for a character in UTF-16.
constexpr bool is_half(std::uint32_t code) {
  return code >= 0xD800 && code < 0xE000;
}

// RFC 3629: no character is longer than it needs to be, and none is half of a pair. The text is not
// empty.
Character first_character(std::string_view text) {
  const auto first = static_cast<unsigned char>(text[0]);
  if (first < 0x80) return {first, 1};
  const std::size_t length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
  if (length > text.size() || first < 0xC2 || first > 0xF4) return {};
  std::uint32_t code = first & (0xFFU >> (length + 1));
  for (const char byte : text.substr(1, length - 1)) {
    if (!continues_character(byte)) return {};
    code = (code << 6U) | (static_cast<unsigned char>(byte) & 0x3FU);
  }
  constexpr std::array<std::uint32_t, 5> lowest{0, 0, 0x80, 0x800, 0x10000};
  if (code < lowest[length] || code > last_code || is_half(code)) return {};
  return {code, length};
}

// Half of the control characters stand behind the letters of ASCII: some terminals obey them too.
bool is_control(std::uint32_t code) {
  return code < 0x20 || (code >= 0x7F && code < 0xA0);
}

// Eight bytes at a time.
bool is_ascii(std::string_view text) {
  std::uint64_t all = 0;
  for (std::uint64_t some = 0; text.size() >= sizeof(some); text.remove_prefix(sizeof(some))) {
    std::memcpy(&some, text.data(), sizeof(some));
    all |= some;
  }
  for (const char byte : text) all |= static_cast<unsigned char>(byte);
  return (all & 0x8080808080808080) == 0;
}

bool is_plain(std::string_view text) {
  return std::all_of(text.begin(), text.end(),
                     [](char letter) { return letter >= ' ' && letter <= '~'; });
}

void append_printable(std::string& out, const Character& character, std::string_view bytes) {
  // XML has no place for the last two either.
  const bool is_none =
      character.length == 0 || character.code == 0xFFFE || character.code == 0xFFFF;
  if (is_none) {
    out += "\uFFFD";
  } else if (is_control(character.code)) {
    out += fmt::format("\\x{:02x}", character.code);
  } else {
    out += bytes;
  }
}

}  // namespace

std::string utf8_of(std::uint32_t number) {
  if (number > last_code || is_half(number)) return "\uFFFD";
  const auto tail = [number](unsigned shift) {
    return static_cast<char>(0x80U | ((number >> shift) & 0x3FU));
  };
  if (number < 0x80) return {static_cast<char>(number)};
  if (number < 0x800) return {static_cast<char>(0xC0U | (number >> 6U)), tail(0)};
  if (number < 0x10000) return {static_cast<char>(0xE0U | (number >> 12U)), tail(6), tail(0)};
  return {static_cast<char>(0xF0U | (number >> 18U)), tail(12), tail(6), tail(0)};
}

bool is_utf8(std::string_view text) {
  if (is_ascii(text)) return true;
  while (!text.empty()) {
    const std::size_t length = first_character(text).length;
    if (length == 0) return false;
    text.remove_prefix(length);
  }
  return true;
}

std::string printable(std::string_view text) {
  if (is_plain(text)) return std::string(text);
  std::string out;
  while (!text.empty()) {
    const Character first = first_character(text);
    const std::string_view bytes = text.substr(0, first.length == 0 ? 1 : first.length);
    if (bytes == "\n" || bytes == "\t") {
      out += bytes;
    } else {
      append_printable(out, first, bytes);
    }
    text.remove_prefix(bytes.size());
  }
  return out;
}

std::string printable_line(std::string_view text, std::size_t size_max) {
  std::size_t size = std::min(text.size(), size_max);
  while (size > 0 && size < text.size() && continues_character(text[size])) --size;
  std::string out;
  for (const char letter : printable(text.substr(0, size))) {
    if (letter == '\n') {
      out += "\\n";
    } else if (letter == '\t') {
      out += "\\t";
    } else {
      out += letter;
    }
  }
  return out + (size < text.size() ? "..." : "");
}

std::string to_lower(std::string_view text) {
  std::string small(text);
  for (char& one : small) one = static_cast<char>(std::tolower(static_cast<unsigned char>(one)));
  return small;
}

std::string bare_letters(std::string_view text) {
  std::string letters = to_lower(text);
  std::erase_if(letters, [](unsigned char one) { return std::isalnum(one) == 0; });
  return letters;
}

std::string counted(std::uint64_t count, std::string_view thing) {
  return fmt::format("{} {}{}", count, thing, count == 1 ? "" : "s");
}

std::string xml_text(std::string_view text) {
  std::string out;
  for (const char letter : printable(text)) {
    switch (letter) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      default:
        out += letter;
    }
  }
  return out;
}

bool read_line(std::istream& input, std::string& line, std::size_t size_max) {
  line.clear();
  std::streambuf& text = *input.rdbuf();
  int letter = text.sbumpc();
  if (letter == std::char_traits<char>::eof()) return false;
  for (; letter != std::char_traits<char>::eof() && letter != '\n'; letter = text.sbumpc()) {
    line.push_back(static_cast<char>(letter));
    if (line.size() == size_max) break;
  }
  return true;
}

std::size_t count_code_points(std::string_view text) {
  return text.size() - static_cast<std::size_t>(std::ranges::count_if(text, continues_character));
}

}  // namespace dsys
