#include "common/os/text_file.hpp"

#include "common/core/text.hpp"
#include "common/os/input_file.hpp"

#include <unistd.h>

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

namespace dsys {
namespace {

// `high` is the place of the more significant byte in each pair.
std::string utf8_of_pairs(std::string_view bytes, std::size_t high) {
  const auto unit = [&](std::size_t at) -> std::uint32_t {
    if (at + 1 >= bytes.size()) return 0xFFFD;
    return static_cast<unsigned char>(bytes[at + high]) * 256U +
           static_cast<unsigned char>(bytes[at + 1 - high]);
  };
  std::string text;
  for (std::size_t at = 0; at < bytes.size(); at += 2) {
    std::uint32_t number = unit(at);
    const bool takes_two = (number & 0xFC00U) == 0xD800 && (unit(at + 2) & 0xFC00U) == 0xDC00;
    if (takes_two) {
      at += 2;
      number = 0x10000 + ((number & 0x3FFU) << 10U) + (unit(at) & 0x3FFU);
    }
    text += utf8_of(number);
  }
  return text;
}

// UTF-16 shows by its mark, or by the zero beside a first character of ASCII.
std::string in_utf8(std::string text) {
  constexpr std::string_view mark = "\xEF\xBB\xBF";
  if (text.size() < 2) return text;
  if (text.starts_with("\xFF\xFE") || text[1] == '\0') {
    text = utf8_of_pairs(text, 1);
  } else if (text.starts_with("\xFE\xFF") || text[0] == '\0') {
    text = utf8_of_pairs(text, 0);
  }
  if (text.starts_with(mark)) text.erase(0, mark.size());
  return text;
}

}  // namespace

std::optional<std::string> read_text_file(const std::string& path, std::size_t size_max) {
  const int file = open_input(path);
  if (file < 0) return std::nullopt;
  std::string text;
  std::array<char, 65536> piece{};
  ssize_t got = 0;
  while (text.size() <= size_max && (got = read(file, piece.data(), piece.size())) > 0) {
    text.append(piece.data(), static_cast<std::size_t>(got));
  }
  (void)close(file);
  if (got < 0) return std::nullopt;  // a folder, for one
  if (text.size() <= size_max) return in_utf8(std::move(text));
  text.resize(size_max + 1);
  return text;
}

}  // namespace dsys
