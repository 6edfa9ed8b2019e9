#include "common/terminal/text_width.hpp"

#include "common/core/text.hpp"

#include <utf8proc.h>

namespace dsys::terminal {
namespace {

// The text starts with the first byte of a non-ASCII character.
std::size_t columns_of_first_character(std::string_view text) {
  utf8proc_int32_t code_point = 0;
  const utf8proc_ssize_t length =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                       static_cast<utf8proc_ssize_t>(text.size()), &code_point);
  return length < 0 ? 1 : static_cast<std::size_t>(utf8proc_charwidth(code_point));
}

}  // namespace

std::size_t columns_of(std::string_view text) {
  std::size_t columns = 0;
  bool in_escape = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char byte = text[i];
    if (in_escape || byte == '\033') {
      in_escape = byte != 'm';
    } else if (static_cast<unsigned char>(byte) < 0x80) {
      ++columns;
    } else if (!continues_character(byte)) {
      columns += columns_of_first_character(text.substr(i));
    }
  }
  return columns;
}

}  // namespace dsys::terminal
