// Somebody else's file: it may still be written, and it may be packed.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace dsys {

// Opens it to read; -1, and errno says why not. Of a pipe into which nobody writes yet, standard
// error is told that it is waited for.
int open_input(const std::string& path);

// A form that must be undone before an input can be read as UTF-8 or as records.
struct FileEncoding {
  std::string_view name;      // it completes "the file is ...": "compressed with gzip", "UTF-16"
  std::string_view unpacker;  // followed by the path, it prints the content: "gzip -dc"
};

// Knows gzip, zstd, xz, bzip2, lz4, zip, and UTF-16 by its byte order mark. Ten bytes are enough.
std::optional<FileEncoding> detect_encoding(std::string_view first_bytes);

}  // namespace dsys
