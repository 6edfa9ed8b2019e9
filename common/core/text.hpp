// String helpers: UTF-8 validation, case folding, and escaping. Display width and word wrapping are
// in common/terminal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <istream>
#include <string>
#include <string_view>

namespace dsys {

// Whether this byte is not the first of its character.
constexpr bool continues_character(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
}

bool is_utf8(std::string_view text);

std::size_t count_code_points(std::string_view text);

constexpr bool is_digit(char letter) {
  return letter >= '0' && letter <= '9';
}

// A to Z become a to z.
std::string to_lower(std::string_view text);

// Only its letters and digits, small: without what people leave out or add when they type a name.
std::string bare_letters(std::string_view text);

// A count followed by its noun, which takes an "s" unless the count is 1: "1 node", "5 nodes".
std::string counted(std::uint64_t count, std::string_view thing);

// The character of this number; U+FFFD if there is none.
std::string utf8_of(std::uint32_t number);

// What somebody else wrote, as a screen, a trace or any file of ours may have it: control
// characters are shown (\x1b), and what is no character is U+FFFD. Line ends and tabs stay.
std::string printable(std::string_view text);

// The same on one line, and no more of it than so many bytes.
std::string printable_line(std::string_view text, std::size_t size_max);

// The same as text or attribute of XML or HTML.
std::string xml_text(std::string_view text);

// The next line, without its end; false at the end of all. One that is longer than that is cut: the
// rest is the next line.
bool read_line(std::istream& input, std::string& line, std::size_t size_max);

}  // namespace dsys
