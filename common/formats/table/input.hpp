// A user's file or pipe, read piece by piece: as lines of UTF-8, however it was saved, or as
// records of bytes. Each function throws UsageError that names the file.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::table {

inline constexpr std::size_t line_max = 64U << 10U;  // bytes

class Input {
 public:
  // The path - is standard input. Messages begin with the `option` that gave the path, if any.
  // A file that is empty or compressed is refused.
  explicit Input(const std::string& path, std::string_view option = {});

  const std::string& name() const { return name_; }
  // What is read and not used yet: at first 256 KiB, or all of a smaller file.
  std::string_view ahead() const { return {buffer_.data() + begin_, end_ - begin_}; }
  bool looks_binary() const;  // asked before anything is used

  // Shorter, or empty, at the end of the file.
  std::string_view next_record(std::size_t size) {
    if (end_ - begin_ < size) fill();
    const std::string_view record = ahead().substr(0, size);
    begin_ += record.size();
    ++number_;
    return record;
  }

  // From now on UTF-16 becomes UTF-8, and a carriage return that stands alone a line feed.
  void begin_text();
  // Without its line feed, but with blanks and a carriage return. Valid until the next call.
  bool next_line(std::string_view& line) {
    const char* const from = buffer_.data() + begin_;
    const auto* const stop = static_cast<const char*>(std::memchr(from, '\n', end_ - begin_));
    if (stop == nullptr) return line_after_fill(line);
    line = {from, stop};
    begin_ += line.size() + 1;
    ++number_;
    if (line.size() > line_max) refuse_length();
    return true;
  }

  std::uint64_t number() const { return number_; }  // of the latest line or record
  [[noreturn]] void refuse(std::string_view why) const;
  [[noreturn]] void refuse_here(std::string_view why) const;  // "line 7 " comes before it

 private:
  struct Descriptor {
    explicit Descriptor(const std::string& path);
    Descriptor(const Descriptor&) = delete;
    Descriptor& operator=(const Descriptor&) = delete;
    ~Descriptor();
    int number;
  };

  void fill();
  bool line_after_fill(std::string_view& line);
  void make_text(std::size_t from);
  void decode_utf16(std::size_t from);
  [[noreturn]] void refuse_length() const;

  std::string name_;
  std::vector<char> buffer_;
  Descriptor file_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::uint64_t number_ = 0;
  bool is_over_ = false;
  bool is_text_ = false;
  std::optional<std::endian> utf16_;
  // What one piece leaves for the next.
  std::uint32_t high_surrogate_ = 0;
  bool ended_with_return_ = false;
};

}  // namespace dsys::table
