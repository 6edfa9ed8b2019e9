#include "common/os/atomic_file.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include <sys/stat.h>
#include <unistd.h>

namespace dsys {
namespace {

namespace files = std::filesystem;

std::string folder_of(const std::string& path) {
  const files::path folder = files::path(path).parent_path();
  return folder.empty() ? "." : folder.string();
}

bool put_text(std::FILE* file, std::string_view text) {
  return std::fwrite(text.data(), 1, text.size(), file) == text.size() && std::fflush(file) == 0;
}

bool put_copy(std::FILE* file, std::FILE* original) {
  std::rewind(original);
  std::array<char, 65536> piece{};
  while (const std::size_t size = std::fread(piece.data(), 1, piece.size(), original)) {
    if (!put_text(file, {piece.data(), size})) return false;
  }
  return std::ferror(original) == 0;
}

// What `beginning` has, if there is one, and then the text.
bool write_to(const std::string& path, std::FILE* beginning, std::string_view text) {
  std::FILE* const file = std::fopen(path.c_str(), "wb");
  if (file == nullptr) return false;
  const bool is_written =
      (beginning == nullptr || put_copy(file, beginning)) && put_text(file, text);
  const int trouble = errno;
  (void)fsync(fileno(file));  // not every kind of file can
  const bool is_closed = std::fclose(file) == 0;
  if (!is_written) errno = trouble;
  return is_written && is_closed;
}

bool replace_file(const std::string& path, std::FILE* beginning, std::string_view text) {
  struct stat before {};
  const bool is_there = stat(path.c_str(), &before) == 0;
  if (is_there && !S_ISREG(before.st_mode)) return write_to(path, beginning, text);
  std::error_code ignored;
  const std::string target = is_there ? files::canonical(path, ignored).string() : path;
  // A file that is ours may lie in a folder that is not.
  if (is_there && access(folder_of(target).c_str(), W_OK) != 0)
    return write_to(target, beginning, text);
  const std::string draft = fmt::format("{}.{}", target, getpid());
  const bool is_written = write_to(draft, beginning, text) &&
                          (!is_there || chmod(draft.c_str(), before.st_mode) == 0) &&
                          std::rename(draft.c_str(), target.c_str()) == 0;
  if (is_written) return true;
  const int trouble = errno;
  (void)std::remove(draft.c_str());
  errno = trouble;
  return false;
}

// Only if need be in the folder for temporary files, which is often memory.
std::FILE* nameless_file_beside(const std::string& path) {
  std::error_code ignored;
  std::string name = files::weakly_canonical(path, ignored).string() + ".XXXXXX";
  const int file = mkstemp(name.data());
  if (file < 0) return std::tmpfile();
  (void)unlink(name.c_str());
  return fdopen(file, "w+b");
}

}  // namespace

bool can_write_atomically(const std::string& path) {
  std::error_code ignored;
  if (files::is_directory(path, ignored)) {
    errno = EISDIR;
    return false;
  }
  const bool is_there = files::exists(path, ignored);
  return access(is_there ? path.c_str() : folder_of(path).c_str(), W_OK) == 0;
}

bool write_atomically(const std::string& path, std::string_view text) {
  return replace_file(path, nullptr, text);
}

AtomicFileWriter::~AtomicFileWriter() {
  if (parts_ != nullptr) (void)std::fclose(parts_);
}

bool AtomicFileWriter::append(std::string_view part) {
  if (parts_ == nullptr) {
    std::error_code ignored;
    is_direct_ = files::is_other(path_, ignored);
    parts_ = is_direct_ ? std::fopen(path_.c_str(), "wb") : nameless_file_beside(path_);
  }
  return parts_ != nullptr && put_text(parts_, part);
}

bool AtomicFileWriter::finish(std::string_view last_part) {
  return is_direct_ ? append(last_part) : replace_file(path_, parts_, last_part);
}

}  // namespace dsys
