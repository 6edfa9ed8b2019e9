#include "common/formats/table/input.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/os/input_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>

#include <unistd.h>

namespace dsys::table {
namespace {

constexpr std::size_t piece_size = 256U << 10U;

bool is_in_no_text(char byte) {
  return static_cast<unsigned char>(byte) < '\t';
}

// By its byte order mark, or by letters of ASCII that take turns with zeros.
std::optional<std::endian> utf16_order(std::string_view bytes) {
  if (bytes.starts_with("\xff\xfe")) return std::endian::little;
  if (bytes.starts_with("\xfe\xff")) return std::endian::big;
  if (bytes.size() < 4) return std::nullopt;
  const std::size_t zero = bytes[0] == 0 ? 0 : 1;
  for (std::size_t i = 0; i < std::min<std::size_t>(bytes.size(), 24); ++i) {
    if (i % 2 == zero ? bytes[i] != 0 : is_in_no_text(bytes[i])) return std::nullopt;
  }
  return zero == 0 ? std::endian::big : std::endian::little;
}

}  // namespace

Input::Descriptor::Descriptor(const std::string& path)
    : number(path == "-" ? dup(STDIN_FILENO) : open_input(path)) {}

Input::Descriptor::~Descriptor() {
  if (number >= 0) close(number);
}

// The buffer has room for the rest of a line, and for a piece that grows as it becomes UTF-8.
Input::Input(const std::string& path, std::string_view option)
    : name_(!option.empty() ? fmt::format("{} {}", option, in_quotes(path))
            : path == "-"   ? "standard input"
                            : in_quotes(path)),
      buffer_(line_max + 2 * piece_size),
      file_(path) {
  if (file_.number < 0) refuse(std::strerror(errno));
  fill();
  if (ahead().empty()) refuse("is empty");
  utf16_ = utf16_order(ahead());
  const auto packing = detect_encoding(ahead());
  if (!packing || utf16_) return;
  if (path.ends_with(".xlsx") || path.ends_with(".ods")) refuse("is a workbook; save it as CSV");
  refuse(fmt::format("is {}; unpack it on the way: {} FILE | dsys ... {}{}-", packing->name,
                     packing->unpacker, option, option.empty() ? "" : " "));
}

bool Input::looks_binary() const {
  const std::string_view first = ahead().substr(0, 96);
  // Two bytes of a record may look like a byte order mark, but no text has so many zeros in a row.
  if (utf16_) return first.find(std::string_view("\0\0\0", 3)) != std::string_view::npos;
  // A single such byte is a fault in a text, which is better told with its line.
  return std::count_if(first.begin(), first.end(), is_in_no_text) > 1;
}

void Input::begin_text() {
  is_text_ = true;
  make_text(0);
}

// What is left moves to the front.
void Input::fill() {
  if (is_over_) return;
  std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
  end_ -= begin_;
  begin_ = 0;
  const std::size_t before = end_;
  while (!is_over_ && end_ < before + piece_size) {
    const ssize_t got = ::read(file_.number, buffer_.data() + end_, before + piece_size - end_);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) refuse(std::strerror(errno));
    end_ += static_cast<std::size_t>(got);
    is_over_ = got == 0;
  }
  if (is_text_) make_text(before);
}

bool Input::line_after_fill(std::string_view& line) {
  if (is_over_) return false;
  if (ahead().size() > line_max) {
    ++number_;
    refuse_length();
  }
  fill();
  return next_line(line);
}

void Input::make_text(std::size_t from) {
  if (utf16_) decode_utf16(from);
  const std::string_view text = ahead();
  // The line has been ended by the carriage return, and must not count twice.
  if (ended_with_return_ && text.substr(from).starts_with('\n')) buffer_[from] = ' ';
  ended_with_return_ = text.ends_with('\r');
  for (std::size_t at = text.find('\r', from); at < end_; at = text.find('\r', at + 1)) {
    if (at + 1 == end_ || text[at + 1] != '\n') buffer_[at] = '\n';
  }
  if (const std::size_t zero = text.find('\0', from); zero < end_) {
    number_ += 1 + static_cast<std::uint64_t>(std::count(text.data(), text.data() + zero, '\n'));
    refuse_here("is no text: it has a byte 0");
  }
  if (is_over_ && !text.empty() && !text.ends_with('\n')) buffer_[end_++] = '\n';
}

void Input::decode_utf16(std::size_t from) {
  if ((end_ - from) % 2 != 0) refuse("is UTF-16, and cut off within a letter");
  const std::size_t high = utf16_ == std::endian::big ? 0 : 1;
  std::string text;
  for (std::size_t at = from; at < end_; at += 2) {
    std::uint32_t code = static_cast<unsigned char>(buffer_[at + high]) * 256U +
                         static_cast<unsigned char>(buffer_[at + 1 - high]);
    if ((code & 0xFC00U) == 0xDC00 && high_surrogate_ != 0) {
      code = 0x10000 + ((high_surrogate_ - 0xD800) << 10U) + (code - 0xDC00);
    }
    high_surrogate_ = code >= 0xD800 && code < 0xDC00 ? code : 0;
    if (high_surrogate_ == 0) text += utf8_of(code);
  }
  end_ = from + text.copy(buffer_.data() + from, text.size());
}

void Input::refuse(std::string_view why) const {
  throw UsageError(fmt::format("{}: {}", name_, why));
}

void Input::refuse_here(std::string_view why) const {
  refuse(fmt::format("{} {} {}", is_text_ ? "line" : "record", number_, why));
}

void Input::refuse_length() const {
  refuse_here(fmt::format("is longer than {} bytes", line_max));
}

}  // namespace dsys::table
