#include "common/os/temporary_folder.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iterator>

#include <unistd.h>

namespace dsys::cli {

Scratch::Scratch() {
  std::error_code ignored;
  const char* const named = std::getenv("TMPDIR");
  const std::string folder = named == nullptr || *named == '\0' ? "/tmp" : named;
  std::string name = folder + "/dsys-XXXXXX";
  if (mkdtemp(name.data()) == nullptr) {
    throw UsageError(fmt::format("{}: takes no temporary files ({}); name another folder in TMPDIR",
                                 in_quotes(folder), std::strerror(errno)));
  }
  path_ = std::filesystem::canonical(name, ignored);
}

// A program may have made folders that nobody may write.
Scratch::~Scratch() {
  namespace files = std::filesystem;
  std::error_code ignored;
  files::recursive_directory_iterator walk(path_, ignored);
  for (; walk != files::recursive_directory_iterator(); walk.increment(ignored)) {
    if (!files::is_directory(walk->symlink_status(ignored))) continue;
    files::permissions(walk->path(), files::perms::owner_all, ignored);
  }
  files::remove_all(path_, ignored);
}

std::string printed(const std::function<void(Terminal& terminal)>& print) {
  const Scratch scratch;
  const std::filesystem::path path = scratch.path() / "text";
  Terminal terminal("a temporary file", path.string());
  print(terminal);
  terminal.finish();
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace dsys::cli
