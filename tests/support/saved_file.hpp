// A file with these bytes that is gone after the test.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

#include <unistd.h>

namespace dsys {

class SavedFile {
 public:
  explicit SavedFile(const std::string& text)
      : path_(std::filesystem::temp_directory_path() /
              ("dsys-saved-" + std::to_string(getpid()) + "-" + std::to_string(next++))) {
    std::ofstream(path_, std::ios::binary) << text;
  }
  SavedFile(const SavedFile&) = delete;
  SavedFile& operator=(const SavedFile&) = delete;
  ~SavedFile() { std::filesystem::remove(path_); }
  std::string path() const { return path_.string(); }

 private:
  static inline int next = 0;
  std::filesystem::path path_;
};

}  // namespace dsys
