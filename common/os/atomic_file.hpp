// Files that are written as a whole: whoever reads one finds the old text or the new one, and a
// program that ends half-way leaves the old one.
#pragma once

#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

namespace dsys {

// Both say why not in errno. A file that is there keeps its rights, and a link to it stays one;
// what is no ordinary file, such as /dev/stdout, is written to directly.
bool can_write_atomically(const std::string& path);
bool write_atomically(const std::string& path, std::string_view text);

// The same for a text that may be larger than the memory. Its parts wait on the disk in a file
// without a name, so nothing is left of them however we end; a pipe or a device gets them at once.
class AtomicFileWriter {
 public:
  explicit AtomicFileWriter(std::string path) : path_(std::move(path)) {}
  AtomicFileWriter(const AtomicFileWriter&) = delete;
  AtomicFileWriter& operator=(const AtomicFileWriter&) = delete;
  ~AtomicFileWriter();

  const std::string& path() const { return path_; }

  // Both are false if it cannot be written, and errno says why.
  bool append(std::string_view part);
  bool finish(std::string_view last_part);

 private:
  std::string path_;
  std::FILE* parts_ = nullptr;
  bool is_direct_ = false;  // parts_ is the pipe or device itself
};

}  // namespace dsys
