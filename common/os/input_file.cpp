#include "common/os/input_file.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <cstdio>

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

namespace dsys {

int open_input(const std::string& path) {
  constexpr int patience = 2000;  // milliseconds
  struct stat found {};
  const bool is_pipe = stat(path.c_str(), &found) == 0 && S_ISFIFO(found.st_mode);
  if (!is_pipe) return open(path.c_str(), O_RDONLY | O_CLOEXEC);
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return file;
  pollfd ready{file, POLLIN, 0};
  if (poll(&ready, 1, patience) == 0) {
    (void)std::fputs(
        fmt::format("dsys: waiting for what comes through the pipe {}\n", in_quotes(path)).c_str(),
        stderr);
    (void)poll(&ready, 1, -1);
  }
  (void)fcntl(file, F_SETFL, 0);
  return file;
}

std::optional<FileEncoding> detect_encoding(std::string_view first_bytes) {
  const auto begins = [&](std::string_view mark) { return first_bytes.starts_with(mark); };
  if (begins("\x1f\x8b\x08")) return FileEncoding{"compressed with gzip", "gzip -dc"};
  // pzstd begins with a frame that is to be skipped.
  if (begins("\x28\xb5\x2f\xfd") || begins("\x50\x2a\x4d\x18")) {
    return FileEncoding{"compressed with zstd", "zstd -dc"};
  }
  if (begins("\xfd\x37zXZ")) return FileEncoding{"compressed with xz", "xz -dc"};
  // A text may begin with these three letters too, so the mark of the first block is asked for.
  if (begins("BZh") && first_bytes.size() >= 10 && first_bytes.substr(4, 6) == "1AY&SY") {
    return FileEncoding{"compressed with bzip2", "bzip2 -dc"};
  }
  if (begins("\x04\x22\x4d\x18")) return FileEncoding{"compressed with lz4", "lz4 -dc"};
  if (begins("PK\x03\x04")) return FileEncoding{"a zip archive", "unzip -p"};
  if (begins("\xff\xfe") || begins("\xfe\xff")) {
    return FileEncoding{"UTF-16", "iconv -f UTF-16 -t UTF-8"};
  }
  return std::nullopt;
}

}  // namespace dsys
